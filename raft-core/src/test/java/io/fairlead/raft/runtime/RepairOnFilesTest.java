package io.fairlead.raft.runtime;

import static io.fairlead.raft.runtime.TestCluster.awaitResult;
import static io.fairlead.raft.runtime.TestCluster.incrementCommand;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.raft.Consistency;
import io.fairlead.raft.GroupStoppedException;
import io.fairlead.raft.Membership;
import io.fairlead.raft.RaftConfig;
import io.fairlead.raft.RaftListener;
import io.fairlead.raft.message.Member;
import io.fairlead.raft.message.RepairState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how a member recovers from corrupt or missing files. */
@Tag("extended")
class RepairOnFilesTest {
    private static final RaftConfig SMALL = TestCluster.testConfigBuilder()
            .segmentBytes(64 << 10)
            .snapshotEveryEntries(100_000)
            .build();

    @TempDir
    Path directory;

    @Test
    void corruption_in_the_middle_of_the_log_is_repaired_from_peers() throws IOException {
        try (TestCluster cluster = startClusterWithEntries(3, 3000)) {
            cluster.stopMember(2);
            proposeIncrements(cluster, 100);
            corruptBytesAt(listLogSegments(2).get(0), 20_000);
            startAndAssertRepaired(cluster, 3100);
        }
    }

    @Test
    void deleted_log_is_restored_from_peers() throws IOException {
        try (TestCluster cluster = startClusterWithEntries(3, 500)) {
            cluster.stopMember(2);
            deleteRecursively(logDirectory(2));
            startAndAssertRepaired(cluster, 500);
        }
    }

    /** For an in-memory state machine, the snapshot is the only local copy of the compacted entries' effects. */
    @Test
    void deleted_snapshots_are_restored_from_peers() throws IOException {
        RaftConfig compacting = TestCluster.testConfigBuilder()
                .segmentBytes(64 << 10)
                .snapshotEveryEntries(500)
                .retainedEntries(10)
                .build();
        try (TestCluster cluster = startClusterWithEntries(3, 3000, compacting)) {
            cluster.await(() -> cluster.group(2).status().firstIndex() > 1);
            cluster.stopMember(2);
            deleteRecursively(directory.resolve("member-2/raft/1/snapshot"));
            startAndAssertRepaired(cluster, 3000);
        }
    }

    @Test
    void member_with_a_replaced_disk_is_restored_from_peers() throws IOException {
        try (TestCluster cluster = startClusterWithEntries(3, 500)) {
            cluster.stopMember(2);
            deleteRecursively(directory.resolve("member-2"));
            startAndAssertRepaired(cluster, 500);
        }
    }

    @Test
    void member_stays_in_repair_mode_across_restarts_while_its_peers_are_down() throws IOException {
        try (TestCluster cluster = startClusterWithEntries(3, 500)) {
            cluster.stopMember(2);
            corruptBytesAt(listLogSegments(2).get(0), 5_000);
            cluster.stopMember(1);
            cluster.stopMember(3);
            for (int processRun = 0; processRun < 3; processRun++) {
                assertThat(cluster.startMember(2).group().status().repairState())
                        .isNotEqualTo(RepairState.INTACT);
                cluster.stopMember(2);
            }
            cluster.startMember(1);
            cluster.startMember(3);
            startAndAssertRepaired(cluster, 500);
        }
    }

    @Test
    void listener_is_notified_when_the_repair_completes() throws IOException {
        try (TestCluster cluster = startClusterWithEntries(3, 500)) {
            for (long member = 1; member <= 3; member++) {
                cluster.stopMember(member);
            }
            deleteRecursively(logDirectory(2));
            Queue<String> repairEvents = new ConcurrentLinkedQueue<>();
            cluster.startMember(2).group().addListener(new RaftListener() {
                @Override
                public void onRepaired(String reason) {
                    repairEvents.add(reason);
                }
            });
            cluster.startMember(1);
            cluster.startMember(3);

            cluster.await(() -> repairEvents.size() == 1);
            assertThat(cluster.group(2).status().repairState()).isEqualTo(RepairState.INTACT);
        }
    }

    /**
     * A member that bootstrapped alone must remember the later voters even if it loses its log (simulation seed
     * 2000255).
     */
    @Test
    void member_that_bootstrapped_alone_restores_its_log_from_later_members() throws IOException {
        try (TestCluster cluster = new TestCluster(3, SMALL, directory)) {
            List<Member> members = cluster.initialMembers.voters();
            cluster.startMember(1, new Membership(members.subList(0, 1), List.of()), 0);
            cluster.awaitLeader();
            cluster.startMember(2, Membership.of(), 0);
            cluster.startMember(3, Membership.of(), 0);
            cluster.callLeader(group -> group.changeMembership(cluster.initialMembers, -1));
            proposeIncrements(cluster, 100);
            cluster.stopMember(1);
            assertThat(cluster.awaitLeader()).isNotEqualTo(1);
            deleteRecursively(logDirectory(1));
            TestCluster.RunningMember repaired = cluster.startMember(1);
            assertThat(awaitResult(repaired.group().read(Consistency.LINEARIZABLE, () -> repaired.counter().count)))
                    .isEqualTo(100);
            cluster.await(() -> repaired.group().status().repairState() == RepairState.INTACT);
        }
    }

    @Test
    void sole_voter_with_a_corrupt_log_refuses_to_start_and_suggests_a_backup() throws IOException {
        startClusterWithEntries(1, 500).close();
        Path corruptFile = logDirectory(1).resolve(listLogSegments(1).get(0).getFileName());
        corruptBytesAt(corruptFile, 5_000);
        byte[] before = Files.readAllBytes(corruptFile);
        try (TestCluster cluster = new TestCluster(1, SMALL, directory)) {
            assertThatThrownBy(() -> cluster.startMember(1))
                    .isInstanceOf(GroupStoppedException.class)
                    .hasMessageContaining(corruptFile.getFileName().toString())
                    .hasMessageContaining("offset")
                    .hasMessageContaining("from a backup");
        }
        assertThat(Files.readAllBytes(corruptFile)).isEqualTo(before);
    }

    private TestCluster startClusterWithEntries(int members, int count) {
        return startClusterWithEntries(members, count, SMALL);
    }

    private TestCluster startClusterWithEntries(int members, int count, RaftConfig config) {
        TestCluster cluster = TestCluster.startCluster(members, config, directory);
        proposeIncrements(cluster, count);
        for (long id = 1; id <= members; id++) {
            long member = id;
            cluster.await(() -> cluster.group(member).status().repairState() == RepairState.INTACT
                    && cluster.counter(member).count == count);
        }
        return cluster;
    }

    /**
     * Proposes commands in several batches, because corruption differs from a torn write only if later writes follow.
     */
    private static void proposeIncrements(TestCluster cluster, int count) {
        long member = cluster.running.keySet().iterator().next();
        for (int i = 1; i <= count; i++) {
            CompletionStage<Long> added = cluster.group(member).propose(incrementCommand(1));
            if (i % 50 == 0) {
                awaitResult(added);
            }
        }
    }

    private boolean hasRepairMarker() {
        return Files.exists(directory.resolve("member-2/raft/1/standing"))
                || Files.exists(logDirectory(2).resolve("damage"));
    }

    private void startAndAssertRepaired(TestCluster cluster, long expected) {
        TestCluster.RunningMember repaired = cluster.startMember(2);
        assertThat(awaitResult(repaired.group().read(Consistency.LINEARIZABLE, () -> repaired.counter().count)))
                .isEqualTo(expected);
        cluster.await(() -> repaired.group().status().repairState() == RepairState.INTACT && !hasRepairMarker());
        cluster.stopMember(2);
        TestCluster.RunningMember restarted = cluster.startMember(2);
        assertThat(restarted.group().status().repairState()).isEqualTo(RepairState.INTACT);
        assertThat(awaitResult(restarted.group().propose(incrementCommand(1)))).isEqualTo(expected + 1);
        // With another member stopped, the quorum depends on the repaired member.
        cluster.stopMember(cluster.running.keySet().iterator().next());
        assertThat(awaitResult(restarted.group().propose(incrementCommand(1)))).isEqualTo(expected + 2);
    }

    private Path logDirectory(long member) {
        return directory.resolve("member-" + member).resolve("raft/1/log");
    }

    private List<Path> listLogSegments(long member) throws IOException {
        try (Stream<Path> files = Files.list(logDirectory(member))) {
            return files.filter(file -> file.toString().endsWith(".log"))
                    .sorted()
                    .toList();
        }
    }

    private static void corruptBytesAt(Path file, long position) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.write(ByteBuffer.wrap(new byte[] {0x55, 0x55, 0x55, 0x55}), position);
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
