package io.fairlead.raft.runtime;

import static io.fairlead.raft.runtime.TestCluster.awaitResult;
import static io.fairlead.raft.runtime.TestCluster.incrementCommand;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.Membership;
import io.fairlead.raft.RaftException;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.RaftNode;
import io.fairlead.raft.RaftStatus.Role;
import io.fairlead.raft.message.Member;
import io.fairlead.raft.session.ResultCodec;
import io.fairlead.raft.session.Session;
import io.fairlead.raft.session.SessionConfig;
import io.fairlead.raft.session.SessionGroup;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests client sessions on a cluster with real threads. */
class SessionsOnClusterTest {
    private static final SessionConfig<Long> SESSIONS = SessionConfig.builder(ResultCodec.LONG)
            .maxInflightCommands(1_000)
            .commandTimeout(Duration.ofSeconds(60))
            .build();

    private final MemoryNetwork network = new MemoryNetwork();
    private final PacedClock clock = new PacedClock();
    private final Map<Long, MemoryDisk> disks = new TreeMap<>();
    private final Map<Long, MemoryStores> stores = new TreeMap<>();
    private final Map<Long, RaftNode> nodes = new ConcurrentHashMap<>();
    private final Map<Long, SessionGroup<Long>> groups = new ConcurrentHashMap<>();

    private SessionGroup<Long> startMember(long id) {
        RaftNode node = RaftNode.builder()
                .clusterId(7)
                .memberId(id)
                .transport(network.newTransport(id))
                .config(TestCluster.testConfigBuilder()
                        .snapshotEveryEntries(200)
                        .build())
                .disk(disks.computeIfAbsent(id, any -> new MemoryDisk()))
                .stores(stores.computeIfAbsent(id, any -> new MemoryStores()))
                .clock(clock)
                .workers(clock)
                .loops(1)
                .build();
        Membership members =
                new Membership(List.of(Member.of(1, "one"), Member.of(2, "two"), Member.of(3, "three")), List.of());
        SessionGroup<Long> group = node.openGroup(1, members, new Counter(), SESSIONS);
        node.start();
        nodes.put(id, node);
        groups.put(id, group);
        return group;
    }

    @AfterEach
    void close() {
        nodes.values().stream()
                .map(node -> node.beginClose(Duration.ZERO))
                .toList()
                .forEach(TestCluster::awaitResult);
        nodes.values().forEach(RaftNode::close);
    }

    private SessionGroup<Long> group(long id) {
        return requireNonNull(groups.get(id));
    }

    private long findLeaderId() {
        return groups.entrySet().stream()
                .filter(each -> each.getValue().status().role() == Role.LEADER)
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(0L);
    }

    @Test
    void canceled_proposal_without_a_session_is_not_applied() {
        for (long id = 1; id <= 3; id++) {
            startMember(id);
        }
        Session<Long> session = awaitResult(group(1).openSession());
        CompletableFuture<Object> outcome = new CompletableFuture<>();

        group(1).propose(group(1).newProposal(incrementCommand(5)), new RaftGroup.ProposalCallback<Long>() {
            @Override
            public boolean isCancelled() {
                return true;
            }

            @Override
            public void onApplied(long index, Long sum) {
                outcome.complete(sum);
            }

            @Override
            public void onFailed(RaftException failure) {
                outcome.complete(failure.effect());
            }
        });

        assertThat(awaitResult(outcome)).isEqualTo(RaftException.Effect.NONE);
        assertThat(awaitResult(session.propose(incrementCommand(1)))).isEqualTo(1);
    }

    @Test
    void session_commands_are_applied_once_while_leaders_are_isolated() {
        for (long id = 1; id <= 3; id++) {
            startMember(id);
        }
        Session<Long> session = awaitResult(group(1).openSession());
        List<CompletionStage<Long>> results = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            results.add(session.propose(incrementCommand(1)));
            if (i % 100 == 50) {
                long leader = findLeaderId();
                if (leader != 0 && leader != 1) {
                    network.isolate(leader);
                    awaitResult(session.propose(incrementCommand(0)));
                    network.heal(leader);
                }
            }
        }
        results.forEach(TestCluster::awaitResult);
        assertThat(awaitResult(group(1).propose(incrementCommand(0)))).isEqualTo(300);
    }

    @Test
    void threads_may_share_a_session() throws InterruptedException {
        for (long id = 1; id <= 3; id++) {
            startMember(id);
        }
        Session<Long> session = awaitResult(group(3).openSession());
        Set<Long> sums = ConcurrentHashMap.newKeySet();
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            Thread thread = new Thread(() -> {
                for (int j = 0; j < 250; j++) {
                    sums.add(awaitResult(session.propose(incrementCommand(1))));
                }
            });
            threads.add(thread);
            thread.start();
        }
        for (Thread thread : threads) {
            thread.join();
        }
        assertThat(sums).hasSize(1_000);
        assertThat(session.firstPendingSequence()).isEqualTo(1_001);
        assertThat(awaitResult(group(1).propose(incrementCommand(0)))).isEqualTo(1_000);
    }

    @Test
    @Tag("extended")
    void session_can_be_resumed_after_its_original_member_stops() {
        for (long id = 1; id <= 3; id++) {
            startMember(id);
        }
        Session<Long> session = awaitResult(group(1).openSession());
        for (int i = 1; i <= 400; i++) {
            assertThat(awaitResult(session.propose(incrementCommand(1)))).isEqualTo(i);
        }
        requireNonNull(nodes.remove(1L)).close();
        groups.remove(1L);
        Session<Long> resumed = group(2).resumeSession(session.id(), session.firstPendingSequence());
        assertThat(awaitResult(resumed.propose(incrementCommand(1)))).isEqualTo(401);
        Session<Long> again = startMember(1).resumeSession(session.id(), 401);
        assertThat(awaitResult(again.propose(incrementCommand(1)))).isEqualTo(401);
        awaitResult(again.close());
        assertThat(group(1).sessions()).isZero();
    }
}
