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
    private final Scene scene =
            Scene.led(3).isolate(3).propose(1).propose(1).propose(1).settle().forget();

    private final Progress progress = scene.actor(1).progressOf(3);

    private void read(long from, List<Entry> entries) {
        scene.actor(1).input(core -> core.onEntriesRead(3, from, entries, scene.now()));
    }

    private List<Entry> entries(long from, long to) {
        return List.copyOf(scene.actor(1).disk.subMap(from, true, to, true).values());
    }

    private void waitsFrom(long next) {
        progress.becomeProbe();
        progress.lost(next - 1);
        progress.reading = true;
    }

    @Test
    void they_are_sent_if_the_follower_still_wants_them() {
        waitsFrom(2);
        read(2, entries(2, 3));
        assertThat(scene.sent(AppendEntries.class, 3))
                .singleElement()
                .satisfies(message -> assertThat(message.entries()).isEqualTo(entries(2, 3)));
    }

    @Test
    void they_are_not_sent_if_nobody_asked_or_others_are_wanted_by_now() {
        read(2, entries(2, 3));
        assertThat(scene.sent(AppendEntries.class, 3)).isEmpty();

        waitsFrom(3);
        read(2, entries(2, 3));
        assertThat(scene.sent(AppendEntries.class, 3))
                .allSatisfy(message -> assertThat(message.prev().index()).isEqualTo(2));
    }

    /** During the disk read, the leader is deposed, its entries are overwritten (§5.3), and it is elected again. */
    @Test
    void they_are_not_sent_if_others_stand_there_by_now() {
        scene.heal().isolate(1).propose(1).settle();
        List<Entry> overwritten = entries(5, 5);
        scene.elect(2).heal().elapse(Scene.E).elect(1).elapse(Scene.HEARTBEAT).forget();
        assertThat(scene.log(1)).isEqualTo("1 1 1 1 2 3 |");

        Progress now = scene.actor(1).progressOf(3);
        now.lost(4);
        now.reading = true;
        read(5, overwritten);
        assertThat(scene.sent(AppendEntries.class, 3))
                .allSatisfy(message -> assertThat(message.entries()).doesNotContainAnyElementsOf(overwritten));
    }

    /** The consistency check needs the term of the preceding entry (§5.3). */
    @Test
    void they_are_not_sent_if_what_stands_before_them_is_gone() {
        List<Entry> read = entries(2, 4);
        waitsFrom(2);
        scene.actor(1).compact(3);
        read(2, read);
        assertThat(scene.sent(AppendEntries.class, 3)).isEmpty();
    }

    @Test
    void they_are_not_sent_to_one_who_takes_in_a_snapshot_by_now_or_has_left() {
        waitsFrom(2);
        progress.becomeSnapshot(4, scene.now());
        read(2, entries(2, 3));
        assertThat(scene.sent(AppendEntries.class, 3)).isEmpty();

        scene.actor(1).input(core -> core.onEntriesRead(9, 2, entries(2, 3), scene.now()));
        assertThat(scene.role(1)).isEqualTo("LEADER");
    }

    /** Without the pause, a failing disk would be read again in every step. */
    @Test
    void if_there_are_none_nothing_more_is_read_before_the_follower_has_answered() {
        progress.becomeReplicate();
        progress.reading = true;
        read(progress.nextIndex(), List.of());
        assertThat(progress.state()).isEqualTo(Progress.State.PROBE);
        assertThat(progress.maySend()).isFalse();
    }

    /** A single empty read may only mean that the log was compacted at that time. */
    @Test
    void if_there_are_none_twice_the_follower_needs_a_snapshot() {
        scene.heal();
        waitsFrom(2);
        read(2, List.of());
        assertThat(progress.unreadable).isZero();
        assertThat(progress.maySend()).as("before the follower responds").isFalse();

        progress.reading = true;
        read(2, List.of());
        assertThat(progress.unreadable).isEqualTo(2);
        scene.elapse(4 * Scene.HEARTBEAT);
        assertThat(scene.sent(InstallSnapshot.class, 3)).isNotEmpty();
    }
}
