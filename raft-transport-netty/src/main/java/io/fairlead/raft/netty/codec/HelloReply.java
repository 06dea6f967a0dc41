package io.fairlead.raft.netty.codec;

/**
 * The response to a {@link Hello} handshake request.
 *
 * @param refusal {@link HandshakeRefusal#NONE} if the connection is accepted
 * @param reason a description of the rejection
 * @param version the negotiated protocol version, or 0 if the connection is rejected
 * @param features a bit set of the responder's optional features
 * @param clusterId the responder's cluster ID
 * @param memberId the responder's member ID
 * @param incarnation the responder's incarnation, or 0 if unknown
 * @param maxFrameBytes the largest frame body that the responder accepts
 * @param processId a random number that identifies the responder's process, or 0 if its release sends none
 * @param response the response to a call
 */
@SuppressWarnings("ArrayRecordComponent") // Handshakes are never compared.
public record HelloReply(
        HandshakeRefusal refusal,
        String reason,
        int version,
        long features,
        long clusterId,
        long memberId,
        long incarnation,
        long maxFrameBytes,
        long processId,
        byte[] response) {
    /** Creates a reply without the response to a call. */
    public HelloReply(
            HandshakeRefusal refusal,
            String reason,
            int version,
            long features,
            long clusterId,
            long memberId,
            long incarnation,
            long maxFrameBytes,
            long processId) {
        this(
                refusal,
                reason,
                version,
                features,
                clusterId,
                memberId,
                incarnation,
                maxFrameBytes,
                processId,
                new byte[0]);
    }

    /** Returns a copy that carries the response to a call. */
    public HelloReply withResponse(byte[] bytes) {
        return new HelloReply(
                refusal, reason, version, features, clusterId, memberId, incarnation, maxFrameBytes, processId, bytes);
    }
}
