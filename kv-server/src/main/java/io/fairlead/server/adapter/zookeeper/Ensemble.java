package io.fairlead.server.adapter.zookeeper;

import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.FollowerStatus;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Standing;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** The cluster in the terms of ZooKeeper's monitors, for which a learner is an observer. <b>Threads:</b> any. */
record Ensemble(Replica replica, Duration electionTimeout) {
    private static final long MAX_LAG_ENTRIES = 10_000;

    String mode() {
        Standing standing = replica.raftStatus();
        if (standing.leader() != replica.memberId()) {
            return standing.isLearner() ? "observer" : "follower";
        }
        return replica.configuration().members().size() == 1 ? "standalone" : "leader";
    }

    /** Returns the lines of {@code mntr} about other members. */
    CompletionStage<String> monitorLines() {
        long committed = replica.raftStatus().commitIndex();
        return replica.followers().thenApply(followers -> switch (mode()) {
            case "standalone" -> "";
            case "leader" -> quorumSize() + leaderLines(followers, committed);
            default -> quorumSize();
        });
    }

    private String quorumSize() {
        return "zk_quorum_size\t" + replica.configuration().voters().size() + "\n";
    }

    /** ZooKeeper 3.6 renamed {@code zk_followers}, which includes observers, to {@code zk_learners}. Solr reads the old name. */
    private String leaderLines(List<FollowerStatus> followers, long committed) {
        Configuration configuration = replica.configuration();
        List<FollowerStatus> connected = followers.stream()
                .filter(one -> one.matchIndex() > 0 && one.sinceContactNanos() < electionTimeout.toNanos())
                .toList();
        List<FollowerStatus> synced = connected.stream()
                .filter(one -> one.isIntact() && one.matchIndex() + MAX_LAG_ENTRIES > committed)
                .toList();
        long observers = synced.stream()
                .filter(one -> configuration.learners().contains(one.member()))
                .count();
        return "zk_followers\t" + connected.size()
                + "\nzk_learners\t" + connected.size()
                + "\nzk_synced_followers\t" + (synced.size() - observers)
                + "\nzk_synced_observers\t" + observers + "\n";
    }
}
