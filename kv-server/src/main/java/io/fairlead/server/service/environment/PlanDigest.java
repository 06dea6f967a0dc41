package io.fairlead.server.service.environment;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fairlead.server.common.Hashes;
import java.security.MessageDigest;
import java.util.HexFormat;

/** Identifies what a preview showed, so that a later request can be tied to it. <b>Threads:</b> one. */
final class PlanDigest {
    private final MessageDigest digest = Hashes.sha256();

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
