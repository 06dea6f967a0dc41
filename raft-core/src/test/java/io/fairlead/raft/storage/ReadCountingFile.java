package io.fairlead.raft.storage;

import io.fairlead.raft.spi.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicInteger;

/** A file that counts how often it is read. */
record ReadCountingFile(DiskFile delegate, AtomicInteger reads) implements DiskFile {
    @Override
    public int read(ByteBuffer target, long position) throws IOException {
        int count = delegate.read(target, position);
        reads.incrementAndGet();
        return count;
    }

    @Override
    public void write(ByteBuffer source, long position) throws IOException {
        delegate.write(source, position);
    }

    @Override
    public void sync() throws IOException {
        delegate.sync();
    }

    @Override
    public long size() throws IOException {
        return delegate.size();
    }

    @Override
    public void truncate(long size) throws IOException {
        delegate.truncate(size);
    }

    @Override
    public void close() throws IOException {
        delegate.close();
    }
}
