package io.fairlead.store;

import java.util.List;

/**
 * The health of the members, which for a client are the servers. It is the leader's view, and up to about two seconds
 * old. Without a leader, it shows whom this member reaches; a client then shows nobody as reachable.
 *
 * @param members all members, sorted by address; empty while the store starts
 * @param failureTolerance how many more voters may fail without an outage; 0 if there is no leader
 */
public record ClusterStatus(List<Member> members, int failureTolerance) {
    /**
     * The health of one member.
     *
     * @param address the address at which the other members reach it
     * @param isLeader whether it is the Raft leader
     * @param isVoter whether it counts for the majority; false while it joins
     * @param isReachable whether it has responded within 2 seconds, or two election timeouts if that is longer
     * @param lagEntries the committed log entries that it has not confirmed to the current leader
     */
    public record Member(String address, boolean isLeader, boolean isVoter, boolean isReachable, long lagEntries) {}
}
