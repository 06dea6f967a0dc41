package io.fairlead.raft.runtime;

import static io.fairlead.raft.runtime.TestCluster.awaitResult;
import static io.fairlead.raft.runtime.TestCluster.incrementCommand;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.Membership;
import io.fairlead.raft.RaftConfig;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.RaftNode;
import io.fairlead.raft.core.PersistBatch;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.Member;
import io.fairlead.raft.spi.Clock;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class InlineSyncPolicyTest {
    private static final String LOOP = "raft-loop";
    private static final String WRITER = "raft-log";
    /** With this election timeout, the paced clock cannot advance enough during a sync to make the disk seem slow. */
    private static final RaftConfig LONG_ELECTION_TIMEOUT = TestCluster.testConfigBuilder()
            .electionTimeout(Duration.ofSeconds(2))
            .build();

    private final MemoryNetwork network = new MemoryNetwork();
    private final PacedClock clock = new PacedClock();
    private final List<RaftNode> nodes = new ArrayList<>();

    /** A member's clock and stores, which simulate a given sync duration and record the thread of each sync. */
    private final class WatchedMember implements Clock {
        private final MemoryStores stores = new MemoryStores();
        private final AtomicLong addedNanos = new AtomicLong();
        private volatile boolean hasSyncedOnLoop;
        private volatile long syncNanos;
        private volatile String syncedOn = "";

        WatchedMember() {
            stores.afterSync = () -> {
                addedNanos.addAndGet(syncNanos);
                String thread = Thread.currentThread().getName();
                if (thread.equals(LOOP)) {
                    hasSyncedOnLoop = true;
                }
                syncedOn = thread;
            };
        }

        @Override
        public long nanoTime() {
            return clock.nanoTime() + addedNanos.get();
        }

        @Override
        public long wallMillis() {
            return System.currentTimeMillis();
        }
    }

    private RaftGroup<Long> startMember(long id, WatchedMember member, Membership initialMembers, RaftConfig config) {
        RaftNode node = RaftNode.builder()
                .clusterId(1)
                .memberId(id)
                .disk(new MemoryDisk())
                .stores(member.stores)
                .clock(member)
                .workers(clock)
                .transport(network.newTransport(id))
                .config(config)
                .loops(1)
                .build();
        nodes.add(node);
        RaftGroup<Long> group = node.openGroup(initialMembers, new Counter());
        node.start();
        return group;
    }

    @AfterEach
    void close() {
        nodes.forEach(RaftNode::close);
    }

    /** Proposes commands one at a time until a sync runs on the given thread. */
    private static void writeUntilSyncedOnThread(RaftGroup<Long> group, WatchedMember member, String thread) {
        do {
            awaitResult(group.propose(incrementCommand(1)));
        } while (!member.syncedOn.equals(thread));
    }

    @Test
    void sole_voter_syncs_on_the_loop_thread_only_while_the_disk_is_fast() {
        WatchedMember member = new WatchedMember();
        RaftGroup<Long> group = startMember(1, member, Membership.of(Member.of(1, "a")), LONG_ELECTION_TIMEOUT);

        writeUntilSyncedOnThread(group, member, LOOP);

        member.syncNanos = LONG_ELECTION_TIMEOUT.electionTimeout().toNanos();
        awaitResult(group.propose(incrementCommand(1)));
        assertThat(member.syncedOn).as("thread of the first slow sync").isEqualTo(LOOP);
        for (int i = 0; i < 10; i++) {
            awaitResult(group.propose(incrementCommand(1)));
            assertThat(member.syncedOn).as("thread of later syncs").isEqualTo(WRITER);
        }

        member.syncNanos = 0;
        writeUntilSyncedOnThread(group, member, LOOP);
    }

    @Test
    void large_write_is_synced_on_the_log_writer_thread() {
        WatchedMember member = new WatchedMember();
        RaftGroup<Long> group = startMember(1, member, Membership.of(Member.of(1, "a")), LONG_ELECTION_TIMEOUT);
        writeUntilSyncedOnThread(group, member, LOOP);
        ByteBuffer large = ByteBuffer.allocate(8 << 10).putLong(0, 1);
        awaitResult(group.propose(large));
        assertThat(member.syncedOn).isEqualTo(WRITER);
    }

    @Test
    void group_with_several_voters_syncs_on_the_loop_thread_if_enabled() {
        assertThat(writeToThreeVoters(true)).allMatch(member -> member.hasSyncedOnLoop);
    }

    @Test
    @Tag("extended")
    void group_with_several_voters_syncs_on_the_log_writer_thread_by_default() {
        assertThat(writeToThreeVoters(false)).noneMatch(member -> member.hasSyncedOnLoop);
    }

    private List<WatchedMember> writeToThreeVoters(boolean loopWaits) {
        RaftConfig config =
                TestCluster.testConfigBuilder().inlineLogSync(loopWaits).build();
        Membership initialMembers = Membership.of(Member.of(1, "a"), Member.of(2, "b"), Member.of(3, "c"));
        List<WatchedMember> members = new ArrayList<>();
        List<RaftGroup<Long>> groups = new ArrayList<>();
        for (long id = 1; id <= 3; id++) {
            members.add(new WatchedMember());
            groups.add(startMember(id, members.get((int) id - 1), initialMembers, config));
        }
        for (int i = 0; i < 300; i++) {
            awaitResult(groups.get(0).propose(incrementCommand(1)));
        }
        members.forEach(member -> writeUntilSyncedOnThread(groups.get(0), member, loopWaits ? LOOP : WRITER));
        return members;
    }

    @Test
    void only_one_group_at_a_time_may_sync_inline() {
        AtomicBoolean inlineSyncActive = new AtomicBoolean();
        InlineSyncPolicy first = policyWithFastDisk(inlineSyncActive);
        InlineSyncPolicy second = policyWithFastDisk(inlineSyncActive);
        assertThat(first.tryAcquire(newPersistBatch(null))).isTrue();
        assertThat(second.tryAcquire(newPersistBatch(null))).isFalse();
        first.release();
        assertThat(second.tryAcquire(newPersistBatch(null))).isTrue();
    }

    @Test
    void inline_sync_is_denied_for_a_log_reset_or_without_a_preallocated_segment() {
        InlineSyncPolicy policy = policyWithFastDisk(new AtomicBoolean());
        assertThat(policy.tryAcquire(newPersistBatch(new EntryId(3, 7)))).isFalse();
        policy.onSynced(0, true);
        assertThat(policy.tryAcquire(newPersistBatch(null))).isFalse();
    }

    private static InlineSyncPolicy policyWithFastDisk(AtomicBoolean inlineSyncActive) {
        InlineSyncPolicy policy = new InlineSyncPolicy(inlineSyncActive, 150_000_000);
        assertThat(policy.tryAcquire(newPersistBatch(null)))
                .as("before any sync is measured")
                .isFalse();
        for (int i = 0; i < 20; i++) {
            policy.onSynced(100_000, false);
        }
        return policy;
    }

    private static PersistBatch newPersistBatch(@Nullable EntryId reset) {
        return new PersistBatch(1, reset, 0, List.of(Entry.noOp()), null, false, true, List.of());
    }
}
