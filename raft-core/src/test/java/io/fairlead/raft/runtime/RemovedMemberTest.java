package io.fairlead.raft.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.Membership;
import io.fairlead.raft.NotAcceptedException;
import io.fairlead.raft.message.Member;
import io.fairlead.raft.message.Refusal;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests how a removed member handles requests, and when the other members drop its address. */
class RemovedMemberTest {
    private static final Duration LINGER = Duration.ofSeconds(10);

    private static void changeMembership(SteppedCluster cluster, Membership target) {
        cluster.awaitResult(cluster.node(1).group().changeMembership(target, -1));
    }

    @Test
    void removed_member_rejects_proposals_and_reads_without_waiting_for_a_leader() {
        SteppedCluster cluster = SteppedCluster.startThreeMembers(settings -> settings.stopsWhenRemoved(false));
        SteppedNode removed = cluster.node(3);
        changeMembership(cluster, cluster.initial.without(3));
        cluster.advanceTimeUntil("no leader", () -> removed.status().leader() == 0);

        List<CompletableFuture<?>> requests = List.of(removed.propose(1), removed.readValuesLinearizably());
        cluster.runDueTasks();

        for (CompletableFuture<?> request : requests) {
            assertThat(request).isDone();
            assertThat(cluster.awaitFailure(request))
                    .isInstanceOfSatisfying(
                            NotAcceptedException.class,
                            failure -> assertThat(failure.reason()).isEqualTo(Refusal.REMOVED));
        }
    }

    @Test
    void removed_member_stops_and_closes_its_state_machine_if_configured() {
        SteppedCluster cluster = SteppedCluster.startThreeMembers(settings -> settings.stopsWhenRemoved(true));

        changeMembership(cluster, cluster.initial.without(3));
        cluster.advanceTime(LINGER);

        assertThat(cluster.node(3).group().stopped()).isDone();
        assertThat(cluster.node(3).stateMachine().isClosed).isTrue();
    }

    @Test
    void address_is_forgotten_some_time_after_the_removal_unless_the_member_is_added_again() {
        SteppedCluster cluster = SteppedCluster.startThreeMembers();
        SteppedNode node = cluster.node(2);
        Member four = Member.of(4, "member-4");
        Member five = Member.of(5, "member-5");
        assertThat(node.peers()).containsExactly(1L, 3L);
        changeMembership(cluster, new Membership(cluster.initial.voters(), List.of(four, five)));
        changeMembership(cluster, cluster.initial);
        changeMembership(cluster, new Membership(cluster.initial.voters(), List.of(five)));
        cluster.advanceTime(LINGER.dividedBy(2));
        assertThat(node.peers()).containsExactly(1L, 3L, 4L, 5L);

        cluster.advanceTime(LINGER);

        assertThat(node.peers()).containsExactly(1L, 3L, 5L);
    }
}
