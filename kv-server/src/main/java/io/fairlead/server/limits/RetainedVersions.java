package io.fairlead.server.limits;

import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Charges the {@link MemoryBudget} for old versions of an immutable index that streamed responses keep alive. Versions
 * share what has not changed, so each is charged once, for what was replaced between it and the next version that is
 * alive. If memory is short and the readers of a version are slow, they are disconnected.
 *
 * <p><b>Threads:</b> any. Evictions do not take this object's lock, so it may be held while memory is charged.
 */
public final class RetainedVersions {
    /** The arrays and maps that refer to the items take at most this fraction of an index. */
    private static final int STRUCTURE_DIVISOR = 8;

    private final MemoryBudget budget;
    private final NavigableMap<Long, Readers> retained = new TreeMap<>();
    private volatile Version current = new Version(0, 0, 0, 0);

    /** Starts with an empty version. */
    public RetainedVersions(MemoryBudget budget) {
        this.budget = budget;
    }

    /** The latest version. */
    public Version current() {
        return current;
    }

    /**
     * Records a new version.
     *
     * @param heapBytes its size
     * @param replacedBytes the items of the previous version that it does not share
     * @param copiedBytes the arrays and maps of the previous version that it does not share
     */
    public synchronized void advance(long heapBytes, long replacedBytes, long copiedBytes) {
        Version last = current;
        current = new Version(
                last.number + 1, heapBytes, last.totalReplaced + replacedBytes, last.totalCopied + copiedBytes);
        recharge(retained.lastEntry());
    }

    private void recharge(Map.@Nullable Entry<Long, Readers> entry) {
        if (entry == null) {
            return;
        }
        Readers readers = entry.getValue();
        Map.Entry<Long, Readers> next = retained.higherEntry(entry.getKey());
        long change =
                readers.version.bytesNotIn(next == null ? current : next.getValue().version) - readers.account.bytes();
        if (change < 0) {
            readers.account.release(-change);
        } else if (change > 0) {
            readers.account.charge(change);
            if (budget.isExhausted()) {
                budget.reclaim(); // A charge does not evict its own account.
            }
        }
    }

    /** Describes one version, without referring to its content. */
    public final class Version {
        private final long number;
        private final long heapBytes;
        private final long totalReplaced;
        private final long totalCopied;

        private Version(long number, long heapBytes, long totalReplaced, long totalCopied) {
            this.number = number;
            this.heapBytes = heapBytes;
            this.totalReplaced = totalReplaced;
            this.totalCopied = totalCopied;
        }

        private long bytesNotIn(Version later) {
            long copied = Math.min(later.totalCopied - totalCopied, heapBytes / STRUCTURE_DIVISOR);
            return Math.min(heapBytes, later.totalReplaced - totalReplaced + copied);
        }

        /** Records that a response keeps this version. {@code disconnect} may be called on any thread. */
        public Hold hold(Runnable disconnect) {
            synchronized (RetainedVersions.this) {
                Hold hold = new Hold(retained.computeIfAbsent(number, any -> new Readers(this)), disconnect);
                hold.readers.holds.add(hold);
                recharge(retained.lowerEntry(number));
                recharge(retained.floorEntry(number));
                return hold;
            }
        }
    }

    private final class Readers {
        private final Version version;
        private final Set<Hold> holds = ConcurrentHashMap.newKeySet();
        private final MemoryBudget.Account account =
                budget.open(MemoryBudget.Use.RESPONSES, () -> holds.forEach(hold -> hold.disconnect.run()));

        Readers(Version version) {
            this.version = version;
        }
    }

    /** One response's use of a version. It must be closed. */
    public final class Hold implements AutoCloseable {
        private final Readers readers;
        private final Runnable disconnect;

        private Hold(Readers readers, Runnable disconnect) {
            this.readers = readers;
            this.disconnect = disconnect;
        }

        /** Records that the client has read some bytes. */
        public void markProgress(long bytes) {
            readers.account.markProgress(bytes);
        }

        @Override
        public void close() {
            synchronized (RetainedVersions.this) {
                if (readers.holds.remove(this) && readers.holds.isEmpty()) {
                    retained.remove(readers.version.number);
                    readers.account.close();
                    recharge(retained.lowerEntry(readers.version.number));
                }
            }
        }
    }
}
