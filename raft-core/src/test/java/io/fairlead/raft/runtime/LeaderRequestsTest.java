package io.fairlead.raft.runtime;

import static io.fairlead.raft.runtime.TestCluster.awaitResult;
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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests {@code queryLeader} requests, which go to the leader without passing through the log. */
class LeaderRequestsTest {
    private static final RaftConfig CONFIG = TestCluster.testConfigBuilder().build();

    private static ByteBuffer encodeUtf8(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    private static String decodeUtf8(ByteBuffer bytes) {
        return StandardCharsets.UTF_8.decode(bytes).toString();
    }

    private static CompletionStage<ByteBuffer> neverRespond(ByteBuffer request) {
        return new CompletableFuture<>();
    }

    /** Registers a handler on every member that passes a read barrier and then responds with the member's ID. */
    private static void registerHandlers(TestCluster cluster) {
        cluster.running.forEach((id, each) -> each.group().setLeaderQueryHandler(request -> {
            String requestText = decodeUtf8(request);
            return each.group()
                    .readBarrier(Consistency.LINEARIZABLE)
                    .thenApply(index -> encodeUtf8(requestText + " says " + id));
        }));
    }

    /** Waits until {@code member} knows the current leader, and returns its group. */
    private static RaftGroup<Long> awaitLeaderKnown(TestCluster cluster, long member) {
        long leader = cluster.awaitLeader();
        cluster.await(() -> cluster.group(member).status().leader() == leader);
        return cluster.group(member);
    }

    private static <X extends RaftException> X awaitFailure(Class<X> type, CompletionStage<ByteBuffer> response) {
        return assertThatExceptionOfType(type)
                .isThrownBy(() -> awaitResult(response))
                .actual();
    }

    @Test
    void leader_responds_to_requests_from_all_members_including_itself() {
        try (TestCluster cluster = TestCluster.startCluster(3, CONFIG)) {
            registerHandlers(cluster);
            long leader = cluster.awaitLeader();
            List<CompletionStage<ByteBuffer>> responses = new ArrayList<>();
            for (int i = 0; i < 3_000; i++) {
                responses.add(awaitLeaderKnown(cluster, 1 + i % 3).queryLeader(encodeUtf8("q" + i)));
            }
            for (int i = 0; i < 3_000; i++) {
                assertThat(decodeUtf8(awaitResult(responses.get(i)))).isEqualTo("q" + i + " says " + leader);
            }
        }
    }

    @Test
    void request_is_rejected_immediately_without_a_leader() {
        try (TestCluster cluster = new TestCluster(3, CONFIG)) {
            cluster.startMember(1);

            NotAcceptedException refused =
                    awaitFailure(NotAcceptedException.class, cluster.group(1).queryLeader(encodeUtf8("?")));

            assertThat(refused.reason()).isEqualTo(Refusal.NOT_LEADER);
            assertThat(refused.leader()).isZero();
        }
    }

    @Test
    void leader_without_a_handler_rejects_requests() {
        try (TestCluster cluster = TestCluster.startCluster(3, CONFIG)) {
            for (long id = 1; id <= 3; id++) {
                assertThat(awaitFailure(
                                NotAcceptedException.class,
                                awaitLeaderKnown(cluster, id).queryLeader(encodeUtf8("?"))))
                        .hasMessageContaining("it has not registered a handler with setLeaderQueryHandler yet");
            }
        }
    }

    @Test
    void handler_failure_is_returned_to_the_requesting_member() {
        try (TestCluster cluster = TestCluster.startCluster(3, CONFIG)) {
            RaftGroup<Long> leader = cluster.group(cluster.awaitLeader());
            RaftGroup<Long> follower = awaitLeaderKnown(cluster, cluster.anyFollowerId());

            leader.setLeaderQueryHandler(request -> {
                throw new IllegalStateException("no such lease");
            });
            assertThat(awaitFailure(OutcomeUnknownException.class, follower.queryLeader(encodeUtf8("?"))))
                    .hasMessageContaining("no such lease");

            leader.setLeaderQueryHandler(request -> CompletableFuture.failedFuture(
                    new NotAcceptedException(Refusal.OVERLOADED, leader.memberId(), "too many leases")));
            assertThat(awaitFailure(NotAcceptedException.class, follower.queryLeader(encodeUtf8("?"))))
                    .hasMessageContaining("too many leases")
                    .extracting(NotAcceptedException::reason)
                    .isEqualTo(Refusal.OVERLOADED);

            leader.setLeaderQueryHandler(
                    request -> CompletableFuture.completedFuture(ByteBuffer.allocate(RaftGroup.MAX_QUERY_BYTES + 1)));
            assertThat(awaitFailure(OutcomeUnknownException.class, leader.queryLeader(encodeUtf8("?"))))
                    .hasMessageContaining("65537 bytes");
        }
    }

    @Test
    @Tag("extended")
    void request_without_a_response_times_out() {
        RaftConfig config = TestCluster.testConfigBuilder()
                .requestTimeout(Duration.ofSeconds(2))
                .build();
        try (TestCluster cluster = TestCluster.startCluster(3, config)) {
            cluster.group(cluster.awaitLeader()).setLeaderQueryHandler(LeaderRequestsTest::neverRespond);
            for (long id = 1; id <= 3; id++) {
                assertThat(awaitFailure(
                                OutcomeUnknownException.class,
                                awaitLeaderKnown(cluster, id).queryLeader(encodeUtf8("?"))))
                        .hasMessageContaining("in time");
            }
        }
    }

    @Test
    void requests_in_flight_fail_when_the_leader_changes_or_the_group_stops() {
        RaftConfig config = TestCluster.testConfigBuilder()
                .requestTimeout(Duration.ofHours(1))
                .build();
        try (TestCluster cluster = TestCluster.startCluster(3, config)) {
            long leader = cluster.awaitLeader();
            long term = cluster.group(leader).status().term();
            cluster.running
                    .values()
                    .forEach(each -> each.group().setLeaderQueryHandler(LeaderRequestsTest::neverRespond));
            long follower = cluster.anyFollowerId();
            CompletionStage<ByteBuffer> first =
                    awaitLeaderKnown(cluster, follower).queryLeader(encodeUtf8("?"));

            cluster.network.isolate(leader);
            assertThat(awaitFailure(OutcomeUnknownException.class, first)).hasMessageContaining("leader changed");

            cluster.awaitLeaderAfterTerm(term);
            cluster.await(() -> cluster.group(follower).status().leader() != 0);
            CompletionStage<ByteBuffer> second = cluster.group(follower).queryLeader(encodeUtf8("?"));
            cluster.group(follower).close(Duration.ZERO);
            assertThat(awaitFailure(GroupStoppedException.class, second)).hasMessageContaining("has stopped");
        }
    }

    @Test
    void requests_above_the_single_or_total_size_limit_are_rejected() {
        try (TestCluster cluster = TestCluster.startCluster(1, CONFIG)) {
            RaftGroup<Long> group = cluster.group(cluster.awaitLeader());
            CompletableFuture<ByteBuffer> response = new CompletableFuture<>();
            group.setLeaderQueryHandler(request -> response);

            assertThat(awaitFailure(
                                    NotAcceptedException.class,
                                    group.queryLeader(ByteBuffer.allocate(RaftGroup.MAX_QUERY_BYTES + 1)))
                            .reason())
                    .isEqualTo(Refusal.TOO_LARGE);

            ByteBuffer largest = ByteBuffer.allocate(RaftGroup.MAX_QUERY_BYTES);
            List<CompletionStage<ByteBuffer>> pending = new ArrayList<>();
            for (int i = 0; i < 63; i++) {
                pending.add(group.queryLeader(largest));
            }
            assertThat(awaitFailure(NotAcceptedException.class, group.queryLeader(largest))
                            .reason())
                    .isEqualTo(Refusal.OVERLOADED);

            response.complete(encodeUtf8("done"));
            for (CompletionStage<ByteBuffer> each : pending) {
                assertThat(decodeUtf8(awaitResult(each))).isEqualTo("done");
            }
            assertThat(decodeUtf8(awaitResult(group.queryLeader(largest)))).isEqualTo("done");
        }
    }
}
