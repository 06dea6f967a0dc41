package io.fairlead.chaos.real.workload;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;

/** Converts between strings and jetcd's byte sequences. */
final class ByteSequences {
    private ByteSequences() {}

    static ByteSequence bytes(String text) {
        return ByteSequence.from(text, UTF_8);
    }

    static String text(ByteSequence bytes) {
        return bytes.toString(UTF_8);
    }
}
