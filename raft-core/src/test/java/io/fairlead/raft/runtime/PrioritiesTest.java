package io.fairlead.raft.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.Membership;
import io.fairlead.raft.NotAcceptedException;
import io.fairlead.raft.RaftListener;
import io.fairlead.raft.RaftStatus;
import io.fairlead.raft.message.Member;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Election priorities must not cost availability. */
class PrioritiesTest {
    private static final Duration TIMEOUT = SteppedCluster.ELECTION_TIMEOUT;

    private final SteppedCluster cluster = SteppedCluster.startThreeMembers();

    private void setPriorities(int... priorities) {
        Member[] voters = new Member[priorities.length];
        Arrays.setAll(voters, i -> new Member(i + 1, "member-" + (i + 1), 0, priorities[i]));
        cluster.awaitResult(cluster.node(1).group().changeMembership(Membership.of(voters), -1));
        cluster.awaitConvergence();
    }

    private List<String> recordSignsOfLeadership(long member) {
        List<String> signs = new ArrayList<>();
        cluster.node(member).group().addListener(new RaftListener() {
            @Override
            public void onRoleChanged(RaftStatus.Role role, long term, long leader, String reason) {
                if (role != RaftStatus.Role.FOLLOWER || leader == member) {
                    signs.add(role + " with leader " + leader);
                }
            }

            @Override
            public void onLeaderReady(long term) {
                signs.add("ready");
            }
        });
        cluster.node(member).group().setLeaderQueryHandler(query -> {
            signs.add("query");
            return CompletableFuture.completedFuture(query);
        });
        return signs;
    }

    @Test
    void tie_breaker_passes_its_entries_on_without_leading_in_its_application() {
        setPriorities(1, 1, 0);
        List<String> signs = recordSignsOfLeadership(3);
        cluster.node(2).crash();
        cluster.writeValues(1, 1, 3);
        cluster.node(1).crash();

        cluster.node(2).start();
        cluster.advanceTime(TIMEOUT.multipliedBy(3));

        assertThat(cluster.findLeaderId()).isEqualTo(2);
        assertThat(cluster.node(2).appliedValues()).containsExactly(1L, 2L, 3L);
        assertThat(signs).isEmpty();
    }

    @Test
    void majority_with_only_priority_zero_serves_reads_and_writes() {
        setPriorities(1, 0, 0);
        List<List<String>> signs = List.of(recordSignsOfLeadership(2), recordSignsOfLeadership(3));
        cluster.node(1).crash();
        cluster.advanceTime(TIMEOUT.multipliedBy(7));

        for (long member = 2; member <= 3; member++) {
            SteppedNode node = cluster.node(member);
            cluster.awaitResult(node.propose(member));
            assertThat(cluster.awaitResult(node.readValuesLinearizably())).endsWith(member);
            assertThat(cluster.awaitFailure(node.group().queryLeader(ByteBuffer.allocate(1))))
                    .isInstanceOf(NotAcceptedException.class);
            assertThat(node.status().leader()).isNotEqualTo(member);
        }
        assertThat(cluster.findLeaderId()).isZero();

        cluster.node(1).start();
        cluster.awaitConvergence();
        assertThat(signs).allMatch(List::isEmpty);
    }

    /** Makes the preferred member 1 a follower that has the whole log, and has applied none of it. Returns the leader. */
    private SteppedNode restartPreferredMemberWithSlowReplay() {
        setPriorities(5, 1, 1);
        cluster.writeValues(1, 1, 10);
        cluster.node(1).crash();
        cluster.advanceTimeUntil("a new leader", () -> cluster.findLeaderId() != 0);
        cluster.node(1).start();
        cluster.node(1).pauseWorker(SteppedNode.APPLIER);
        cluster.advanceTime(TIMEOUT.multipliedBy(10));
        assertThat(cluster.findLeaderId()).isIn(2L, 3L);
        return cluster.node(cluster.findLeaderId());
    }

    @Test
    void preferred_member_takes_over_only_after_its_replay() {
        SteppedNode leader = restartPreferredMemberWithSlowReplay();
        assertThat(cluster.awaitFailure(leader.group().transferLeadership(1)))
                .hasMessageContaining("still applying its log");

        cluster.node(1).resumeWorker(SteppedNode.APPLIER);
        cluster.advanceTime(TIMEOUT);

        assertThat(cluster.findLeaderId()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void successor_is_a_member_that_is_not_replaying(boolean crashes) {
        SteppedNode leader = restartPreferredMemberWithSlowReplay();

        if (crashes) {
            leader.crash();
        } else {
            cluster.awaitResult(leader.group().transferLeadership(0));
        }
        cluster.advanceTime(TIMEOUT.multipliedBy(3));

        assertThat(cluster.findLeaderId()).isEqualTo(5 - leader.id);
    }
}
