package io.fairlead.raft.storage;

import io.fairlead.raft.spi.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Repeats short reads, because a disk may return fewer bytes than requested. */
final class DiskFiles {
    private DiskFiles() {}

    /** Reads until {@code target} is full or the file ends, then flips the buffer. */
    static ByteBuffer readFully(DiskFile file, ByteBuffer target, long position) throws IOException {
        long at = position;
        while (target.hasRemaining()) {
            int count = file.read(target, at);
            if (count < 0) {
                break;
            }
            at += count;
        }
        return target.flip();
    }
}
