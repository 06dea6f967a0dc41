package io.fairlead.chaos.embedding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.raft.DisasterRecovery;
import io.fairlead.raft.InvalidConfigException;
import io.fairlead.raft.Membership;
import io.fairlead.raft.RecoveryPlan;
import io.fairlead.raft.Survivor;
import io.fairlead.raft.message.RepairState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests recovery from the permanent loss of two of three members: the third forms a new cluster (rule M14). */
@Timeout(240)
@Tag("extended")
class DisasterRecoveryTest {
    private static final long OLD_CLUSTER = 7;
    private static final int WRITES = 100;

    @TempDir
    Path directory;

    /** Starts three members, increments both counters to {@link #WRITES}, and stops all members. */
    private CounterNodes createStoppedCluster() throws Exception {
        CounterNodes nodes = new CounterNodes(directory, 5);
        for (long id = 1; id <= 3; id++) {
            nodes.startMember(OLD_CLUSTER, id, nodes.membershipOfVoters(1, 2, 3));
        }
        for (int i = 1; i <= WRITES; i++) {
            nodes.addToCounter(1 + i % 3, i % 2, 1);
            nodes.addToCounter(1 + i % 3, 1 - i % 2, 1);
        }
        for (long id = 1; id <= 3; id++) {
            for (int group = 0; group < CounterNodes.GROUPS; group++) {
                nodes.awaitReadBarrier(id, group);
            }
        }
        for (long id = 1; id <= 3; id++) {
            nodes.stopMember(id);
        }
        return nodes;
    }

    private long forceNewClusterFromSurvivor(CounterNodes nodes, long survivor, Survivor... others) throws IOException {
        try (DisasterRecovery recovery = DisasterRecovery.open(nodes.directoryOf(survivor))) {
            Set<Long> lost = Stream.of(1L, 2L, 3L)
                    .filter(id -> id != survivor && Stream.of(others).noneMatch(other -> other.memberId() == id))
                    .collect(java.util.stream.Collectors.toSet());
            RecoveryPlan plan = new RecoveryPlan(recovery.survivor(), List.of(others), lost, Set.of());
            return recovery.forceNewCluster(plan, new java.security.SecureRandom()::nextLong);
        }
    }

    /**
     * The recovered cluster and the old cluster must stay separate, even though the old members still form a quorum.
     */
    @Test
    void recovered_cluster_is_not_disrupted_by_returning_old_members() throws Exception {
        try (CounterNodes nodes = createStoppedCluster()) {
            long cluster = forceNewClusterFromSurvivor(nodes, 3);
            nodes.startMember(cluster, 3, Membership.of());
            for (int group = 0; group < CounterNodes.GROUPS; group++) {
                assertThat(nodes.addToCounter(3, group, 1)).isEqualTo(WRITES + 1);
                assertThat(nodes.raftGroupOf(3, group).configuration().voters()).containsExactly(3L);
                assertThat(nodes.raftGroupOf(3, group).status().repairState()).isEqualTo(RepairState.INTACT);
            }

            nodes.startMember(OLD_CLUSTER, 1, nodes.membershipOfVoters(1, 2, 3));
            nodes.startMember(OLD_CLUSTER, 2, nodes.membershipOfVoters(1, 2, 3));
            assertThat(nodes.addToCounter(1, 0, 1000))
                    .as("the old members still form a cluster")
                    .isEqualTo(WRITES + 1000);
            nodes.startMember(cluster, 4, Membership.of());
            nodes.startMember(cluster, 5, Membership.of());
            for (int group = 0; group < CounterNodes.GROUPS; group++) {
                nodes.changeMembership(3, group, nodes.membershipOfVoters(3, 4, 5));
            }
            for (int i = 2; i <= 50; i++) {
                assertThat(nodes.addToCounter(3 + i % 3, 0, 1)).isEqualTo(WRITES + i);
                nodes.addToCounter(1 + i % 2, 0, 1000);
            }
            assertThat(nodes.raftGroupOf(3, 0).configuration().voters()).containsExactly(3L, 4L, 5L);
            assertThat(nodes.raftGroupOf(1, 0).configuration().voters()).containsExactly(1L, 2L, 3L);

            nodes.stopMember(3);
            nodes.awaitReadBarrier(4, 0);
            assertThat(nodes.addToCounter(5, 0, 1))
                    .as("the new members have all writes")
                    .isEqualTo(WRITES + 51);
        }
    }

    @Test
    void old_member_can_rejoin_only_with_an_empty_directory() throws Exception {
        try (CounterNodes nodes = createStoppedCluster()) {
            long cluster = forceNewClusterFromSurvivor(nodes, 3);
            nodes.startMember(cluster, 3, Membership.of());
            assertThatThrownBy(() -> nodes.startMember(cluster, 2, nodes.membershipOfVoters(1, 2, 3)))
                    .isInstanceOf(UncheckedIOException.class)
                    .hasMessageContaining("belongs to member 2 of cluster 7")
                    .hasMessageContaining("was recovered from a disaster as cluster " + Long.toHexString(cluster))
                    .hasMessageContaining("add the member again with an empty one");

            deleteRecursively(nodes.directoryOf(1));
            deleteRecursively(nodes.directoryOf(2));
            nodes.startMember(cluster, 1, Membership.of());
            nodes.startMember(cluster, 2, Membership.of());
            for (int group = 0; group < CounterNodes.GROUPS; group++) {
                nodes.changeMembership(3, group, nodes.membershipOfVoters(1, 2, 3));
                assertThat(nodes.addToCounter(1, group, 1)).isEqualTo(WRITES + 1);
            }
            Awaitility.await("both members are repaired")
                    .until(() -> Stream.of(1L, 2L)
                            .allMatch(id -> nodes.raftGroupOf(id, 0).status().repairState() == RepairState.INTACT));
            nodes.stopMember(3);
            assertThat(nodes.addToCounter(2, 0, 1)).isEqualTo(WRITES + 2);
        }
    }

    @Test
    void starting_the_survivor_with_the_old_cluster_id_is_rejected() throws Exception {
        try (CounterNodes nodes = createStoppedCluster()) {
            long cluster = forceNewClusterFromSurvivor(nodes, 3);
            assertThatThrownBy(() -> nodes.startMember(OLD_CLUSTER, 3, nodes.membershipOfVoters(1, 2, 3)))
                    .isInstanceOf(UncheckedIOException.class)
                    .hasMessageContaining("the cluster is " + Long.toHexString(cluster) + " now");
            assertThat(DisasterRecovery.recoveredCluster(nodes.directoryOf(3))).hasValue(cluster);
            assertThat(DisasterRecovery.recoveredCluster(nodes.directoryOf(2))).isEmpty();
        }
    }

    @Test
    void recovered_cluster_can_be_recovered_again() throws Exception {
        try (CounterNodes nodes = createStoppedCluster()) {
            long first = forceNewClusterFromSurvivor(nodes, 3);
            nodes.startMember(first, 3, Membership.of());
            nodes.startMember(first, 4, Membership.of());
            for (int group = 0; group < CounterNodes.GROUPS; group++) {
                nodes.changeMembership(3, group, nodes.membershipOfVoters(3, 4));
                nodes.addToCounter(4, group, 1);
            }
            nodes.stopMember(4);
            nodes.stopMember(3);
            long second;
            try (DisasterRecovery recovery = DisasterRecovery.open(nodes.directoryOf(4))) {
                RecoveryPlan plan = new RecoveryPlan(recovery.survivor(), List.of(), Set.of(3L), Set.of());
                second = recovery.forceNewCluster(plan, () -> 99);
            }
            nodes.startMember(second, 4, Membership.of());
            assertThat(nodes.addToCounter(4, 0, 1)).isEqualTo(WRITES + 2);
            assertThat(nodes.addToCounter(4, 1, 1)).isEqualTo(WRITES + 2);
        }
    }

    @Test
    void recovery_from_the_less_up_to_date_survivor_is_rejected_without_changes() throws Exception {
        try (CounterNodes nodes = createStoppedCluster()) {
            for (long id = 1; id <= 2; id++) {
                nodes.startMember(OLD_CLUSTER, id, nodes.membershipOfVoters(1, 2, 3));
            }
            nodes.addToCounter(1, 0, 1);
            nodes.stopMember(1);
            nodes.stopMember(2);
            Survivor better = Survivor.parse(Survivor.read(nodes.directoryOf(2)).format());
            Survivor worse = Survivor.read(nodes.directoryOf(3));
            try (DisasterRecovery recovery = DisasterRecovery.open(nodes.directoryOf(3))) {
                RecoveryPlan plan = new RecoveryPlan(recovery.survivor(), List.of(better), Set.of(1L), Set.of());
                assertThatThrownBy(() -> recovery.forceNewCluster(plan, () -> 99))
                        .isInstanceOf(InvalidConfigException.class)
                        .hasMessageContaining("recover from that member");
                assertThatThrownBy(() -> DisasterRecovery.open(nodes.directoryOf(3)))
                        .isInstanceOf(IOException.class)
                        .hasMessageContaining("another process");
            }
            assertThat(Survivor.read(nodes.directoryOf(3))).isEqualTo(worse);
            nodes.startMember(OLD_CLUSTER, 3, nodes.membershipOfVoters(1, 2, 3));
        }
    }

    private static void deleteRecursively(Path tree) throws IOException {
        try (Stream<Path> files = Files.walk(tree)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
