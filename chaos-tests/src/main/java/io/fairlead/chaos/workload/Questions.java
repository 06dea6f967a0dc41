package io.fairlead.chaos.workload;

import io.fairlead.chaos.cluster.SimCluster;
import io.fairlead.chaos.cluster.SimMember;
import io.fairlead.chaos.sim.Randomness;
import io.fairlead.chaos.sim.Rarities;
import io.fairlead.raft.Consistency;
import io.fairlead.raft.NotAcceptedException;
import io.fairlead.raft.RaftException;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.message.Refusal;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * In some runs, sends requests that bypass the log: status queries, local reads, and {@code askLeader} requests. The
 * leader's handler responds, rejects, fails or never completes.
 *
 * <p><b>Threads:</b> one.
 */
final class Questions {
    private static final double RUNS = 0.6;
    private static final double CALLS = 0.2;
    private static final int MAX_BYTES = 200;

    private final SimCluster<?> cluster;
    private final Randomness random;
    private final boolean asksAtAll;
    private final List<Asked> open = new ArrayList<>();
    private long lastNumber;

    private record Asked(SimMember<?> member, int life, CompletableFuture<?> answer) {
        boolean isOpen() {
            return member.isUp() && member.life() == life && !answer.isDone();
        }
    }

    Questions(SimCluster<?> cluster) {
        this.cluster = cluster;
        this.random = Randomness.of(cluster.seed(), "questions");
        this.asksAtAll = Rarities.has(cluster.seed()) && random.chance(RUNS);
    }

    /** Returns the number of queries that running members have yet to complete. */
    int pending() {
        open.removeIf(asked -> !asked.isOpen());
        return open.size();
    }

    /** With a small probability, sends a random query to the member that a client is calling. */
    void mayAsk(SimMember<?> member) {
        RaftGroup<?> group = member.group();
        if (!asksAtAll || group == null || !random.chance(CALLS)) {
            return;
        }
        if (random.chance(0.3)) {
            expect(member, group.explain(), findings -> findings.stream().noneMatch(String::isBlank));
            expect(
                    member,
                    group.followers(),
                    followers -> followers.stream()
                            .noneMatch(each -> each.member() == member.id() || each.silentNanos() < 0));
        } else if (random.chance(0.3) && member.machine() instanceof MapMachine map) {
            long applied = map.appliedIndex();
            expect(member, group.readBarrier(Consistency.LOCAL), index -> index >= applied);
        } else {
            long number = ++lastNumber;
            cluster.members().values().forEach(this::teach);
            ByteBuffer question = ByteBuffer.allocate(Long.BYTES + (int) random.below(MAX_BYTES))
                    .putLong(0, number);
            expect(member, group.askLeader(question), answer -> isAnswered(number) && answer.getLong(0) == ~number);
        }
    }

    /** Registers the {@code askLeader} handler again, because a member loses it in a restart. */
    private void teach(SimMember<?> member) {
        RaftGroup<?> group = member.group();
        if (group != null) {
            group.answerAsLeader(Questions::answer);
        }
    }

    private static boolean isAnswered(long number) {
        return number % 8 > 3;
    }

    private static CompletionStage<ByteBuffer> answer(ByteBuffer question) {
        long number = question.getLong(0);
        if (isAnswered(number)) {
            return CompletableFuture.completedFuture(
                    ByteBuffer.allocate(Long.BYTES).putLong(0, ~number));
        }
        return switch ((int) (number % 8)) {
            case 0 -> new CompletableFuture<>();
            case 1 ->
                CompletableFuture.failedFuture(new NotAcceptedException(Refusal.OVERLOADED, 0, "injected rejection"));
            case 2 ->
                CompletableFuture.failedFuture(new IllegalStateException("injected asynchronous handler failure"));
            default -> throw new IllegalStateException("injected synchronous handler failure");
        };
    }

    private <T> void expect(SimMember<?> member, CompletionStage<T> answer, Predicate<T> isRight) {
        int life = member.life();
        CompletableFuture<Boolean> judged = answer.handle(
                        (given, failure) -> judge(member, life, given, failure, isRight))
                .toCompletableFuture();
        open.add(new Asked(member, life, judged));
    }

    private <T> boolean judge(
            SimMember<?> member, int life, @Nullable T given, @Nullable Throwable failure, Predicate<T> isRight) {
        boolean fine = given == null ? failure instanceof RaftException : isRight.test(given);
        if (!fine && member.life() == life) {
            cluster.failed(new AssertionError(
                    "Q1 each query gets its own response, or a RaftException: member " + member.id() + " returned "
                            + given,
                    failure));
        }
        return fine;
    }
}
