package io.fairlead.raft.runtime;

import static io.fairlead.raft.runtime.TestCluster.awaitResult;
import static io.fairlead.raft.runtime.TestCluster.incrementCommand;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.Membership;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.RaftNode;
import io.fairlead.raft.message.Member;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks that opening and closing many groups leaks neither threads nor memory. */
@Timeout(240)
@Tag("extended")
class GroupTurnoverTest {
    private static final int BATCHES = 20;
    private static final int GROUPS_PER_BATCH = 500;

    /** This name prefix distinguishes the test's threads from those of other tests in the same JVM. */
    private static final String THREAD_PREFIX = "turnover-";

    private final List<WeakReference<Counter>> machines = new ArrayList<>();

    @Test
    void opening_and_closing_10000_groups_leaks_no_threads_or_state_machines() {
        try (RaftNode node = RaftNode.builder()
                .clusterId(1)
                .memberId(1)
                .disk(new MemoryDisk())
                .stores(new MemoryStores())
                .transport(new MemoryNetwork().newTransport(1))
                .workers(new ThreadWorkers(THREAD_PREFIX))
                .config(TestCluster.testConfigBuilder().build())
                .loops(2)
                .build()) {
            node.start();
            openAndCloseGroups(node, 0);
            long threads = countThreads();
            for (int batch = 1; batch < BATCHES; batch++) {
                openAndCloseGroups(node, batch);
            }
            assertThat(machines).hasSize(BATCHES * GROUPS_PER_BATCH);
            assertThat(countThreads()).isLessThanOrEqualTo(threads);
            awaitStateMachinesGarbageCollected();
        }
    }

    private void openAndCloseGroups(RaftNode node, int batch) {
        List<RaftGroup<Long>> groups = new ArrayList<>();
        for (int i = 0; i < GROUPS_PER_BATCH; i++) {
            Counter machine = new Counter();
            machines.add(new WeakReference<>(machine));
            long id = 1 + (long) batch * GROUPS_PER_BATCH + i;
            groups.add(node.openGroup(id, Membership.of(Member.of(1, "only")), machine));
        }
        var sums =
                groups.stream().map(group -> group.propose(incrementCommand(7))).toList();
        sums.forEach(sum -> assertThat(awaitResult(sum)).isEqualTo(7));
        groups.forEach(group -> group.close(Duration.ofSeconds(30)));
    }

    /** Waits until all state machines are garbage collected, which proves that nothing references them. */
    private void awaitStateMachinesGarbageCollected() {
        while (machines.stream().anyMatch(machine -> machine.get() != null)) {
            TestCluster.failIfInterrupted();
            System.gc();
            LockSupport.parkNanos(20_000_000);
        }
    }

    private static long countThreads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith(THREAD_PREFIX))
                .count();
    }
}
