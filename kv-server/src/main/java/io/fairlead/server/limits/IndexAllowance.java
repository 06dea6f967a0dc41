package io.fairlead.server.limits;

import com.google.protobuf.ByteString;
import io.fairlead.kv.proto.TreeOp;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The heap that a member spends on its in-memory copies of stored data: service instances and znodes.
 *
 * <p>Above {@link #allowedBytes} the member rejects writes that add to them. It cannot reject what is in the log
 * already, so above {@link #ceilingBytes} it drops the index that no longer fits, until enough has been deleted.
 */
public final class IndexAllowance {
    /** Growth up to this size is a change of status or a new session, which a full member still accepts. */
    public static final int SMALL_GROWTH_BYTES = 512;

    private static final Logger LOG = LoggerFactory.getLogger(IndexAllowance.class);
    private static final long MIB = 1 << 20;

    /** The store's caches and the log's, which stop growing with the heap. */
    private static final long FIXED_USE_BYTES = 300 * MIB;

    private static final long MIN_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final long allowedBytes;
    private final long ceilingBytes;
    private final List<Index> indexes = new CopyOnWriteArrayList<>();

    /** Predicts by how many bytes a write enlarges an index. Called on any thread. */
    public interface Estimator {
        /** An upper bound for a put that is cheap to compute. */
        long maxGrowth(ByteString key, ByteString value);

        /** The growth caused by a put, considering the record that it replaces. */
        long growth(ByteString key, ByteString value);

        /** The growth caused by an operation on the ZooKeeper tree. */
        default long growth(TreeOp op) {
            return 0;
        }
    }

    /** Creates the allowance for a maximum heap size. */
    public IndexAllowance(long heapBytes) {
        allowedBytes = Math.max(heapBytes / 5, heapBytes / 100 * 55 - FIXED_USE_BYTES);
        ceilingBytes = Math.max(heapBytes / 2, allowedBytes + heapBytes / 10);
    }

    /** The size up to which the indexes may be enlarged through this member. */
    public long allowedBytes() {
        return allowedBytes;
    }

    /** The size up to which the indexes are kept. */
    public long ceilingBytes() {
        return ceilingBytes;
    }

    /** The size of all indexes, including those that are dropped. */
    public long neededBytes() {
        return indexes.stream().mapToLong(index -> index.neededBytes).sum();
    }

    /** The number of indexes that are dropped. */
    public long droppedIndexes() {
        return indexes.stream().filter(Index::isDropped).count();
    }

    private long heldBytes() {
        long held = 0;
        for (Index index : indexes) {
            held += index.heldBytes;
        }
        return held;
    }

    /** Whether the indexes may grow by this much. Small changes may use a reserve above the allowance. */
    public boolean hasRoom(long bytes, boolean isSmallChange) {
        return heldBytes() + bytes <= (isSmallChange ? ceilingBytes - ceilingBytes / 16 : allowedBytes);
    }

    /** Counts and returns the error for a write that does not fit. */
    public LimitExceededException full() {
        return MemoryLimits.INDEXES.full(
                allowedBytes / MIB + " MiB on this member; delete instances or znodes, or enlarge the heap with -Xmx");
    }

    /** The indexes that have been added. */
    public List<Index> indexes() {
        return indexes;
    }

    /**
     * Adds an index.
     *
     * @param name what it is called in messages, such as "service registry"
     * @param prefix of the keys that it is built from
     */
    public Index add(String name, String prefix, Estimator estimator) {
        Index index = new Index(name, ByteString.copyFromUtf8(prefix), estimator);
        indexes.add(index);
        return index;
    }

    /** The heap of a string. */
    public static long sizeOf(String text) {
        int bytesPerChar = 1;
        for (int i = 0; i < text.length() && bytesPerChar == 1; i++) {
            bytesPerChar = text.charAt(i) > 0xFF ? 2 : 1;
        }
        return text.isEmpty() ? 0 : 24 + sizeOfArray((long) text.length() * bytesPerChar);
    }

    /** The heap of an array with this much content. The G1 collector gives whole regions to a large one. */
    public static long sizeOfArray(long bytes) {
        long unit = bytes + 16 < MIB / 2 || !Collector.IS_G1 ? 8 : MIB;
        return (bytes + 16 + unit - 1) / unit * unit;
    }

    /** Loaded with the first large array, because the management classes would slow down the start. */
    private static final class Collector {
        static final boolean IS_G1 = ManagementFactory.getGarbageCollectorMXBeans().stream()
                .anyMatch(collector -> collector.getName().startsWith("G1"));

        private Collector() {}
    }

    /** The share of one index. It is updated by one thread at a time. */
    public final class Index {
        private final String name;
        private final ByteString prefix;
        private final Estimator estimator;
        private volatile long heldBytes;
        private volatile long neededBytes;
        private volatile long revision;
        private volatile long nextMeasurementNanos;
        private volatile boolean isDropped;
        private volatile boolean isLoading;

        private Index(String name, ByteString prefix, Estimator estimator) {
            this.name = name;
            this.prefix = prefix;
            this.estimator = estimator;
        }

        /** The prefix of the keys that the index is built from. */
        public ByteString prefix() {
            return prefix;
        }

        /** Predicts the effect of writes. */
        public Estimator estimator() {
            return estimator;
        }

        /** The store revision that the size of the index reflects. */
        public long revision() {
            return revision;
        }

        /** Records the new size of the index. Returns false if it has grown too large and must be dropped. */
        public boolean tryHold(long bytes) {
            if (bytes > heldBytes && heldByOthers() + bytes > ceilingBytes) {
                return false;
            }
            heldBytes = bytes;
            neededBytes = isDropped ? neededBytes : bytes;
            return true;
        }

        private long heldByOthers() {
            return heldBytes() - heldBytes;
        }

        /** Records that the index is complete up to a revision. */
        public void markCurrent(long storeRevision) {
            revision = storeRevision;
            if (isDropped) {
                isDropped = false;
                neededBytes = heldBytes;
                LOG.info("the {} fits the heap and is served again", name);
            }
        }

        /**
         * Records that the index is not kept.
         *
         * @param bytes its size at {@code storeRevision}
         * @param startNanos when the work of measuring that began
         */
        public void drop(long bytes, long storeRevision, long startNanos, long nowNanos) {
            isLoading = false;
            heldBytes = 0;
            neededBytes = bytes;
            revision = storeRevision;
            nextMeasurementNanos = nowNanos + Math.max(MIN_PAUSE_NANOS, 3 * (nowNanos - startNanos));
            if (!isDropped) {
                isDropped = true;
                LOG.error("the heap is too small for the stored data: {}", explanation());
            }
        }

        /** Whether the index is not served because it is too large. */
        public boolean isDropped() {
            return isDropped;
        }

        /** Records whether the index is not served only because it is being loaded. */
        public void setLoading(boolean isLoading) {
            this.isLoading = isLoading;
        }

        /** Whether the index is being loaded. */
        public boolean isLoading() {
            return isLoading;
        }

        /** What the index is called in messages. */
        public String name() {
            return name;
        }

        /** Whether a load should keep what it reads. If not, it only measures. */
        public boolean mayFit() {
            return !isDropped || heldByOthers() + neededBytes + neededBytes / 16 <= ceilingBytes;
        }

        /** Whether a dropped index should be loaded or measured again. */
        public boolean isLoadDue(long storeRevision, long nowNanos) {
            return isDropped && (mayFit() || (storeRevision != revision && nowNanos - nextMeasurementNanos >= 0));
        }

        /** Counts a client's request that is refused because the index is dropped. */
        public void countRefusal() {
            MemoryLimits.LOADED_INDEXES.count();
        }

        /** The error for work that needs a dropped index. It is not counted, because background tasks get it too. */
        public LimitExceededException unavailable() {
            return MemoryLimits.LOADED_INDEXES.uncountedBusy(
                    ceilingBytes / MIB + " MiB on this member; " + explanation());
        }

        /** Says what a dropped index needs, and what the operator can do. */
        public String explanation() {
            long all = neededBytes();
            long heap = Math.min(all * 5, (all + FIXED_USE_BYTES) / 55 * 100);
            return "the " + name + " needs " + (neededBytes / MIB + 1) + " MiB and is not served; restart with -Xmx"
                    + (heap / (64 * MIB) + 2) * 64 + "m or more, or delete keys below " + prefix.toStringUtf8()
                    + " through the etcd API";
        }
    }
}
