package io.fairlead.raft.netty.codec;

/** The reason for rejecting a connection. The ordinals are part of the wire format, so add new constants at the end. */
public enum HandshakeRefusal {
    /** The connection is accepted. */
    NONE,
    /** The members have no protocol version in common. */
    VERSION,
    /** The members belong to different clusters. */
    WRONG_CLUSTER,
    /** The receiver is not the member that the sender intended to reach. */
    WRONG_MEMBER,
    /** The sender's ID is 0 or in use by another process, or the requested lane does not exist. */
    BAD_SENDER,
    /** The receiver's {@code PeerCheck} rejected this member or its incarnation. */
    NOT_ADMITTED,
    /** A reason that only a newer version knows. */
    OTHER
}
