package io.fairlead.kv.local;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Notifies the application that a lease or a lock has ended. Each subscriber has its own future, so that it can neither
 * complete nor delay that of another.
 *
 * <p><b>Threads:</b> any.
 */
final class LossNotice {
    private final Executor callbacks;
    private final List<CompletableFuture<Void>> subscribers = new ArrayList<>();
    private boolean isSent;

    LossNotice(Executor callbacks) {
        this.callbacks = callbacks;
    }

    synchronized CompletableFuture<Void> subscribe() {
        CompletableFuture<Void> future = new CompletableFuture<>();
        if (isSent) {
            future.complete(null);
        } else {
            subscribers.add(future);
        }
        return future;
    }

    synchronized boolean isSent() {
        return isSent;
    }

    /** Sends the notice from any thread. The result completes when the callbacks of the subscribers have returned. */
    CompletableFuture<Void> send() {
        return send(callbacks);
    }

    /** Sends the notice from a thread of the application. Futures without callbacks are complete on return. */
    void sendFromApplication() {
        var unused = send(Runnable::run);
    }

    private CompletableFuture<Void> send(Executor withoutCallbacks) {
        List<CompletableFuture<Void>> all;
        synchronized (this) {
            isSent = true;
            all = List.copyOf(subscribers);
            subscribers.clear();
        }
        List<CompletableFuture<Void>> tasks = new ArrayList<>();
        List<CompletableFuture<Void>> polled = new ArrayList<>();
        for (CompletableFuture<Void> future : all) {
            if (future.getNumberOfDependents() == 0) {
                polled.add(future);
            } else {
                tasks.add(CompletableFuture.runAsync(() -> future.complete(null), callbacks));
            }
        }
        if (!polled.isEmpty()) {
            tasks.add(CompletableFuture.runAsync(
                    () -> polled.forEach(future -> future.complete(null)), withoutCallbacks));
        }
        return CompletableFuture.allOf(tasks.toArray(CompletableFuture<?>[]::new));
    }
}
