package io.fairlead.cli.kvctl.bridge;

import io.fairlead.server.common.DaemonThreads;
import java.util.Collection;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Overlaps requests, so that their round trips and disk syncs do not add up. */
public record Parallel(Executor executor) {
    /** The JDK keeps five idle HTTP connections to a server. */
    private static final int WIDTH = 4;

    public static final Parallel THREADS = new Parallel(DaemonThreads.perTask("bridge-request"));

    /** Like {@link #forEach}, but a rejection is thrown only if all items were rejected. One may just have been removed. */
    public <T> void forEachDespiteRejections(Collection<T> items, Consumer<T> action) {
        AtomicInteger rejections = new AtomicInteger();
        forEach(items, item -> {
            try {
                action.accept(item);
            } catch (RejectedException e) {
                if (rejections.incrementAndGet() == items.size()) {
                    throw e;
                }
            }
        });
    }

    /** Returns when no action is running. The first failure is thrown, and the remaining items are skipped. */
    public <T> void forEach(Collection<T> items, Consumer<T> action) {
        Queue<T> remaining = new ConcurrentLinkedQueue<>(items);
        Runnable worker = () -> {
            try {
                for (T item = remaining.poll(); item != null; item = remaining.poll()) {
                    action.accept(item);
                }
            } finally {
                remaining.clear();
            }
        };
        try {
            CompletableFuture.allOf(Stream.generate(() -> CompletableFuture.runAsync(worker, executor))
                            .limit(Math.min(WIDTH, items.size()))
                            .toArray(CompletableFuture<?>[]::new))
                    .join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof Error fatal) {
                throw fatal;
            }
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }
}
