package io.fairlead.raft.runtime;

import static io.fairlead.raft.runtime.TestCluster.awaitResult;
import static io.fairlead.raft.runtime.TestCluster.incrementCommand;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.Membership;
import io.fairlead.raft.message.Member;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests when the initial membership of a group can still be changed by a restart. */
class InitialMembersTest {
    @Test
    void initial_members_can_be_changed_before_the_bootstrap_completes() {
        try (TestCluster cluster =
                new TestCluster(3, TestCluster.testConfigBuilder().build())) {
            for (long id = 1; id <= 2; id++) {
                cluster.startMember(id);
                cluster.stopMember(id);
            }
            Membership others = new Membership(
                    List.of(Member.of(1, "member-1"), Member.of(2, "member-2"), Member.of(4, "member-4")), List.of());
            for (long id : new long[] {1, 2, 4}) {
                cluster.startMember(id, others, 0);
            }

            assertThat(awaitResult(cluster.group(4).propose(incrementCommand(7))))
                    .isEqualTo(7);
            assertThat(cluster.group(1).configuration().voters()).containsExactly(1L, 2L, 4L);
        }
    }

    @Test
    void bootstrapped_group_ignores_a_different_initial_membership() {
        try (TestCluster cluster =
                TestCluster.startCluster(3, TestCluster.testConfigBuilder().build())) {
            awaitResult(cluster.group(1).propose(incrementCommand(7)));
            cluster.stopMember(1);
            cluster.startMember(1, new Membership(List.of(Member.of(1, "member-1")), List.of()), 0);

            assertThat(awaitResult(cluster.group(1).propose(incrementCommand(1))))
                    .isEqualTo(8);
            assertThat(cluster.group(1).configuration().voters()).containsExactly(1L, 2L, 3L);
        }
    }
}
