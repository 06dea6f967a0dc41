package io.fairlead.raft.storage;

import io.fairlead.raft.spi.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Repeats short reads, because a disk may return fewer bytes than requested. */
final class DiskFiles {
    /** The JDK reads through a direct buffer of the requested size, and keeps it for as long as the thread lives. */
    private static final int MAX_READ_BYTES = 2 << 20;

    private DiskFiles() {}

    /** Reads until {@code target} is full or the file ends, then flips the buffer. */
    static ByteBuffer readFully(DiskFile file, ByteBuffer target, long position) throws IOException {
        long at = position;
        int end = target.limit();
        while (target.position() < end) {
            target.limit(target.position() + Math.min(MAX_READ_BYTES, end - target.position()));
            int count = file.read(target, at);
            if (count < 0) {
                break;
            }
            at += count;
        }
        return target.flip();
    }
}
