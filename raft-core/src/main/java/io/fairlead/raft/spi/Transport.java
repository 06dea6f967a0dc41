package io.fairlead.raft.spi;

import io.fairlead.raft.message.RaftMessage;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/**
 * The network interface, which carries messages between members. It may lose, duplicate, delay and reorder messages,
 * but it must not modify them. One transport serves all groups of a process.
 *
 * <p><b>Threads:</b> must be thread-safe and must not block.
 */
public interface Transport extends AutoCloseable {
    /**
     * Starts listening for messages. It is called once.
     *
     * @param receiver receives the messages until the transport is closed
     */
    void start(Receiver receiver);

    /**
     * Sets the address of a member. Another call for the same member replaces the address.
     *
     * @param memberId the member ID
     * @param address the address in this transport's format, such as {@code host:port}
     */
    void addPeer(long memberId, String address);

    /**
     * Closes the connections to a member and removes its address.
     *
     * @param memberId the member ID; an unknown ID is ignored
     */
    void removePeer(long memberId);

    /**
     * Sends a message to {@code message.to()}. If that member is unknown or the send buffer is full, the message is
     * dropped and counted. Votes, heartbeats and other control messages never wait for queued entries or snapshot
     * chunks.
     *
     * @param groupId the group ID
     * @param message the immutable message
     */
    void send(long groupId, RaftMessage message);

    /**
     * Returns the workers for the consensus loops of groups. A transport with its own threads can run some loops on
     * them. The thread that reads a message then also handles it and responds, without waking another thread. This
     * method is called once, before {@link #start}. The workers are closed after the transport.
     *
     * @param threads workers that are independent of the transport
     * @return the workers for the loops; {@code threads} unless the transport has its own threads
     */
    default Workers loops(Workers threads) {
        return threads;
    }

    /**
     * {@return the ID of the only cluster whose members this transport accepts, or empty if it does not check cluster
     * IDs} A transport without this check must be unable to reach the members of another cluster, because nothing else
     * keeps them out.
     */
    default OptionalLong clusterId() {
        return OptionalLong.empty();
    }

    /**
     * {@return a human-readable description of why the last connection attempt to a member failed, or empty if no
     * problem is known} It includes the address and what responded there. A member that simply does not respond is not
     * reported here, because timeouts detect that.
     *
     * @param memberId the ID of the other member
     */
    default Optional<String> problemWith(long memberId) {
        return Optional.empty();
    }

    /**
     * {@return the address at which other members reach this one} A member that joins a group is added with this
     * address. It is called only after {@link #start}.
     *
     * @throws IllegalStateException if the address is not known; the message gives the remedy
     * @throws UnsupportedOperationException if this transport does not support joining, which is the default
     */
    default String advertisedAddress() {
        throw joiningNotSupported();
    }

    /**
     * Sends one request to {@link Receiver#onCall} of the process at an address. A process uses this to join a group.
     * It does not know the receiver's ID, and its own ID may be in use, so the call must not disturb the connections of
     * members. It is called only after {@link #start}.
     *
     * @param address the address in this transport's format; it may be this process's own
     * @param groupId the group ID
     * @param request the request, from 1 byte to 3 KiB
     * @return the response. The caller cancels the future when it stops waiting. It retries after a failure, except
     *     after {@link IllegalArgumentException} (the address is invalid, or the process there rejects this one) and
     *     {@link UnsupportedOperationException} (that process does not support calls)
     */
    default CompletableFuture<byte[]> call(String address, long groupId, byte[] request) {
        return CompletableFuture.failedFuture(joiningNotSupported());
    }

    private UnsupportedOperationException joiningNotSupported() {
        return new UnsupportedOperationException(getClass().getName()
                + " does not support joining: implement advertisedAddress() and call(), or add this member with"
                + " changeMembership()");
    }

    /** {@return whether only authenticated processes can reach the receiver, as with mutual TLS} */
    default boolean authenticatesPeers() {
        return false;
    }

    /** Stops listening and closes all connections. */
    @Override
    void close();

    /** Receives messages from a transport. <b>Threads:</b> called on the transport's threads; must not block. */
    interface Receiver {
        /**
         * Called when a message for a group has arrived.
         *
         * @param groupId the group ID; this process may not have such a group
         * @param message the message; {@code message.to()} is this process's member unless the network is misconfigured
         */
        void onMessage(long groupId, RaftMessage message);

        /**
         * Called instead of {@link #onMessage(long, RaftMessage)} by a transport that carries history tags. A receiver
         * that wraps another must forward this method and {@link #historyTag}.
         *
         * @param groupId the group ID
         * @param historyTag the sender's {@link #historyTag}, or 0 if it has sent none
         * @param message the message
         */
        default void onMessage(long groupId, long historyTag, RaftMessage message) {
            onMessage(groupId, message);
        }

        /**
         * {@return the number that states which history this member's messages belong to, or 0 if there is none} A
         * transport calls it during {@link Transport#send}, on that thread, and delivers the result with the message.
         * Otherwise the members cannot tell a second group that was created with the same IDs from their own.
         *
         * @param groupId the group ID of the message
         */
        default long historyTag(long groupId) {
            return 0;
        }

        /**
         * Called when the connection to a member broke or could not be established. Earlier messages may be lost.
         *
         * @param memberId the ID of the unreachable member
         */
        void onUnreachable(long memberId);

        /**
         * Called when a message was dropped before any part of it was sent, so it cannot arrive later. A transport does
         * not have to report this. Timeouts detect unreported losses.
         *
         * @param groupId the group ID
         * @param message the message that was passed to {@link Transport#send}
         */
        default void onNotSent(long groupId, RaftMessage message) {}

        /**
         * Called when the transport is closed. If the application has closed it before the node, the node's groups
         * stop. A transport does not have to report this.
         */
        default void onClosed() {}

        /**
         * Called when a peer keeps rejecting this process because another one runs as the same member. Groups that have
         * data then stop with a history conflict. A transport does not have to report this.
         *
         * @param evidence a human-readable description of the rejection
         */
        default void onDuplicateMember(String evidence) {}

        /**
         * Called when a request from {@link Transport#call} has arrived. The transport limits the number of calls in
         * progress.
         *
         * @param groupId the group ID; this process may not have such a group
         * @param callerId the member ID of the calling process, which need not be a member
         * @param request the request
         * @return the response, at most 64 KiB
         */
        default CompletableFuture<byte[]> onCall(long groupId, long callerId, byte[] request) {
            return CompletableFuture.failedFuture(new UnsupportedOperationException("this receiver accepts no calls"));
        }
    }
}
