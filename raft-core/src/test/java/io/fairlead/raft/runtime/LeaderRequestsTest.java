package io.fairlead.raft.runtime;

import static io.fairlead.raft.runtime.TestCluster.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.fairlead.raft.Consistency;
import io.fairlead.raft.GroupStoppedException;
import io.fairlead.raft.NotAcceptedException;
import io.fairlead.raft.OutcomeUnknownException;
import io.fairlead.raft.RaftConfig;
import io.fairlead.raft.RaftException;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.message.Refusal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** Tests {@code askLeader} requests, which go to the leader without passing through the log. */
class LeaderRequestsTest {
    private static final RaftConfig CONFIG = TestCluster.quickConfig().build();

    private static ByteBuffer bytes(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    private static String text(ByteBuffer bytes) {
        return StandardCharsets.UTF_8.decode(bytes).toString();
    }

    private static CompletionStage<ByteBuffer> never(ByteBuffer question) {
        return new CompletableFuture<>();
    }

    /** Registers a handler on every member that passes a read barrier and then responds with the member's ID. */
    private static void answerAll(TestCluster cluster) {
        cluster.running.forEach((id, each) -> each.group().answerAsLeader(question -> {
            String asked = text(question);
            return each.group().readBarrier(Consistency.LINEARIZABLE).thenApply(index -> bytes(asked + " says " + id));
        }));
    }

    /** Waits until {@code member} knows the current leader, and returns its group. */
    private static RaftGroup<Long> informed(TestCluster cluster, long member) {
        long leader = cluster.leader();
        cluster.await(() -> cluster.group(member).status().leader() == leader);
        return cluster.group(member);
    }

    private static <X extends RaftException> X failure(Class<X> type, CompletionStage<ByteBuffer> answer) {
        return assertThatExceptionOfType(type).isThrownBy(() -> get(answer)).actual();
    }

    @Test
    void the_leader_answers_every_member_and_itself() {
        try (TestCluster cluster = TestCluster.started(3, CONFIG)) {
            answerAll(cluster);
            long leader = cluster.leader();
            List<CompletionStage<ByteBuffer>> answers = new ArrayList<>();
            for (int i = 0; i < 3_000; i++) {
                answers.add(informed(cluster, 1 + i % 3).askLeader(bytes("q" + i)));
            }
            for (int i = 0; i < 3_000; i++) {
                assertThat(text(get(answers.get(i)))).isEqualTo("q" + i + " says " + leader);
            }
        }
    }

    @Test
    void without_a_leader_the_refusal_comes_at_once() {
        try (TestCluster cluster = new TestCluster(3, CONFIG)) {
            cluster.start(1);

            NotAcceptedException refused =
                    failure(NotAcceptedException.class, cluster.group(1).askLeader(bytes("?")));

            assertThat(refused.reason()).isEqualTo(Refusal.NOT_LEADER);
            assertThat(refused.leader()).isZero();
        }
    }

    @Test
    void a_leader_without_an_answerer_refuses() {
        try (TestCluster cluster = TestCluster.started(3, CONFIG)) {
            for (long id = 1; id <= 3; id++) {
                assertThat(failure(
                                NotAcceptedException.class,
                                informed(cluster, id).askLeader(bytes("?"))))
                        .hasMessageContaining("it has not registered a handler with answerAsLeader yet");
            }
        }
    }

    @Test
    void what_the_answerer_fails_with_reaches_the_member_that_asked() {
        try (TestCluster cluster = TestCluster.started(3, CONFIG)) {
            RaftGroup<Long> leader = cluster.group(cluster.leader());
            RaftGroup<Long> follower = informed(cluster, cluster.follower());

            leader.answerAsLeader(question -> {
                throw new IllegalStateException("no such lease");
            });
            assertThat(failure(OutcomeUnknownException.class, follower.askLeader(bytes("?"))))
                    .hasMessageContaining("no such lease");

            leader.answerAsLeader(question -> CompletableFuture.failedFuture(
                    new NotAcceptedException(Refusal.OVERLOADED, leader.memberId(), "too many leases")));
            assertThat(failure(NotAcceptedException.class, follower.askLeader(bytes("?"))))
                    .hasMessageContaining("too many leases")
                    .extracting(NotAcceptedException::reason)
                    .isEqualTo(Refusal.OVERLOADED);

            leader.answerAsLeader(question ->
                    CompletableFuture.completedFuture(ByteBuffer.allocate(RaftGroup.MAX_QUESTION_BYTES + 1)));
            assertThat(failure(OutcomeUnknownException.class, leader.askLeader(bytes("?"))))
                    .hasMessageContaining("65537 bytes");
        }
    }

    @Test
    void a_question_without_an_answer_fails_when_its_time_is_over() {
        RaftConfig config =
                TestCluster.quickConfig().requestTimeout(Duration.ofSeconds(2)).build();
        try (TestCluster cluster = TestCluster.started(3, config)) {
            cluster.group(cluster.leader()).answerAsLeader(LeaderRequestsTest::never);
            for (long id = 1; id <= 3; id++) {
                assertThat(failure(
                                OutcomeUnknownException.class,
                                informed(cluster, id).askLeader(bytes("?"))))
                        .hasMessageContaining("in time");
            }
        }
    }

    @Test
    void questions_under_way_fail_when_the_leader_changes_and_when_the_group_stops() {
        RaftConfig config =
                TestCluster.quickConfig().requestTimeout(Duration.ofHours(1)).build();
        try (TestCluster cluster = TestCluster.started(3, config)) {
            long leader = cluster.leader();
            long term = cluster.group(leader).status().term();
            cluster.running.values().forEach(each -> each.group().answerAsLeader(LeaderRequestsTest::never));
            long follower = cluster.follower();
            CompletionStage<ByteBuffer> first = informed(cluster, follower).askLeader(bytes("?"));

            cluster.network.isolate(leader);
            assertThat(failure(OutcomeUnknownException.class, first)).hasMessageContaining("leader changed");

            cluster.leaderAfter(term);
            cluster.await(() -> cluster.group(follower).status().leader() != 0);
            CompletionStage<ByteBuffer> second = cluster.group(follower).askLeader(bytes("?"));
            cluster.group(follower).close(Duration.ZERO);
            assertThat(failure(GroupStoppedException.class, second)).hasMessageContaining("has stopped");
        }
    }

    @Test
    void questions_are_bounded_in_size_and_together() {
        try (TestCluster cluster = TestCluster.started(1, CONFIG)) {
            RaftGroup<Long> group = cluster.group(cluster.leader());
            CompletableFuture<ByteBuffer> answer = new CompletableFuture<>();
            group.answerAsLeader(question -> answer);

            assertThat(failure(
                                    NotAcceptedException.class,
                                    group.askLeader(ByteBuffer.allocate(RaftGroup.MAX_QUESTION_BYTES + 1)))
                            .reason())
                    .isEqualTo(Refusal.TOO_LARGE);

            ByteBuffer largest = ByteBuffer.allocate(RaftGroup.MAX_QUESTION_BYTES);
            List<CompletionStage<ByteBuffer>> asked = new ArrayList<>();
            for (int i = 0; i < 63; i++) {
                asked.add(group.askLeader(largest));
            }
            assertThat(failure(NotAcceptedException.class, group.askLeader(largest))
                            .reason())
                    .isEqualTo(Refusal.OVERLOADED);

            answer.complete(bytes("done"));
            for (CompletionStage<ByteBuffer> each : asked) {
                assertThat(text(get(each))).isEqualTo("done");
            }
            assertThat(text(get(group.askLeader(largest)))).isEqualTo("done");
        }
    }
}
