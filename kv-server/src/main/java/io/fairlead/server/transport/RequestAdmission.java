package io.fairlead.server.transport;

import io.fairlead.server.limits.LimitExceededException;
import io.fairlead.server.limits.LimitGroup;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.limits.MemoryBudget.Use;
import io.fairlead.server.limits.MemoryLimits;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Counts request bodies and messages as they arrive, and decides when a large one may be read.
 *
 * <p>A small request needs only its own bytes. A large one is read up to {@link #PROOF_BYTES}, so that announcing a
 * length costs the member nothing, and then waits until there is memory for all of it. It loses that memory if it
 * arrives too slowly while others wait.
 *
 * <p><b>Threads:</b> any. Listeners are called without the lock, on any thread.
 */
public final class RequestAdmission {
    /** How much of a large request must have arrived before it competes for memory. */
    static final int PROOF_BYTES = 16 << 10;

    /** Equal to the limit on pending proposals, so that large writes wait here instead of being rejected there. */
    private static final long MAX_ADMITTED_BYTES = 64L << 20;
    /** Shorter requests go first, but a request of 2 MiB is overtaken for only about 10 seconds. */
    private static final long DELAY_NANOS_PER_BYTE = 5_000;

    private static final long DEADLINE_NANOS_PER_BYTE = TimeUnit.SECONDS.toNanos(1) >> 15;
    /** A request that takes longer than this after it has arrived is waiting for something other than Raft. */
    private static final long MAX_PROCESSING_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(20);
    private static final long CHECK_MILLIS = 100;
    /**
     * In a burst of similar requests, a busy client may send nothing for a while, so it gets several seconds. Checks are
     * counted instead of time, so that a pause of this process does not count against a client.
     */
    private static final int SLOW_CHECKS = 50;

    private static final int SLOW_CHECKS_FOR_SHORTER = 2;

    /** Hears about an upload. It must not block. */
    public interface Listener {
        /** The paused upload may continue. */
        void onAdmitted();

        /** The upload has been ended. */
        void onAborted(LimitExceededException cause);
    }

    private final MemoryBudget budget;
    private final Timers timers;
    private final long maxAdmittedBytes;
    private final Set<Upload> incomplete = new LinkedHashSet<>();
    private final Set<Upload> admitted = new LinkedHashSet<>();
    private final Map<Object, Long> admittedByConnection = new HashMap<>();
    private final NavigableSet<Upload> waiting = new TreeSet<>(
            Comparator.<Upload>comparingLong(upload -> upload.rank).thenComparingLong(upload -> upload.number));
    private final long startNanos;
    private long admittedBytes;
    private long waitingBytes;
    private long uploads;
    private boolean isCheckScheduled;
    private volatile long rejected;

    RequestAdmission(MemoryBudget budget, Timers timers) {
        this.budget = budget;
        this.timers = timers;
        this.startNanos = timers.nanoTime();
        this.maxAdmittedBytes = Math.min(MAX_ADMITTED_BYTES, budget.maxBytes(Use.REQUESTS) / 8 * 3);
    }

    /** The number of requests that were rejected for lack of memory. */
    public long rejectedRequests() {
        return rejected;
    }

    /**
     * Starts counting a request.
     *
     * @param connection identifies the connection, which gets at most half of the capacity
     * @param maxBytes the announced length, or the limit if there is none
     * @param bufferBytes how much the transport still receives after it was asked to pause
     */
    public synchronized Upload open(Object connection, long maxBytes, int bufferBytes, Listener listener) {
        Upload upload = new Upload(connection, maxBytes, bufferBytes, listener);
        incomplete.add(upload);
        scheduleCheck();
        return upload;
    }

    /** One request, from its first byte until it has been processed. It must be closed. */
    public final class Upload implements AutoCloseable {
        private final Object connection;
        private final long maxBytes;
        private final int bufferBytes;
        private final Listener listener;
        private final MemoryBudget.Account account;
        private final long number = uploads++;
        private final long rank;
        private long receivedBytes;
        private long deadlineNanos;
        private long waitingSinceNanos;
        private int slowChecks;
        private boolean isAdmitted;
        private boolean isWaiting;
        private boolean isClosed;

        private Upload(Object connection, long maxBytes, int bufferBytes, Listener listener) {
            this.connection = connection;
            this.maxBytes = maxBytes;
            this.bufferBytes = bufferBytes;
            this.listener = listener;
            this.account = budget.open(Use.REQUESTS, () -> listener.onAborted(slowWhileOthersWait()));
            long now = timers.nanoTime();
            this.rank = now - startNanos + maxBytes * DELAY_NANOS_PER_BYTE;
            this.deadlineNanos = now + TimeUnit.SECONDS.toNanos(TransportLimits.BODY_SECONDS.max());
        }

        /**
         * Counts bytes that have arrived.
         *
         * @return false if the transport must pause until {@link Listener#onAdmitted}
         * @throws LimitExceededException if there is no memory for the request
         */
        public boolean onReceived(int bytes) {
            List<Runnable> calls = new ArrayList<>(0);
            try {
                synchronized (RequestAdmission.this) {
                    return isClosed || count(bytes, calls);
                }
            } finally {
                calls.forEach(Runnable::run);
            }
        }

        private boolean count(int bytes, List<Runnable> calls) {
            receivedBytes += bytes;
            deadlineNanos += bytes * DEADLINE_NANOS_PER_BYTE;
            account.markProgress(bytes);
            if (isAdmitted || isWaiting) {
                return isAdmitted;
            }
            boolean isLarge = maxBytes > MemoryBudget.SMALL_BYTES;
            if (!isLarge || receivedBytes < PROOF_BYTES) {
                if (!account.tryReserve(bytes)) {
                    throw reject();
                }
                return true;
            }
            isWaiting = true;
            waitingSinceNanos = timers.nanoTime();
            waiting.add(this);
            waitingBytes += bufferBytes;
            account.setBusy(true);
            account.charge(bytes + (long) bufferBytes);
            admitWaiting(this, calls);
            while (waitingBytes > budget.maxBytes(Use.REQUESTS) / 2) {
                Upload last = waiting.last();
                LimitExceededException cause = last.reject();
                if (last == this) {
                    throw cause;
                }
                calls.add(() -> last.listener.onAborted(cause));
            }
            return isAdmitted;
        }

        private LimitExceededException reject() {
            long count = rejected + 1;
            rejected = count;
            release();
            return account.exceeded();
        }

        /** Whether memory is reserved for the whole of this large request. */
        public boolean isAdmitted() {
            synchronized (RequestAdmission.this) {
                return isAdmitted;
            }
        }

        /** Records that the request has arrived. It keeps the memory for the bytes that it has. */
        public void complete() {
            List<Runnable> calls = new ArrayList<>(0);
            synchronized (RequestAdmission.this) {
                incomplete.remove(this);
                stopWaiting();
                account.setBusy(true);
                account.release(Math.max(0, account.bytes() - receivedBytes));
                deadlineNanos = timers.nanoTime() + MAX_PROCESSING_NANOS;
                admitWaiting(this, calls);
            }
            calls.forEach(Runnable::run);
        }

        /** Reserves more memory for a complete request, which has been decompressed. */
        public void reserve(long bytes) {
            account.reserve(bytes);
        }

        /** The memory that the request holds. */
        public long bytes() {
            return account.bytes();
        }

        @Override
        public void close() {
            List<Runnable> calls = new ArrayList<>(0);
            synchronized (RequestAdmission.this) {
                release();
                admitWaiting(this, calls);
            }
            calls.forEach(Runnable::run);
        }

        private void release() {
            isClosed = true;
            incomplete.remove(this);
            stopWaiting();
            leaveAdmitted();
            account.close();
        }

        private void stopWaiting() {
            if (isWaiting) {
                isWaiting = false;
                waiting.remove(this);
                waitingBytes -= bufferBytes;
            }
        }

        private void leaveAdmitted() {
            if (admitted.remove(this)) {
                admittedBytes -= maxBytes;
                admittedByConnection.compute(
                        connection, (key, bytes) -> bytes == null || bytes == maxBytes ? null : bytes - maxBytes);
            }
        }

        private boolean isWithinConnectionLimit() {
            Long bytes = admittedByConnection.get(connection);
            return bytes == null || bytes + maxBytes <= maxAdmittedBytes / 2;
        }

        /** A request of any size is admitted if no other large one is, and the memory for requests is not used up. */
        private boolean tryAdmit() {
            long missing = Math.max(0, maxBytes - account.bytes());
            if (admitted.isEmpty() && budget.bytes(Use.REQUESTS) < budget.maxBytes(Use.REQUESTS) / 4 * 3) {
                account.charge(missing);
            } else if (admittedBytes + maxBytes > maxAdmittedBytes || !account.tryReserve(missing)) {
                return false;
            }
            stopWaiting();
            isAdmitted = true;
            admitted.add(this);
            admittedBytes += maxBytes;
            admittedByConnection.merge(connection, maxBytes, Long::sum);
            account.setBusy(false);
            return true;
        }
    }

    /** Admits the waiting uploads that fit, and adds the calls to their listeners, except to that of {@code current}. */
    private void admitWaiting(@Nullable Upload current, List<Runnable> calls) {
        for (Upload next = waiting.isEmpty() ? null : waiting.first(); next != null; next = waiting.higher(next)) {
            if (!next.isWithinConnectionLimit()) {
                continue;
            }
            if (!next.tryAdmit()) {
                break;
            }
            if (next != current) {
                calls.add(next.listener::onAdmitted);
            }
        }
    }

    private void scheduleCheck() {
        if (!isCheckScheduled) {
            isCheckScheduled = true;
            timers.schedule(CHECK_MILLIS, this::check);
        }
    }

    private void check() {
        List<Runnable> calls = new ArrayList<>();
        synchronized (this) {
            long now = timers.nanoTime();
            admitWaiting(null, calls);
            boolean isStuck = admitted.isEmpty();
            Upload blocked = waiting.stream()
                    .filter(Upload::isWithinConnectionLimit)
                    .findFirst()
                    .orElse(null);
            for (Upload upload : List.copyOf(incomplete)) {
                LimitExceededException cause = causeToAbort(upload, now, blocked, isStuck);
                if (cause != null) {
                    upload.release();
                    calls.add(() -> upload.listener.onAborted(cause));
                }
            }
            for (Upload upload : List.copyOf(admitted)) {
                if (!incomplete.contains(upload) && now - upload.deadlineNanos >= 0) {
                    upload.leaveAdmitted();
                }
            }
            admitWaiting(null, calls);
            isCheckScheduled = false;
            if (!incomplete.isEmpty() || !admitted.isEmpty()) {
                scheduleCheck();
            }
        }
        calls.forEach(Runnable::run);
    }

    private @Nullable LimitExceededException causeToAbort(
            Upload upload, long now, @Nullable Upload blocked, boolean isStuck) {
        if (upload.isWaiting) {
            long waited = now - upload.waitingSinceNanos;
            if (isStuck && waited >= MAX_PROCESSING_NANOS) {
                return upload.reject(); // Something other than uploads holds the memory, so the queue does not move.
            }
            return waited < MAX_WAIT_NANOS
                    ? null
                    : TransportLimits.LARGE_REQUESTS.busy(LimitGroup.formatBytes(maxAdmittedBytes));
        }
        if (now - upload.deadlineNanos >= 0) {
            return TransportLimits.BODY_SECONDS.busy(TransportLimits.BODY_SECONDS.maxText());
        }
        upload.slowChecks = upload.isAdmitted && upload.account.isSlow() ? upload.slowChecks + 1 : 0;
        if (blocked == null) {
            return null;
        }
        boolean blocksShorter = blocked.connection != upload.connection && 2 * blocked.maxBytes <= upload.maxBytes;
        return upload.slowChecks >= (blocksShorter ? SLOW_CHECKS_FOR_SHORTER : SLOW_CHECKS)
                ? slowWhileOthersWait()
                : null;
    }

    private static LimitExceededException slowWhileOthersWait() {
        return MemoryLimits.SLOW_CLIENT.busy(MemoryLimits.SLOW_CLIENT.maxText());
    }
}
