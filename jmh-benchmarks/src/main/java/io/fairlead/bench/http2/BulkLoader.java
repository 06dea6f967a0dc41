package io.fairlead.bench.http2;

import io.fairlead.bench.load.Mix;
import io.fairlead.bench.load.Operation;
import io.fairlead.bench.load.RequestTemplate;
import io.fairlead.bench.load.Workload;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Preloads all keys of a workload in batched transactions. With single puts, 10 million keys would take etcd half an
 * hour.
 */
public final class BulkLoader {
    private static final int WRITERS = 16;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    /** The default limit of etcd on operations per transaction. */
    private static final int MAX_OPERATIONS = 128;
    /** Keeps each request within one HTTP/2 frame of the default maximum size. */
    private static final int MAX_BYTES = 16_000;

    private static final int PUT_OVERHEAD_BYTES = 16;
    private static final int SUCCESS = 2;
    private static final int REQUEST_PUT = 2;

    private BulkLoader() {}

    /** Returns the number of puts with these key and value sizes that fit into one transaction. */
    public static int putsPerTransaction(int keyBytes, int valueBytes) {
        return Math.min(MAX_OPERATIONS, MAX_BYTES / (keyBytes + valueBytes + PUT_OVERHEAD_BYTES));
    }

    /** Writes all keys and waits for completion. {@link #putsPerTransaction} must be positive for the given sizes. */
    public static void writeAllKeys(InetSocketAddress member, int keyBytes, int valueBytes, long keys)
            throws IOException, InterruptedException {
        Workload workload = new Workload(Mix.ofSingleOperation(Operation.PUT), keyBytes, valueBytes, keys, true, 1);
        int putsPerTransaction = putsPerTransaction(keyBytes, valueBytes);
        AtomicLong next = new AtomicLong();
        Callable<Boolean> writer = () -> {
            RequestTemplate put = EtcdRequests.buildRequestTemplate(Operation.PUT, workload);
            for (long first = next.getAndAdd(putsPerTransaction);
                    first < keys;
                    first = next.getAndAdd(putsPerTransaction)) {
                ProtoWriter txn = new ProtoWriter();
                for (long key = first; key < Math.min(keys, first + putsPerTransaction); key++) {
                    txn.writeMessage(SUCCESS, new ProtoWriter().writeBytes(REQUEST_PUT, put.fillPlaceholders(key)));
                }
                UnaryCall.call(member, EtcdRequests.grpcMethodPath(Operation.TXN), txn.toByteArray(), TIMEOUT);
            }
            return true;
        };
        ExecutorService threads = Executors.newFixedThreadPool(WRITERS);
        try {
            for (Future<Boolean> written : threads.invokeAll(Collections.nCopies(WRITERS, writer))) {
                written.get();
            }
        } catch (ExecutionException e) {
            throw new IOException("not all keys could be written to " + member + ": " + e.getCause(), e);
        } finally {
            threads.shutdownNow();
        }
    }
}
