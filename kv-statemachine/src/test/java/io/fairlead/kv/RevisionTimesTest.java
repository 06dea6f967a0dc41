package io.fairlead.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.kv.proto.CompactionRequest;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.raft.spi.Command;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the mapping between revisions and wall-clock times, which point-in-time reads use. */
class RevisionTimesTest {
    private static final long NOON = 1_700_000_000_000L;

    @TempDir
    Path directory;

    private TestStore store;
    private long index;

    @BeforeEach
    void open() {
        store = new TestStore(directory);
    }

    @AfterEach
    void close() {
        store.close();
    }

    /** Writes a key with the given timestamp, and returns the new revision. */
    private long putAtTime(String key, long clockMillis) {
        PutRequest request =
                PutRequest.newBuilder().setKey(TestStore.bytes(key)).build();
        KvCommand.Origin origin = new KvCommand.Origin(0, clockMillis, "", 0);
        store.stateMachine()
                .apply(new Command(++index, 1, KvCommand.encode(KvCommand.Kind.PUT, origin, request), true));
        return store.store().currentRevision();
    }

    @Test
    void lookup_by_time_returns_the_newest_revision_at_that_time() {
        long first = putAtTime("a", NOON);
        long second = putAtTime("b", NOON + 60_000);
        long third = putAtTime("c", NOON + 120_000);

        assertThat(store.store().revisionAt(NOON - 1)).isLessThan(first);
        assertThat(store.store().revisionAt(NOON)).isEqualTo(first);
        assertThat(store.store().revisionAt(NOON + 59_999)).isEqualTo(first);
        assertThat(store.store().revisionAt(NOON + 60_000)).isEqualTo(second);
        assertThat(store.store().revisionAt(NOON + 86_400_000)).isEqualTo(third);
    }

    @Test
    void each_write_in_a_batch_gets_its_own_time() {
        long first = putAtTime("a", NOON);
        List<Command> batch = new ArrayList<>();
        for (int minute = 1; minute <= 3; minute++) {
            // A put with an unknown lease fails, so its time belongs to no revision.
            batch.add(putCommand(99, NOON + minute * 60_000L - 30_000));
            batch.add(putCommand(0, NOON + minute * 60_000L));
        }

        store.applyAll(batch);

        for (int minute = 1; minute <= 3; minute++) {
            long time = NOON + minute * 60_000L;
            assertThat(store.store().timeOf(first + minute)).isEqualTo(time);
            assertThat(store.store().revisionAt(time)).isEqualTo(first + minute);
            assertThat(store.store().revisionAt(time - 1)).isEqualTo(first + minute - 1);
        }
    }

    private Command putCommand(long lease, long clockMillis) {
        PutRequest request = PutRequest.newBuilder()
                .setKey(TestStore.bytes("a"))
                .setLease(lease)
                .build();
        KvCommand.Origin origin = new KvCommand.Origin(0, clockMillis, "", 0);
        return new Command(++index, 1, KvCommand.encode(KvCommand.Kind.PUT, origin, request), true);
    }

    @Test
    void revision_timestamps_have_a_resolution_of_one_second() {
        long first = putAtTime("a", NOON);
        long sameSecond = putAtTime("b", NOON + 700);
        long later = putAtTime("c", NOON + 5_000);

        assertThat(store.store().timeOf(first)).isEqualTo(NOON);
        assertThat(store.store().timeOf(sameSecond)).isEqualTo(NOON);
        assertThat(store.store().timeOf(later)).isEqualTo(NOON + 5_000);
    }

    @Test
    void slightly_slow_clock_does_not_move_revision_times_backwards() {
        putAtTime("a", NOON);
        long fromSlowClock = putAtTime("b", NOON - 3_000);

        assertThat(store.store().revisionAt(NOON)).isEqualTo(fromSlowClock);
    }

    @Test
    void revision_times_recover_after_a_clock_was_a_year_ahead() {
        putAtTime("a", NOON + TimeUnit.DAYS.toMillis(365));
        long afterCorrection = putAtTime("b", NOON);
        putAtTime("c", NOON + 60_000);

        assertThat(store.store().timeOf(afterCorrection)).isEqualTo(NOON);
        assertThat(store.store().revisionAt(NOON + 30_000)).isEqualTo(afterCorrection);
    }

    @Test
    void revision_times_survive_a_restart_and_are_removed_by_compaction() throws Exception {
        for (int i = 0; i < 10; i++) {
            putAtTime("a", NOON + i * 10_000L);
        }
        long newest = store.store().currentRevision();
        CompactionRequest request =
                CompactionRequest.newBuilder().setRevision(newest - 2).build();
        store.stateMachine()
                .apply(new Command(
                        ++index, 1, KvCommand.encode(KvCommand.Kind.COMPACTION, KvCommand.Origin.NONE, request), true));
        store.store().compacted(newest - 2).get(60, TimeUnit.SECONDS);
        store.reopen();

        assertThat(store.store().timeOf(newest - 2)).isEqualTo(NOON + 70_000);
        assertThat(store.store().timeOf(newest - 3)).isEqualTo(0);
        assertThat(store.store().revisionAt(NOON + 80_000)).isEqualTo(newest - 1);
    }
}
