package io.fairlead.chaos.embedding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.raft.ClusterSeed;
import io.fairlead.raft.Membership;
import io.fairlead.raft.spi.StateMachine;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests bootstrapping a cluster from an initial state, here a counter with the value 41. */
class ClusterSeedTest {
    private static final long CLUSTER = 8;
    private static final StateMachine.Snapshot STATE =
            out -> out.write(ByteBuffer.allocate(Long.BYTES).putLong(41).array());

    @TempDir
    Path directory;

    /** Creates the data directories of the initial members, with the initial state in them. */
    private static void seedDirectories(CounterNodes nodes, long... initialMembers) throws IOException {
        ClusterSeed seed = new ClusterSeed(
                CLUSTER,
                7,
                LongStream.of(initialMembers).mapToObj(nodes::member).toList(),
                1);
        for (long id : initialMembers) {
            seed.initialize(nodes.directoryOf(id), id, 100 + id, STATE);
        }
    }

    @Test
    void majority_of_a_seeded_cluster_continues_from_the_initial_state() throws Exception {
        try (CounterNodes nodes = new CounterNodes(directory, 3)) {
            seedDirectories(nodes, 1, 2, 3);

            nodes.startMember(CLUSTER, 1, nodes.membershipOfVoters(1, 2, 3));
            nodes.startMember(CLUSTER, 3, nodes.membershipOfVoters(1, 2, 3));

            assertThat(nodes.addToCounter(1, 0, 1)).isEqualTo(42);
            assertThat(nodes.addToCounter(3, 0, 1)).isEqualTo(43);
        }
    }

    /** The initial state is not in the log, so a new member must receive it as a snapshot. */
    @Test
    void member_that_joins_later_receives_the_initial_state() throws Exception {
        try (CounterNodes nodes = new CounterNodes(directory, 2)) {
            seedDirectories(nodes, 1);
            nodes.startMember(CLUSTER, 1, nodes.membershipOfVoters(1));
            nodes.startMember(CLUSTER, 2, Membership.of());

            // With a learner, member 1 remains the only voter, so a process pause cannot cost it the leadership.
            nodes.changeMembership(1, 0, new Membership(List.of(nodes.member(1)), List.of(nodes.member(2))));
            nodes.awaitReadBarrier(2, 0);

            assertThat(nodes.addToCounter(2, 0, 1)).isEqualTo(42);
        }
    }

    @Test
    void seeding_a_directory_with_member_data_is_rejected() throws Exception {
        try (CounterNodes nodes = new CounterNodes(directory, 1)) {
            seedDirectories(nodes, 1);

            assertThatThrownBy(() -> seedDirectories(nodes, 1))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("already contains a member's data");
        }
    }
}
