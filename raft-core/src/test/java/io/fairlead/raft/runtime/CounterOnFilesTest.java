package io.fairlead.raft.runtime;

import static io.fairlead.raft.runtime.TestCluster.awaitResult;
import static io.fairlead.raft.runtime.TestCluster.incrementCommand;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.raft.Consistency;
import io.fairlead.raft.InvalidConfigException;
import io.fairlead.raft.Membership;
import io.fairlead.raft.RaftConfig;
import io.fairlead.raft.RaftNode;
import io.fairlead.raft.message.Member;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the whole runtime with the log and the snapshots in real files. */
class CounterOnFilesTest {
    private static final RaftConfig SMALL = TestCluster.testConfigBuilder()
            .segmentBytes(64 << 10)
            .snapshotEveryEntries(500)
            .retainedEntries(10)
            .logCacheBytes(16 << 10)
            .build();

    @TempDir
    Path directory;

    @Test
    @Tag("extended")
    void writes_survive_restarts_snapshots_and_compactions() {
        long expected = 0;
        for (int processRun = 0; processRun < 3; processRun++) {
            try (TestCluster cluster = TestCluster.startCluster(3, SMALL, directory)) {
                // Write in rounds, because a single batch would fill only one segment.
                for (int round = 0; round < 4; round++) {
                    List<CompletionStage<Long>> results = new ArrayList<>();
                    for (int i = 0; i < 500; i++) {
                        results.add(cluster.group(1 + i % 3).propose(incrementCommand(1)));
                    }
                    results.forEach(TestCluster::awaitResult);
                }
                expected += 2000;
                for (long reader = 1; reader <= 3; reader++) {
                    long id = reader;
                    assertThat(awaitResult(
                                    cluster.group(id).read(Consistency.LINEARIZABLE, () -> cluster.counter(id).count)))
                            .isEqualTo(expected);
                }
                cluster.await(() -> cluster.group(1).status().firstIndex() > 1);
            }
        }
    }

    @Test
    @Tag("extended")
    void new_member_receives_a_snapshot_and_the_later_entries() {
        try (TestCluster cluster = TestCluster.startCluster(3, SMALL, directory)) {
            long leader = cluster.awaitLeader();
            List<CompletionStage<Long>> results = new ArrayList<>();
            for (int i = 0; i < 3000; i++) {
                results.add(cluster.group(leader).propose(incrementCommand(1)));
            }
            results.forEach(TestCluster::awaitResult);
            for (long id = 1; id <= 3; id++) {
                long member = id;
                cluster.await(() -> cluster.group(member).status().firstIndex() > 1);
            }
            int paddingBytes = 2 * SnapshotSender.MAX_CHUNK_BYTES;
            TestCluster.RunningMember joined =
                    cluster.startMember(4, new Membership(List.of(), List.of()), paddingBytes);
            Membership four = Membership.of(
                            Member.of(1, "member-1"), Member.of(2, "member-2"), Member.of(3, "member-3"))
                    .withVoter(4, "member-4");
            cluster.callLeader(group -> group.changeMembership(four, -1));
            assertThat(awaitResult(joined.group().read(Consistency.LINEARIZABLE, () -> joined.counter().count)))
                    .isEqualTo(3000);
            assertThat(awaitResult(joined.group().propose(incrementCommand(1)))).isEqualTo(3001);
            cluster.await(() -> joined.group().status().firstIndex() > 1);
            cluster.stopMember(4);
            TestCluster.RunningMember again =
                    cluster.startMember(4, new Membership(List.of(), List.of()), paddingBytes);
            assertThat(awaitResult(again.group().propose(incrementCommand(1)))).isEqualTo(3002);
            assertThat(again.group().configuration().voters()).containsExactly(1L, 2L, 3L, 4L);
        }
    }

    @Test
    void data_directory_that_is_locked_or_belongs_to_another_member_is_rejected() {
        RaftNode.Builder builder = RaftNode.builder()
                .clusterId(1)
                .memberId(1)
                .dataDirectory(directory)
                .transport(new MemoryNetwork().newTransport(1));
        RaftNode first = builder.build();
        assertThatThrownBy(builder::build)
                .isInstanceOf(UncheckedIOException.class)
                .hasMessageContaining("another process");
        first.close();
        assertThatThrownBy(builder.memberId(2)::build)
                .isInstanceOf(UncheckedIOException.class)
                .hasMessageContaining("belongs to member 1");
    }

    @Test
    void builder_error_lists_all_missing_settings() {
        assertThatThrownBy(RaftNode.builder()::build)
                .isInstanceOf(InvalidConfigException.class)
                .hasMessageContaining("cluster-id")
                .hasMessageContaining("member-id")
                .hasMessageContaining("data-directory")
                .hasMessageContaining("transport");
    }
}
