package io.fairlead.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.chaos.sim.LinkFaults;
import io.fairlead.chaos.workload.MapMachine;
import io.fairlead.raft.RaftConfig;
import io.fairlead.raft.core.RaftServer;
import io.fairlead.raft.runtime.Group;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the quiescence of idle groups (ADR 0012), with eight groups on three simulated members. */
class QuiescentGroupsTest {
    private static final long MILLIS = 1_000_000;
    private static final long ELECTION_TIMEOUT = 150 * MILLIS;
    private static final long HEARTBEAT_INTERVAL = 15 * MILLIS;
    private static final int SECONDARY_GROUPS = 7;

    private final SimCluster<MapMachine.Result> cluster = new SimCluster<>(
            42,
            RaftConfig.builder()
                    .electionTimeout(Duration.ofNanos(ELECTION_TIMEOUT))
                    .heartbeatInterval(Duration.ofNanos(HEARTBEAT_INTERVAL))
                    .quiesceIdleGroups(true)
                    .build(),
            3,
            0,
            0.0001,
            member -> new MapMachine());

    private void startAndAwaitQuiescence() {
        cluster.addSecondaryGroups(SECONDARY_GROUPS);
        cluster.startAll();
        advanceTime(20 * ELECTION_TIMEOUT);
        assertThat(runningRaftServers()).hasSize(3 * (SECONDARY_GROUPS + 1)).allMatch(RaftServer::isQuiesced);
    }

    private void advanceTime(long nanos) {
        assertThat(cluster.runUntil(cluster.scheduler().now() + nanos))
                .as(() -> String.valueOf(cluster.failure()))
                .isTrue();
    }

    private List<RaftServer> runningRaftServers() {
        List<RaftServer> servers = new ArrayList<>();
        for (SimMember<?> member : cluster.members().values()) {
            Stream.concat(
                            Stream.of(member),
                            cluster.secondaryGroups().stream()
                                    .map(secondaryGroup -> secondaryGroup.member(member.id())))
                    .forEach(replica -> {
                        RaftServer server = replica == null ? null : replica.server();
                        if (server != null && member.isUp()) {
                            servers.add(server);
                        }
                    });
        }
        return servers;
    }

    @Test
    void idle_nodes_send_only_one_heartbeat_per_peer_and_interval() {
        startAndAwaitQuiescence();
        long before = cluster.network().sentCount();
        advanceTime(20 * HEARTBEAT_INTERVAL);

        assertThat(cluster.network().sentCount() - before).isBetween(6 * 19L, 6 * 21L);
    }

    @Test
    void quiescent_groups_fail_over_within_three_election_timeouts_of_a_node_crash() {
        startAndAwaitQuiescence();
        cluster.member(1).crash("for this test");
        advanceTime(3 * ELECTION_TIMEOUT);

        assertThat(runningRaftServers()).hasSize(2 * (SECONDARY_GROUPS + 1)).allMatch(server -> server.leader() > 1);
        cluster.member(1).start();
        advanceTime(20 * ELECTION_TIMEOUT);
        assertThat(cluster.haveSecondaryGroupsConverged()).isTrue();
        assertThat(runningRaftServers()).hasSize(3 * (SECONDARY_GROUPS + 1)).allMatch(RaftServer::isQuiesced);
    }

    @Test
    void delayed_duplicate_heartbeats_do_not_prevent_failover() {
        startAndAwaitQuiescence();
        for (long to = 1; to <= 3; to++) {
            LinkFaults link = cluster.network().linkFaults(1, to);
            link.duplicate = 1;
            link.duplicateSpread = 60 * ELECTION_TIMEOUT;
        }
        advanceTime(60 * ELECTION_TIMEOUT);
        assertThat(runningRaftServers()).allMatch(RaftServer::isQuiesced);
        cluster.member(1).crash("for this test");
        advanceTime(3 * ELECTION_TIMEOUT);

        assertThat(runningRaftServers()).hasSize(2 * (SECONDARY_GROUPS + 1)).allMatch(server -> server.leader() > 1);
    }

    /** The restart is too fast for missed heartbeats to reveal it, so peers must detect the new process run. */
    @Test
    void quiescent_groups_elect_leaders_after_an_immediate_node_restart() {
        startAndAwaitQuiescence();
        cluster.member(1).crash("for this test");
        cluster.member(1).start();
        advanceTime(4 * ELECTION_TIMEOUT);

        assertThat(runningRaftServers()).allMatch(server -> server.leader() != 0);
        advanceTime(20 * ELECTION_TIMEOUT);
        assertThat(cluster.haveSecondaryGroupsConverged()).isTrue();
    }

    /** The node keeps sending heartbeats after one group stops, so that group's quiescent followers must be woken. */
    @Test
    void quiescent_group_fails_over_when_its_leader_stops_on_a_running_node() {
        startAndAwaitQuiescence();
        SecondaryGroup secondaryGroup = cluster.secondaryGroups().get(0);
        for (long id = 1; id <= 3; id++) {
            SecondaryGroupMember replica = secondaryGroup.member(id);
            if (replica != null && replica.server() != null && replica.server().isLeaderReady()) {
                // Stop without transferring leadership.
                ((Group<?>) Objects.requireNonNull(replica.group())).beginClose(Duration.ZERO);
            }
        }
        advanceTime(4 * ELECTION_TIMEOUT);

        List<Long> leaders = new ArrayList<>();
        for (long id = 1; id <= 3; id++) {
            SecondaryGroupMember replica = secondaryGroup.member(id);
            RaftServer server = replica == null ? null : replica.server();
            if (server != null && server.isLeaderReady()) {
                leaders.add(id);
            }
        }
        assertThat(leaders)
                .as("the new leader, and the stopped one whose state is frozen")
                .hasSize(2);
    }
}
