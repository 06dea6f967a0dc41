package io.fairlead.raft.netty;

import static io.fairlead.raft.netty.LoopbackCluster.await;
import static io.fairlead.raft.netty.LoopbackCluster.increment;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.raft.Membership;
import io.fairlead.raft.RaftConfig;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.RaftNode;
import io.fairlead.raft.session.ResultCodec;
import io.fairlead.raft.session.SessionConfig;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a node that joins several groups with sessions at once. */
class JoinSeveralGroupsTest {
    private static final int GROUPS = Integer.getInteger("join.groups", 3);

    private static RaftNode createNode(LoopbackCluster cluster, long id, String address) {
        RaftConfig config = LoopbackCluster.settings()
                .allowsJoining(true)
                .retainedEntries(0)
                .build();
        return cluster.createNode(LoopbackCluster.network(id, address), node -> node.config(config));
    }

    private static List<RaftGroup<Long>> openGroups(RaftNode node, Membership initial) {
        return LongStream.range(0, GROUPS)
                .<RaftGroup<Long>>mapToObj(
                        id -> node.openGroup(id, initial, new Counter(), SessionConfig.of(ResultCodec.LONG)))
                .toList();
    }

    @Test
    void new_node_takes_over_all_groups(@TempDir Path directory) throws Exception {
        try (LoopbackCluster cluster = new LoopbackCluster(directory)) {
            String address = LoopbackCluster.freeAddresses(1)[0];
            RaftNode first = createNode(cluster, 1, address);
            List<RaftGroup<Long>> founders = openGroups(first, Membership.at(address));
            first.start();
            for (RaftGroup<Long> group : founders) {
                await(increment(group));
                await(group.takeSnapshot());
            }

            RaftNode withoutSessions = createNode(cluster, 3, "127.0.0.1:0");
            withoutSessions.start();
            var refused =
                    withoutSessions.openGroup(Membership.of(), new Counter()).join(address);
            assertThatThrownBy(() -> await(refused)).hasMessageContaining("the group runs with sessions");

            RaftNode second = createNode(cluster, 2, "127.0.0.1:0");
            List<RaftGroup<Long>> joiners = openGroups(second, Membership.of());
            var joins = joiners.stream().map(group -> group.join(address)).toList();
            second.start();

            for (int i = 0; i < GROUPS; i++) {
                await(joins.get(i));
                await(founders.get(i).leave());
                assertThat(await(increment(joiners.get(i)))).isEqualTo(2);
            }
        }
    }
}
