package io.fairlead.kv.local;

import io.fairlead.raft.spi.Clock;
import io.fairlead.raft.spi.Worker;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The threads and listeners of a backend. Threads start on first use. After a {@link #stop}, timers are dropped, but
 * tasks and callbacks still run, so that no future stays incomplete.
 *
 * <p>{@code local-N} owns watches, leases and locks, and never blocks. Application code runs on {@code callback-N}, a
 * pool that grows while callbacks block. {@code lock-loss-N} reports lost locks without waiting for them. All outlive
 * a restart of the member, which runs on {@code fairlead-restart}.
 *
 * <p><b>Threads:</b> any.
 */
public abstract class AbstractBackend implements Backend {
    private static final Duration CALLBACK_GRACE = Duration.ofSeconds(1);
    private static final Clock CLOCK = new Clock() {
        @Override
        public long nanoTime() {
            return System.nanoTime();
        }

        @Override
        public long wallMillis() {
            return System.currentTimeMillis();
        }
    };

    private final MemberThreads threads;
    private final Worker worker;
    private final CallbackExecutor callbacks;
    private final ThreadPoolExecutor urgentCallbacks;
    private final Set<Listener> listeners = new LinkedHashSet<>();
    private volatile @Nullable RuntimeException stopCause;

    protected AbstractBackend(String threadPrefix) {
        this(threadPrefix, standard -> standard);
    }

    /** {@code toWorker} may replace the standard worker with one that falls back on it. */
    protected AbstractBackend(String threadPrefix, Function<Worker, Worker> toWorker) {
        threads = new MemberThreads(threadPrefix);
        worker = toWorker.apply(new MemberWorker(threads.factory("local")));
        callbacks = new CallbackExecutor(threads);
        urgentCallbacks = new ThreadPoolExecutor(
                0, Integer.MAX_VALUE, 30, TimeUnit.SECONDS, new SynchronousQueue<>(), threads.factory("lock-loss"));
    }

    @Override
    public final Worker worker() {
        return worker;
    }

    @Override
    public final Clock clock() {
        return CLOCK;
    }

    @Override
    public final Executor callbacks() {
        return callbacks;
    }

    @Override
    public final Executor urgentCallbacks() {
        return urgentCallbacks;
    }

    @Override
    public final void addListener(Listener listener) {
        RuntimeException cause;
        synchronized (listeners) {
            cause = stopCause;
            if (cause == null) {
                listeners.add(listener);
                return;
            }
        }
        listener.onStopped(cause);
    }

    @Override
    public final void removeListener(Listener listener) {
        synchronized (listeners) {
            listeners.remove(listener);
        }
    }

    /**
     * Tells the listeners that the store has been opened again.
     *
     * @param hadDiverged whether the old store differed from the majority although its files were intact
     */
    public final void notifyRestarted(boolean hadDiverged) {
        notifyListeners(hadDiverged ? Listener::onRestartedAfterDivergence : Listener::onRestarted);
    }

    /** Calls each listener on the worker. */
    protected final void notifyListeners(Consumer<Listener> event) {
        synchronized (listeners) {
            listeners.forEach(listener -> worker.execute(() -> event.accept(listener)));
        }
    }

    /** Tells the listeners that the member has stopped, and lets the threads end. Only the first call has an effect. */
    public final void stop(RuntimeException cause) {
        synchronized (listeners) {
            if (stopCause != null) {
                return;
            }
            stopCause = cause;
            listeners.forEach(listener -> worker.execute(() -> listener.onStopped(cause)));
            listeners.clear();
        }
        worker.close();
        callbacks.endWhenIdle();
        MemberThreads.endWhenIdle(urgentCallbacks);
    }

    /** Returns why the member has stopped, or null if it has not. */
    public final @Nullable RuntimeException stopCause() {
        return stopCause;
    }

    /** Waits for the threads to end after a {@link #stop}, but only briefly, because a callback may wait for the caller. */
    public final void awaitThreads() {
        threads.join(CALLBACK_GRACE);
    }

    /** Interrupts the callbacks that have outlasted {@link #awaitThreads}, except for the caller, and waits again. */
    public final void interruptThreads(Set<Thread> exempt) {
        threads.interrupt(exempt);
        awaitThreads();
    }
}
