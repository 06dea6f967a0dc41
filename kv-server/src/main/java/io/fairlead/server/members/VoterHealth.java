package io.fairlead.server.members;

import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.netty.PeerStats;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Finds the voters that a membership change can rely on. Used on the leader.
 *
 * @param contactTimeout a voter that has not responded for this long is down
 * @param minConnected a voter that connected less than this long ago is not healthy yet
 */
public record VoterHealth(
        RaftGroup<?> group, Supplier<Map<Long, PeerStats>> peers, Duration contactTimeout, Duration minConnected) {

    /**
     * The state of the voters, including this member.
     *
     * @param running those that respond
     * @param healthy those of them that have been connected long enough
     */
    record Voters(int count, Set<Long> running, Set<Long> healthy) {}

    CompletionStage<Voters> of(Configuration current) {
        return group.followers().thenApply(followers -> {
            Set<Long> running = new HashSet<>(Set.of(group.memberId()));
            Set<Long> healthy = new HashSet<>(running);
            Map<Long, PeerStats> connections = peers.get();
            for (var follower : followers) {
                if (current.isVoter(follower.member()) && follower.sinceContactNanos() < contactTimeout.toNanos()) {
                    running.add(follower.member());
                    PeerStats connection = connections.get(follower.member());
                    if ((connection == null ? 0 : connection.connectedNanos()) >= minConnected.toNanos()) {
                        healthy.add(follower.member());
                    }
                }
            }
            return new Voters(current.voters().size(), running, healthy);
        });
    }
}
