package io.fairlead.cli.kvctl.command;

import com.google.protobuf.ByteString;
import io.fairlead.cli.kvctl.client.CallException;
import io.fairlead.cli.kvctl.client.ClusterClient;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.cli.kvctl.common.LosslessUtf8;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.PutResponse;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;

/**
 * Puts many keys, at a fixed rate or as fast as the members accept them. At a fixed rate, latency is measured from each
 * request's scheduled time, so it includes the delay caused by earlier slow requests.
 */
final class PutLoadGenerator {
    private static final double NANOS = 1e9;

    private final ClusterClient client;
    private final String prefix;
    private final ByteString value;
    private final AtomicLong next = new AtomicLong();
    private final Map<String, Integer> errors = new TreeMap<>();
    private long writes;
    private double slowestSeconds;
    private double sum;
    private double sumOfSquares;

    PutLoadGenerator(ClusterClient client, String prefix, int valueBytes) {
        this.client = client;
        this.prefix = prefix;
        this.value = ByteString.copyFrom(new byte[valueBytes]);
    }

    /**
     * Puts keys, and returns when all requests have completed.
     *
     * @param clients the number of concurrent clients
     * @param total the number of keys
     * @param perSecond the request rate, or infinity for no limit
     * @param progress receives the number of started requests once per second
     */
    void run(int clients, long total, double perSecond, LongConsumer progress) {
        long start = System.nanoTime();
        ExecutorService threads = Executors.newFixedThreadPool(clients);
        for (int i = 0; i < clients; i++) {
            threads.execute(() -> {
                for (long n = next.getAndIncrement(); n < total; n = next.getAndIncrement()) {
                    long due = start + (long) (n / perSecond * NANOS);
                    while (due - System.nanoTime() > 0) {
                        LockSupport.parkNanos(due - System.nanoTime());
                    }
                    putAndRecordLatency(n, Double.isInfinite(perSecond) ? System.nanoTime() : due);
                }
            });
        }
        threads.shutdown();
        try {
            while (!threads.awaitTermination(1, TimeUnit.SECONDS)) {
                progress.accept(Math.min(next.get(), total));
            }
        } catch (InterruptedException e) {
            threads.shutdownNow();
            Thread.currentThread().interrupt();
            throw new CommandException(CommandException.INTERRUPTED, "interrupted");
        }
    }

    private void putAndRecordLatency(long number, long since) {
        String error = "";
        try {
            PutResponse unused = client.callAtMostOnce(
                    "etcdserverpb.KV/Put",
                    PutRequest.newBuilder()
                            .setKey(LosslessUtf8.encode(prefix + number))
                            .setValue(value)
                            .build(),
                    PutResponse.parser());
        } catch (CallException e) {
            error = e.reason();
        }
        recordResult((System.nanoTime() - since) / NANOS, error);
    }

    private synchronized void recordResult(double seconds, String error) {
        if (!error.isEmpty()) {
            errors.merge(error, 1, Integer::sum);
            return;
        }
        writes++;
        slowestSeconds = Math.max(slowestSeconds, seconds);
        sum += seconds;
        sumOfSquares += seconds * seconds;
    }

    synchronized long successfulWriteCount() {
        return writes;
    }

    synchronized double maxLatencySeconds() {
        return slowestSeconds;
    }

    /** Returns the standard deviation of the latency of successful writes. */
    synchronized double latencyStddevSeconds() {
        double mean = sum / Math.max(1, writes);
        return Math.sqrt(Math.max(0, sumOfSquares / Math.max(1, writes) - mean * mean));
    }

    /** Returns the number of failures for each error message. */
    synchronized Map<String, Integer> errorCounts() {
        return Map.copyOf(errors);
    }
}
