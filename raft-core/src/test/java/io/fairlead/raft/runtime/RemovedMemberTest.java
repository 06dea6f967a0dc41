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

    private static void change(SteppedCluster cluster, Membership target) {
        cluster.get(cluster.node(1).group().changeMembership(target, -1));
    }

    @Test
    void removed_member_rejects_proposals_and_reads_without_waiting_for_a_leader() {
        SteppedCluster cluster = SteppedCluster.ofThree(settings -> settings.stopsWhenRemoved(false));
        SteppedNode removed = cluster.node(3);
        change(cluster, cluster.initial.without(3));
        cluster.await("no leader", () -> removed.status().leader() == 0);

        List<CompletableFuture<?>> requests = List.of(removed.propose(1), removed.read());
        cluster.settle();

        for (CompletableFuture<?> request : requests) {
            assertThat(request).isDone();
            assertThat(cluster.failureOf(request))
                    .isInstanceOfSatisfying(
                            NotAcceptedException.class,
                            failure -> assertThat(failure.reason()).isEqualTo(Refusal.REMOVED));
        }
    }

    @Test
    void removed_member_stops_and_closes_its_state_machine_if_configured() {
        SteppedCluster cluster = SteppedCluster.ofThree(settings -> settings.stopsWhenRemoved(true));

        change(cluster, cluster.initial.without(3));
        cluster.pass(LINGER);

        assertThat(cluster.node(3).group().stopped()).isDone();
        assertThat(cluster.node(3).machine().isClosed).isTrue();
    }

    @Test
    void address_is_forgotten_some_time_after_the_removal_unless_the_member_is_added_again() {
        SteppedCluster cluster = SteppedCluster.ofThree();
        SteppedNode node = cluster.node(2);
        Member four = Member.of(4, "member-4");
        Member five = Member.of(5, "member-5");
        assertThat(node.peers()).containsExactly(1L, 3L);
        change(cluster, new Membership(cluster.initial.voters(), List.of(four, five)));
        change(cluster, cluster.initial);
        change(cluster, new Membership(cluster.initial.voters(), List.of(five)));
        cluster.pass(LINGER.dividedBy(2));
        assertThat(node.peers()).containsExactly(1L, 3L, 4L, 5L);

        cluster.pass(LINGER);

        assertThat(node.peers()).containsExactly(1L, 3L, 5L);
    }
}
