package io.fairlead.raft.core;

import static io.fairlead.raft.core.Fixtures.withFlowControlLimits;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.message.AppendEntries;
import io.fairlead.raft.message.AppendEntriesReply;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.Heartbeat;
import io.fairlead.raft.message.HeartbeatReply;
import io.fairlead.raft.message.InstallSnapshot;
import io.fairlead.raft.message.Refusal;
import io.fairlead.raft.message.SnapshotMeta;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the limits on in-flight, uncommitted and cached entries. */
class FlowControlScenariosTest {
    @Test
    void leader_sends_only_one_probe_at_a_time() {
        ScriptedCluster cluster = ScriptedCluster.of(2)
                .dropMessages(AppendEntriesReply.class::isInstance)
                .elect(1)
                .clearSentMessages();
        cluster.propose(1).propose(1).propose(1);
        assertThat(cluster.sentMessages(AppendEntries.class)).isEmpty();

        cluster.runFor(3 * ScriptedCluster.HEARTBEAT);
        assertThat(cluster.sentMessages(AppendEntries.class))
                .as("one probe per heartbeat response")
                .hasSameSizeAs(cluster.sentMessages(HeartbeatReply.class));
    }

    @Test
    void leader_pipelines_appends_to_a_follower_with_a_matching_log() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3)
                .dropMessages(AppendEntriesReply.class::isInstance)
                .clearSentMessages();
        cluster.propose(1).propose(1).propose(1);
        assertThat(cluster.sentMessages(AppendEntries.class, 2)).hasSize(3);
        assertThat(cluster.member(1).progressOf(2).nextIndex()).isEqualTo(5);
    }

    @Test
    void in_flight_byte_limit_is_exceeded_by_at_most_one_message() {
        ScriptedCluster cluster = ScriptedCluster.of("1:\n2:", withFlowControlLimits(500, 100, 1000, 1 << 20))
                .elect(1)
                .runFor(ScriptedCluster.HEARTBEAT);
        cluster.dropMessages(AppendEntriesReply.class::isInstance).clearSentMessages();
        for (int i = 0; i < 10; i++) {
            cluster.propose(1, 359); // The entry takes 400 bytes, including its header.
        }
        assertThat(cluster.sentMessages(AppendEntries.class)).hasSize(3);
    }

    @Test
    void entries_are_batched_while_the_in_flight_window_is_full() {
        ScriptedCluster cluster = ScriptedCluster.of("1:\n2:", withFlowControlLimits(1 << 16, 4, 1 << 20, 1 << 20))
                .elect(1)
                .runFor(ScriptedCluster.HEARTBEAT);
        cluster.holdMessages(AppendEntriesReply.class::isInstance).clearSentMessages();
        for (int i = 0; i < 50; i++) {
            cluster.propose(1).runUntilIdle();
        }
        assertThat(cluster.sentMessages(AppendEntries.class)).hasSize(4);

        cluster.healNetwork().runUntilIdle();
        assertThat(cluster.sentMessages(AppendEntries.class)).hasSizeLessThanOrEqualTo(6);
        assertThat(cluster.formatLog(2)).isEqualTo(cluster.formatLog(1)).endsWith("|");
    }

    @Test
    void lagging_follower_is_served_from_disk_and_the_others_from_the_cache() {
        ScriptedCluster cluster = ScriptedCluster.of(
                        "1:\n2:\n3:",
                        s -> withLogCache(
                                withFlowControlLimits(1000, 4, 1 << 20, 1 << 20).apply(s), 4000))
                .elect(1)
                .runFor(ScriptedCluster.HEARTBEAT);
        cluster.cutLink(1, 3);
        for (int i = 0; i < 200; i++) {
            cluster.propose(1, 100).runUntilIdle();
        }
        assertThat(cachedEntryCount(cluster.raftServer(1))).isBetween(20L, 40L);

        cluster.healNetwork().runFor(ScriptedCluster.HEARTBEAT);
        assertThat(cachedEntryCount(cluster.raftServer(1)))
                .as("cached entries after all followers caught up")
                .isLessThan(20L);
        assertThat(cluster.formatLog(3)).isEqualTo(cluster.formatLog(1));
        assertThat(cluster.member(1).diskReadPeers).isNotEmpty().containsOnly(3L);
    }

    /** Simulates a bad sector in an old log segment that a follower still needs. */
    @Test
    void leader_falls_back_to_a_snapshot_if_entries_stay_unreadable() {
        ScriptedCluster cluster = ScriptedCluster.of(
                        "1:\n2:\n3:",
                        s -> withLogCache(
                                withFlowControlLimits(1000, 4, 1 << 20, 1 << 20).apply(s), 4000))
                .elect(1)
                .runFor(ScriptedCluster.HEARTBEAT);
        cluster.cutLink(1, 3);
        for (int i = 0; i < 200; i++) {
            cluster.propose(1, 100).runUntilIdle();
        }
        cluster.member(1).disk.subMap(40L, 60L).clear();
        cluster.member(1).runStep(core -> core.onSnapshotAvailable(snapshotAt(cluster, 30), cluster.now()));
        cluster.healNetwork().clearSentMessages().runFor(10 * ScriptedCluster.HEARTBEAT);

        assertThat(cluster.member(1).diskReadPeers).hasSizeLessThan(20);
        assertThat(cluster.sentMessages(InstallSnapshot.class, 3))
                .as("the snapshot must include the unreadable entries")
                .isNotEmpty()
                .allMatch(offer -> offer.snapshot().lastIncluded().index() >= 60);
        assertThat(cluster.raftServer(3).commitIndex())
                .isEqualTo(cluster.raftServer(1).lastIndex());
    }

    private static SnapshotMeta snapshotAt(ScriptedCluster cluster, long index) {
        return new SnapshotMeta(
                100, cluster.raftServer(1).entryId(index), cluster.raftServer(1).configuration(), 1, 0, 0);
    }

    @Test
    void log_cache_keeps_entries_only_while_a_follower_needs_them() {
        ScriptedCluster cluster = ScriptedCluster.of(
                        "1:\n2:\n3:",
                        s -> withLogCache(
                                withFlowControlLimits(1 << 20, 4, 1 << 20, 1 << 20)
                                        .apply(s),
                                32 * 1000))
                .elect(1)
                .runFor(ScriptedCluster.HEARTBEAT);
        for (int i = 0; i < 100; i++) {
            cluster.propose(1, 100).runUntilIdle();
        }
        assertThat(cachedEntryCount(cluster.raftServer(1))).isLessThan(10);
        assertThat(cachedEntryCount(cluster.raftServer(2))).isLessThan(10);

        cluster.holdMessages(m -> m instanceof AppendEntriesReply && m.from() == 3);
        for (int i = 0; i < 100; i++) {
            cluster.propose(1, 100).runUntilIdle();
        }
        assertThat(cachedEntryCount(cluster.raftServer(1))).isGreaterThan(90);
        assertThat(cachedEntryCount(cluster.raftServer(2))).isLessThan(10);
    }

    private static long cachedEntryCount(RaftServer core) {
        return core.log.lastIndex() + 1 - core.log.tail().firstIndex();
    }

    private static ServerSettings withLogCache(ServerSettings s, long bytes) {
        return new ServerSettings(
                s.memberId(),
                s.electionTimeoutNanos(),
                s.heartbeatIntervalNanos(),
                s.maxAppendBytes(),
                s.maxInflightMessages(),
                s.maxInflightBytes(),
                s.maxUncommittedBytes(),
                s.maxApplyBytes(),
                bytes);
    }

    @Test
    void follower_catches_up_after_all_in_flight_appends_are_lost() {
        ScriptedCluster cluster = ScriptedCluster.of("1:\n2:", withFlowControlLimits(1 << 16, 4, 1 << 20, 1 << 20))
                .elect(1)
                .runFor(ScriptedCluster.HEARTBEAT);
        cluster.dropMessages(AppendEntries.class::isInstance);
        for (int i = 0; i < 10; i++) {
            cluster.propose(1).runUntilIdle();
        }
        cluster.healNetwork().clearSentMessages().runFor(2 * ScriptedCluster.HEARTBEAT);
        assertThat(cluster.formatLog(2)).isEqualTo(cluster.formatLog(1)).endsWith("|");
    }

    @Test
    void replication_to_an_unreachable_peer_resumes_after_a_heartbeat() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3);
        cluster.member(1).runStep(core -> core.onUnreachable(2, cluster.now()));
        assertThat(cluster.member(1).progressOf(2).state()).isEqualTo(Progress.State.PROBE);
        cluster.runFor(2 * ScriptedCluster.HEARTBEAT);
        assertThat(cluster.member(1).progressOf(2).state()).isEqualTo(Progress.State.REPLICATE);
    }

    @Test
    void unresponsive_peer_does_not_block_commits_and_still_gets_heartbeats() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3).dropMessages(m -> m.from() == 3);
        for (int i = 0; i < 100; i++) {
            cluster.propose(1).runUntilIdle();
        }
        assertThat(cluster.raftServer(1).commitIndex()).isEqualTo(101);
        cluster.clearSentMessages().runFor(2 * ScriptedCluster.HEARTBEAT);
        assertThat(cluster.sentMessages(Heartbeat.class, 3)).hasSizeGreaterThanOrEqualTo(2);
    }

    @Test
    void entries_that_cannot_be_read_are_not_skipped() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3).isolate(3);
        for (int i = 0; i < 5; i++) {
            cluster.propose(1).runUntilIdle();
        }
        cluster.member(1).runStep(core -> core.onEntriesRead(3, 2, List.of(), cluster.now()));
        cluster.healNetwork().runFor(2 * ScriptedCluster.HEARTBEAT);
        assertThat(cluster.formatLog(3)).isEqualTo(cluster.formatLog(1));
    }

    @Test
    void in_flight_byte_count_matches_a_reference_model() {
        SplitMix random = new SplitMix(7);
        Inflights window = new Inflights(64, 1 << 20);
        ArrayList<long[]> model = new ArrayList<>();
        long index = 0;
        for (int step = 0; step < 20_000; step++) {
            long operation = random.nextBelow(20);
            if (operation == 0) {
                window.clear();
                model.clear();
            } else if (operation < 11 && !window.isFull()) {
                index += 1 + random.nextBelow(3);
                int size = (int) random.nextBelow(1000);
                window.add(index, size, step);
                model.add(new long[] {index, size});
            } else {
                long acked = index - random.nextBelow(10);
                window.releaseUpTo(acked, step);
                model.removeIf(entry -> entry[0] <= acked);
            }
            assertThat(window.count()).isEqualTo(model.size());
            assertThat(window.bytes())
                    .isEqualTo(model.stream().mapToLong(entry -> entry[1]).sum());
            assertThat(window.windowSize()).isBetween(Inflights.MIN_WINDOW, 64);
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {200_000, 50_000_000})
    void in_flight_window_grows_with_steady_latency_and_shrinks_with_queuing(long roundTrip) {
        Inflights window = new Inflights(256, 1 << 20);
        long now = 0;
        long index = 0;
        for (int round = 0; round < 100; round++) {
            long first = index + 1;
            while (!window.isFull()) {
                window.add(++index, 100, now);
            }
            now += roundTrip;
            for (long i = first; i <= index; i++) {
                window.releaseUpTo(i, now);
            }
        }
        assertThat(window.windowSize()).as("window after fast responses").isGreaterThan(100);

        for (int round = 0; round < 20; round++) {
            while (!window.isFull()) {
                window.add(++index, 100, now);
            }
            now += 10 * roundTrip;
            window.releaseUpTo(index, now);
        }
        assertThat(window.windowSize()).as("window after slow responses").isLessThan(20);
    }

    /** A single entry may exceed the limit if no other entry is uncommitted. */
    @Test
    void uncommitted_bytes_are_limited_and_released_on_commit() {
        ScriptedCluster cluster = ScriptedCluster.of("1:\n2:\n3:", withFlowControlLimits(4096, 64, 1 << 20, 1000))
                .elect(1)
                .runFor(ScriptedCluster.HEARTBEAT);
        for (int round = 0; round < 50; round++) {
            cluster.dropMessages(AppendEntriesReply.class::isInstance);
            for (int i = 0; i < 10; i++) {
                cluster.propose(1, 100);
            }
            assertThat(cluster.member(1).rejectedProposals).isEmpty();
            cluster.propose(1, 100);
            assertThat(cluster.member(1).rejectedProposals).containsValue(Refusal.OVERLOADED);
            cluster.propose(1, 0);
            assertThat(cluster.member(1).rejectedProposals)
                    .as("an empty proposal is always accepted")
                    .hasSize(1);
            cluster.member(1).rejectedProposals.clear();
            cluster.healNetwork().runFor(2 * ScriptedCluster.HEARTBEAT);
        }
        cluster.propose(1, 5000).runUntilIdle();
        assertThat(cluster.member(1).rejectedProposals).isEmpty();
        assertThat(cluster.raftServer(1).commitIndex())
                .isEqualTo(cluster.raftServer(1).lastIndex());
    }

    @Test
    void commit_releases_exactly_the_payload_bytes_and_empty_proposals_bypass_the_limit() {
        ScriptedCluster cluster = ScriptedCluster.of("1:\n2:\n3:", withFlowControlLimits(4096, 64, 1 << 20, 1000))
                .elect(1)
                .runFor(ScriptedCluster.HEARTBEAT);
        cluster.dropMessages(AppendEntriesReply.class::isInstance)
                .propose(1, 100)
                .propose(1, 200)
                .propose(1, 5000);
        assertThat(cluster.member(1).rejectedProposals).containsOnlyKeys(cluster.lastProposalSequence());
        cluster.runUntilIdle().deliverAppendAck(2, 1, 2);
        assertThat(leaderStateOfMember1(cluster).uncommittedBytes()).isEqualTo(200);
        cluster.deliverAppendAck(2, 1, 3);
        assertThat(leaderStateOfMember1(cluster).uncommittedBytes()).isZero();

        cluster.member(1).rejectedProposals.clear();
        cluster.propose(1, 5000).propose(1, 0);
        assertThat(cluster.member(1).rejectedProposals).isEmpty();
        cluster.propose(1, 1);
        assertThat(cluster.member(1).rejectedProposals).containsValue(Refusal.OVERLOADED);
    }

    @Test
    void committing_entries_of_an_earlier_term_releases_no_uncommitted_bytes() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3).dropMessages(AppendEntriesReply.class::isInstance);
        cluster.propose(1, 500).runUntilIdle().elect(2);
        long termStart = cluster.raftServer(2).lastIndex();
        cluster.propose(2, 200).runUntilIdle().deliverAppendAck(3, 2, termStart);
        assertThat(cluster.raftServer(2).commitIndex()).isEqualTo(termStart);
        assertThat(Objects.requireNonNull(cluster.raftServer(2).leadership()).uncommittedBytes())
                .isEqualTo(200);
    }

    private static Leadership leaderStateOfMember1(ScriptedCluster cluster) {
        return Objects.requireNonNull(cluster.raftServer(1).leadership());
    }

    @Test
    void acknowledgment_does_not_cause_later_in_flight_entries_to_be_resent() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3)
                .dropMessages(AppendEntriesReply.class::isInstance)
                .clearSentMessages();
        cluster.propose(1).propose(1).propose(1).deliverAppendAck(2, 1, 2);
        assertThat(cluster.member(1).progressOf(2).nextIndex()).isEqualTo(5);
        assertThat(cluster.sentMessages(AppendEntries.class, 2)).hasSize(3);
    }

    @Test
    void acknowledgment_beyond_the_leaders_log_is_ignored() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3).deliverAppendAck(2, 1, 99);
        assertThat(cluster.member(1).progressOf(2).matchIndex()).isEqualTo(1);
        assertThat(cluster.raftServer(1).followerStatuses(cluster.now())).allMatch(each -> each.matchIndex() == 1);
    }

    @Test
    void follower_gets_a_snapshot_if_lost_appends_were_compacted() {
        ScriptedCluster cluster = ScriptedCluster.of("1:\n2:\n3:", withFlowControlLimits(4096, 4, 1 << 20, 1 << 20))
                .elect(1)
                .runFor(ScriptedCluster.HEARTBEAT);
        cluster.cutLink(1, 3);
        for (int i = 0; i < 20; i++) {
            cluster.propose(1).runUntilIdle();
        }
        cluster.member(1).snapshotAndCompactLog(15);
        cluster.healNetwork().clearSentMessages().runFor(2 * ScriptedCluster.HEARTBEAT);

        assertThat(cluster.sentMessages(InstallSnapshot.class, 3)).hasSize(1);
        assertThat(cluster.sentMessages(AppendEntries.class, 3))
                .allMatch(m -> m.prev().term() > 0);
        assertThat(cluster.raftServer(3).commitIndex()).isEqualTo(21);
    }

    @Test
    void new_leader_starts_with_zero_uncommitted_bytes() {
        ScriptedCluster cluster = ScriptedCluster.of("1:\n2:\n3:", withFlowControlLimits(4096, 64, 1 << 20, 1000))
                .elect(1)
                .runFor(ScriptedCluster.HEARTBEAT);
        cluster.isolate(1).propose(1, 1000).runFor(3 * ScriptedCluster.TIMEOUT).healNetwork();
        cluster.runFor(4 * ScriptedCluster.TIMEOUT);
        long leader = cluster.leader();
        cluster.propose(leader, 900).runUntilIdle();
        assertThat(cluster.member(leader).rejectedProposals).isEmpty();
    }

    @Test
    void new_leader_starts_probing_at_the_end_of_its_log() {
        ScriptedCluster cluster = ScriptedCluster.of("1 term=1: 1" + " 1".repeat(5000) + "\n2 term=1: 1\n3 term=1: 1");
        cluster.dropMessages(AppendEntries.class::isInstance).elect(1);
        assertThat(cluster.member(1).progressOf(2).nextIndex()).isEqualTo(5002);
        assertThat(cluster.raftServer(1).lastIndex()).isEqualTo(5002);
    }

    @Test
    void apply_queue_is_limited_by_bytes_without_blocking_commits() {
        ScriptedCluster cluster = ScriptedCluster.of(
                        "1:",
                        s -> new ServerSettings(
                                s.memberId(),
                                s.electionTimeoutNanos(),
                                s.heartbeatIntervalNanos(),
                                4096,
                                16,
                                1 << 20,
                                1 << 24,
                                500,
                                1 << 20))
                .elect(1);
        cluster.member(1).applyPaused = true;
        for (int i = 0; i < 20; i++) {
            cluster.propose(1, 100).runUntilIdle();
        }
        assertThat(cluster.raftServer(1).commitIndex()).isEqualTo(21);
        assertThat(cluster.member(1).applied).hasSizeLessThan(8);

        cluster.member(1).applyPaused = false;
        cluster.runUntilIdle();
        assertThat(cluster.member(1).applied.stream().map(Entry::index).toList())
                .hasSize(21)
                .isSorted();
    }

    @Test
    void committing_several_entries_at_once_releases_only_their_payload_bytes() {
        ScriptedCluster cluster = ScriptedCluster.of(
                        "1:\n2:\n3:", Fixtures.withFlowControlLimits(4096, 16, 1 << 20, 300))
                .elect(1)
                .runFor(ScriptedCluster.HEARTBEAT);
        cluster.isolate(1)
                .propose(1, 100)
                .propose(1, 100)
                .propose(1, 100)
                .runUntilIdle()
                .deliverAppendAck(2, 1, 3);

        cluster.propose(1, 201);
        assertThat(cluster.member(1).rejectedProposals).containsOnlyKeys(cluster.lastProposalSequence());
        cluster.propose(1, 200);
        assertThat(cluster.member(1).rejectedProposals).doesNotContainKey(cluster.lastProposalSequence());
    }
}
