package io.fairlead.chaos.workload;

import io.fairlead.chaos.cluster.SimCluster;
import io.fairlead.chaos.cluster.SimMember;
import io.fairlead.chaos.sim.Randomness;
import io.fairlead.chaos.sim.RareConditions;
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
 * In some runs, sends requests that bypass the log: status queries, local reads, and {@code queryLeader} requests. The
 * leader's handler responds, rejects, fails or never completes.
 *
 * <p><b>Threads:</b> one.
 */
final class QueryClient {
    private static final double RUN_FRACTION = 0.6;
    private static final double QUERY_PROBABILITY = 0.2;
    private static final int MAX_BYTES = 200;

    private final SimCluster<?> cluster;
    private final Randomness random;
    private final boolean isEnabled;
    private final List<PendingQuery> open = new ArrayList<>();
    private long lastNumber;

    private record PendingQuery(SimMember<?> member, int processRun, CompletableFuture<?> response) {
        boolean isPending() {
            return member.isUp() && member.processRun() == processRun && !response.isDone();
        }
    }

    QueryClient(SimCluster<?> cluster) {
        this.cluster = cluster;
        this.random = Randomness.of(cluster.seed(), "questions");
        this.isEnabled = RareConditions.areEnabledFor(cluster.seed()) && random.chance(RUN_FRACTION);
    }

    /** Returns the number of queries that running members have yet to complete. */
    int pendingCount() {
        open.removeIf(query -> !query.isPending());
        return open.size();
    }

    /** With a small probability, sends a random query to the member that a client is calling. */
    void maybeSendQuery(SimMember<?> member) {
        RaftGroup<?> group = member.group();
        if (!isEnabled || group == null || !random.chance(QUERY_PROBABILITY)) {
            return;
        }
        if (random.chance(0.3)) {
            checkResultWhenComplete(
                    member, group.explain(), findings -> findings.stream().noneMatch(String::isBlank));
            checkResultWhenComplete(
                    member,
                    group.followers(),
                    followers -> followers.stream()
                            .noneMatch(element -> element.member() == member.id() || element.sinceContactNanos() < 0));
        } else if (random.chance(0.3) && member.machine() instanceof MapMachine map) {
            long applied = map.appliedIndex();
            checkResultWhenComplete(member, group.readBarrier(Consistency.LOCAL), index -> index >= applied);
        } else {
            long number = ++lastNumber;
            cluster.members().values().forEach(this::registerLeaderHandler);
            ByteBuffer request = ByteBuffer.allocate(Long.BYTES + (int) random.below(MAX_BYTES))
                    .putLong(0, number);
            checkResultWhenComplete(
                    member,
                    group.queryLeader(request),
                    response -> shouldLeaderRequestSucceed(number) && response.getLong(0) == ~number);
        }
    }

    /** Registers the {@code queryLeader} handler again, because a member loses it in a restart. */
    private void registerLeaderHandler(SimMember<?> member) {
        RaftGroup<?> group = member.group();
        if (group != null) {
            group.setLeaderQueryHandler(QueryClient::handleLeaderRequest);
        }
    }

    private static boolean shouldLeaderRequestSucceed(long number) {
        return number % 8 > 3;
    }

    private static CompletionStage<ByteBuffer> handleLeaderRequest(ByteBuffer request) {
        long number = request.getLong(0);
        if (shouldLeaderRequestSucceed(number)) {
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

    private <T> void checkResultWhenComplete(SimMember<?> member, CompletionStage<T> response, Predicate<T> isValid) {
        int processRun = member.processRun();
        CompletableFuture<Boolean> checked = response.handle(
                        (result, failure) -> checkResult(member, processRun, result, failure, isValid))
                .toCompletableFuture();
        open.add(new PendingQuery(member, processRun, checked));
    }

    private <T> boolean checkResult(
            SimMember<?> member,
            int processRun,
            @Nullable T result,
            @Nullable Throwable failure,
            Predicate<T> isValid) {
        boolean succeeded = result == null ? failure instanceof RaftException : isValid.test(result);
        if (!succeeded && member.processRun() == processRun) {
            cluster.reportFailure(new AssertionError(
                    "Q1 each query gets its own response, or a RaftException: member " + member.id() + " returned "
                            + result,
                    failure));
        }
        return succeeded;
    }
}
