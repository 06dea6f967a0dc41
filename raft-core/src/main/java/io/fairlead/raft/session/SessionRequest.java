package io.fairlead.raft.session;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;

/**
 * The payload of a log entry in a group with sessions: a session operation, or an application command with its session
 * header. Every decision about a session depends only on these requests, so all members decide alike.
 */
sealed interface SessionRequest {
    /** A command without a session. It is not deduplicated, so every committed copy is applied. */
    record Plain(ByteBuffer command) implements SessionRequest {}

    /**
     * Opens a session.
     *
     * @param sessionId the random session ID. A log index would not be unique, because disaster recovery reuses
     *     indexes, and two clients could then share a session. Logs of older releases have 0, which means the entry's
     *     index
     * @param timeoutNanos the session expires after this much log time without a command or keep-alive
     * @param maxResults the maximum number of cached results for the session
     * @param maxSessions the maximum number of sessions, including this one; the least recently used are evicted
     */
    record Open(long sessionId, long timeoutNanos, int maxResults, int maxSessions) implements SessionRequest {}

    /**
     * Executes a command at most once within a session.
     *
     * @param firstUnanswered the client no longer needs the results below this sequence number
     */
    record Execute(long session, long sequence, long firstUnanswered, ByteBuffer command) implements SessionRequest {}

    /** Renews a session, and acknowledges the results below {@code firstUnanswered}. */
    record KeepAlive(long session, long firstUnanswered) implements SessionRequest {}

    /** Closes a session and discards its cached results. */
    record Close(long session) implements SessionRequest {}

    /**
     * A reading of the leader's clock. Only readings from the same term are comparable.
     *
     * @param term the term in which the proposer was leader; the reading is ignored if its entry has another term
     */
    record Clock(long term, long readingNanos) implements SessionRequest {}

    /**
     * Updates {@code firstUnanswered} in an encoded {@link Execute}, so that a retry acknowledges the latest results.
     */
    static void setFirstUnanswered(ByteBuffer execute, long firstUnanswered) {
        execute.putLong(FIRST_UNANSWERED_OFFSET, firstUnanswered);
    }

    /**
     * The offset of {@code firstUnanswered} in an encoded {@link Execute}, after the tag, session and sequence number.
     */
    int FIRST_UNANSWERED_OFFSET = 1 + 8 + 8;

    /**
     * The high bits of every tag byte, which distinguish session requests from commands of a group without sessions.
     */
    byte TAG_PREFIX = (byte) 0xE0;

    /** Encodes this request as the payload of a log entry. */
    default ByteBuffer encode() {
        if (this instanceof Execute execute) {
            return allocateTaggedBuffer(2, 24 + execute.command.remaining())
                    .putLong(execute.session)
                    .putLong(execute.sequence)
                    .putLong(execute.firstUnanswered)
                    .put(execute.command.duplicate())
                    .flip();
        } else if (this instanceof Plain plain) {
            return allocateTaggedBuffer(0, plain.command.remaining())
                    .put(plain.command.duplicate())
                    .flip();
        } else if (this instanceof Open open) {
            ByteBuffer out = open.sessionId == 0
                    ? allocateTaggedBuffer(1, 16)
                    : allocateTaggedBuffer(6, 24).putLong(open.sessionId);
            return out.putLong(open.timeoutNanos)
                    .putInt(open.maxResults)
                    .putInt(open.maxSessions)
                    .flip();
        } else if (this instanceof KeepAlive alive) {
            return allocateTaggedBuffer(3, 16)
                    .putLong(alive.session)
                    .putLong(alive.firstUnanswered)
                    .flip();
        } else if (this instanceof Close close) {
            return allocateTaggedBuffer(4, 8).putLong(close.session).flip();
        } else if (this instanceof Clock clock) {
            return allocateTaggedBuffer(5, 16)
                    .putLong(clock.term)
                    .putLong(clock.readingNanos)
                    .flip();
        }
        throw new AssertionError(this);
    }

    private static ByteBuffer allocateTaggedBuffer(int tag, int bytes) {
        return ByteBuffer.allocate(1 + bytes).put((byte) (TAG_PREFIX | tag));
    }

    /**
     * Decodes a request from the payload of a log entry.
     *
     * @throws IllegalArgumentException if the payload is truncated or has an unknown tag
     */
    static SessionRequest decode(ByteBuffer payload) {
        ByteBuffer in = payload.duplicate();
        int tag = in.hasRemaining() ? (in.get() & 0xFF) - (TAG_PREFIX & 0xFF) : -1;
        try {
            return switch (tag) {
                case 0 -> new Plain(in.slice());
                case 1 -> new Open(0, in.getLong(), in.getInt(), in.getInt());
                case 2 -> new Execute(in.getLong(), in.getLong(), in.getLong(), in.slice());
                case 3 -> new KeepAlive(in.getLong(), in.getLong());
                case 4 -> new Close(in.getLong());
                case 5 -> new Clock(in.getLong(), in.getLong());
                case 6 -> new Open(in.getLong(), in.getLong(), in.getInt(), in.getInt());
                default ->
                    throw new IllegalArgumentException(
                            "a command was proposed by a member that runs without sessions: a group must use sessions"
                                    + " on all members and from its first command on, or not at all");
            };
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException("a session command is truncated", e);
        }
    }
}
