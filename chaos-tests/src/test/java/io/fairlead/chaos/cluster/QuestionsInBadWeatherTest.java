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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests {@code askLeader} on three simulated members while messages are dropped, delayed and duplicated, and leaders
 * are isolated. {@code -Dseed=N} repeats one run.
 */
class QuestionsInBadWeatherTest {
    private static final long MILLIS = 1_000_000;
    private static final long E = 150 * MILLIS;
    private static final long PATIENCE = 8 * E;
    private static final int QUESTIONS = 4_000;

    private final List<CompletableFuture<ByteBuffer>> asked = new ArrayList<>();

    static LongStream seeds() {
        Long only = Long.getLong("seed");
        return only == null ? LongStream.rangeClosed(1, 8) : LongStream.of(only);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void every_question_ends_in_time_with_its_own_answer_or_a_failure(long seed) {
        SimCluster<MapMachine.Result> cluster = new SimCluster<>(
                seed,
                RaftConfig.builder()
                        .electionTimeout(Duration.ofNanos(E))
                        .heartbeatInterval(Duration.ofMillis(15))
                        .requestTimeout(Duration.ofNanos(PATIENCE))
                        .build(),
                3,
                0,
                0.0001,
                member -> new MapMachine());
        Randomness random = Randomness.of(seed, "questions");
        forEachLink(cluster, link -> {
            link.loss = 0.02;
            link.duplicate = 0.1;
            link.duplicateSpread = 2 * PATIENCE;
        });
        cluster.startAll();
        for (long id = 1; id <= 3; id++) {
            group(cluster, id).answerAsLeader(question -> CompletableFuture.completedFuture(answerTo(question)));
        }

        for (int number = 0; number < QUESTIONS; number++) {
            if (number % 1_000 == 500) {
                long leader = cluster.leader().orElseThrow().id();
                forEachLinkOf(cluster, leader, link -> link.blocked = true);
            } else if (number % 1_000 == 0) {
                forEachLink(cluster, link -> link.blocked = false);
            }
            ByteBuffer question = ByteBuffer.allocate(Integer.BYTES).putInt(0, number);
            asked.add(group(cluster, random.between(1L, 3L)).askLeader(question).toCompletableFuture());
            pass(cluster, MILLIS);
        }
        pass(cluster, PATIENCE + PATIENCE / 8);

        assertThat(asked).allMatch(CompletableFuture::isDone);
        int answered = 0;
        for (int number = 0; number < QUESTIONS; number++) {
            CompletableFuture<ByteBuffer> answer = asked.get(number);
            if (answer.isCompletedExceptionally()) {
                assertThat(answer.handle((none, failure) -> failure).join())
                        .isInstanceOfAny(NotAcceptedException.class, OutcomeUnknownException.class);
            } else {
                answered++;
                assertThat(answer.join().getInt()).isEqualTo(~number);
            }
        }
        assertThat(answered).isBetween(QUESTIONS / 2, QUESTIONS - 1);
    }

    private static ByteBuffer answerTo(ByteBuffer question) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(0, ~question.getInt());
    }

    private static RaftGroup<?> group(SimCluster<?> cluster, long id) {
        return Objects.requireNonNull(cluster.member(id).group());
    }

    private static void forEachLink(SimCluster<?> cluster, Consumer<LinkFaults> change) {
        for (long id = 1; id <= 3; id++) {
            forEachLinkOf(cluster, id, change);
        }
    }

    private static void forEachLinkOf(SimCluster<?> cluster, long id, Consumer<LinkFaults> change) {
        for (long other = 1; other <= 3; other++) {
            change.accept(cluster.network().link(id, other));
            change.accept(cluster.network().link(other, id));
        }
    }

    private static void pass(SimCluster<?> cluster, long nanos) {
        assertThat(cluster.runUntil(cluster.scheduler().now() + nanos))
                .as(() -> String.valueOf(cluster.failure()))
                .isTrue();
    }
}
