package io.fairlead.server.limits;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The memory that a member spends on its clients, in all protocols together. Whatever a client can make the member keep
 * is charged to an {@link Account}.
 *
 * <p>When memory is short, the budget first drops caches. It then evicts the accounts of clients that send or read too
 * slowly, the largest first. If that is not enough, the reservation fails.
 */
public final class MemoryBudget {
    /** An account up to this size may use the part of a share that is closed to larger ones. */
    public static final int SMALL_BYTES = 64 << 10;

    private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(MemoryLimits.SLOW_CLIENT.max());
    /** The time that a client earns for each byte that it transfers: 256 KiB/s. */
    private static final long NANOS_PER_BYTE = TimeUnit.SECONDS.toNanos(1) >> 18;
    /** A search that found nothing to evict is not repeated sooner, because it visits all accounts. */
    private static final long SEARCH_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private static final long MAX_RESPONSE_BYTES = 256 << 20;

    /** What memory is used for. */
    public enum Use {
        /** Requests that are being received or processed. */
        REQUESTS(2, MemoryLimits.REQUESTS),
        /** Responses that are being built, or that the client has not read. */
        RESPONSES(1, MemoryLimits.BUDGET),
        /** Responses that are kept for other clients. */
        CACHES(2, MemoryLimits.CACHES),
        /** Watches, subscriptions, open streams and long polls. */
        SUBSCRIPTIONS(2, MemoryLimits.SUBSCRIPTIONS);

        private final int divisor;

        @SuppressWarnings("ImmutableEnumChecker") // only its counter changes
        private final Limit limit;

        Use(int divisor, Limit limit) {
            this.divisor = divisor;
            this.limit = limit;
        }
    }

    private final long maxBytes;
    private final LongSupplier nanoTime;
    private final Map<Use, Long> bytesByUse = new EnumMap<>(Use.class);
    /** The accounts that hold memory and can be evicted. */
    private final Set<Account> evictable = new LinkedHashSet<>();

    private volatile long bytes;
    private volatile long reclaimableBytes;
    private volatile long disconnectedClients;
    private long nextSearchNanos;

    /** Creates a budget of {@code maxBytes}. */
    public MemoryBudget(long maxBytes, LongSupplier nanoTime) {
        this.maxBytes = maxBytes;
        this.nanoTime = nanoTime;
        this.nextSearchNanos = nanoTime.getAsLong();
    }

    /** Creates the budget for this JVM's heap. */
    public static MemoryBudget forHeap() {
        return new MemoryBudget(Runtime.getRuntime().maxMemory() / 3, System::nanoTime);
    }

    /** The size of the budget. */
    public long maxBytes() {
        return maxBytes;
    }

    /** The most that one use may hold. */
    public long maxBytes(Use use) {
        return maxBytes / use.divisor;
    }

    /** The maximum of {@link MemoryLimits#RESPONSE}. */
    public long maxResponseBytes() {
        return Math.min(MAX_RESPONSE_BYTES, maxBytes / 16 * 3);
    }

    /** Throws {@link MemoryLimits#RESPONSE} if a response of this size may not be built in memory. */
    public void checkResponseSize(long responseBytes) {
        if (responseBytes > maxResponseBytes()) {
            throw MemoryLimits.RESPONSE.tooLarge(
                    LimitGroup.formatBytes(maxResponseBytes()) + " (1/16 of the heap); request less at a time");
        }
    }

    /** The bytes that one use holds. */
    public synchronized long bytes(Use use) {
        return bytesByUse.getOrDefault(use, 0L);
    }

    /** The number of clients that were disconnected to free memory. */
    public long disconnectedClients() {
        return disconnectedClients;
    }

    /** Whether the budget is used up, even without the caches. */
    public boolean isExhausted() {
        return bytes - reclaimableBytes > maxBytes;
    }

    /** Opens an account that is never evicted. An empty account costs nothing and need not be closed. */
    public Account open(Use use) {
        return new Account(use, null);
    }

    /**
     * Opens an account that can be evicted. An evicted account is closed, except that of a cache, which is emptied.
     *
     * @param onEvicted frees the memory: empties the cache, or disconnects the client. It runs on the thread of another
     *     account's reservation, so it must not block or take a lock that is held while memory is reserved.
     */
    public Account open(Use use, Runnable onEvicted) {
        return new Account(use, onEvicted);
    }

    /** Evicts what can be evicted until the budget is no longer exceeded. Called regularly while requests wait. */
    public void reclaim() {
        List<Runnable> evictions;
        synchronized (this) {
            evictions = evict(null, 0);
        }
        evictions.forEach(Runnable::run);
    }

    /** Makes room for {@code more} bytes of an account, as far as possible, and returns the actions to run. */
    private List<Runnable> evict(@Nullable Account requester, long more) {
        long now = nanoTime.getAsLong();
        boolean isUrgent = bytes > maxBytes + maxBytes / 4;
        boolean dropsCaches = reclaimableBytes > 0 && bytes + more > maxBytes;
        if (!isUrgent && !dropsCaches && now - nextSearchNanos < 0) {
            return List.of();
        }
        List<Account> candidates = new ArrayList<>();
        for (Account account : evictable) {
            if (account != requester
                    && !account.isBusy
                    && (isUrgent || account.use == Use.CACHES || account.isSlow(now))) {
                candidates.add(account);
            }
        }
        candidates.sort(Comparator.<Account, Boolean>comparing(account -> account.use != Use.CACHES)
                .thenComparing(account -> !account.isSlow(now))
                .thenComparingLong(account -> -account.held));
        List<Runnable> evictions = new ArrayList<>();
        for (Account account : candidates) {
            boolean mayBeEvicted = account.use == Use.CACHES || account.isSlow(now) || bytes > maxBytes + maxBytes / 8;
            boolean helps = bytes + more > maxBytes
                    || (requester != null && account.use == requester.use && !requester.fitsShare(more));
            if (mayBeEvicted && helps) {
                evictions.add(account.evict());
            }
        }
        if (evictions.isEmpty()) {
            nextSearchNanos = now + SEARCH_PAUSE_NANOS;
        }
        return evictions;
    }

    /** The memory of one client, response or cache. */
    public final class Account implements AutoCloseable {
        private final Use use;
        private final @Nullable Runnable onEvicted;
        private volatile long held;
        private volatile boolean isBusy;
        /** When the client counts as slow unless it transfers more. Concurrent updates may lose a little credit. */
        private volatile long dueNanos;

        private boolean isClosed;

        private Account(Use use, @Nullable Runnable onEvicted) {
            this.use = use;
            this.onEvicted = onEvicted;
        }

        /** The bytes that this account holds. */
        public long bytes() {
            return held;
        }

        /** Reserves memory, or throws a temporary {@link LimitExceededException}. */
        public void reserve(long more) {
            if (!tryReserve(more)) {
                throw exceeded();
            }
        }

        /** Counts and returns the error for a reservation that has failed. */
        public LimitExceededException exceeded() {
            return use.limit.busy(LimitGroup.formatBytes(maxBytes(use) >> 10 << 10) + " on this member");
        }

        /** Counts a reservation that has failed, where the protocol has no place for a message. */
        public void countExceeded() {
            use.limit.count();
        }

        /** Reserves memory if it is available. A closed account reserves nothing. */
        public boolean tryReserve(long more) {
            List<Runnable> evictions = List.of();
            boolean isReserved;
            synchronized (MemoryBudget.this) {
                if (!isClosed && use != Use.CACHES && !fits(more) && !exceedsOwnLimit(more)) {
                    evictions = MemoryBudget.this.evict(this, more);
                }
                isReserved = !isClosed && fits(more);
                if (isReserved) {
                    adjust(more);
                }
            }
            evictions.forEach(Runnable::run);
            return isReserved;
        }

        /**
         * Records memory that is already in use and cannot be refused. If that takes the budget far beyond its size,
         * even clients that are not slow are evicted.
         */
        public void charge(long more) {
            List<Runnable> evictions = List.of();
            synchronized (MemoryBudget.this) {
                if (!isClosed) {
                    adjust(more);
                    if (bytes > maxBytes) {
                        evictions = MemoryBudget.this.evict(this, 0);
                    }
                }
            }
            evictions.forEach(Runnable::run);
        }

        /** Returns memory. After an eviction there may be less left than {@code fewer}. */
        public void release(long fewer) {
            synchronized (MemoryBudget.this) {
                adjust(-Math.min(fewer, held));
            }
        }

        /** Returns all memory for good. */
        @Override
        public void close() {
            synchronized (MemoryBudget.this) {
                isClosed = true;
                adjust(-held);
            }
        }

        /** Records that the client has sent or read some bytes. */
        public void markProgress(long transferredBytes) {
            long now = nanoTime.getAsLong();
            long credit = Math.max(0, dueNanos - now) + transferredBytes * NANOS_PER_BYTE;
            dueNanos = now + Math.min(SLOW_NANOS, credit);
        }

        /** Sets whether the client is waiting for the member. A busy account is not evicted. */
        public void setBusy(boolean busy) {
            if (isBusy && !busy) {
                dueNanos = nanoTime.getAsLong() + SLOW_NANOS;
            }
            isBusy = busy;
        }

        /** Whether the client has been sending or reading too slowly. */
        public boolean isSlow() {
            return !isBusy && isSlow(nanoTime.getAsLong());
        }

        private boolean isSlow(long now) {
            return now - dueNanos >= 0;
        }

        private boolean fits(long more) {
            // Small requests and subscriptions have a share of their own, so that responses cannot lock them out.
            boolean needsOnlyItsShare = (use == Use.REQUESTS || use == Use.SUBSCRIPTIONS) && held + more <= SMALL_BYTES;
            return fitsShare(more) && !exceedsOwnLimit(more) && (needsOnlyItsShare || bytes + more <= maxBytes);
        }

        private boolean fitsShare(long more) {
            boolean hasReserve = use == Use.REQUESTS || use == Use.SUBSCRIPTIONS;
            long share = hasReserve && held + more > SMALL_BYTES ? maxBytes(use) / 4 * 3 : maxBytes(use);
            return MemoryBudget.this.bytes(use) + more <= share;
        }

        private boolean exceedsOwnLimit(long more) {
            return held + more > (use == Use.SUBSCRIPTIONS ? maxBytes(use) / 2 : maxBytes(use));
        }

        private void adjust(long change) {
            if (change == 0) {
                return;
            }
            if (onEvicted != null && held == 0) {
                dueNanos = nanoTime.getAsLong() + SLOW_NANOS;
                evictable.add(this);
            }
            long left = held + change;
            long total = bytes + change;
            held = left;
            bytes = total;
            bytesByUse.merge(use, change, Long::sum);
            reclaimableBytes = MemoryBudget.this.bytes(Use.CACHES);
            if (onEvicted != null && left == 0) {
                evictable.remove(this);
            }
        }

        private Runnable evict() {
            adjust(-held);
            if (use == Use.CACHES) {
                MemoryLimits.BUDGET.count();
            } else {
                isClosed = true;
                long disconnected = disconnectedClients + 1;
                disconnectedClients = disconnected;
                if (use != Use.REQUESTS) { // A request is counted with the error that it gets.
                    MemoryLimits.SLOW_CLIENT.count();
                }
            }
            return requireNonNull(onEvicted);
        }
    }
}
