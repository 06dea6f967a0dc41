package io.fairlead.raft.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.RaftConfig;
import io.fairlead.raft.core.CacheBudget;
import io.fairlead.raft.message.AppendEntriesReply;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.EntryKind;
import io.fairlead.raft.message.RepairState;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The groups of a node share one budget for log entries. */
class LogMemoryTest {
    private static final int MIB = 1 << 20;

    private final RaftConfig config =
            RaftConfig.builder().logMemoryBytes(8 * MIB).build();

    @Test
    void group_may_use_free_memory_until_another_needs_its_share() {
        LogMemory memory = new LogMemory(config, () -> 4);
        CacheBudget busy = memory.newGroupBudget();
        CacheBudget other = memory.newGroupBudget();
        assertThat(busy.excessOf(8 * MIB)).isZero();
        busy.recordUsage(8 * MIB);

        assertThat(other.excessOf(3 * MIB)).isEqualTo(MIB);
        other.recordUsage(2 * MIB);
        assertThat(busy.excessOf(8 * MIB)).isEqualTo(2 * MIB);
        other.recordUsage(0);
        assertThat(busy.excessOf(8 * MIB)).isZero();
    }

    @Test
    void default_budget_includes_a_configured_cache() {
        assertThat(RaftConfig.builder().logCacheBytes(1L << 50).build().logMemoryBytes())
                .isEqualTo(1L << 50);
    }

    @Test
    void groups_share_one_catch_up_window_for_each_follower() {
        VirtualWorker worker = new VirtualWorker();
        CatchUpReads reads = new CatchUpReads(config, () -> worker);
        List<Entry> entries = List.of(Entry.proposal(EntryKind.COMMAND, 1, 1, ByteBuffer.allocate(MIB))
                .stamp(1, 9));
        List<Long> sent = new ArrayList<>();
        for (long group : new long[] {1, 2, 3, 4, 5}) {
            reads.submit(
                    group == 5 ? 3 : 2,
                    new CatchUpReads.Read(group, () -> entries, (read, notSent) -> sent.add(group)));
        }
        worker.advanceTime(0);
        assertThat(sent).containsExactly(1L, 2L, 5L);

        reads.onReply(2, new AppendEntriesReply(2, 1, 1, true, 9, EntryId.ZERO, 0, 0, 0, RepairState.INTACT.toWire()));
        worker.advanceTime(0);
        assertThat(sent).containsExactly(1L, 2L, 5L, 3L);
        worker.advanceTime(config.electionTimeout().multipliedBy(8).toNanos());
        assertThat(sent).as("lost entries free the window").endsWith(4L);

        for (long group : new long[] {6, 7}) {
            reads.submit(2, new CatchUpReads.Read(group, () -> entries, (read, notSent) -> sent.add(group)));
        }
        reads.onUnreachable(2);
        worker.advanceTime(0);
        assertThat(sent).endsWith(6L, 7L);
    }

    @ParameterizedTest
    @ValueSource(strings = {SteppedNode.APPLIER, SteppedNode.LOG_WRITER, SteppedNode.LOOP})
    void stalled_follower_catches_up_from_disk(String worker) {
        SteppedCluster cluster = SteppedCluster.startThreeMembers(
                settings -> settings.logMemoryBytes(1_000).maxInflightBytes(500).maxAppendBytes(200));
        cluster.node(3).pauseWorker(worker);
        for (int value = 1; value < 200; value += 5) {
            cluster.writeValues(1, value, value + 4);
        }
        cluster.node(3).resumeWorker(worker);
        cluster.awaitConvergence();

        assertThat(cluster.node(3).appliedValues())
                .isEqualTo(LongStream.rangeClosed(1, 200).boxed().toList());
    }
}
