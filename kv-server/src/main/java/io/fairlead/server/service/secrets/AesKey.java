package io.fairlead.server.service.secrets;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fairlead.server.common.Hashes;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import javax.crypto.BadPaddingException;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.SecretKey;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * A symmetric key of Spring Cloud Config, which determines all parameters: AES-256 in CBC mode, a key from PBKDF2, and a
 * random initialization vector before the cipher text. <b>Threads:</b> any.
 */
final class AesKey {
    private static final int BLOCK_BYTES = 16;
    private static final int ITERATIONS = 1024;
    private static final int KEY_BITS = 256;
    private static final SecureRandom RANDOM = new SecureRandom();

    private final SecretKey key;

    AesKey(String password, byte[] salt) {
        try {
            key = new SecretKeySpec(
                    SecretKeyFactory.getInstance("PBKDF2WithHmacSHA1")
                            .generateSecret(new PBEKeySpec(password.toCharArray(), salt, ITERATIONS, KEY_BITS))
                            .getEncoded(),
                    "AES");
        } catch (GeneralSecurityException e) {
            throw unsupported(e);
        }
    }

    byte[] encrypt(String text) {
        byte[] vector = new byte[BLOCK_BYTES];
        RANDOM.nextBytes(vector);
        return encrypt(text, vector);
    }

    /**
     * Derives the vector from the old cipher text, so that a preview, its transfer and a repeated transfer give the same
     * digits. It is unpredictable without this key.
     */
    String encryptAgain(String text, String oldDigits) {
        Mac mac = Hashes.hmacSha256(key.getEncoded());
        return HexFormat.of()
                .formatHex(encrypt(
                        text, Arrays.copyOf(mac.doFinal((oldDigits + " " + text).getBytes(UTF_8)), BLOCK_BYTES)));
    }

    boolean isSameAs(AesKey other) {
        return key.equals(other.key);
    }

    private byte[] encrypt(String text, byte[] vector) {
        try {
            byte[] encrypted = cipher(Cipher.ENCRYPT_MODE, vector).doFinal(text.getBytes(UTF_8));
            return ByteBuffer.allocate(BLOCK_BYTES + encrypted.length)
                    .put(vector)
                    .put(encrypted)
                    .array();
        } catch (GeneralSecurityException e) {
            throw unsupported(e);
        }
    }

    /** The format has no checksum. One wrong key in 256 gives valid padding, so the result must also be UTF-8. */
    Optional<String> decrypt(byte[] value) {
        if (value.length < 2 * BLOCK_BYTES || value.length % BLOCK_BYTES != 0) {
            return Optional.empty();
        }
        try {
            byte[] text = cipher(Cipher.DECRYPT_MODE, value).doFinal(value, BLOCK_BYTES, value.length - BLOCK_BYTES);
            return Optional.of(UTF_8.newDecoder().decode(ByteBuffer.wrap(text)).toString());
        } catch (BadPaddingException | CharacterCodingException e) {
            return Optional.empty();
        } catch (GeneralSecurityException e) {
            throw unsupported(e);
        }
    }

    private Cipher cipher(int mode, byte[] vector) throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("AES/CBC/PKCS5Padding");
        cipher.init(mode, key, new IvParameterSpec(vector, 0, BLOCK_BYTES));
        return cipher;
    }

    private static IllegalStateException unsupported(GeneralSecurityException cause) {
        return new IllegalStateException("this JVM lacks AES-256 or PBKDF2: check its security providers", cause);
    }
}
