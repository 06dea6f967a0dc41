package io.fairlead.server.service.environment;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/** Identifies what a preview showed, so that a later request can be tied to it. <b>Threads:</b> one. */
final class PlanDigest {
    private final MessageDigest digest;

    PlanDigest() {
        try {
            digest = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this JVM lacks the algorithm SHA-256: check its security providers", e);
        }
    }

    /** Adds values whose text is the same on every member. */
    void add(Object... values) {
        for (Object value : values) {
            digest.update((value + "\0").getBytes(UTF_8));
        }
    }

    String finish() {
        return HexFormat.of().formatHex(digest.digest(), 0, 16);
    }
}
