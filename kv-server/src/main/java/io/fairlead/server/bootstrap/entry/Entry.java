package io.fairlead.server.bootstrap.entry;

import java.util.Map;

/**
 * How a member enters its cluster.
 *
 * @param peers peer addresses by ID, if they were fetched from the cluster
 * @param fingerprint that of the initial store from which this member agrees to create a cluster; empty if none
 * @param reason why the member waits or refuses to start; empty if there is nothing to report
 */
public record Entry(
        Action action, Ids ids, RollCallRole rollCall, Map<Long, String> peers, String fingerprint, String reason) {
    /** Whether the member may accept data from a leader without querying its peers again. */
    public boolean acceptsData() {
        return action == Action.RESUME || action == Action.JOIN;
    }

    /** What the member does. */
    public enum Action {
        /** Continues under the IDs in its data directory. */
        RESUME,
        /** Runs under provisional IDs, and keeps querying its peers. Raft's roll call may create the cluster. */
        WAIT,
        /** Creates the cluster: from its initial store if the options describe one, otherwise empty. */
        CREATE,
        /** Runs under the IDs that an existing cluster has for it, and receives the data from the leader. */
        JOIN,
        /** Does not start. */
        REFUSE
    }

    /** The member's part in Raft's roll call, which creates an empty cluster once all voters report an empty log. */
    public enum RollCallRole {
        /** Opens the group with the members of {@code --initial-cluster}. */
        CALLS,
        /** Opens the group without members, and reports an empty log to peers. */
        REPLIES,
        /** Does not report an empty log, so that peers with other options cannot create a cluster either. */
        ABSTAINS
    }
}
