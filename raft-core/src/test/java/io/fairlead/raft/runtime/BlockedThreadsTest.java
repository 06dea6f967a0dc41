package io.fairlead.raft.runtime;

import static io.fairlead.raft.runtime.TestCluster.awaitResult;
import static io.fairlead.raft.runtime.TestCluster.incrementCommand;
import static io.fairlead.raft.runtime.TestCluster.pollUntil;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.fairlead.raft.Consistency;
import io.fairlead.raft.Membership;
import io.fairlead.raft.RaftException;
import io.fairlead.raft.RaftException.Effect;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.RaftListener;
import io.fairlead.raft.RaftNode;
import io.fairlead.raft.RaftStatus.Role;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests end in time, and leadership ends, while application code blocks a thread. */
class BlockedThreadsTest {
    private static final Duration LIMIT =
            SteppedCluster.REQUEST_TIMEOUT.multipliedBy(9).dividedBy(8);

    private static void assertFailed(CompletionStage<?> request, Effect effect) {
        assertThat(request.toCompletableFuture()).isCompletedExceptionally();
        awaitFailure(request, effect);
    }

    private static void awaitFailure(CompletionStage<?> request, Effect effect) {
        assertThat(catchThrowable(() -> awaitResult(request)))
                .isInstanceOfSatisfying(
                        RaftException.class,
                        failure -> assertThat(failure.effect()).isEqualTo(effect));
    }

    @ParameterizedTest
    @ValueSource(strings = {SteppedNode.LOOP, SteppedNode.APPLIER})
    void requests_end_in_time_and_the_group_recovers(String worker) {
        SteppedCluster cluster = SteppedCluster.startThreeMembers();
        RaftGroup<Long> group = cluster.node(1).group();
        cluster.writeValues(1, 1, 1);
        cluster.advanceTime(Duration.ofSeconds(2));
        cluster.node(1).pauseWorker(worker);
        CompletionStage<?> write = cluster.node(1).propose(2);
        CompletionStage<?> snapshot = group.takeSnapshot();
        CompletionStage<?> localRead = group.read(Consistency.LOCAL, () -> 0);
        List<CompletionStage<?>> reads = List.of(
                group.readBarrier(Consistency.LINEARIZABLE),
                group.read(Consistency.LINEARIZABLE, () -> 0),
                group.read(Consistency.bounded(Duration.ofDays(1_000_000), 0), () -> 0));

        cluster.advanceTime(SteppedCluster.REQUEST_TIMEOUT.minusMillis(1));
        assertThat(write.toCompletableFuture()).isNotDone();
        cluster.advanceTime(LIMIT.minus(SteppedCluster.REQUEST_TIMEOUT));

        assertFailed(write, Effect.UNKNOWN);
        assertFailed(snapshot, worker.equals(SteppedNode.LOOP) ? Effect.NONE : Effect.UNKNOWN);
        reads.forEach(read -> assertFailed(read, Effect.NONE));
        assertThat(localRead.toCompletableFuture()).isDone();
        cluster.node(1).resumeWorker(worker);
        cluster.awaitConvergence();
        cluster.writeValues(1, 3, 3);
    }

    @Test
    void explain_names_the_apply_thread_while_it_is_blocked() {
        SteppedCluster cluster = new SteppedCluster(1, settings -> settings).start();
        SteppedNode node = cluster.node(1);
        node.pauseWorker(SteppedNode.APPLIER);
        assertThat(cluster.awaitResult(node.group().explain())).anyMatch(finding -> finding.contains("apply thread"));

        node.resumeWorker(SteppedNode.APPLIER);
        assertThat(cluster.awaitResult(node.group().explain())).noneMatch(finding -> finding.contains("apply thread"));
    }

    @Test
    void change_that_timed_out_before_it_started_is_never_made() {
        SteppedCluster cluster = new SteppedCluster(1, settings -> settings).start();
        RaftGroup<Long> group = cluster.node(1).group();
        long version = group.status().configurationIndex();
        cluster.node(1).pauseWorker(SteppedNode.LOOP);
        List<CompletionStage<?>> requests = List.of(
                group.changeMembership(Membership.at("member-1", "member-2"), -1),
                group.transferLeadership(0),
                group.followers());
        CompletionStage<?> question = group.queryLeader(ByteBuffer.allocate(1));
        CompletableFuture<List<String>> findings = group.explain().toCompletableFuture();

        cluster.advanceTime(LIMIT);

        requests.forEach(request -> assertFailed(request, Effect.NONE));
        assertFailed(question, Effect.UNKNOWN);
        assertThat(findings.getNow(List.of())).singleElement().asString().contains("blocked");
        cluster.node(1).resumeWorker(SteppedNode.LOOP);
        cluster.advanceTime(LIMIT);
        assertThat(group.status().configurationIndex()).isEqualTo(version);
    }

    @Test
    void expired_reads_do_not_accumulate_and_their_functions_do_not_run() {
        SteppedCluster cluster = SteppedCluster.startThreeMembers(settings -> settings.maxPendingProposals(1));
        List<Integer> ran = new ArrayList<>();
        Supplier<CompletionStage<?>> read = () -> cluster.node(1).group().read(Consistency.LOCAL, () -> ran.add(1));
        cluster.node(1).pauseWorker(SteppedNode.APPLIER);
        Stream.generate(read).limit(8).forEach(cluster::awaitFailure);

        assertFailed(read.get(), Effect.NONE);

        cluster.node(1).resumeWorker(SteppedNode.APPLIER);
        cluster.runDueTasks();
        cluster.awaitResult(read.get());
        assertThat(ran).hasSize(1);
    }

    @Test
    void listener_added_after_the_stop_receives_it() {
        SteppedCluster cluster = SteppedCluster.startThreeMembers();
        RaftGroup<Long> group = cluster.node(1).group();
        ((Group<Long>) group).beginClose(Duration.ZERO);
        cluster.awaitResult(group.stopped());
        List<Role> roles = new ArrayList<>();
        group.addListener(new RaftListener() {
            @Override
            public void onRoleChanged(Role role, long term, long leader, String why) {
                roles.add(role);
            }
        });
        cluster.runDueTasks();
        assertThat(roles).containsExactly(Role.STOPPED);
    }

    @Test
    @Tag("extended")
    void blocked_apply_and_handler_time_out_and_closing_ends_the_singleton_job() {
        FaultInjector faults = new FaultInjector();
        CompletableFuture<ByteBuffer> unblock = new CompletableFuture<>();
        CompletableFuture<Long> started = new CompletableFuture<>();
        CompletableFuture<Long> interrupted = new CompletableFuture<>();
        ExecutorService executor = Executors.newSingleThreadExecutor();
        PacedClock clock = new PacedClock();
        RaftNode node = RaftNode.builder()
                .clusterId(1)
                .memberId(1)
                .clock(clock)
                .workers(clock)
                .config(TestCluster.testConfigBuilder()
                        .requestTimeout(Duration.ofMillis(400))
                        .build())
                .disk(new MemoryDisk())
                .stores(new MemoryStores())
                .transport(new MemoryNetwork().newTransport(1))
                .build();
        try {
            RaftGroup<Long> group = node.openGroup(Membership.at("one"), faults.newStateMachine());
            group.addListener(new SingletonJob(executor, term -> {
                started.complete(term);
                try {
                    new CountDownLatch(1).await();
                } catch (InterruptedException e) {
                    interrupted.complete(term);
                }
            }));
            awaitResult(started);
            faults.inject("StateMachine.apply", unblock::join);
            group.setLeaderQueryHandler(request -> CompletableFuture.completedFuture(unblock.join()));

            awaitFailure(group.queryLeader(ByteBuffer.allocate(1)), Effect.UNKNOWN);
            awaitFailure(group.propose(incrementCommand(1)), Effect.UNKNOWN);
            pollUntil(faults::hasRunAllFaults);
            awaitFailure(group.read(Consistency.LOCAL, () -> 0), Effect.NONE);
            CompletableFuture<Void> closed = node.beginClose(Duration.ZERO);

            assertThat(awaitResult(interrupted)).isEqualTo(group.status().term());
            assertThat(closed).isNotDone();
        } finally {
            unblock.complete(ByteBuffer.allocate(0));
            node.close();
            executor.shutdownNow();
        }
    }
}
