package io.fairlead.raft.runtime;

import static io.fairlead.raft.runtime.TestCluster.add;
import static io.fairlead.raft.runtime.TestCluster.get;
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
    private static final Membership ALONE = new Membership(List.of(Member.of(1, "one")), List.of());

    private final RaftNode node = RaftNode.builder()
            .clusterId(7)
            .memberId(1)
            .transport(new MemoryNetwork().transport(1))
            .config(TestCluster.quickConfig().build())
            .disk(new MemoryDisk())
            .stores(new MemoryStores())
            .loops(1)
            .build();
    private final SessionGroup<Long> sessions =
            node.openGroup(2, ALONE, new Counter(), SessionConfig.of(ResultCodec.LONG));
    private final RaftGroup<Long> group = node.openGroup(1, ALONE, new Counter());
    private Session<Long> session;

    @BeforeEach
    void start() {
        node.start();
        get(group.propose(add(0)));
        session = get(sessions.openSession());
    }

    @AfterEach
    void close() {
        node.close();
    }

    private static Object resultOf(Callable<?> work) {
        try {
            return work.call();
        } catch (Exception e) {
            return e;
        }
    }

    private Object inListener(Callable<?> work) {
        CompletableFuture<Object> result = new CompletableFuture<>();
        group.addListener(new RaftListener() {
            @Override
            public void onLeaderReady(long term) {
                if (!result.isDone()) {
                    result.complete(resultOf(work));
                }
            }
        });
        return get(result);
    }

    private Object onApplyThread(Callable<?> work) {
        return get(group.read(Consistency.LINEARIZABLE, () -> resultOf(work)));
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }

    private List<Callable<?>> waitsForTheApplyThread() {
        return List.of(
                () -> join(group.propose(add(1))),
                () -> group.propose(add(1)).toCompletableFuture().get(),
                () -> group.propose(add(1)).toCompletableFuture().get(1, TimeUnit.DAYS),
                () -> join(group.propose(add(1)).thenApply(sum -> sum).thenApply(sum -> sum)),
                () -> join(group.read(Consistency.LINEARIZABLE, () -> 1)),
                () -> join(group.readBarrier(Consistency.LINEARIZABLE)),
                () -> join(group.takeSnapshot()),
                () -> join(session.propose(add(1))),
                () -> join(sessions.propose(add(1))),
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

    private void assertRefused(Object result) {
        assertThat(result)
                .isInstanceOfSatisfying(
                        IllegalStateException.class,
                        refusal -> assertThat(refusal).hasMessageContaining("would never end"));
        assertThat(get(group.propose(add(0)))).isNotNegative();
    }

    @Test
    void a_listener_cannot_wait_for_a_result() {
        waitsForTheApplyThread().forEach(wait -> assertRefused(inListener(wait)));
        assertRefused(inListener(() -> join(group.explain())));
        assertRefused(inListener(() -> join(group.changeMembership(ALONE, -1))));
    }

    @Test
    void the_apply_thread_cannot_wait_for_what_it_must_apply() {
        waitsForTheApplyThread().forEach(wait -> assertRefused(onApplyThread(wait)));
    }

    @Test
    void the_apply_thread_can_wait_for_what_other_threads_produce() {
        CompletionStage<Long> applied = group.propose(add(5));
        get(applied);

        assertThat(onApplyThread(() -> join(applied))).isEqualTo(5L);
        assertThat(onApplyThread(() -> join(applied.thenApplyAsync(sum -> sum + 1))))
                .isEqualTo(6L);
        assertThat(onApplyThread(() -> join(group.explain()))).isInstanceOf(List.class);
    }

    @Test
    void the_thread_that_reports_failures_cannot_close_the_node() {
        CompletableFuture<Object> result = new CompletableFuture<>();

        // The consensus thread is busy here, so the callback is attached before the stage completes.
        inListener(() -> group.explain()
                .thenRun(() -> result.complete(resultOf(() -> {
                    node.close();
                    return "closed";
                }))));

        assertRefused(get(result));
    }
}
