package io.fairlead.kv;

import static io.fairlead.kv.TestStore.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KvCommand.Kind;
import io.fairlead.kv.KvCommand.Origin;
import io.fairlead.kv.proto.AlarmRequest;
import io.fairlead.kv.proto.CompactionRequest;
import io.fairlead.kv.proto.Event;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.space.Retention;
import io.fairlead.raft.spi.Command;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the oldest revision that the store retains, and the newest one that it discards. */
class RetentionBoundaryTest {
    private static final int LATEST = 24;

    @ParameterizedTest
    @ValueSource(ints = {1, 5})
    void compaction_preserves_all_reads_from_exactly_the_compacted_revision(int stride, @TempDir Path directory) {
        try (TestStore member = openWithHistory(directory)) {
            KvStore store = member.store();
            List<List<Object>> before = LongStream.rangeClosed(0, LATEST)
                    .mapToObj(revision -> readThroughEveryApi(member, revision))
                    .toList();
            for (int compacted = 2; compacted <= LATEST; compacted += stride) {
                long time = store.timeOf(compacted);
                compactAndAwaitDeletion(member, compacted);

                assertThat(readThroughEveryApi(member, compacted - 1L)).containsOnly(KvError.COMPACTED);
                for (int revision = compacted; revision <= LATEST; revision++) {
                    assertThat(readThroughEveryApi(member, revision))
                            .as("revision %d, compacted at %d", revision, compacted)
                            .isEqualTo(before.get(revision))
                            .doesNotHaveAnyElementsOfTypes(KvError.class);
                }
                assertThat(readThroughEveryApi(member, LATEST + 1)).containsOnly(KvError.FUTURE_REVISION);
                assertThat(store.hashKv(compacted - 1L).error()).isEqualTo(KvError.COMPACTED);
                assertThat(store.hashKv(compacted).isError()).isFalse();
                assertThat(store.timeOf(compacted)).isPositive().isEqualTo(time);
                assertThat(member.compact(compacted).error()).isEqualTo(KvError.COMPACTED);
                assertThat(member.compact(LATEST + 1).error()).isEqualTo(KvError.FUTURE_REVISION);
            }
        }
    }

    @Test
    void events_at_the_compacted_revision_lose_only_their_previous_values(@TempDir Path directory) {
        try (TestStore member = openWithHistory(directory)) {
            for (long compacted = 2; compacted <= LATEST; compacted++) {
                List<Event> expected = new ArrayList<>();
                for (Event event : readEvents(member, compacted)) {
                    expected.add(
                            event.getKv().getModRevision() == compacted
                                    ? event.toBuilder().clearPrevKv().build()
                                    : event);
                }
                compactAndAwaitDeletion(member, compacted);

                assertThat(readEvents(member, compacted)).isNotEmpty().isEqualTo(expected);
                assertThat(member.store()
                                .changes(KeyRange.all(), compacted - 1, false, event -> {})
                                .error())
                        .isEqualTo(KvError.COMPACTED);
            }
        }
    }

    @Test
    void backup_restores_exactly_the_revisions_from_compacted_to_latest(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("backup");
        long compacted = 12;
        try (TestStore member = openWithHistory(directory.resolve("source"))) {
            member.compact(compacted);
            try (KvBackup backup = member.store().backup(List.of(), 4096);
                    OutputStream out = Files.newOutputStream(file)) {
                backup.writeTo(out);
            }
            assertThat(KvRestore.verify(file)).isEqualTo(new KvRestore.Content(compacted, LATEST));
            for (long revision : new long[] {compacted, LATEST}) {
                Path target = directory.resolve("restored-" + revision);
                KvRestore.restore(file, new KvRestore.Terms(revision, 0, true), target);
                try (TestStore restored = new TestStore(target)) {
                    assertThat(restored.store().currentRevision()).isEqualTo(revision);
                    assertThat(restored.range(allKeysRequestAt(0)).getKvsList())
                            .isEqualTo(member.range(allKeysRequestAt(revision)).getKvsList());
                    assertThat(readEvents(restored, compacted))
                            .isEqualTo(readEvents(member, compacted).stream()
                                    .filter(event -> event.getKv().getModRevision() <= revision)
                                    .toList());
                }
            }
        }
        for (long revision : new long[] {compacted - 1, LATEST + 1}) {
            assertThatThrownBy(() -> KvRestore.restore(
                            file, new KvRestore.Terms(revision, 0, true), directory.resolve("rejected-" + revision)))
                    .hasMessageContaining("does not contain revision " + revision);
        }
    }

    @Test
    void compaction_sees_earlier_compactions_and_writes_of_its_batch(@TempDir Path directory) {
        try (TestStore member = openWithHistory(directory)) {
            List<Command> batch = new ArrayList<>();
            batch.add(member.nextCommand(
                    Kind.PUT, PutRequest.newBuilder().setKey(bytes("a")).build()));
            for (long revision : new long[] {10, 9, 10, LATEST + 2, LATEST + 1, LATEST}) {
                batch.add(member.nextCommand(
                        Kind.COMPACTION,
                        CompactionRequest.newBuilder().setRevision(revision).build()));
            }

            assertThat(member.applyAll(batch))
                    .map(result -> result.isError() ? result.error().name() : "ok")
                    .containsExactly("ok", "ok", "COMPACTED", "COMPACTED", "FUTURE_REVISION", "ok", "COMPACTED");
            assertThat(member.store().compactedRevision()).isEqualTo(LATEST + 1);
        }
    }

    /** Revision 12 deletes a key. */
    @ParameterizedTest
    @ValueSource(longs = {11, 12, 13})
    void backup_during_an_unfinished_compaction_has_all_retained_events(long compacted, @TempDir Path directory)
            throws IOException {
        Path file = directory.resolve("backup");
        try (TestStore member = openWithHistory(directory.resolve("source"), Duration.ofHours(1))) {
            member.compact(compacted);
            try (KvBackup backup = member.store().backup(List.of(), 4096);
                    OutputStream out = Files.newOutputStream(file)) {
                backup.writeTo(out);
            }
            assertThat(member.store().compacted(compacted)).isNotDone();

            KvRestore.restore(file, new KvRestore.Terms(LATEST, 0, true), directory.resolve("restored"));

            try (TestStore restored = new TestStore(directory.resolve("restored"))) {
                assertThat(readEvents(restored, compacted)).isEqualTo(readEvents(member, compacted));
                assertThat(readThroughEveryApi(restored, compacted)).isEqualTo(readThroughEveryApi(member, compacted));
            }
        }
    }

    @Test
    void revision_retention_keeps_exactly_the_configured_count() {
        Retention retention = Retention.ofRevisions(10);
        assertThat(retention.sampleAndChooseCompactionRevision(0, 9)).isZero();
        assertThat(retention.sampleAndChooseCompactionRevision(0, 10)).isZero();
        assertThat(retention.sampleAndChooseCompactionRevision(0, 11)).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, -5, Long.MAX_VALUE - 5})
    void time_retention_compacts_only_revisions_that_have_reached_the_full_age(long startNanos) {
        long age = Duration.ofHours(3).toNanos();
        long hour = Duration.ofHours(1).toNanos();
        Retention retention = Retention.ofTime(Duration.ofNanos(age));
        assertThat(retention.sampleAndChooseCompactionRevision(startNanos, 10)).isZero();
        assertThat(retention.sampleAndChooseCompactionRevision(startNanos + 1, 11))
                .isZero();
        assertThat(retention.sampleAndChooseCompactionRevision(startNanos + hour, 20))
                .isZero();
        assertThat(retention.sampleAndChooseCompactionRevision(startNanos + hour + 1, 21))
                .isZero();
        assertThat(retention.sampleAndChooseCompactionRevision(startNanos + age - 1, 30))
                .isZero();
        assertThat(retention.sampleAndChooseCompactionRevision(startNanos + age, 31))
                .isEqualTo(10);
        assertThat(retention.sampleAndChooseCompactionRevision(startNanos + age + hour - 1, 40))
                .isZero();
        assertThat(retention.sampleAndChooseCompactionRevision(startNanos + age + hour, 41))
                .isEqualTo(20);
    }

    /** Opens a store in which every revision overwrites one key, and puts or deletes another. */
    private static TestStore openWithHistory(Path directory) {
        return openWithHistory(directory, Duration.ofMillis(1));
    }

    private static TestStore openWithHistory(Path directory, Duration compactionPause) {
        TestStore member = new TestStore(directory, KvOptions.defaults().withCompaction(2, compactionPause));
        for (long revision = 2; revision <= LATEST; revision++) {
            TxnRequest.Builder txn = TxnRequest.newBuilder();
            txn.addSuccessBuilder().getRequestPutBuilder().setKey(bytes("a")).setValue(bytes("v" + revision));
            ByteString key = bytes("b" + revision % 3);
            if (revision % 4 == 0) {
                txn.addSuccessBuilder().getRequestDeleteRangeBuilder().setKey(key);
            } else {
                txn.addSuccessBuilder().getRequestPutBuilder().setKey(key).setValue(bytes("v".repeat(1025)));
            }
            long index = member.nextCommand(Kind.TXN, txn.build()).index();
            Origin origin = new Origin(0, revision * 600, "", 0);
            member.applyAll(List.of(new Command(index, 1, KvCommand.encode(Kind.TXN, origin, txn.build()), true)));
        }
        return member;
    }

    private static void compactAndAwaitDeletion(TestStore member, long revision) {
        assertThat(member.compact(revision).isError()).isFalse();
        member.store().compacted(revision).join();
        // The current view still has the deleted versions, so publish a new one.
        member.apply(Kind.ALARM, AlarmRequest.getDefaultInstance());
    }

    /** Returns the response or the error of each way to read a revision. */
    private static List<Object> readThroughEveryApi(TestStore member, long revision) {
        KvStore store = member.store();
        RangeRequest range = allKeysRequestAt(revision).build();
        TxnRequest txn = TxnRequest.newBuilder()
                .addSuccess(RequestOp.newBuilder().setRequestRange(range))
                .build();
        List<Object> outcomes = new ArrayList<>();
        for (KvResult result : List.of(
                store.range(range),
                store.range(allKeysRequestAt(revision).clearRangeEnd().build()),
                store.range(allKeysRequestAt(revision).setCountOnly(true).build()),
                store.page(range, 1 << 20),
                store.scan(KeyRange.all(), revision, outcomes::add),
                store.txn(txn),
                member.apply(Kind.TXN, txn))) {
            outcomes.add(result.isError() ? result.error() : ByteString.copyFrom(result.body()));
        }
        try (KvParts parts = store.range(range, 1 << 20, () -> false)) {
            outcomes.add(parts.isError() ? parts.error() : ByteString.copyFrom(parts.next()));
        }
        return outcomes;
    }

    private static List<Event> readEvents(TestStore member, long from) {
        List<Event> events = new ArrayList<>();
        assertThat(member.store()
                        .changes(KeyRange.all(), from, true, events::add)
                        .isError())
                .isFalse();
        return events;
    }

    private static RangeRequest.Builder allKeysRequestAt(long revision) {
        return RangeRequest.newBuilder()
                .setKey(bytes("a"))
                .setRangeEnd(bytes("z"))
                .setRevision(revision);
    }
}
