package io.fairlead.bench.embedded;

import java.util.Arrays;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a fixed number of proposals in flight and records their latencies. Each completion submits the next proposal.
 *
 * <p><b>Threads:</b> the callbacks run on the library's threads; each slot is used by one thread at a time.
 */
final class ProposalDriver {
    private final EmbeddedGroup group;
    private final Executor retryExecutor;
    private final long total;
    private final long firstMeasured;
    private final long[] latencies;
    private final AtomicLong tickets = new AtomicLong();
    private final AtomicLong completed = new AtomicLong();
    private final AtomicLong recorded = new AtomicLong();
    private final AtomicLong failures = new AtomicLong();
    private final CountDownLatch slotsLeft;
    private final Slot[] slots;
    private volatile @Nullable Throwable lastFailure;

    /**
     * Creates a driver without starting it.
     *
     * @param retryExecutor delays the next proposal after a failure; otherwise all proposals could fail before a new leader is
     *     elected
     */
    ProposalDriver(EmbeddedGroup group, LoadLevel depth, int commandBytes, Executor retryExecutor) {
        this.group = group;
        this.retryExecutor = retryExecutor;
        this.firstMeasured = depth.warmUp();
        this.total = depth.warmUp() + depth.measured();
        this.latencies = new long[Math.toIntExact(depth.measured())];
        this.slots = new Slot[(int) Math.min(depth.inFlight(), total)];
        this.slotsLeft = new CountDownLatch(slots.length);
        for (int i = 0; i < slots.length; i++) {
            slots[i] = new Slot(new byte[commandBytes]);
        }
    }

    private final class Slot implements EmbeddedGroup.ProposalListener {
        private final byte[] command;
        private long ticket;
        private long startNanos;

        Slot(byte[] command) {
            this.command = command;
        }

        void proposeNext() {
            ticket = tickets.getAndIncrement();
            if (ticket >= total) {
                slotsLeft.countDown();
                return;
            }
            startNanos = System.nanoTime();
            group.propose(command, this);
        }

        @Override
        public void onApplied() {
            long now = System.nanoTime();
            if (ticket >= firstMeasured) {
                latencies[(int) recorded.getAndIncrement()] = now - startNanos;
            }
            completed.incrementAndGet();
            proposeNext();
        }

        @Override
        public void onFailed(Throwable cause) {
            lastFailure = cause;
            failures.incrementAndGet();
            completed.incrementAndGet();
            retryExecutor.execute(this::proposeNext);
        }
    }

    void start() {
        for (Slot slot : slots) {
            slot.proposeNext();
        }
    }

    long completedCount() {
        return completed.get();
    }

    long failureCount() {
        return failures.get();
    }

    @Nullable Throwable lastFailure() {
        return lastFailure;
    }

    void awaitAllProposals() throws InterruptedException {
        slotsLeft.await();
    }

    /** Returns the measured latencies in nanoseconds, in ascending order. Call this only after {@link #awaitAllProposals}. */
    long[] sortedLatencies() {
        long[] sorted = Arrays.copyOf(latencies, (int) recorded.get());
        Arrays.sort(sorted);
        return sorted;
    }

    /** Returns the given percentile of a sorted array, or 0 if the array is empty. */
    static long percentile(long[] sorted, double percent) {
        if (sorted.length == 0) {
            return 0;
        }
        int rank = (int) Math.ceil(percent / 100 * sorted.length);
        return sorted[Math.max(0, Math.min(sorted.length - 1, rank - 1))];
    }
}
