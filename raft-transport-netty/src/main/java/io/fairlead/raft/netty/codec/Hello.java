package io.fairlead.raft.netty.codec;

/**
 * The handshake request that a member sends after connecting to a peer.
 *
 * @param minVersion the oldest protocol version that the sender supports
 * @param maxVersion the newest protocol version that the sender supports
 * @param features a bit set of the sender's optional features
 * @param clusterId the sender's cluster ID
 * @param memberId the sender's member ID
 * @param incarnation the random number chosen when the sender's data directory was formatted, or 0 if unknown
 * @param receiverId the ID of the member that the sender expects to reach, or 0 for a call
 * @param lane the number of the connection's lane
 * @param address the sender's advertised address, or empty if it has none
 * @param processId a random number that identifies the sender's process, or 0 if its release sends none
 * @param groupId the group that a call is for
 * @param request the request of a call; empty if the caller only wants to learn the receiver's identity
 */
@SuppressWarnings("ArrayRecordComponent") // Handshakes are never compared.
public record Hello(
        int minVersion,
        int maxVersion,
        long features,
        long clusterId,
        long memberId,
        long incarnation,
        long receiverId,
        int lane,
        String address,
        long processId,
        long groupId,
        byte[] request) {
    /** Creates a request without a call. */
    public Hello(
            int minVersion,
            int maxVersion,
            long features,
            long clusterId,
            long memberId,
            long incarnation,
            long receiverId,
            int lane,
            String address,
            long processId) {
        this(
                minVersion,
                maxVersion,
                features,
                clusterId,
                memberId,
                incarnation,
                receiverId,
                lane,
                address,
                processId,
                0,
                new byte[0]);
    }

    /** Returns a call from the same sender. */
    public Hello asCall(long group, byte[] bytes) {
        return new Hello(
                minVersion, maxVersion, features, clusterId, memberId, incarnation, 0, 0, "", processId, group, bytes);
    }

    /** Returns whether the connection carries only this request and its response. */
    public boolean isCall() {
        return receiverId == 0;
    }
}
