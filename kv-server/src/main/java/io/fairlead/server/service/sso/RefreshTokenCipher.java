package io.fairlead.server.service.sso;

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
import io.fairlead.server.auth.ApiTokens;
import io.fairlead.server.common.option.OptionValues;
import java.text.ParseException;
import org.jspecify.annotations.Nullable;

/**
 * Encrypts refresh tokens for the store. The key is derived from the client secret, which all members have and no log or
 * backup contains. A public client has no secret, so each process uses a random key.
 */
final class RefreshTokenCipher {
    private final OptionValues options;
    private final String processSecret = new Secret().getValue();

    RefreshTokenCipher(OptionValues options) {
        this.options = options;
    }

    /** Whether other members can decrypt what this one encrypts. */
    boolean isShared() {
        return SsoOption.CLIENT_SECRET_FILE.isSetIn(options);
    }

    String encrypt(RefreshToken token) {
        JWEObject encrypted =
                new JWEObject(new JWEHeader(JWEAlgorithm.DIR, EncryptionMethod.A256GCM), new Payload(token.getValue()));
        try {
            encrypted.encrypt(new DirectEncrypter(key()));
        } catch (JOSEException e) {
            throw new IllegalStateException("this JVM cannot encrypt with AES-GCM: check its security providers", e);
        }
        return encrypted.serialize();
    }

    /** Returns null if the token was encrypted with another key. */
    @Nullable RefreshToken decrypt(String stored) {
        try {
            JWEObject encrypted = JWEObject.parse(stored);
            encrypted.decrypt(new DirectDecrypter(key()));
            return new RefreshToken(encrypted.getPayload().toString());
        } catch (ParseException | JOSEException e) {
            return null;
        }
    }

    private byte[] key() {
        String secret = isShared() ? SsoOption.CLIENT_SECRET_FILE.secretIn(options) : processSecret;
        return ApiTokens.hash("fairlead refresh tokens " + secret).toByteArray();
    }
}
