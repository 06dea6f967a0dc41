package io.fairlead.raft.storage;

import java.nio.ByteBuffer;

/** Keeps one direct buffer for each thread that writes logs, so that direct memory does not grow with the groups. */
final class WriteBuffers {
    private static final int INITIAL_BYTES = 16 << 10;
    private static final int MAX_RETAINED_BYTES = 8 << 20;
    private static final ThreadLocal<ByteBuffer> BUFFER =
            ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(INITIAL_BYTES));

    private WriteBuffers() {}

    /** Returns a buffer of at least this capacity. It is valid until the current thread calls this method again. */
    static ByteBuffer withCapacity(int bytes) {
        if (bytes > MAX_RETAINED_BYTES) {
            return ByteBuffer.allocateDirect(bytes);
        }
        ByteBuffer buffer = BUFFER.get();
        if (buffer.capacity() < bytes) {
            buffer = ByteBuffer.allocateDirect(Math.min(MAX_RETAINED_BYTES, Math.max(bytes, 2 * buffer.capacity())));
            BUFFER.set(buffer);
        }
        return buffer;
    }
}
