package io.fairlead.raft.runtime;

import io.fairlead.raft.spi.Command;
import io.fairlead.raft.spi.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** A test state machine that sums the numbers in its commands, and counts the commands. */
final class Counter implements StateMachine<Long> {
    volatile long sum;
    volatile long count;
    volatile boolean fail;
    /** The value that {@link #isNonBlocking()} returns. */
    boolean isNonBlocking;
    /** The number of padding bytes in each snapshot, to make a transfer take several chunks. */
    int paddingBytes;
    /** Writing a snapshot blocks halfway until this latch is released. */
    volatile CountDownLatch snapshotLatch = new CountDownLatch(0);
    /** The number of snapshots whose writing has started. */
    final AtomicInteger snapshotsBegun = new AtomicInteger();

    @Override
    public Long apply(Command command) {
        if (fail) {
            throw new IllegalStateException("asked to fail");
        }
        long added = command.payload().getLong();
        long newSum = sum + added; // Only the applier writes these fields, so the update need not be atomic.
        long newCount = count + 1;
        sum = newSum;
        count = newCount;
        return newSum;
    }

    @Override
    public boolean isNonBlocking() {
        return isNonBlocking;
    }

    @Override
    public Snapshot snapshot() {
        long frozenSum = sum;
        long frozenCount = count;
        int bytes = paddingBytes;
        return out -> {
            DataOutputStream data = new DataOutputStream(out);
            data.writeLong(frozenSum);
            snapshotsBegun.incrementAndGet();
            awaitSnapshotLatch();
            data.writeLong(frozenCount);
            data.write(new byte[bytes]);
            data.flush();
        };
    }

    private void awaitSnapshotLatch() throws IOException {
        try {
            if (!snapshotLatch.await(60, TimeUnit.SECONDS)) {
                throw new IOException("the snapshot latch was not released");
            }
        } catch (InterruptedException e) {
            throw new InterruptedIOException();
        }
    }

    @Override
    public void restore(InputStream snapshot, long lastIncludedIndex) throws IOException {
        DataInputStream data = new DataInputStream(snapshot);
        sum = data.readLong();
        count = data.readLong();
        data.readAllBytes();
    }
}
