package io.fairlead.raft.runtime;

import io.fairlead.raft.RaftConfig;
import io.fairlead.raft.core.CacheBudget;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntSupplier;

/**
 * Divides {@link RaftConfig#logMemoryBytes()} among the groups of a node. A group may use whatever is free. When the
 * budget is exceeded, each group that has more than an equal share evicts entries in its next step.
 *
 * <p>Entries that are not on disk yet cannot be evicted, so the node stops receiving entries while they fill the
 * budget. They are counted separately: the disk alone frees them, so one blocked group cannot stop the others.
 *
 * <p><b>Threads:</b> any.
 */
final class LogMemory {
    /** Usage is published in these units, so that most steps do not write to shared memory. */
    private static final long UNIT_BYTES = 4096;

    private final long budgetBytes;
    private final long maxUnwrittenBytes;
    private final IntSupplier groups;
    private final AtomicLong usedBytes = new AtomicLong();
    private final AtomicLong unwrittenBytes = new AtomicLong();

    LogMemory(RaftConfig config, IntSupplier groups) {
        this.budgetBytes = config.logMemoryBytes();
        this.maxUnwrittenBytes = Math.max(budgetBytes, config.maxInflightBytes());
        this.groups = groups;
    }

    /** Returns whether the node has memory for more entries from leaders. */
    boolean acceptsEntries() {
        return unwrittenBytes.get() <= maxUnwrittenBytes;
    }

    /** Adds to the bytes of received entries that wait for the disk. A negative number subtracts. */
    void addUnwrittenBytes(long bytes) {
        unwrittenBytes.addAndGet(bytes);
    }

    /** Returns the budget of one group. Only its loop may use it, and must record a usage of 0 in the end. */
    CacheBudget newGroupBudget() {
        return new GroupBudget();
    }

    private final class GroupBudget implements CacheBudget {
        private long publishedBytes;

        @Override
        public void recordUsage(long bytes) {
            long rounded = bytes - bytes % UNIT_BYTES;
            if (rounded != publishedBytes) {
                usedBytes.addAndGet(rounded - publishedBytes);
                publishedBytes = rounded;
            }
        }

        @Override
        public long excessOf(long bytes) {
            int count = groups.getAsInt();
            return bytes * count <= budgetBytes
                    ? 0
                    : Math.min(bytes - budgetBytes / count, usedBytes.get() - publishedBytes + bytes - budgetBytes);
        }

        @Override
        public boolean isAboveShare() {
            return publishedBytes * groups.getAsInt() > budgetBytes;
        }

        @Override
        public boolean allowsInEveryGroup(long bytes) {
            return (double) bytes * groups.getAsInt() <= budgetBytes / 4.0;
        }
    }
}
