package io.fairlead.raft.netty;

import io.fairlead.raft.netty.OutboundConnection.Ending;
import io.fairlead.raft.netty.codec.Hello;
import io.fairlead.raft.netty.codec.HelloReply;
import io.fairlead.raft.netty.codec.Wire;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.ScheduledFuture;
import java.io.IOException;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Makes calls: connections that carry one request in their handshake, and end with its response. A call needs no
 * member ID, and does not affect the connections of members.
 *
 * <p><b>Threads:</b> any thread may start a call. All state belongs to one event loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // The callbacks only pass on results.
final class OutboundCalls {
    /** Keeps a node that joins many groups far below the receiver's limit on pending handshakes. */
    private static final int MAX_RUNNING_PER_TARGET = 8;
    /** A name often has an IPv4 and an IPv6 address, of which the receiver listens on one. */
    private static final int ATTEMPTS_PER_ADDRESS = 2;

    private final TransportContext context;
    private final EventLoop loop;
    /** The unfinished calls to each target, oldest first. The first ones are running. */
    private final Map<List<Address>, List<Call>> queues = new HashMap<>();

    private boolean closed;

    OutboundCalls(TransportContext context, EventLoop loop) {
        this.context = context;
        this.loop = loop;
    }

    /** Implements {@link NettyTransport#call}. */
    CompletableFuture<byte[]> call(String address, long groupId, byte[] request) {
        if (request.length == 0 || request.length > Wire.MAX_CALL_BYTES) {
            return CompletableFuture.failedFuture(new IllegalArgumentException(
                    "the request has " + request.length + " bytes; 1 to " + Wire.MAX_CALL_BYTES + " are allowed"));
        }
        CompletableFuture<HelloReply> replied;
        try {
            replied = submit(new Call(Address.parseAll(address), groupId, request.clone()));
        } catch (IllegalArgumentException e) {
            return CompletableFuture.failedFuture(e);
        }
        CompletableFuture<byte[]> response = new CompletableFuture<>();
        replied.whenComplete((reply, failure) -> {
            Throwable problem = failure != null ? failure : toFailure(address, reply);
            if (problem == null) {
                response.complete(reply.response());
            } else {
                response.completeExceptionally(problem);
            }
        });
        response.whenComplete((bytes, failure) -> replied.cancel(false));
        return response;
    }

    private @Nullable Throwable toFailure(String address, HelloReply reply) {
        String peer = "member " + reply.memberId() + " at " + address;
        return switch (reply.refusal()) {
            case NONE -> null;
            case WRONG_MEMBER ->
                new UnsupportedOperationException(
                        peer + " runs an earlier release that does not support joining: upgrade it,"
                                + " or add this member with changeMembership() on the leader");
            case WRONG_CLUSTER ->
                new IllegalArgumentException(peer + " has the cluster ID " + reply.clusterId()
                        + ", but this process has " + context.config().clusterId()
                        + ": correct the address, or use that cluster ID with an empty data directory");
            default -> new IllegalArgumentException(peer + " rejected this process: " + reply.reason());
        };
    }

    /** Finds out whether a process other than the sender of {@code hello} runs under its ID at an address. */
    CompletableFuture<Boolean> findsOtherProcess(List<Address> target, Hello hello) {
        CompletableFuture<HelloReply> replied = submit(new Call(target, 0, new byte[0]));
        // The sender waits for the outcome, and must get it before its own handshake times out.
        ScheduledFuture<?> timer = loop.schedule(
                () -> replied.cancel(false), context.config().handshakeTimeout().toNanos() / 3, TimeUnit.NANOSECONDS);
        return replied.handle((reply, failure) -> {
            timer.cancel(false);
            return failure == null
                    && reply.clusterId() == hello.clusterId()
                    && reply.memberId() == hello.memberId()
                    && reply.processId() != hello.processId();
        });
    }

    private CompletableFuture<HelloReply> submit(Call call) {
        runOnLoop(call, () -> enqueue(call));
        return call.result;
    }

    private void runOnLoop(Call call, Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException e) {
            call.failAsClosed();
        }
    }

    private void enqueue(Call call) {
        if (closed) {
            call.failAsClosed();
            return;
        }
        List<Call> queue = queues.computeIfAbsent(call.target, target -> new ArrayList<>());
        queue.add(call);
        call.result.whenComplete((reply, failure) -> runOnLoop(call, () -> remove(call, queue)));
        startWaitingCalls(queue);
    }

    private void remove(Call call, List<Call> queue) {
        if (call.connection != null) {
            call.connection.abort();
        }
        queue.remove(call);
        if (queue.isEmpty()) {
            queues.remove(call.target);
        }
        startWaitingCalls(queue);
    }

    private static void startWaitingCalls(List<Call> queue) {
        queue.stream()
                .limit(MAX_RUNNING_PER_TARGET)
                .filter(call -> call.connection == null)
                .forEach(Call::dial);
    }

    /** Fails all unfinished and future calls. */
    void close() {
        loop.execute(() -> {
            closed = true;
            queues.values().forEach(queue -> queue.forEach(Call::failAsClosed));
        });
    }

    /** One call, which tries the addresses of its target in turn. */
    private final class Call implements OutboundConnection.Owner {
        final List<Address> target;
        final CompletableFuture<HelloReply> result = new CompletableFuture<>();
        private final long groupId;
        private final byte[] request;
        /** Varies which IP addresses of a name are tried, so that repeated calls reach all of them. */
        private final int firstIp = ThreadLocalRandom.current().nextInt(1 << 20);

        private @Nullable OutboundConnection connection;
        private int attempts;
        private Ending clearestEnding = Ending.UNREACHABLE;
        private String problem = "";

        Call(List<Address> target, long groupId, byte[] request) {
            this.target = target;
            this.groupId = groupId;
            this.request = request;
        }

        void dial() {
            if (!result.isDone()) {
                int attempt = attempts++;
                connection = new OutboundConnection(context, this, target.get(attempt % target.size()), loop);
                connection.dial(firstIp + attempt / target.size());
            }
        }

        @Override
        public Hello createHello(SocketAddress local) {
            return context.identity().hello(0, Lane.URGENT, local).asCall(groupId, request);
        }

        @Override
        public void onReply(OutboundConnection source, Channel channel, HelloReply reply) {
            result.complete(reply);
        }

        @Override
        public void onConnectionEnded(OutboundConnection source, Ending ending, String cause) {
            if (ending.compareTo(clearestEnding) >= 0) {
                clearestEnding = ending;
                problem = "cannot connect to " + source.address() + ": " + cause;
            }
            if (attempts < target.size() * (clearestEnding == Ending.UNREACHABLE ? ATTEMPTS_PER_ADDRESS : 1)) {
                dial();
            } else {
                result.completeExceptionally(
                        clearestEnding == Ending.REJECTED
                                ? new IllegalArgumentException(problem)
                                : new IOException(problem));
            }
        }

        void failAsClosed() {
            result.completeExceptionally(new IOException("the transport is closed"));
        }
    }
}
