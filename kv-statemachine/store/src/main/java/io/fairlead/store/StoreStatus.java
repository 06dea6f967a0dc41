package io.fairlead.store;

import java.util.List;
import java.util.Optional;

/**
 * What a member knows about itself and its store. It may be out of date during a partition.
 *
 * @param state whether the member serves operations
 * @param address this member's address; an empty string if it has none, and for a client
 * @param leader the address of the Raft leader. To elect a leader for your own work, use a lock
 * @param members the addresses of all members, running or not, in sorted order; empty while the member starts
 * @param revision the latest revision on this member
 * @param problem why the member is not ready, or what else needs attention
 */
public record StoreStatus(
        State state,
        String address,
        Optional<String> leader,
        List<String> members,
        long revision,
        Optional<String> problem) {
    /** Whether a member serves operations. */
    public enum State {
        /** The member has caught up and knows a leader. */
        READY,
        /** The member is starting, has no leader or is being repaired. Operations wait up to their timeout. */
        UNAVAILABLE,
        /** The member was closed, was removed or has failed. Operations fail. */
        STOPPED
    }

    /** {@return whether this member is the Raft leader} */
    public boolean isLeader() {
        return leader.filter(address::equals).isPresent();
    }
}
