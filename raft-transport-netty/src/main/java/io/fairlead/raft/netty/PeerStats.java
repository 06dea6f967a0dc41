package io.fairlead.raft.netty;

/**
 * The traffic between a transport and one other member. Each number is a total since the member became a peer.
 *
 * @param isConnected whether the outbound connection to the member is established
 * @param connectedNanos how long it has been established; 0 if it is not
 * @param disconnects how often that connection broke
 * @param bytesSent the size of the frames that were sent to the member
 * @param bytesReceived the number of bytes that were received from the member after its handshakes
 * @param sendFailures the number of messages for the member that were dropped
 * @param receiveFailures the number of the member's connections that ended with an error
 */
public record PeerStats(
        boolean isConnected,
        long connectedNanos,
        long disconnects,
        long bytesSent,
        long bytesReceived,
        long sendFailures,
        long receiveFailures) {}
