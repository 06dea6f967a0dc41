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
 * @param receiverId the ID of the member that the sender expects to reach
 * @param lane the number of the connection's lane
 * @param address the sender's advertised address, or empty if it has none
 */
public record Hello(
        int minVersion,
        int maxVersion,
        long features,
        long clusterId,
        long memberId,
        long incarnation,
        long receiverId,
        int lane,
        String address) {}
