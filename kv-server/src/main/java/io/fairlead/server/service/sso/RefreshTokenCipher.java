package io.fairlead.server.service.sso;

import com.google.protobuf.ByteString;
import com.nimbusds.jose.EncryptionMethod;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWEAlgorithm;
import com.nimbusds.jose.JWEHeader;
import com.nimbusds.jose.JWEObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.DirectDecrypter;
import com.nimbusds.jose.crypto.DirectEncrypter;
import com.nimbusds.oauth2.sdk.auth.Secret;
import com.nimbusds.oauth2.sdk.token.RefreshToken;
import io.fairlead.server.StartException;
import io.fairlead.server.auth.ApiTokens;
import io.fairlead.server.common.option.OptionValues;
import java.text.ParseException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encrypts refresh tokens for the store. The key is derived from the client secret, which all members have and no log or
 * backup contains. A public client has no secret, so each process uses a random key.
 *
 * <p>A process remembers the keys of the secrets that it has read, so that checks continue after a rotation.
 * <b>Threads:</b> any that may read a file.
 */
final class RefreshTokenCipher {
    private final OptionValues options;
    private final String processSecret = new Secret().getValue();
    /** The current key is the first. */
    private final Deque<ByteString> keys = new ArrayDeque<>();

    /** A token with an old key must be encrypted again, because a restart loses that key. */
    record Decrypted(RefreshToken token, boolean hasOldKey) {}

    RefreshTokenCipher(OptionValues options) {
        this.options = options;
        keys.add(readKey());
    }

    /** Whether other members can decrypt what this one encrypts. */
    boolean isShared() {
        return SsoOption.CLIENT_SECRET_FILE.isSetIn(options);
    }

    String encrypt(RefreshToken token) {
        JWEObject encrypted =
                new JWEObject(new JWEHeader(JWEAlgorithm.DIR, EncryptionMethod.A256GCM), new Payload(token.getValue()));
        try {
            encrypted.encrypt(new DirectEncrypter(keys().get(0).toByteArray()));
        } catch (JOSEException e) {
            throw new IllegalStateException("this JVM cannot encrypt with AES-GCM: check its security providers", e);
        }
        return encrypted.serialize();
    }

    /** Returns null if there is no token, or its key is unknown. */
    @Nullable Decrypted decrypt(String stored) {
        List<ByteString> known = keys();
        for (int i = 0; i < known.size(); i++) {
            try {
                JWEObject encrypted = JWEObject.parse(stored);
                encrypted.decrypt(new DirectDecrypter(known.get(i).toByteArray()));
                return new Decrypted(new RefreshToken(encrypted.getPayload().toString()), i > 0);
            } catch (ParseException | JOSEException e) {
                // An earlier key may fit.
            }
        }
        return null;
    }

    private synchronized List<ByteString> keys() {
        try {
            ByteString current = readKey();
            keys.remove(current);
            keys.addFirst(current);
        } catch (StartException e) {
            // A file that is being replaced must not cost a new refresh token. Requests to the provider report the
            // failure.
        }
        return List.copyOf(keys);
    }

    private ByteString readKey() {
        String secret = isShared() ? SsoOption.CLIENT_SECRET_FILE.secretIn(options) : processSecret;
        return ApiTokens.hash("fairlead refresh tokens " + secret);
    }
}
