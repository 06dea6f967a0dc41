package io.fairlead.server.service.webhook;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fairlead.server.common.Hashes;
import io.fairlead.server.service.configcenter.ConfigException;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.regex.Pattern;

/** The signatures of the Standard Webhooks specification, and of the chat tools that have their own. */
final class Signatures {
    private static final String PREFIX = "whsec_";
    private static final Pattern SECRET =
            Pattern.compile(PREFIX + "(?:B{4}){8,21}(?:B{2}==|B{3}=)?".replace("B", "[A-Za-z0-9+/]"));
    private static final SecureRandom RANDOM = new SecureRandom();

    private Signatures() {}

    static String newSecret() {
        byte[] key = new byte[32];
        RANDOM.nextBytes(key);
        return PREFIX + Base64.getEncoder().encodeToString(key);
    }

    static byte[] keyOf(String secret) {
        if (!SECRET.matcher(secret).matches()) {
            throw ConfigException.invalid(
                    "the secret must be " + PREFIX
                            + " followed by 24 to 64 bytes in base64; omit it to have one generated. The secret of a DingTalk or Feishu bot is the bot secret");
        }
        return Base64.getDecoder().decode(secret.substring(PREFIX.length()));
    }

    static String standard(String secret, String id, long seconds, String body) {
        return "v1," + hmac(keyOf(secret), id + "." + seconds + "." + body);
    }

    static String dingTalk(String secret, long millis) {
        return hmac(secret.getBytes(UTF_8), millis + "\n" + secret);
    }

    /** Feishu uses the text as the key, and signs an empty message. */
    static String feishu(String secret, long seconds) {
        return hmac((seconds + "\n" + secret).getBytes(UTF_8), "");
    }

    private static String hmac(byte[] key, String text) {
        return Base64.getEncoder().encodeToString(Hashes.hmacSha256(key).doFinal(text.getBytes(UTF_8)));
    }
}
