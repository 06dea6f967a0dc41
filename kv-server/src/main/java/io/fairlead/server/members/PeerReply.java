package io.fairlead.server.members;

/**
 * What a peer reports to a member that has no data.
 *
 * @param name the name under which {@code --initial-cluster} lists the peer's URL; empty if it does not
 * @param memberId 0 if the peer's release does not report it
 * @param appliedIndex how much of the log the peer has applied
 * @param hasToken false if the peer was started with another cluster token than the one in the query
 * @param initialStore the response to the {@link InitialStoreQuery}
 */
public record PeerReply(
        String name,
        long memberId,
        JoinInfo members,
        boolean hasLeader,
        long appliedIndex,
        boolean hasToken,
        String initialStore) {
    public long clusterId() {
        return members.clusterId();
    }

    /** Whether the peer's list is that of a cluster. After a crash, only the names of other members may show that. */
    public boolean hasData() {
        return appliedIndex > 0 || members.names().size() > 1;
    }

    /** Whether nothing shows that the peer belongs to a cluster. */
    boolean isEmpty() {
        return !hasData() && !hasLeader && !initialStore.equals(InitialStoreQuery.STARTED);
    }
}
