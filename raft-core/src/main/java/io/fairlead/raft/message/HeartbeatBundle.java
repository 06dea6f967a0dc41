package io.fairlead.raft.message;

import java.util.List;

/**
 * Combines the heartbeats and heartbeat replies of all groups from one node to another. It can also serve as the
 * heartbeat of the node itself.
 *
 * @param from the sender
 * @param to the receiver
 * @param runId the ID of the sender's current process run, or 0 if the bundle is not a node heartbeat
 * @param sequence increases with each node heartbeat of this run, so that late and duplicate ones are detected
 * @param parts the messages, at most {@value #MAX_PARTS}
 */
public record HeartbeatBundle(long from, long to, long runId, long sequence, List<Part> parts) implements RaftMessage {
    /** The maximum number of messages in a bundle. Larger bundles are split. */
    public static final int MAX_PARTS = 4096;

    /**
     * The message of one group. {@link #canCarry} must return true for it.
     *
     * @param groupId the group ID
     * @param message a message with the same sender and receiver as the bundle
     * @param historyTag the group's {@linkplain io.fairlead.raft.spi.Transport.Receiver#historyTag history tag}, or 0
     */
    public record Part(long groupId, RaftMessage message, long historyTag) {
        /**
         * Creates a part without a history tag.
         *
         * @param groupId the group ID
         * @param message a message with the same sender and receiver as the bundle
         */
        public Part(long groupId, RaftMessage message) {
            this(groupId, message, 0);
        }
    }

    /**
     * Creates a bundle with an immutable copy of the list of parts.
     *
     * @param from the sender
     * @param to the receiver
     * @param runId the ID of the sender's current process run, or 0 if the bundle is not a node heartbeat
     * @param sequence increases with each node heartbeat of this run; 0 if the bundle is not a node heartbeat
     * @param parts the messages; more than {@value #MAX_PARTS} cause an {@link IllegalArgumentException}
     */
    public HeartbeatBundle {
        if (parts.size() > MAX_PARTS) {
            throw new IllegalArgumentException(parts.size() + " parts, must be at most " + MAX_PARTS);
        }
        parts = List.copyOf(parts);
    }

    /**
     * {@return whether a message can be delayed and bundled with those of other groups} This is true for heartbeats
     * that expect a reply and for their replies, unless a read is waiting for them.
     *
     * @param message any message
     */
    public static boolean canCarry(RaftMessage message) {
        if (message instanceof Heartbeat heartbeat) {
            return heartbeat.readRound() == 0 && heartbeat.sentAtNanos() != 0;
        }
        return message instanceof HeartbeatReply reply && reply.readRound() == 0;
    }

    /**
     * @param message as for the new name
     * @return the same as the new name
     * @deprecated Use {@link #canCarry(RaftMessage)}.
     */
    @Deprecated
    public static boolean takes(RaftMessage message) {
        return canCarry(message);
    }

    /**
     * @return the same as the new name
     * @deprecated Use {@link #runId()}.
     */
    @Deprecated
    public long life() {
        return runId;
    }

    /**
     * @return the same as the new name
     * @deprecated Use {@link #sequence()}.
     */
    @Deprecated
    public long beat() {
        return sequence;
    }
}
