package io.fairlead.raft.runtime;

import static io.fairlead.raft.runtime.TestCluster.awaitResult;
import static io.fairlead.raft.runtime.TestCluster.incrementCommand;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.Consistency;
import io.fairlead.raft.Membership;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.RaftListener;
import io.fairlead.raft.RaftNode;
import io.fairlead.raft.message.Member;
import io.fairlead.raft.session.ResultCodec;
import io.fairlead.raft.session.Session;
import io.fairlead.raft.session.SessionConfig;
import io.fairlead.raft.session.SessionGroup;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Waiting for a result on the thread that must produce it fails at once, and the group keeps working. */
class WaitingOnRaftThreadsTest {
    private static final Membership SINGLE_VOTER = new Membership(List.of(Member.of(1, "one")), List.of());

    private final RaftNode node = RaftNode.builder()
            .clusterId(7)
            .memberId(1)
            .transport(new MemoryNetwork().newTransport(1))
            .config(TestCluster.testConfigBuilder().build())
            .disk(new MemoryDisk())
            .stores(new MemoryStores())
            .loops(1)
            .build();
    private final SessionGroup<Long> sessions =
            node.openGroup(2, SINGLE_VOTER, new Counter(), SessionConfig.of(ResultCodec.LONG));
    private final RaftGroup<Long> group = node.openGroup(1, SINGLE_VOTER, new Counter());
    private Session<Long> session;

    @BeforeEach
    void startNodeAndOpenSession() {
        node.start();
        awaitResult(group.propose(incrementCommand(0)));
        session = awaitResult(sessions.openSession());
    }

    @AfterEach
    void close() {
        node.close();
    }

    private static Object resultOrException(Callable<?> work) {
        try {
            return work.call();
        } catch (Exception e) {
            return e;
        }
    }

    private Object runInListener(Callable<?> work) {
        CompletableFuture<Object> result = new CompletableFuture<>();
        group.addListener(new RaftListener() {
            @Override
            public void onLeaderReady(long term) {
                if (!result.isDone()) {
                    result.complete(resultOrException(work));
                }
            }
        });
        return awaitResult(result);
    }

    private Object runOnApplyThread(Callable<?> work) {
        return awaitResult(group.read(Consistency.LINEARIZABLE, () -> resultOrException(work)));
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }

    private List<Callable<?>> callsThatNeedTheApplyThread() {
        return List.of(
                () -> join(group.propose(incrementCommand(1))),
                () -> group.propose(incrementCommand(1)).toCompletableFuture().get(),
                () -> group.propose(incrementCommand(1)).toCompletableFuture().get(1, TimeUnit.DAYS),
                () -> join(
                        group.propose(incrementCommand(1)).thenApply(sum -> sum).thenApply(sum -> sum)),
                () -> join(group.read(Consistency.LINEARIZABLE, () -> 1)),
                () -> join(group.readBarrier(Consistency.LINEARIZABLE)),
                () -> join(group.takeSnapshot()),
                () -> join(session.propose(incrementCommand(1))),
                () -> join(sessions.propose(incrementCommand(1))),
                () -> join(sessions.openSession()),
                () -> group.stopped().join(),
                () -> {
                    group.close();
                    return "closed";
                },
                () -> {
                    node.close();
                    return "closed";
                });
    }

    private void assertDeadlockPrevented(Object result) {
        assertThat(result)
                .isInstanceOfSatisfying(
                        IllegalStateException.class,
                        refusal -> assertThat(refusal).hasMessageContaining("would never end"));
        assertThat(awaitResult(group.propose(incrementCommand(0)))).isNotNegative();
    }

    @Test
    void blocking_on_a_result_in_a_listener_throws() {
        callsThatNeedTheApplyThread().forEach(wait -> assertDeadlockPrevented(runInListener(wait)));
        assertDeadlockPrevented(runInListener(() -> join(group.explain())));
        assertDeadlockPrevented(runInListener(() -> join(group.changeMembership(SINGLE_VOTER, -1))));
    }

    @Test
    void blocking_on_the_apply_thread_throws_if_the_result_needs_that_thread() {
        callsThatNeedTheApplyThread().forEach(wait -> assertDeadlockPrevented(runOnApplyThread(wait)));
    }

    @Test
    void apply_thread_may_block_on_results_of_other_threads() {
        CompletionStage<Long> applied = group.propose(incrementCommand(5));
        awaitResult(applied);

        assertThat(runOnApplyThread(() -> join(applied))).isEqualTo(5L);
        assertThat(runOnApplyThread(() -> join(applied.thenApplyAsync(sum -> sum + 1))))
                .isEqualTo(6L);
        assertThat(runOnApplyThread(() -> join(group.explain()))).isInstanceOf(List.class);
    }

    @Test
    void closing_the_node_on_the_notifier_thread_throws() {
        CompletableFuture<Object> result = new CompletableFuture<>();

        // The consensus thread is busy here, so the callback is attached before the stage completes.
        runInListener(() -> group.explain()
                .thenRun(() -> result.complete(resultOrException(() -> {
                    node.close();
                    return "closed";
                }))));

        assertDeadlockPrevented(awaitResult(result));
    }
}
