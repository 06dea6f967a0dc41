package io.fairlead.raft.core;

import static io.fairlead.raft.core.Given.limits;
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
    void probesOneAtATime() {
        Scene scene =
                Scene.of(2).drop(AppendEntriesReply.class::isInstance).elect(1).forget();
        scene.propose(1).propose(1).propose(1);
        assertThat(scene.sent(AppendEntries.class)).isEmpty();

        scene.elapse(3 * Scene.HEARTBEAT);
        assertThat(scene.sent(AppendEntries.class))
                .as("one probe per heartbeat response")
                .hasSameSizeAs(scene.sent(HeartbeatReply.class));
    }

    @Test
    void sendsAheadToAPeerThatFollows() {
        Scene scene = Scene.led(3).drop(AppendEntriesReply.class::isInstance).forget();
        scene.propose(1).propose(1).propose(1);
        assertThat(scene.sent(AppendEntries.class, 2)).hasSize(3);
        assertThat(scene.actor(1).progressOf(2).nextIndex()).isEqualTo(5);
    }

    @Test
    void windowIsFullByBytes() {
        Scene scene =
                Scene.of("1:\n2:", limits(500, 100, 1000, 1 << 20)).elect(1).elapse(Scene.HEARTBEAT);
        scene.drop(AppendEntriesReply.class::isInstance).forget();
        for (int i = 0; i < 10; i++) {
            scene.propose(1, 359); // The entry takes 400 bytes, including its header.
        }
        assertThat(scene.sent(AppendEntries.class)).hasSize(3);
    }

    @Test
    void batchesFormWhileTheWindowIsFull() {
        Scene scene = Scene.of("1:\n2:", limits(1 << 16, 4, 1 << 20, 1 << 20))
                .elect(1)
                .elapse(Scene.HEARTBEAT);
        scene.hold(AppendEntriesReply.class::isInstance).forget();
        for (int i = 0; i < 50; i++) {
            scene.propose(1).settle();
        }
        assertThat(scene.sent(AppendEntries.class)).hasSize(4);

        scene.heal().settle();
        assertThat(scene.sent(AppendEntries.class)).hasSizeLessThanOrEqualTo(6);
        assertThat(scene.log(2)).isEqualTo(scene.log(1)).endsWith("|");
    }

    @Test
    void slowFollowerDoesNotEvictWhatOthersNeed() {
        Scene scene = Scene.of(
                        "1:\n2:\n3:",
                        s -> withLogCache(limits(1000, 4, 1 << 20, 1 << 20).apply(s), 4000))
                .elect(1)
                .elapse(Scene.HEARTBEAT);
        scene.cut(1, 3);
        for (int i = 0; i < 200; i++) {
            scene.propose(1, 100).settle();
        }
        assertThat(inMemory(scene.core(1))).isBetween(20L, 40L);

        scene.heal().elapse(Scene.HEARTBEAT);
        assertThat(inMemory(scene.core(1)))
                .as("cached entries after all followers caught up")
                .isLessThan(20L);
        assertThat(scene.log(3)).isEqualTo(scene.log(1));
        assertThat(scene.actor(1).fedFromDisk).isNotEmpty().containsOnly(3L);
    }

    /** Simulates a bad sector in an old log segment that a follower still needs. */
    @Test
    void whatCannotBeReadIsTriedAgainOnceAndThenReplacedByASnapshot() {
        Scene scene = Scene.of(
                        "1:\n2:\n3:",
                        s -> withLogCache(limits(1000, 4, 1 << 20, 1 << 20).apply(s), 4000))
                .elect(1)
                .elapse(Scene.HEARTBEAT);
        scene.cut(1, 3);
        for (int i = 0; i < 200; i++) {
            scene.propose(1, 100).settle();
        }
        scene.actor(1).disk.subMap(40L, 60L).clear();
        scene.actor(1).input(core -> core.onSnapshotAvailable(snapshotAt(scene, 30), scene.now()));
        scene.heal().forget().elapse(10 * Scene.HEARTBEAT);

        assertThat(scene.actor(1).fedFromDisk).hasSizeLessThan(20);
        assertThat(scene.sent(InstallSnapshot.class, 3))
                .as("the snapshot must include the unreadable entries")
                .isNotEmpty()
                .allMatch(offer -> offer.snapshot().lastIncluded().index() >= 60);
        assertThat(scene.core(3).commitIndex()).isEqualTo(scene.core(1).lastIndex());
    }

    private static SnapshotMeta snapshotAt(Scene scene, long index) {
        return new SnapshotMeta(100, scene.core(1).entryId(index), scene.core(1).configuration(), 1, 0, 0);
    }

    @Test
    void onlyWhatIsNeededStaysInMemory() {
        Scene scene = Scene.of(
                        "1:\n2:\n3:",
                        s -> withLogCache(limits(1 << 20, 4, 1 << 20, 1 << 20).apply(s), 32 * 1000))
                .elect(1)
                .elapse(Scene.HEARTBEAT);
        for (int i = 0; i < 100; i++) {
            scene.propose(1, 100).settle();
        }
        assertThat(inMemory(scene.core(1))).isLessThan(10);
        assertThat(inMemory(scene.core(2))).isLessThan(10);

        scene.hold(m -> m instanceof AppendEntriesReply && m.from() == 3);
        for (int i = 0; i < 100; i++) {
            scene.propose(1, 100).settle();
        }
        assertThat(inMemory(scene.core(1))).isGreaterThan(90);
        assertThat(inMemory(scene.core(2))).isLessThan(10);
    }

    private static long inMemory(RaftServer core) {
        return core.log.lastIndex() + 1 - core.log.tail().first();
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
    void wholeWindowLost() {
        Scene scene = Scene.of("1:\n2:", limits(1 << 16, 4, 1 << 20, 1 << 20))
                .elect(1)
                .elapse(Scene.HEARTBEAT);
        scene.drop(AppendEntries.class::isInstance);
        for (int i = 0; i < 10; i++) {
            scene.propose(1).settle();
        }
        scene.heal().forget().elapse(2 * Scene.HEARTBEAT);
        assertThat(scene.log(2)).isEqualTo(scene.log(1)).endsWith("|");
    }

    @Test
    void unreachablePeerIsBackAfterAHeartbeat() {
        Scene scene = Scene.led(3);
        scene.actor(1).input(core -> core.onUnreachable(2, scene.now()));
        assertThat(scene.actor(1).progressOf(2).state()).isEqualTo(Progress.State.PROBE);
        scene.elapse(2 * Scene.HEARTBEAT);
        assertThat(scene.actor(1).progressOf(2).state()).isEqualTo(Progress.State.REPLICATE);
    }

    @Test
    void silentPeerStallsNobodyAndIsStillSpokenTo() {
        Scene scene = Scene.led(3).drop(m -> m.from() == 3);
        for (int i = 0; i < 100; i++) {
            scene.propose(1).settle();
        }
        assertThat(scene.core(1).commitIndex()).isEqualTo(101);
        scene.forget().elapse(2 * Scene.HEARTBEAT);
        assertThat(scene.sent(Heartbeat.class, 3)).hasSizeGreaterThanOrEqualTo(2);
    }

    @Test
    void entriesThatCannotBeReadAreNotSkipped() {
        Scene scene = Scene.led(3).isolate(3);
        for (int i = 0; i < 5; i++) {
            scene.propose(1).settle();
        }
        scene.actor(1).input(core -> core.onEntriesRead(3, 2, List.of(), scene.now()));
        scene.heal().elapse(2 * Scene.HEARTBEAT);
        assertThat(scene.log(3)).isEqualTo(scene.log(1));
    }

    @Test
    void bytesUnderWayAgainstCounting() {
        SplitMix random = new SplitMix(7);
        Inflights window = new Inflights(64, 1 << 20);
        ArrayList<long[]> model = new ArrayList<>();
        long index = 0;
        for (int step = 0; step < 20_000; step++) {
            long what = random.below(20);
            if (what == 0) {
                window.clear();
                model.clear();
            } else if (what < 11 && !window.isFull()) {
                index += 1 + random.below(3);
                int size = (int) random.below(1000);
                window.add(index, size, step);
                model.add(new long[] {index, size});
            } else {
                long acked = index - random.below(10);
                window.freeTo(acked, step);
                model.removeIf(entry -> entry[0] <= acked);
            }
            assertThat(window.count()).isEqualTo(model.size());
            assertThat(window.bytes())
                    .isEqualTo(model.stream().mapToLong(entry -> entry[1]).sum());
            assertThat(window.window()).isBetween(Inflights.SMALLEST_WINDOW, 64);
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {200_000, 50_000_000})
    void windowAdapts(long roundTrip) {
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
                window.freeTo(i, now);
            }
        }
        assertThat(window.window()).as("window after fast responses").isGreaterThan(100);

        for (int round = 0; round < 20; round++) {
            while (!window.isFull()) {
                window.add(++index, 100, now);
            }
            now += 10 * roundTrip;
            window.freeTo(index, now);
        }
        assertThat(window.window()).as("window after slow responses").isLessThan(20);
    }

    /** A single entry may exceed the limit if no other entry is uncommitted. */
    @Test
    void uncommittedBytesAreLimitedAndGivenBack() {
        Scene scene =
                Scene.of("1:\n2:\n3:", limits(4096, 64, 1 << 20, 1000)).elect(1).elapse(Scene.HEARTBEAT);
        for (int round = 0; round < 50; round++) {
            scene.drop(AppendEntriesReply.class::isInstance);
            for (int i = 0; i < 10; i++) {
                scene.propose(1, 100);
            }
            assertThat(scene.actor(1).refusedProposals).isEmpty();
            scene.propose(1, 100);
            assertThat(scene.actor(1).refusedProposals).containsValue(Refusal.OVERLOADED);
            scene.propose(1, 0);
            assertThat(scene.actor(1).refusedProposals)
                    .as("an empty proposal is always accepted")
                    .hasSize(1);
            scene.actor(1).refusedProposals.clear();
            scene.heal().elapse(2 * Scene.HEARTBEAT);
        }
        scene.propose(1, 5000).settle();
        assertThat(scene.actor(1).refusedProposals).isEmpty();
        assertThat(scene.core(1).commitIndex()).isEqualTo(scene.core(1).lastIndex());
    }

    @Test
    void onlyWhatIsNotCommittedCounts() {
        Scene scene =
                Scene.of("1:\n2:\n3:", limits(4096, 64, 1 << 20, 1000)).elect(1).elapse(Scene.HEARTBEAT);
        scene.drop(AppendEntriesReply.class::isInstance)
                .propose(1, 100)
                .propose(1, 200)
                .propose(1, 5000);
        assertThat(scene.actor(1).refusedProposals).containsOnlyKeys(scene.lastSequence());
        scene.settle().acknowledge(2, 1, 2);
        assertThat(leadership(scene).uncommittedBytes()).isEqualTo(200);
        scene.acknowledge(2, 1, 3);
        assertThat(leadership(scene).uncommittedBytes()).isZero();

        scene.actor(1).refusedProposals.clear();
        scene.propose(1, 5000).propose(1, 0);
        assertThat(scene.actor(1).refusedProposals).isEmpty();
        scene.propose(1, 1);
        assertThat(scene.actor(1).refusedProposals).containsValue(Refusal.OVERLOADED);
    }

    private static Leadership leadership(Scene scene) {
        return Objects.requireNonNull(scene.core(1).leadership());
    }

    @Test
    void answersLetTheOthersGoOn() {
        Scene scene = Scene.led(3).drop(AppendEntriesReply.class::isInstance).forget();
        scene.propose(1).propose(1).propose(1).acknowledge(2, 1, 2);
        assertThat(scene.actor(1).progressOf(2).nextIndex()).isEqualTo(5);
        assertThat(scene.sent(AppendEntries.class, 2)).hasSize(3);
    }

    @Test
    void answerBeyondTheLogCountsForNothing() {
        Scene scene = Scene.led(3).acknowledge(2, 1, 99);
        assertThat(scene.actor(1).progressOf(2).matchIndex()).isEqualTo(1);
        assertThat(scene.core(1).followers(scene.now())).allMatch(each -> each.matchIndex() == 1);
    }

    @Test
    void lostWindowBehindTheLogsStartBringsASnapshot() {
        Scene scene = Scene.of("1:\n2:\n3:", limits(4096, 4, 1 << 20, 1 << 20))
                .elect(1)
                .elapse(Scene.HEARTBEAT);
        scene.cut(1, 3);
        for (int i = 0; i < 20; i++) {
            scene.propose(1).settle();
        }
        scene.actor(1).compact(15);
        scene.heal().forget().elapse(2 * Scene.HEARTBEAT);

        assertThat(scene.sent(InstallSnapshot.class, 3)).hasSize(1);
        assertThat(scene.sent(AppendEntries.class, 3)).allMatch(m -> m.prev().term() > 0);
        assertThat(scene.core(3).commitIndex()).isEqualTo(21);
    }

    @Test
    void newLeadershipStartsFromZero() {
        Scene scene =
                Scene.of("1:\n2:\n3:", limits(4096, 64, 1 << 20, 1000)).elect(1).elapse(Scene.HEARTBEAT);
        scene.isolate(1).propose(1, 1000).elapse(3 * Scene.E).heal();
        scene.elapse(4 * Scene.E);
        long leader = scene.leader();
        scene.propose(leader, 900).settle();
        assertThat(scene.actor(leader).refusedProposals).isEmpty();
    }

    @Test
    void newLeaderDoesNotScanItsLog() {
        Scene scene = Scene.of("1 term=1: 1" + " 1".repeat(5000) + "\n2 term=1: 1\n3 term=1: 1");
        scene.drop(AppendEntries.class::isInstance).elect(1);
        assertThat(scene.actor(1).progressOf(2).nextIndex()).isEqualTo(5002);
        assertThat(scene.core(1).lastIndex()).isEqualTo(5002);
    }

    @Test
    void handOutsAreLimitedByBytes() {
        Scene scene = Scene.of(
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
        scene.actor(1).applyHeld = true;
        for (int i = 0; i < 20; i++) {
            scene.propose(1, 100).settle();
        }
        assertThat(scene.core(1).commitIndex()).isEqualTo(21);
        assertThat(scene.actor(1).applied).hasSizeLessThan(8);

        scene.actor(1).applyHeld = false;
        scene.settle();
        assertThat(scene.actor(1).applied.stream().map(Entry::index).toList())
                .hasSize(21)
                .isSorted();
    }

    @Test
    void what_waits_for_commitment_is_counted_by_payload_however_many_entries_commit_at_once() {
        Scene scene = Scene.of("1:\n2:\n3:", Given.limits(4096, 16, 1 << 20, 300))
                .elect(1)
                .elapse(Scene.HEARTBEAT);
        scene.isolate(1)
                .propose(1, 100)
                .propose(1, 100)
                .propose(1, 100)
                .settle()
                .acknowledge(2, 1, 3);

        scene.propose(1, 201);
        assertThat(scene.actor(1).refusedProposals).containsOnlyKeys(scene.lastSequence());
        scene.propose(1, 200);
        assertThat(scene.actor(1).refusedProposals).doesNotContainKey(scene.lastSequence());
    }
}
