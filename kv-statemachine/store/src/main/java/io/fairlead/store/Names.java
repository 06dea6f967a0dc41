package io.fairlead.store;

import com.google.protobuf.ByteString;
import io.fairlead.kv.local.Utf8;
import java.nio.ByteBuffer;

/** The stored form of the names of maps, counters and locks. */
final class Names {
    private static final int MAX_BYTES = 1024;

    private Names() {}

    /** Returns the start of the keys of a named object. It includes the length, so no prefix starts with another. */
    static ByteString prefix(char kind, String name) {
        byte[] bytes = Utf8.encode(name, "name", MAX_BYTES);
        return ByteString.copyFrom(ByteBuffer.allocate(1 + Short.BYTES + bytes.length)
                .put((byte) kind)
                .putShort((short) bytes.length)
                .put(bytes)
                .array());
    }
}
