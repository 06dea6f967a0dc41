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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Handles requests to the leader that bypass the log: forwards this member's requests to the leader, and passes
 * incoming ones to the handler while this member leads. The Raft core is not involved.
 *
 * <p><b>Threads:</b> the loop, except for {@link #admits} and {@link #answerWith}. Handlers and callbacks run on the
 * notifier.
 *
 * <p><b>Memory:</b> at most {@value #MAX_ASKING_BYTES} bytes of outgoing requests in flight, and
 * {@value #MAX_ASKED_BYTES} bytes of pending incoming requests. Further requests are rejected.
 */
final class LeaderRequests {
    static final int MAX_ASKING_BYTES = 4 << 20;
    private static final int MAX_ASKED_BYTES = 16 << 20;
    /** The memory that is charged for each request in addition to its payload. */
    private static final int OVERHEAD_BYTES = 256;

    private static final int MAX_REASON_CHARS = 1_000;
    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0).asReadOnlyBuffer();

    private final long groupId;
    private final long memberId;
    private final long timeoutNanos;
    private final Transport transport;
    private final Worker notifier;
    private final Inbox inbox;
    private final AtomicInteger askingBytes = new AtomicInteger();
    /** The outgoing requests by ID. Insertion order is also deadline order, as for the incoming requests. */
    private final Map<Long, Asked> asked = new LinkedHashMap<>();

    private final Map<Long, Answering> answering = new LinkedHashMap<>();
    private long lastRequestId;
    private long lastAnswering;
    private int answeringBytes;
    private volatile @Nullable Function<ByteBuffer, CompletionStage<ByteBuffer>> answerer;

    /** A request that this member has sent to the leader, and that has no response yet. */
    private record Asked(long leader, CompletableFuture<ByteBuffer> answer, int bytes, long deadlineNanos) {}

    /** An incoming request that the handler is processing. A response after the deadline is discarded. */
    private record Answering(LeaderQuestion question, int bytes, long deadlineNanos) {}

    /**
     * Creates the tracker for a group's requests to the leader.
     *
     * @param firstRequestId a random number, so that a late response from before a restart matches no new request
     */
    LeaderRequests(GroupParts<?> parts, Inbox inbox, long firstRequestId) {
        this.groupId = parts.groupId();
        this.memberId = parts.host().memberId();
        this.timeoutNanos = parts.host().config().requestTimeout().toNanos();
        this.transport = parts.host().transport();
        this.notifier = parts.workers().notifier();
        this.inbox = inbox;
        this.lastRequestId = firstRequestId;
    }

    /** Sets the handler for incoming requests. May be called from any thread. */
    void answerWith(Function<ByteBuffer, CompletionStage<ByteBuffer>> newAnswerer) {
        answerer = newAnswerer;
    }

    boolean isEmpty() {
        return asked.isEmpty() && answering.isEmpty();
    }

    /** Reserves memory for an outgoing request, or returns false at the limit. May be called from any thread. */
    boolean admits(int length) {
        int bytes = length + OVERHEAD_BYTES;
        if (askingBytes.addAndGet(bytes) > MAX_ASKING_BYTES) {
            askingBytes.addAndGet(-bytes);
            return false;
        }
        return true;
    }

    /** Sends a request whose memory is already reserved. The request fails if {@code leader} is 0 (unknown). */
    void ask(ByteBuffer content, CompletableFuture<ByteBuffer> answer, long leader, long now) {
        Asked question = new Asked(leader, answer, content.remaining() + OVERHEAD_BYTES, now + timeoutNanos);
        if (leader == 0) {
            fail(question, notAccepted(Refusal.NOT_LEADER, 0, Refusals.inWords(Refusal.NOT_LEADER)));
            return;
        }
        long requestId = ++lastRequestId;
        asked.put(requestId, question);
        send(new LeaderQuestion(memberId, leader, requestId, content), now);
    }

    private void onAnswer(LeaderAnswer message) {
        Asked question = asked.get(message.requestId());
        if (question == null || question.leader() != message.from()) {
            return; // Ignore a late or duplicate response.
        }
        asked.remove(message.requestId());
        ByteBuffer content = message.content().asReadOnlyBuffer();
        if (message.refusal() != Refusal.NONE) {
            fail(question, notAccepted(message.refusal(), message.from(), wordsOf(content)));
        } else if (message.failed()) {
            fail(question, unknown("member " + message.from() + " failed to handle the request: " + wordsOf(content)));
        } else {
            askingBytes.addAndGet(-question.bytes());
            notifier.execute(() -> question.answer().complete(content));
        }
    }

    /** Fails the requests that were sent to a previous leader, because their responses may never arrive. */
    void onLeader(long leader) {
        failThose(whom -> whom != leader, "the leader changed before it responded");
    }

    /** Fails the requests that were sent to a member whose connection is down, because they may have been lost. */
    void onUnreachable(long member) {
        failThose(whom -> whom == member, "the leader became unreachable before it responded");
    }

    private void failThose(LongPredicate whoseLeader, String why) {
        for (Iterator<Asked> each = asked.values().iterator(); each.hasNext(); ) {
            Asked question = each.next();
            if (whoseLeader.test(question.leader())) {
                each.remove();
                fail(question, unknown(why));
            }
        }
    }

    /** Handles an {@code askLeader} request or response. Returns false for any other message. */
    boolean receive(RaftMessage message, boolean leads, long now) {
        if (message instanceof LeaderQuestion question) {
            onQuestion(question, leads, now);
            return true;
        }
        if (message instanceof LeaderAnswer answer) {
            onAnswer(answer);
            return true;
        }
        return false;
    }

    private void onQuestion(LeaderQuestion question, boolean leads, long now) {
        Function<ByteBuffer, CompletionStage<ByteBuffer>> present = answerer;
        int bytes = question.content().remaining() + OVERHEAD_BYTES;
        if (!leads) {
            refuse(question, Refusal.NOT_LEADER, "it is not the leader", now);
        } else if (present == null) {
            refuse(question, Refusal.NOT_LEADER, "it has not registered a handler with answerAsLeader yet", now);
        } else if (answeringBytes + bytes > MAX_ASKED_BYTES) {
            refuse(question, Refusal.OVERLOADED, Refusals.inWords(Refusal.OVERLOADED), now);
        } else {
            long number = ++lastAnswering;
            answering.put(number, new Answering(question, bytes, now + timeoutNanos));
            answeringBytes += bytes;
            ByteBuffer content = question.content().asReadOnlyBuffer();
            notifier.execute(() -> answer(present, content, number));
        }
    }

    /** Calls the request handler on the notifier thread. The handler may complete its response on any thread. */
    private void answer(Function<ByteBuffer, CompletionStage<ByteBuffer>> present, ByteBuffer content, long number) {
        boolean ignored = CompletableFuture.completedFuture(content)
                .thenCompose(present)
                .thenApply(LeaderRequests::copyOf)
                .handle((answer, failure) -> {
                    inbox.offer(now -> onAnswered(number, answer, failure, now));
                    return true;
                })
                .isDone();
    }

    private void onAnswered(long number, @Nullable ByteBuffer answer, @Nullable Throwable failure, long now) {
        Answering answered = answering.remove(number);
        if (answered == null) {
            return; // The request has already timed out.
        }
        answeringBytes -= answered.bytes();
        LeaderQuestion question = answered.question();
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        if (cause instanceof NotAcceptedException refused) {
            refuse(question, refused.reason(), String.valueOf(refused.getMessage()), now);
        } else if (cause instanceof RaftException stopped && stopped.effect() == Effect.NONE) {
            refuse(question, Refusal.NOT_LEADER, String.valueOf(stopped.getMessage()), now);
        } else if (answer == null) {
            reply(question, Refusal.NONE, true, inBytes(String.valueOf(cause)), now);
        } else {
            reply(question, Refusal.NONE, false, answer, now);
        }
    }

    private void refuse(LeaderQuestion question, Refusal refusal, String why, long now) {
        reply(question, refusal, false, inBytes(why), now);
    }

    private void reply(LeaderQuestion question, Refusal refusal, boolean failed, ByteBuffer content, long now) {
        send(new LeaderAnswer(memberId, question.from(), question.requestId(), refusal, failed, content), now);
    }

    /** Sends a message. A message to this member itself is delivered directly, without the transport. */
    private void send(RaftMessage message, long now) {
        if (message.to() == memberId) {
            // A member sends requests to itself only while it is the leader.
            boolean taken = receive(message, true, now);
            assert taken;
        } else {
            transport.send(groupId, message);
        }
    }

    /** Fails outgoing requests that have timed out, and discards incoming ones that have. */
    void expire(long now) {
        for (Iterator<Asked> each = asked.values().iterator(); each.hasNext(); ) {
            Asked question = each.next();
            if (question.deadlineNanos() - now > 0) {
                break;
            }
            each.remove();
            fail(question, unknown("the leader did not respond in time"));
        }
        for (Iterator<Answering> each = answering.values().iterator(); each.hasNext(); ) {
            Answering question = each.next();
            if (question.deadlineNanos() - now > 0) {
                break;
            }
            each.remove();
            answeringBytes -= question.bytes();
        }
    }

    /** Fails all outgoing requests because the group is stopping. */
    void failAll(RaftException failure) {
        asked.values().forEach(question -> fail(question, failure));
        asked.clear();
        answering.clear();
    }

    private void fail(Asked question, RaftException failure) {
        askingBytes.addAndGet(-question.bytes());
        notifier.execute(() -> question.answer().completeExceptionally(failure));
    }

    private NotAcceptedException notAccepted(Refusal reason, long leader, String why) {
        String whom = leader == 0 ? "the request was not sent" : "member " + leader + " rejected the request";
        return new NotAcceptedException(reason, leader, "group " + groupId + ": " + whom + ": " + why);
    }

    private OutcomeUnknownException unknown(String why) {
        return new OutcomeUnknownException("group " + groupId + ": " + why);
    }

    /** Returns a read-only copy of the buffer's remaining bytes, after checking the size limit. */
    static ByteBuffer copyOf(ByteBuffer bytes) {
        if (bytes.remaining() > RaftGroup.MAX_QUESTION_BYTES) {
            throw new IllegalArgumentException("the askLeader response has " + bytes.remaining() + " bytes; the"
                    + " limit is "
                    + RaftGroup.MAX_QUESTION_BYTES);
        }
        return ByteBuffer.allocate(bytes.remaining())
                .put(bytes.duplicate())
                .flip()
                .asReadOnlyBuffer();
    }

    private static ByteBuffer inBytes(String reason) {
        return reason.isEmpty()
                ? NOTHING
                : StandardCharsets.UTF_8
                        .encode(reason.substring(0, Math.min(reason.length(), MAX_REASON_CHARS)))
                        .asReadOnlyBuffer();
    }

    private static String wordsOf(ByteBuffer content) {
        return StandardCharsets.UTF_8.decode(content).toString();
    }
}
