package io.fairlead.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.chaos.sim.LinkFaults;
import io.fairlead.chaos.sim.Randomness;
import io.fairlead.chaos.workload.MapMachine;
import io.fairlead.raft.NotAcceptedException;
import io.fairlead.raft.OutcomeUnknownException;
import io.fairlead.raft.RaftConfig;
import io.fairlead.raft.RaftGroup;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests {@code queryLeader} on three simulated members while messages are dropped, delayed and duplicated, and leaders
 * are isolated. {@code -Dseed=N} repeats one run.
 */
@Tag("extended")
class LeaderRequestFaultsTest {
    private static final long MILLIS = 1_000_000;
    private static final long ELECTION_TIMEOUT = 150 * MILLIS;
    private static final long REQUEST_TIMEOUT = 8 * ELECTION_TIMEOUT;
    private static final int REQUESTS = 4_000;

    private final List<CompletableFuture<ByteBuffer>> responses = new ArrayList<>();

    static LongStream seeds() {
        Long only = Long.getLong("seed");
        return only == null ? LongStream.rangeClosed(1, 8) : LongStream.of(only);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void every_leader_request_gets_its_own_response_or_fails_within_the_timeout(long seed) {
        SimCluster<MapMachine.Result> cluster = new SimCluster<>(
                seed,
                RaftConfig.builder()
                        .electionTimeout(Duration.ofNanos(ELECTION_TIMEOUT))
                        .heartbeatInterval(Duration.ofMillis(15))
                        .requestTimeout(Duration.ofNanos(REQUEST_TIMEOUT))
                        .build(),
                3,
                0,
                0.0001,
                member -> new MapMachine());
        Randomness random = Randomness.of(seed, "questions");
        forEachLink(cluster, link -> {
            link.loss = 0.02;
            link.duplicate = 0.1;
            link.duplicateSpread = 2 * REQUEST_TIMEOUT;
        });
        cluster.startAll();
        for (long id = 1; id <= 3; id++) {
            raftGroupOf(cluster, id)
                    .setLeaderQueryHandler(request -> CompletableFuture.completedFuture(responseTo(request)));
        }

        for (int number = 0; number < REQUESTS; number++) {
            if (number % 1_000 == 500) {
                long leader = cluster.leader().orElseThrow().id();
                forEachLinkOf(cluster, leader, link -> link.blocked = true);
            } else if (number % 1_000 == 0) {
                forEachLink(cluster, link -> link.blocked = false);
            }
            ByteBuffer request = ByteBuffer.allocate(Integer.BYTES).putInt(0, number);
            responses.add(raftGroupOf(cluster, random.between(1L, 3L))
                    .queryLeader(request)
                    .toCompletableFuture());
            advanceTime(cluster, MILLIS);
        }
        advanceTime(cluster, REQUEST_TIMEOUT + REQUEST_TIMEOUT / 8);

        assertThat(responses).allMatch(CompletableFuture::isDone);
        int succeeded = 0;
        for (int number = 0; number < REQUESTS; number++) {
            CompletableFuture<ByteBuffer> response = responses.get(number);
            if (response.isCompletedExceptionally()) {
                assertThat(response.handle((none, failure) -> failure).join())
                        .isInstanceOfAny(NotAcceptedException.class, OutcomeUnknownException.class);
            } else {
                succeeded++;
                assertThat(response.join().getInt()).isEqualTo(~number);
            }
        }
        assertThat(succeeded).isBetween(REQUESTS / 2, REQUESTS - 1);
    }

    private static ByteBuffer responseTo(ByteBuffer request) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(0, ~request.getInt());
    }

    private static RaftGroup<?> raftGroupOf(SimCluster<?> cluster, long id) {
        return Objects.requireNonNull(cluster.member(id).group());
    }

    private static void forEachLink(SimCluster<?> cluster, Consumer<LinkFaults> change) {
        for (long id = 1; id <= 3; id++) {
            forEachLinkOf(cluster, id, change);
        }
    }

    private static void forEachLinkOf(SimCluster<?> cluster, long id, Consumer<LinkFaults> change) {
        for (long other = 1; other <= 3; other++) {
            change.accept(cluster.network().linkFaults(id, other));
            change.accept(cluster.network().linkFaults(other, id));
        }
    }

    private static void advanceTime(SimCluster<?> cluster, long nanos) {
        assertThat(cluster.runUntil(cluster.scheduler().now() + nanos))
                .as(() -> String.valueOf(cluster.failure()))
                .isTrue();
    }
}
