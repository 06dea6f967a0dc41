package io.fairlead.server.service.configcenter;

import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.limits.WorkerPools;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Runs the parsing and comparing of documents on the worker pools. */
public final class CostlyWork {
    /** Work on such an input is quick. It is not queued as costly, so that a burst of ordinary requests is not rejected. */
    public static final int SMALL_INPUT_BYTES = 8 << 10;

    private CostlyWork() {}

    /** Runs work whose input is not charged to the budget yet, and charges it until the work is done. */
    public static <T> CompletionStage<T> runCharged(MemoryBudget memory, long inputBytes, Supplier<T> work) {
        return charged(memory, inputBytes, () -> run(inputBytes, work));
    }

    /** Like {@link #runCharged}, for work that only encodes its input. It waits instead of being rejected in a burst. */
    public static <T> CompletionStage<T> render(MemoryBudget memory, long inputBytes, Supplier<T> work) {
        return charged(memory, inputBytes, () -> CompletableFuture.supplyAsync(work, WorkerPools.RENDER));
    }

    private static <T> CompletionStage<T> charged(MemoryBudget memory, long bytes, Supplier<CompletionStage<T>> work) {
        MemoryBudget.Account account = memory.open(MemoryBudget.Use.RESPONSES);
        return bytes <= SMALL_INPUT_BYTES || account.tryReserve(bytes)
                ? work.get().whenComplete((result, failure) -> account.close())
                : CompletableFuture.failedFuture(account.exceeded());
    }

    /** Runs work on a request body, which the transport has charged. */
    public static <T> CompletionStage<T> run(long inputBytes, Supplier<T> work) {
        return inputBytes <= SMALL_INPUT_BYTES
                ? CompletableFuture.supplyAsync(work, WorkerPools.RENDER)
                : WorkerPools.costly(inputBytes, work);
    }
}
