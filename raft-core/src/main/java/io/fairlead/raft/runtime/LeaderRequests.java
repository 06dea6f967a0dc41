package io.fairlead.raft.runtime;

import io.fairlead.raft.NotAcceptedException;
import io.fairlead.raft.OutcomeUnknownException;
import io.fairlead.raft.RaftException;
import io.fairlead.raft.RaftException.Effect;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.message.LeaderAnswer;
import io.fairlead.raft.message.LeaderQuestion;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.message.Refusal;
import io.fairlead.raft.spi.Transport;
import io.fairlead.raft.spi.Worker;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Handles requests to the leader that bypass the log: forwards this member's requests to the leader, and passes
 * incoming ones to the handler while this member leads. The Raft core is not involved.
 *
 * <p><b>Threads:</b> the loop, except for {@link #tryReserveBytes} and {@link #setHandler}. Callbacks run on the
 * notifier. Handlers have a worker of their own, so that one that blocks does not delay timeouts.
 *
 * <p><b>Memory:</b> at most {@value #MAX_OUTGOING_BYTES} bytes of outgoing requests in flight, and
 * {@value #MAX_INCOMING_BYTES} bytes of pending incoming requests. Further requests are rejected.
 */
final class LeaderRequests {
    static final int MAX_OUTGOING_BYTES = 4 << 20;
    private static final int MAX_INCOMING_BYTES = 16 << 20;
    /** The memory that is charged for each request in addition to its payload. */
    private static final int OVERHEAD_BYTES = 256;

    private static final int MAX_REASON_CHARS = 1_000;
    private static final ByteBuffer EMPTY = ByteBuffer.allocate(0).asReadOnlyBuffer();

    private final long groupId;
    private final long memberId;
    private final long timeoutNanos;
    private final Transport transport;
    private final Worker notifier;
    private final Supplier<Worker> handlerWorker;
    private final CallbackFailures callbackFailures;
    private final Inbox inbox;
    private final AtomicInteger outgoingBytes = new AtomicInteger();
    /** The outgoing requests by ID. Insertion order is also deadline order, as for the incoming requests. */
    private final Map<Long, OutgoingRequest> outgoing = new LinkedHashMap<>();

    private final Map<Long, IncomingRequest> incoming = new LinkedHashMap<>();
    private long lastRequestId;
    private long lastIncomingId;
    private int incomingBytes;
    private volatile @Nullable Function<ByteBuffer, CompletionStage<ByteBuffer>> handler;

    /** A request that this member has sent to the leader, and that has no response yet. */
    private record OutgoingRequest(
            long leader, CompletableFuture<ByteBuffer> response, int bytes, long deadlineNanos) {}

    /** An incoming request that the handler is processing. A response after the deadline is discarded. */
    private record IncomingRequest(LeaderQuestion request, int bytes, long deadlineNanos) {}

    /**
     * Creates the tracker for a group's requests to the leader.
     *
     * @param firstRequestId a random number, so that a late response from before a restart matches no new request
     */
    LeaderRequests(GroupContext<?> context, Inbox inbox, CallbackFailures callbackFailures, long firstRequestId) {
        this.groupId = context.groupId();
        this.memberId = context.host().memberId();
        this.timeoutNanos = context.host().config().requestTimeout().toNanos();
        this.transport = context.host().transport();
        this.notifier = context.workers().notifier();
        this.handlerWorker = context.host().handlerWorker();
        this.callbackFailures = callbackFailures;
        this.inbox = inbox;
        this.lastRequestId = firstRequestId;
    }

    /** Sets the handler for incoming requests. May be called from any thread. */
    void setHandler(Function<ByteBuffer, CompletionStage<ByteBuffer>> newHandler) {
        handler = newHandler;
    }

    boolean isEmpty() {
        return outgoing.isEmpty() && incoming.isEmpty();
    }

    /** Reserves memory for an outgoing request, or returns false at the limit. May be called from any thread. */
    boolean tryReserveBytes(int length) {
        int bytes = length + OVERHEAD_BYTES;
        if (outgoingBytes.addAndGet(bytes) > MAX_OUTGOING_BYTES) {
            outgoingBytes.addAndGet(-bytes);
            return false;
        }
        return true;
    }

    /** Sends a request whose memory is already reserved. The request fails if {@code leader} is 0 (unknown). */
    void sendRequest(ByteBuffer content, CompletableFuture<ByteBuffer> response, long leader, long now) {
        OutgoingRequest request =
                new OutgoingRequest(leader, response, content.remaining() + OVERHEAD_BYTES, now + timeoutNanos);
        if (leader == 0) {
            failRequest(
                    request, notAcceptedException(Refusal.NOT_LEADER, 0, RefusalMessages.describe(Refusal.NOT_LEADER)));
            return;
        }
        long requestId = ++lastRequestId;
        outgoing.put(requestId, request);
        sendOrDeliverLocally(new LeaderQuestion(memberId, leader, requestId, content), now);
    }

    private void onResponse(LeaderAnswer message) {
        OutgoingRequest request = outgoing.get(message.requestId());
        if (request == null || request.leader() != message.from()) {
            return; // Ignore a late or duplicate response.
        }
        outgoing.remove(message.requestId());
        ByteBuffer content = message.content().asReadOnlyBuffer();
        if (message.refusal() != Refusal.NONE) {
            failRequest(request, notAcceptedException(message.refusal(), message.from(), decodeReason(content)));
        } else if (message.failed()) {
            failRequest(
                    request,
                    outcomeUnknownException(
                            "member " + message.from() + " failed to handle the request: " + decodeReason(content)));
        } else {
            outgoingBytes.addAndGet(-request.bytes());
            notifier.execute(() -> request.response().complete(content));
        }
    }

    /** Fails the requests that were sent to a previous leader, because their responses may never arrive. */
    void onLeaderChanged(long leader) {
        failRequestsSentTo(target -> target != leader, "the leader changed before it responded");
    }

    /** Fails the requests that were sent to a member whose connection is down, because they may have been lost. */
    void onUnreachable(long member) {
        failRequestsSentTo(target -> target == member, "the leader became unreachable before it responded");
    }

    private void failRequestsSentTo(LongPredicate matchesTarget, String reason) {
        for (Iterator<OutgoingRequest> iterator = outgoing.values().iterator(); iterator.hasNext(); ) {
            OutgoingRequest request = iterator.next();
            if (matchesTarget.test(request.leader())) {
                iterator.remove();
                failRequest(request, outcomeUnknownException(reason));
            }
        }
    }

    /** Handles a {@link LeaderQuestion} or its response. Returns false for any other message. */
    boolean tryHandleMessage(RaftMessage message, boolean isLeader, long now) {
        if (message instanceof LeaderQuestion request) {
            onRequest(request, isLeader, now);
            return true;
        }
        if (message instanceof LeaderAnswer response) {
            onResponse(response);
            return true;
        }
        return false;
    }

    private void onRequest(LeaderQuestion request, boolean isLeader, long now) {
        Function<ByteBuffer, CompletionStage<ByteBuffer>> currentHandler = handler;
        int bytes = request.content().remaining() + OVERHEAD_BYTES;
        if (!isLeader) {
            rejectRequest(request, Refusal.NOT_LEADER, "it is not the leader", now);
        } else if (currentHandler == null) {
            rejectRequest(
                    request, Refusal.NOT_LEADER, "it has not registered a handler with setLeaderQueryHandler yet", now);
        } else if (incomingBytes + bytes > MAX_INCOMING_BYTES) {
            rejectRequest(request, Refusal.OVERLOADED, RefusalMessages.describe(Refusal.OVERLOADED), now);
        } else {
            long number = ++lastIncomingId;
            incoming.put(number, new IncomingRequest(request, bytes, now + timeoutNanos));
            incomingBytes += bytes;
            ByteBuffer content = request.content().asReadOnlyBuffer();
            handlerWorker.get().execute(() -> invokeHandler(currentHandler, content, number));
        }
    }

    /** Calls the request handler on its worker. The handler may complete its response on any thread. */
    private void invokeHandler(
            Function<ByteBuffer, CompletionStage<ByteBuffer>> currentHandler, ByteBuffer content, long number) {
        boolean ignored = CompletableFuture.completedFuture(content)
                .thenCompose(currentHandler)
                .thenApply(LeaderRequests::copyWithinSizeLimit)
                .handle((response, failure) -> {
                    inbox.offer(now -> onHandlerCompleted(number, response, failure, now));
                    return true;
                })
                .isDone();
    }

    private void onHandlerCompleted(long number, @Nullable ByteBuffer response, @Nullable Throwable failure, long now) {
        IncomingRequest completed = incoming.remove(number);
        if (completed == null) {
            return; // The request has already timed out.
        }
        incomingBytes -= completed.bytes();
        LeaderQuestion request = completed.request();
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        if (cause instanceof NotAcceptedException refused) {
            rejectRequest(request, refused.reason(), String.valueOf(refused.getMessage()), now);
        } else if (cause instanceof RaftException stopped && stopped.effect() == Effect.NONE) {
            rejectRequest(request, Refusal.NOT_LEADER, String.valueOf(stopped.getMessage()), now);
        } else if (response == null) {
            callbackFailures.count(Objects.requireNonNull(cause));
            sendResponse(request, Refusal.NONE, true, encodeReason(String.valueOf(cause)), now);
        } else {
            sendResponse(request, Refusal.NONE, false, response, now);
        }
    }

    private void rejectRequest(LeaderQuestion request, Refusal refusal, String reason, long now) {
        sendResponse(request, refusal, false, encodeReason(reason), now);
    }

    private void sendResponse(LeaderQuestion request, Refusal refusal, boolean failed, ByteBuffer content, long now) {
        sendOrDeliverLocally(
                new LeaderAnswer(memberId, request.from(), request.requestId(), refusal, failed, content), now);
    }

    /** Sends a message. A message to this member itself is delivered directly, without the transport. */
    private void sendOrDeliverLocally(RaftMessage message, long now) {
        if (message.to() == memberId) {
            // A member sends requests to itself only while it is the leader.
            boolean handled = tryHandleMessage(message, true, now);
            assert handled;
        } else {
            transport.send(groupId, message);
        }
    }

    /** Fails outgoing requests that have timed out, and discards incoming ones that have. */
    void expireRequests(long now) {
        for (Iterator<OutgoingRequest> iterator = outgoing.values().iterator(); iterator.hasNext(); ) {
            OutgoingRequest request = iterator.next();
            if (request.deadlineNanos() - now > 0) {
                break;
            }
            iterator.remove();
            failRequest(request, outcomeUnknownException("the leader did not respond in time"));
        }
        for (Iterator<IncomingRequest> iterator = incoming.values().iterator(); iterator.hasNext(); ) {
            IncomingRequest request = iterator.next();
            if (request.deadlineNanos() - now > 0) {
                break;
            }
            iterator.remove();
            incomingBytes -= request.bytes();
            callbackFailures.count(new TimeoutException("the setLeaderQueryHandler handler did not respond in time"));
        }
    }

    /** Fails all outgoing requests because the group is stopping. */
    void failAll(RaftException failure) {
        outgoing.values().forEach(request -> failRequest(request, failure));
        outgoing.clear();
        incoming.clear();
    }

    private void failRequest(OutgoingRequest request, RaftException failure) {
        outgoingBytes.addAndGet(-request.bytes());
        notifier.execute(() -> request.response().completeExceptionally(failure));
    }

    private NotAcceptedException notAcceptedException(Refusal reason, long leader, String detail) {
        String summary = leader == 0 ? "the request was not sent" : "member " + leader + " rejected the request";
        return new NotAcceptedException(reason, leader, "group " + groupId + ": " + summary + ": " + detail);
    }

    private OutcomeUnknownException outcomeUnknownException(String reason) {
        return new OutcomeUnknownException("group " + groupId + ": " + reason);
    }

    /** Returns a read-only copy of the buffer's remaining bytes, after checking the size limit. */
    static ByteBuffer copyWithinSizeLimit(ByteBuffer bytes) {
        if (bytes.remaining() > RaftGroup.MAX_QUERY_BYTES) {
            throw new IllegalArgumentException("the queryLeader response has " + bytes.remaining() + " bytes; the"
                    + " limit is "
                    + RaftGroup.MAX_QUERY_BYTES);
        }
        return ByteBuffer.allocate(bytes.remaining())
                .put(bytes.duplicate())
                .flip()
                .asReadOnlyBuffer();
    }

    private static ByteBuffer encodeReason(String reason) {
        return reason.isEmpty()
                ? EMPTY
                : StandardCharsets.UTF_8
                        .encode(reason.substring(0, Math.min(reason.length(), MAX_REASON_CHARS)))
                        .asReadOnlyBuffer();
    }

    private static String decodeReason(ByteBuffer content) {
        return StandardCharsets.UTF_8.decode(content).toString();
    }
}
