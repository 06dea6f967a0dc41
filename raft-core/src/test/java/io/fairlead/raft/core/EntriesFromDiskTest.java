package io.fairlead.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.message.AppendEntries;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.InstallSnapshot;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests how a leader handles entries that it has read from disk for a lagging follower. */
class EntriesFromDiskTest {
    /** Member 3 is missing entries 2 to 4. */
    private final ScriptedCluster cluster = ScriptedCluster.withLeader(3)
            .isolate(3)
            .propose(1)
            .propose(1)
            .propose(1)
            .runUntilIdle()
            .clearSentMessages();

    private final Progress progress = cluster.member(1).progressOf(3);

    private void completeDiskRead(long from, List<Entry> entries) {
        cluster.member(1).runStep(core -> core.onEntriesRead(3, from, entries, cluster.now()));
    }

    private List<Entry> entriesOnDisk(long from, long to) {
        return List.copyOf(cluster.member(1).disk.subMap(from, true, to, true).values());
    }

    private void markDiskReadPendingAt(long next) {
        progress.becomeProbe();
        progress.onEntriesLost(next - 1);
        progress.diskReadPending = true;
    }

    @Test
    void entries_read_from_disk_are_sent_if_the_follower_still_needs_them() {
        markDiskReadPendingAt(2);
        completeDiskRead(2, entriesOnDisk(2, 3));
        assertThat(cluster.sentMessages(AppendEntries.class, 3))
                .singleElement()
                .satisfies(message -> assertThat(message.entries()).isEqualTo(entriesOnDisk(2, 3)));
    }

    @Test
    void unrequested_or_outdated_disk_read_is_not_sent() {
        completeDiskRead(2, entriesOnDisk(2, 3));
        assertThat(cluster.sentMessages(AppendEntries.class, 3)).isEmpty();

        markDiskReadPendingAt(3);
        completeDiskRead(2, entriesOnDisk(2, 3));
        assertThat(cluster.sentMessages(AppendEntries.class, 3))
                .allSatisfy(message -> assertThat(message.prev().index()).isEqualTo(2));
    }

    /** During the disk read, the leader is deposed, its entries are overwritten (§5.3), and it is elected again. */
    @Test
    void entries_overwritten_during_a_disk_read_are_not_sent() {
        cluster.healNetwork().isolate(1).propose(1).runUntilIdle();
        List<Entry> overwritten = entriesOnDisk(5, 5);
        cluster.elect(2)
                .healNetwork()
                .runFor(ScriptedCluster.TIMEOUT)
                .elect(1)
                .runFor(ScriptedCluster.HEARTBEAT)
                .clearSentMessages();
        assertThat(cluster.formatLog(1)).isEqualTo("1 1 1 1 2 3 |");

        Progress newProgress = cluster.member(1).progressOf(3);
        newProgress.onEntriesLost(4);
        newProgress.diskReadPending = true;
        completeDiskRead(5, overwritten);
        assertThat(cluster.sentMessages(AppendEntries.class, 3))
                .allSatisfy(message -> assertThat(message.entries()).doesNotContainAnyElementsOf(overwritten));
    }

    /** The consistency check needs the term of the preceding entry (§5.3). */
    @Test
    void entries_read_from_disk_are_not_sent_if_the_preceding_entry_was_compacted() {
        List<Entry> read = entriesOnDisk(2, 4);
        markDiskReadPendingAt(2);
        cluster.member(1).snapshotAndCompactLog(3);
        completeDiskRead(2, read);
        assertThat(cluster.sentMessages(AppendEntries.class, 3)).isEmpty();
    }

    @Test
    void entries_read_from_disk_are_not_sent_during_a_snapshot_or_to_an_unknown_peer() {
        markDiskReadPendingAt(2);
        progress.becomeSnapshot(4, cluster.now());
        completeDiskRead(2, entriesOnDisk(2, 3));
        assertThat(cluster.sentMessages(AppendEntries.class, 3)).isEmpty();

        cluster.member(1).runStep(core -> core.onEntriesRead(9, 2, entriesOnDisk(2, 3), cluster.now()));
        assertThat(cluster.role(1)).isEqualTo("LEADER");
    }

    /** If replication did not pause after an empty read, a failing disk would be read again in every step. */
    @Test
    void empty_disk_read_pauses_replication_until_the_follower_responds() {
        progress.becomeReplicate();
        progress.diskReadPending = true;
        completeDiskRead(progress.nextIndex(), List.of());
        assertThat(progress.state()).isEqualTo(Progress.State.PROBE);
        assertThat(progress.canSendAppend()).isFalse();
    }

    /** A single empty read may only mean that the log was compacted at that time. */
    @Test
    void second_empty_disk_read_makes_the_leader_send_a_snapshot() {
        cluster.healNetwork();
        markDiskReadPendingAt(2);
        completeDiskRead(2, List.of());
        assertThat(progress.unreadableIndex).isZero();
        assertThat(progress.canSendAppend()).as("before the follower responds").isFalse();

        progress.diskReadPending = true;
        completeDiskRead(2, List.of());
        assertThat(progress.unreadableIndex).isEqualTo(2);
        cluster.runFor(4 * ScriptedCluster.HEARTBEAT);
        assertThat(cluster.sentMessages(InstallSnapshot.class, 3)).isNotEmpty();
    }
}
