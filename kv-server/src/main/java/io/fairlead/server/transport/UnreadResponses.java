package io.fairlead.server.transport;

import io.fairlead.server.limits.MemoryBudget;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Charges the memory budget for responses that clients have not read yet, and makes further requests wait before they
 * read from the store. A client with too much unread data waits until it has read half of it. When the budget is used
 * up, a client without unread data waits only briefly, so that clients that do not read cannot block it.
 *
 * <p><b>Threads:</b> any; actions run on the thread that freed the memory, or on the timer's.
 */
public final class UnreadResponses {
    /** Smaller responses are covered by what their connection or stream is charged. */
    public static final int MIN_COUNTED_BYTES = 1 << 10;

    private static final Logger LOG = LoggerFactory.getLogger(UnreadResponses.class);
    private static final long MAX_BYTES_PER_CLIENT = 16L << 20;
    private static final long CHECK_MILLIS = 50;
    private static final long MAX_WAIT_FOR_OTHERS_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long MAX_STALL_NANOS = TimeUnit.SECONDS.toNanos(20);
    private static final int WAKE_BATCH_SIZE = 16;

    private final MemoryBudget budget;
    private final Timers timers;
    private final long maxBytesPerClient;
    private final Set<Client> withWaiters = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean isCheckScheduled = new AtomicBoolean();
    private final LongAdder stalled = new LongAdder();

    UnreadResponses(MemoryBudget budget, Timers timers) {
        this.budget = budget;
        this.timers = timers;
        this.maxBytesPerClient = Math.min(MAX_BYTES_PER_CLIENT, budget.maxBytes() / 32 * 3);
    }

    /** Returns the number of clients that were disconnected because they did not read or send. */
    public long disconnectedClients() {
        return stalled.sum() + budget.disconnectedClients();
    }

    /** Starts counting for a connection or a call. {@code disconnect} may be called on any thread. */
    public Client open(Runnable disconnect) {
        return new Client(disconnect);
    }

    /** The unread responses of one client. */
    public final class Client {
        private final Runnable disconnect;
        private final MemoryBudget.Account account;
        private final Queue<Runnable> waiters = new ConcurrentLinkedQueue<>();
        private volatile long progressNanos;
        private volatile long waitingSinceNanos;
        private volatile boolean hasWaited;
        private volatile boolean hasEnded;

        private Client(Runnable disconnect) {
            this.disconnect = disconnect;
            this.account = budget.open(MemoryBudget.Use.RESPONSES, this::evict);
        }

        private void evict() {
            LOG.warn("closed the connection of a client that does not read its responses");
            disconnect.run();
        }

        /** Counts a new response. */
        public void add(long bytes) {
            if (account.bytes() == 0) {
                progressNanos = timers.nanoTime();
            }
            hasWaited = false;
            account.charge(bytes);
        }

        /** Releases a response that was read or dropped. */
        public void remove(long bytes) {
            account.release(bytes);
            if (account.bytes() <= maxBytesPerClient / 2) {
                runWaiters(account.bytes() == 0 ? Integer.MAX_VALUE : WAKE_BATCH_SIZE);
            }
        }

        /** Records that the client has read some bytes. */
        public void markProgress(long bytes) {
            progressNanos = timers.nanoTime();
            account.markProgress(bytes);
        }

        /** Sets whether a response is still being prepared, in which case the client has nothing to read yet. */
        public void setPreparing(boolean isPreparing) {
            progressNanos = timers.nanoTime();
            account.setBusy(isPreparing);
        }

        /** Returns whether the client's requests must wait. */
        public boolean isBehind() {
            long unread = account.bytes();
            if (hasEnded || (unread <= maxBytesPerClient && !budget.isExhausted())) {
                return false;
            }
            return unread > 0 || !hasWaited || timers.nanoTime() - waitingSinceNanos < MAX_WAIT_FOR_OTHERS_NANOS;
        }

        /** Runs an action when the client may no longer be behind, or has ended. */
        public void whenCaughtUp(Runnable action) {
            if (!hasWaited) {
                waitingSinceNanos = timers.nanoTime();
                hasWaited = true;
                TransportLimits.UNREAD.count();
            }
            waiters.add(action);
            withWaiters.add(this);
            scheduleCheck();
        }

        /** Releases everything, because the connection or call has ended. */
        public void end() {
            hasEnded = true;
            account.close();
            runWaiters(Integer.MAX_VALUE);
        }

        private void runWaiters(int max) {
            for (int i = 0; i < max && !waiters.isEmpty() && !isBehind(); i++) {
                Runnable action = waiters.poll();
                if (action != null) {
                    action.run();
                }
            }
        }

        private void check(long now) {
            withWaiters.remove(this);
            if (account.bytes() > 0 && now - progressNanos >= MAX_STALL_NANOS) {
                stalled.increment();
                evict();
                return;
            }
            if (account.bytes() <= maxBytesPerClient / 2) {
                runWaiters(waiters.size());
            }
            if (!waiters.isEmpty()) {
                withWaiters.add(this);
            }
        }
    }

    private void scheduleCheck() {
        if (!isCheckScheduled.getAndSet(true)) {
            timers.schedule(CHECK_MILLIS, this::check);
        }
    }

    private void check() {
        isCheckScheduled.set(false);
        if (budget.isExhausted()) {
            budget.reclaim();
        }
        long now = timers.nanoTime();
        List.copyOf(withWaiters).forEach(client -> client.check(now));
        if (!withWaiters.isEmpty()) {
            scheduleCheck();
        }
    }
}
