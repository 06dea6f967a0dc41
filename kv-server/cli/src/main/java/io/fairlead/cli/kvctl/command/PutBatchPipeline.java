package io.fairlead.cli.kvctl.command;

import com.google.protobuf.ByteString;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.kv.proto.PutRequest;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.ToIntFunction;

/**
 * Runs several batches of puts concurrently, because each spends most of its time waiting for disks. Batches that share
 * a key run in order, so the last value of the key wins.
 */
final class PutBatchPipeline implements AutoCloseable {
    private static final int MAX_IN_FLIGHT = 8;

    private final ToIntFunction<Map<ByteString, PutRequest>> batchWriter;
    private final ExecutorService threads = Executors.newFixedThreadPool(MAX_IN_FLIGHT);
    private final Deque<PendingBatch> inFlight = new ArrayDeque<>();
    private final Set<ByteString> keys = new HashSet<>();
    private long changed;

    private record PendingBatch(Set<ByteString> keys, CompletableFuture<Integer> changed) {}

    /**
     * Creates the pipeline.
     *
     * @param batchWriter writes one batch, and returns the number of changed keys
     */
    PutBatchPipeline(ToIntFunction<Map<ByteString, PutRequest>> batchWriter) {
        this.batchWriter = batchWriter;
    }

    /** Starts a batch. Blocks while too many batches are in flight, or one of them shares a key with this batch. */
    void submit(Map<ByteString, PutRequest> batch) {
        awaitPendingAtMost(batch.keySet().stream().anyMatch(keys::contains) ? 0 : MAX_IN_FLIGHT - 1);
        keys.addAll(batch.keySet());
        inFlight.add(new PendingBatch(
                batch.keySet(), CompletableFuture.supplyAsync(() -> batchWriter.applyAsInt(batch), threads)));
    }

    /** Waits for all batches, and returns the total number of changed keys. */
    long awaitAll() {
        awaitPendingAtMost(0);
        return changed;
    }

    private void awaitPendingAtMost(int left) {
        while (inFlight.size() > left) {
            PendingBatch first = inFlight.remove();
            try {
                changed += first.changed.join();
            } catch (CompletionException e) {
                throw e.getCause() instanceof CommandException known ? known : e;
            }
            keys.removeAll(first.keys);
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
