package io.fairlead.raft.runtime;

import static io.fairlead.raft.runtime.TestCluster.incrementCommand;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.Membership;
import io.fairlead.raft.RaftConfig;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.RaftNode;
import io.fairlead.raft.message.Member;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks that 1,000 groups share a few threads, and send only one heartbeat per node while they are idle. */
@Timeout(240)
@Tag("extended")
class ManyGroupsTest {
    private static final int GROUPS = 1000;
    private static final int MEMBERS = 3;
    private static final int THREADS_PER_NODE = 9;
    private static final int PAIRS = MEMBERS * (MEMBERS - 1);

    /** This name prefix distinguishes the test's threads from those of other tests in the same JVM. */
    private static final String THREAD_PREFIX = "many-groups-";

    private final MemoryNetwork network = new MemoryNetwork();
    private final List<RaftNode> nodes = new ArrayList<>();
    private final List<List<RaftGroup<Long>>> groups = new ArrayList<>();

    @Test
    void thousand_groups_elect_write_quiesce_and_fail_over_on_few_threads() {
        for (int id = 1; id <= MEMBERS; id++) {
            startNodeWithAllGroups(id);
        }
        assertThat(incrementAllGroups(0)).hasSize(GROUPS).containsOnly(1L);
        assertThat(countThreads()).isLessThanOrEqualTo(MEMBERS * THREADS_PER_NODE);

        awaitQuiescence();
        network.isolate(1);
        assertThat(incrementAllGroups(1))
                .as("without the first node")
                .hasSize(GROUPS)
                .containsOnly(2L);
        assertThat(incrementAllGroups(2)).hasSize(GROUPS).containsOnly(3L);
        assertThat(countThreads()).isLessThanOrEqualTo(MEMBERS * THREADS_PER_NODE);
    }

    private void startNodeWithAllGroups(int id) {
        RaftNode node = RaftNode.builder()
                .clusterId(1)
                .memberId(id)
                .disk(new MemoryDisk())
                .stores(new MemoryStores())
                .transport(network.newTransport(id))
                .config(RaftConfig.builder()
                        .electionTimeout(Duration.ofSeconds(2))
                        .heartbeatInterval(Duration.ofMillis(200))
                        .requestTimeout(Duration.ofSeconds(120))
                        .shutdownTransferTimeout(Duration.ofSeconds(10))
                        .quiesceIdleGroups(true)
                        .build())
                .workers(new ThreadWorkers(THREAD_PREFIX))
                .loops(2)
                .build();
        nodes.add(node);
        Membership members = Membership.of(Member.of(1, "a"), Member.of(2, "b"), Member.of(3, "c"));
        List<RaftGroup<Long>> opened = new ArrayList<>();
        for (int group = 1; group <= GROUPS; group++) {
            opened.add(node.openGroup(group, members, new Counter()));
        }
        groups.add(opened);
        node.start();
    }

    /** Increments the counter of every group through one node, and returns the new values. */
    private List<Long> incrementAllGroups(int node) {
        List<CompletionStage<Long>> results = new ArrayList<>();
        groups.get(node).forEach(group -> results.add(group.propose(incrementCommand(1))));
        List<Long> sums = new ArrayList<>();
        results.forEach(result -> sums.add(result.toCompletableFuture().join()));
        return sums;
    }

    /** Waits until only node heartbeats, and no group messages, have been sent for 5 heartbeat intervals. */
    private void awaitQuiescence() {
        long frames = -1;
        long heartbeats = 0;
        while (network.nodeHeartbeatFrameCount() - heartbeats < 5 * PAIRS) {
            if (network.groupFrameCount() != frames) {
                frames = network.groupFrameCount();
                heartbeats = network.nodeHeartbeatFrameCount();
            }
            TestCluster.failIfInterrupted();
            LockSupport.parkNanos(1_000_000);
        }
    }

    private static long countThreads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith(THREAD_PREFIX))
                .count();
    }

    @AfterEach
    void close() {
        List<CompletableFuture<Void>> closing = new ArrayList<>();
        nodes.forEach(node -> closing.add(node.beginClose(Duration.ZERO)));
        closing.forEach(TestCluster::awaitResult);
        nodes.forEach(RaftNode::close);
    }
}
