package io.fairlead.server.auth;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.fairlead.kv.proto.User;
import io.fairlead.server.common.Hashes;
import java.util.Optional;

/**
 * What is stored of a password for SASL DIGEST-MD5: {@code MD5(user:realm:password)} of RFC 2831, and a digest of the
 * bcrypt hash that was set with it. The second part invalidates a secret that has been carried through a password
 * change by a program that does not know the field, such as an earlier release.
 */
public final class SaslSecrets {
    /** The realm that all ZooKeeper clients use. */
    public static final String REALM = "zk-sasl-md5";

    private static final int MD5_BYTES = 16;

    private SaslSecrets() {}

    /** Returns the value to store with a new password. */
    public static ByteString create(String user, String password, ByteString bcryptHash) {
        return md5(encode(user).concat(encode(":" + REALM + ":")).concat(encode(password)))
                .concat(md5(bcryptHash));
    }

    /** Returns {@code MD5(user:realm:password)}; empty if it was not stored with the current password. */
    public static Optional<ByteString> of(User user) {
        ByteString stored = user.getSaslSecret();
        return stored.size() == 2 * MD5_BYTES && stored.endsWith(md5(user.getPassword()))
                ? Optional.of(stored.substring(0, MD5_BYTES))
                : Optional.empty();
    }

    /** The RFC requires ISO 8859-1 for a text that has no other characters. */
    private static ByteString encode(String text) {
        return ByteString.copyFrom(text, text.chars().allMatch(c -> c <= 0xFF) ? ISO_8859_1 : UTF_8);
    }

    /** Returns the MD5 hash of some bytes. */
    public static ByteString md5(ByteString input) {
        return ByteString.copyFrom(Hashes.of("MD5").digest(input.toByteArray()));
    }
}
