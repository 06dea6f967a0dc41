package io.fairlead.server.adapter.etcd;

import io.fairlead.kv.proto.LeaseKeepAliveRequest;
import io.fairlead.kv.proto.LeaseKeepAliveResponse;
import io.fairlead.kv.proto.ResponseHeader;
import io.fairlead.server.rpc.Requests;
import io.fairlead.server.rpc.Responses;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/**
 * One LeaseKeepAlive stream. Responses are sent in request order.
 *
 * <p><b>Threads:</b> any; the pending renewals are guarded by this object.
 */
final class KeepAliveStream implements Requests<LeaseKeepAliveRequest> {
    /** An unanswered request takes about 500 bytes of the heap. */
    static final long MAX_PENDING = Math.min(200_000, Runtime.getRuntime().maxMemory() / 8192);

    private final LongFunction<CompletionStage<Long>> renew;
    private final Supplier<ResponseHeader> header;
    private final Responses responses;
    private final AtomicLong freePlaces;
    private final Queue<Renewal> pending = new ArrayDeque<>();
    private boolean ended;
    private boolean hasFailed;

    private record Renewal(long lease, ResponseHeader header, CompletableFuture<Long> ttl) {}

    /**
     * Creates a stream.
     *
     * @param renew renews a lease and returns its new TTL in seconds
     * @param freePlaces the number of further requests that all streams of the member may leave unanswered
     */
    KeepAliveStream(
            LongFunction<CompletionStage<Long>> renew,
            Supplier<ResponseHeader> header,
            Responses responses,
            AtomicLong freePlaces) {
        this.freePlaces = freePlaces;
        this.renew = renew;
        this.header = header;
        this.responses = responses;
    }

    @Override
    public void next(LeaseKeepAliveRequest request) {
        if (!takePlace()) {
            return;
        }
        ResponseHeader before = header.get();
        // Observe and poll the same future: a copy of a stage may complete later than the stage.
        CompletableFuture<Long> ttl = renew.apply(request.getID()).toCompletableFuture();
        synchronized (this) {
            pending.add(new Renewal(request.getID(), before, ttl));
        }
        var unused = ttl.whenComplete((seconds, failure) -> sendCompleted());
    }

    /** One request is always admitted, so that a client that floods its stream cannot make other leases expire. */
    private synchronized boolean takePlace() {
        if (!hasFailed && freePlaces.get() <= 0 && !pending.isEmpty()) {
            fail(EtcdLimits.PENDING_RENEWALS.busy(MAX_PENDING + " on this member"));
        }
        if (!hasFailed) {
            freePlaces.decrementAndGet();
        }
        return !hasFailed;
    }

    private void fail(Throwable failure) {
        hasFailed = true;
        responses.fail(EtcdErrors.of(failure));
    }

    @Override
    public void end() {
        synchronized (this) {
            ended = true;
        }
        sendCompleted();
    }

    /** Sends responses for the completed renewals at the head of the queue. */
    private synchronized void sendCompleted() {
        Renewal first = pending.peek();
        while (first != null && first.ttl.isDone()) {
            pending.remove();
            freePlaces.incrementAndGet();
            if (!hasFailed) {
                respond(first);
            }
            first = pending.peek();
        }
        if (ended && !hasFailed && pending.isEmpty()) {
            responses.end();
        }
    }

    private void respond(Renewal renewal) {
        if (renewal.ttl.isCompletedExceptionally()) {
            fail(renewal.ttl.handle((ttl, failure) -> failure).join());
            return;
        }
        responses.send(LeaseKeepAliveResponse.newBuilder()
                .setHeader(renewal.header)
                .setID(renewal.lease)
                .setTTL(renewal.ttl.join())
                .build()
                .toByteArray());
    }
}
