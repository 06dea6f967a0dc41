package io.fairlead.store;

import io.fairlead.kv.KvError;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.local.AbstractBackend;
import io.fairlead.kv.local.KeyLayout;
import io.fairlead.kv.remote.ReplicationState;
import io.fairlead.raft.spi.Worker;
import io.fairlead.store.StoreException.Reason;
import io.netty.util.concurrent.FastThreadLocal;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** What is behind a {@link FairleadStore}: a member or a client. <b>Threads:</b> any. Only closing blocks. */
abstract class StoreBackend extends AbstractBackend {
    static final String THREAD_PREFIX = "fairlead-store-";

    static {
        // Netty's Flight Recorder events are slow to set up. The property is private to the store if Netty is
        // relocated.
        String netty = GlobalEventExecutor.class.getPackageName().replace(".util.concurrent", "");
        if (netty.contains("fairlead")) {
            System.getProperties().putIfAbsent(netty + ".jfr.enabled", "false");
        }
    }

    final KeyLayout layout;

    /** The decoded entries need as much again, or more. Only tests change it. */
    volatile long listingLimit = Runtime.getRuntime().maxMemory() / 6;

    StoreBackend(KeyLayout layout) {
        this(layout, standard -> standard);
    }

    StoreBackend(KeyLayout layout, Function<Worker, Worker> toWorker) {
        super(THREAD_PREFIX, toWorker);
        this.layout = layout;
    }

    /** Describes what keeps the store from serving, or needs attention; empty if nothing does. */
    abstract String problem();

    /** Returns why waiting for the store to be ready is pointless, if it is. */
    Optional<RuntimeException> rejection() {
        return Optional.empty();
    }

    /** Returns this member's address; an empty string if it has none. */
    abstract String address();

    /** Returns what is known about the members. It has no leader unless the store has one. */
    abstract ReplicationState replication();

    /** Adds the metrics that only this kind of backend has. */
    abstract void addMetrics(Map<String, Number> values);

    /** Completes when all members support {@code Feature.STORE_CLIENTS}, or fails after the request timeout. */
    abstract CompletionStage<Boolean> whenUpgraded();

    /** Returns the number that is added to a revision to make a fencing token. */
    long tokenOffset() {
        return 0;
    }

    /** Fails the pending operations, and releases all files and sockets. It does not wait for callbacks. */
    abstract void close();

    abstract boolean usesNetwork();

    final void endThreads(Set<Thread> exemptFromInterrupt) {
        awaitThreads();
        interruptThreads(exemptFromInterrupt);
        if (usesNetwork()) {
            awaitNettyThread();
        }
        clearThreadLocals();
    }

    /** Netty's state on a thread of the application would keep its class loader after a redeployment. */
    static void clearThreadLocals() {
        FastThreadLocal.removeAll();
    }

    /** Waits for the thread on which Netty reports the end of its event loops. It ends after a second without work. */
    private static void awaitNettyThread() {
        try {
            GlobalEventExecutor.INSTANCE.awaitInactivity(2, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IllegalStateException e) {
            // The thread was never started.
        }
    }

    @Override
    public final long maxListingBytes() {
        return listingLimit;
    }

    @Override
    public RuntimeException toException(KvResult error) {
        return error.error() == KvError.COUNTER_OVERFLOW
                ? new ArithmeticException("the addition would overflow a counter")
                : Failures.of(error);
    }

    @Override
    public final RuntimeException unavailable(String message) {
        String problem = problem();
        return new StoreException(Reason.UNAVAILABLE, message + ": " + (problem.isEmpty() ? "no response" : problem));
    }

    @Override
    public final boolean isDenial(Throwable failure) {
        return Failures.unwrap(failure) instanceof StoreException known && known.reason() == Reason.DENIED;
    }
}
