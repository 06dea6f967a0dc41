package io.fairlead.kv;

import static io.fairlead.kv.TestStore.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.fairlead.kv.apply.LeaseExecutor;
import io.fairlead.kv.apply.StoreWriter;
import io.fairlead.kv.proto.Compare;
import io.fairlead.kv.proto.DeleteRangeRequest;
import io.fairlead.kv.proto.DeleteRangeResponse;
import io.fairlead.kv.proto.LeaseGrantRequest;
import io.fairlead.kv.proto.LeaseRevokeRequest;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RangeResponse;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.rocks.Directories;
import io.fairlead.kv.rocks.KvDatabase;
import io.fairlead.raft.spi.Command;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests commands and reads that touch more data than fits in the heap. */
@Tag("extended")
class LargeCommandsTest {
    private static final int LARGE_VALUE_BYTES = 1_500_000;
    private static final int KEYS = 30_000;

    @TempDir
    Path directory;

    private static KvOptions smallOptions() {
        return new KvOptions(8 << 20, 1 << 20, 1 << 20, 1000, 1);
    }

    private static DeleteRangeRequest.Builder deletePrefixRequest(String prefix) {
        return DeleteRangeRequest.newBuilder()
                .setKey(bytes(prefix))
                .setRangeEnd(ByteString.copyFrom(
                        KeyRange.ofPrefix(bytes(prefix).toByteArray()).to()));
    }

    private static RequestOp toRequestOp(PutRequest.Builder put) {
        return RequestOp.newBuilder().setRequestPut(put).build();
    }

    private static RequestOp toRequestOp(DeleteRangeRequest.Builder delete) {
        return RequestOp.newBuilder().setRequestDeleteRange(delete).build();
    }

    private static RequestOp toRequestOp(RangeRequest.Builder range) {
        return RequestOp.newBuilder().setRequestRange(range).build();
    }

    @Test
    @Tag("exhaustive")
    void commands_on_more_data_than_the_heap_do_not_run_out_of_memory() throws IOException, InterruptedException {
        Process child = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx96m",
                        "-XX:+ExitOnOutOfMemoryError",
                        "-cp",
                        System.getProperty("java.class.path"),
                        SmallHeapProcess.class.getName(),
                        directory.toString())
                .redirectErrorStream(true)
                .start();
        String output = new String(child.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(child.waitFor()).as(output).isZero();
    }

    /** A child process that applies commands to more data than fits in its heap, and exits with status 0 on success. */
    static final class SmallHeapProcess {
        private static final int LARGE_KEYS = 70;
        private static final int SMALL_KEYS = 200_000;

        private SmallHeapProcess() {}

        public static void main(String[] arguments) {
            try (TestStore store = new TestStore(Path.of(arguments[0]), smallOptions())) {
                for (int i = 0; i < LARGE_KEYS; i++) {
                    store.put(PutRequest.newBuilder()
                            .setKey(bytes("large/" + i))
                            .setValue(ByteString.copyFrom(new byte[LARGE_VALUE_BYTES])));
                }
                readAllLargeValues(store);
                rewriteAndDeleteLargeValues(store);
                writeAndDeleteManySmallKeys(store);
            }
            System.exit(0);
        }

        private static void readAllLargeValues(TestStore store) {
            RangeRequest.Builder all =
                    RangeRequest.newBuilder().setKey(bytes("large/")).setRangeEnd(bytes("large0"));
            TxnRequest.Builder txn =
                    TxnRequest.newBuilder().addSuccess(toRequestOp(all)).addSuccess(toRequestOp(all));
            haltIfFalse(store.store().txn(txn.build()).error() == KvError.RESPONSE_TOO_LARGE);
            RangeRequest.Builder newest =
                    all.clone().setSortTarget(RangeRequest.SortTarget.MOD).setSortOrder(RangeRequest.SortOrder.DESCEND);
            haltIfFalse(store.range(newest.clone().setLimit(1)).getCount() == LARGE_KEYS);
            haltIfFalse(countBytes(store.store().range(all.build(), 1 << 17, () -> false))
                    > (long) LARGE_KEYS * LARGE_VALUE_BYTES);
            haltIfFalse(countBytes(store.store().range(newest.build(), 1 << 17, () -> false))
                    > (long) LARGE_KEYS * LARGE_VALUE_BYTES);
        }

        private static void rewriteAndDeleteLargeValues(TestStore store) {
            TxnRequest.Builder again = TxnRequest.newBuilder();
            for (int i = 0; i < LARGE_KEYS; i++) {
                again.addSuccess(toRequestOp(PutRequest.newBuilder()
                        .setKey(bytes("large/" + i))
                        .setIgnoreValue(true)
                        .setPrevKv(true)));
            }
            KvResult result = store.apply(KvCommand.Kind.TXN, again.build());
            haltIfFalse(result.error() == KvError.DONE_RESPONSE_TOO_LARGE);
            DeleteRangeRequest delete =
                    deletePrefixRequest("large/").setPrevKv(true).build();
            result = store.apply(KvCommand.Kind.DELETE_RANGE, delete);
            haltIfFalse(result.error() == KvError.DONE_RESPONSE_TOO_LARGE);
            haltIfFalse(countBytes(store.store().deleted(delete, result.revision(), 1 << 17))
                    > (long) LARGE_KEYS * LARGE_VALUE_BYTES);
        }

        private static void writeAndDeleteManySmallKeys(TestStore store) {
            for (int i = 0; i < SMALL_KEYS; ) {
                List<Command> batch = new ArrayList<>();
                for (int end = i + 1000; i < end; i++) {
                    PutRequest put =
                            PutRequest.newBuilder().setKey(bytes("small/" + i)).build();
                    batch.add(store.nextCommand(KvCommand.Kind.PUT, put));
                }
                store.applyAll(batch);
            }
            haltIfFalse(store.delete(deletePrefixRequest("small/")).getDeleted() == SMALL_KEYS);
            long revision = store.put("behind", "it").getHeader().getRevision();
            haltIfFalse(!store.compact(revision).isError());
            store.store().compacted(revision).join();
        }

        private static long countBytes(KvParts parts) {
            long bytes = 0;
            try (parts) {
                for (byte[] part = parts.next(); part.length > 0; part = parts.next()) {
                    bytes += part.length;
                }
                haltIfFalse(bytes == parts.bytes());
            }
            return bytes;
        }

        private static void haltIfFalse(boolean condition) {
            if (!condition) {
                new AssertionError("check failed").printStackTrace(System.out);
                Runtime.getRuntime().halt(1);
            }
        }
    }

    @Test
    void partially_written_large_command_is_rolled_back_after_a_crash() {
        long before;
        try (TestStore store = new TestStore(directory, smallOptions())) {
            populateStore(store);
            before = store.store().hash();
        }

        KvDatabase db = KvDatabase.open(Directories.open(directory).currentDatabasePath(), smallOptions());
        StoreWriter uncommitted = new StoreWriter(db, smallOptions());
        uncommitted.mvccWriter().beginLargeWrite();
        uncommitted.mvccWriter().put(new byte[] {'n'}, ByteString.copyFrom(new byte[2000]), 0);
        uncommitted.mvccWriter().put(new byte[] {'k', '7'}, ByteString.copyFrom(new byte[2000]), 7);
        uncommitted.mvccWriter().delete(KeyRange.ofPrefix(new byte[] {'k'}));
        db.flush(true);
        uncommitted.lastWrittenView().release();
        db.release();

        try (TestStore store = new TestStore(directory, smallOptions());
                TestStore other = new TestStore(directory.resolve("other"), smallOptions())) {
            assertThat(store.store().hash()).isEqualTo(before);
            assertThat(store.range(RangeRequest.newBuilder()
                                    .setKey(bytes("\0"))
                                    .setRangeEnd(bytes("\0"))
                                    .setCountOnly(true))
                            .getCount())
                    .isEqualTo(KEYS);

            populateStore(other);
            for (TestStore replica : List.of(store, other)) {
                assertThat(replica.delete(deletePrefixRequest("k1")).getDeleted())
                        .isEqualTo(KEYS / 2);
                replica.put("k7", "new");
            }
            assertThat(store.store().hash()).isEqualTo(other.store().hash());
        }
    }

    @Test
    void lease_revocation_interrupted_by_a_crash_is_reapplied_in_one_revision() {
        long before;
        try (TestStore store = new TestStore(directory, smallOptions())) {
            store.apply(
                    KvCommand.Kind.LEASE_GRANT,
                    LeaseGrantRequest.newBuilder().setID(7).setTTL(60).build());
            store.applyAll(IntStream.range(0, KEYS)
                    .mapToObj(i -> PutRequest.newBuilder()
                            .setKey(bytes("k" + i))
                            .setLease(7)
                            .build())
                    .map(put -> store.nextCommand(KvCommand.Kind.PUT, put))
                    .toList());
            before = store.store().currentRevision();
        }
        KvDatabase db = KvDatabase.open(Directories.open(directory).currentDatabasePath(), smallOptions());
        StoreWriter uncommitted = new StoreWriter(db, smallOptions());
        assertThat(new LeaseExecutor(uncommitted, () -> {}).revoke(7).revision())
                .isEqualTo(before + 1);
        db.flush(true);
        uncommitted.lastWrittenView().release();
        db.release();

        try (TestStore store = new TestStore(directory, smallOptions())) {
            RangeRequest.Builder all = RangeRequest.newBuilder()
                    .setKey(bytes("k"))
                    .setRangeEnd(bytes("l"))
                    .setCountOnly(true);
            assertThat(store.range(all).getCount()).isEqualTo(KEYS);

            KvResult again = store.apply(
                    KvCommand.Kind.LEASE_REVOKE,
                    LeaseRevokeRequest.newBuilder().setID(7).build());

            assertThat(again.revision()).isEqualTo(before + 1);
            assertThat(store.range(all).getCount()).isZero();
        }
    }

    /**
     * Writes keys with the prefixes k1 and k2. Some values are large enough to be stored separately from their keys,
     * and some keys have several versions.
     */
    private static void populateStore(TestStore store) {
        List<Command> puts = new ArrayList<>();
        for (int i = 0; i < KEYS + 100; i++) {
            int key = i % KEYS;
            puts.add(store.nextCommand(
                    KvCommand.Kind.PUT,
                    PutRequest.newBuilder()
                            .setKey(bytes("k" + (1 + key % 2) + key))
                            .setValue(bytes("x".repeat(key % 50 == 0 ? 1500 : 3)))
                            .build()));
        }
        store.applyAll(puts);
    }

    @Test
    void command_with_an_oversized_response_has_the_same_effect_on_all_members() {
        try (TestStore waiting = new TestStore(directory.resolve("a"), smallOptions());
                TestStore other = new TestStore(directory.resolve("b"), smallOptions())) {
            for (int i = 0; i < 12; i++) {
                PutRequest.Builder put = PutRequest.newBuilder()
                        .setKey(bytes("k" + i))
                        .setValue(ByteString.copyFrom(new byte[LARGE_VALUE_BYTES]));
                waiting.put(put);
                other.put(put);
            }
            TxnRequest txn = TxnRequest.newBuilder()
                    .addCompare(Compare.newBuilder().setKey(bytes("k1")).setVersion(1))
                    .addSuccess(toRequestOp(deletePrefixRequest("k").setPrevKv(true)))
                    .addSuccess(toRequestOp(PutRequest.newBuilder().setKey(bytes("done"))))
                    .build();

            KvResult result = waiting.apply(KvCommand.Kind.TXN, txn);
            Command command = other.nextCommand(KvCommand.Kind.TXN, txn);
            other.stateMachine().apply(new Command(command.entry(), false));

            assertThat(result.isError()).isTrue();
            assertThat(result.error()).isEqualTo(KvError.DONE_RESPONSE_TOO_LARGE);
            assertThat(result.revision()).isEqualTo(waiting.store().currentRevision());
            assertThat(waiting.get("done").getCount()).isOne();
            assertThat(waiting.get("k1").getCount()).isZero();
            assertThat(other.store().hash()).isEqualTo(waiting.store().hash());
        }
    }

    @Test
    void streamed_range_equals_the_unstreamed_response() throws IOException {
        Random random = new Random(1);
        RandomRequests requests = new RandomRequests(random, true);
        try (TestStore store = new TestStore(directory, smallOptions())) {
            for (int i = 0; i < 300; i++) {
                store.apply(KvCommand.Kind.PUT, requests.randomPut());
            }
            for (int i = 0; i < 2000; i++) {
                RangeRequest range = requests.randomRange(store.store().currentRevision(), 0).toBuilder()
                        .setCountOnly(false)
                        .build();
                if (KvRequests.validate(range).isPresent()) {
                    continue;
                }
                KvResult whole = store.store().range(range);
                try (KvParts parts = store.store().range(range, 1 + random.nextInt(3000), () -> false)) {
                    assertThat(parts.isError()).isEqualTo(whole.isError());
                    if (!parts.isError()) {
                        byte[] concatenated = concatenateParts(parts);
                        assertThat(concatenated).hasSize(parts.bytes());
                        assertThat(RangeResponse.parseFrom(concatenated))
                                .as("%s", range)
                                .isEqualTo(RangeResponse.parseFrom(whole.body()));
                    }
                }
            }
        }
    }

    private static byte[] concatenateParts(KvParts parts) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (byte[] part = parts.next(); part.length > 0; part = parts.next()) {
            all.writeBytes(part);
        }
        return all.toByteArray();
    }

    @Test
    void cancelled_range_stops_reading_early() {
        try (TestStore store = new TestStore(directory, smallOptions())) {
            populateStore(store);
            RangeRequest all = RangeRequest.newBuilder()
                    .setKey(bytes("k"))
                    .setRangeEnd(bytes("l"))
                    .build();
            int[] cancellationChecks = {0};

            try (KvParts parts = store.store().range(all, 100, () -> ++cancellationChecks[0] > 2)) {
                assertThat(parts.isError()).isTrue();
            }
            assertThat(cancellationChecks[0]).isLessThan(KEYS / 1000);
        }
    }

    @Test
    void previous_values_of_a_deletion_can_be_streamed_after_later_writes() throws IOException {
        try (TestStore store = new TestStore(directory, smallOptions())) {
            populateStore(store);
            DeleteRangeRequest.Builder delete = deletePrefixRequest("k1").setPrevKv(true);
            DeleteRangeResponse whole = store.delete(delete);
            store.put("k10", "later");

            try (KvParts parts =
                    store.store().deleted(delete.build(), whole.getHeader().getRevision(), 5000)) {
                assertThat(DeleteRangeResponse.parseFrom(concatenateParts(parts)))
                        .isEqualTo(whole.toBuilder().clearHeader().build());
            }
        }
    }

    @Test
    void durable_index_advances_for_commands_that_change_nothing() {
        try (TestStore store = new TestStore(directory, smallOptions())) {
            TxnRequest failing = TxnRequest.newBuilder()
                    .addCompare(Compare.newBuilder().setKey(bytes("k")).setVersion(1))
                    .addSuccess(toRequestOp(PutRequest.newBuilder()
                            .setKey(bytes("k"))
                            .setValue(ByteString.copyFrom(new byte[LARGE_VALUE_BYTES]))))
                    .build();
            for (int i = 0; i < 50; i++) {
                store.apply(KvCommand.Kind.TXN, failing);
            }

            awaitFirstFlush(store);
        }
    }

    /**
     * The store must flush early, because Raft snapshots a state machine that has nothing durable after 100,000
     * entries.
     */
    @Test
    void new_store_flushes_before_its_memtables_are_full() {
        try (TestStore store = new TestStore(directory)) {
            for (int i = 0; i < 20_000; i++) {
                store.put("k", "");
            }

            awaitFirstFlush(store);
        }
    }

    private static void awaitFirstFlush(TestStore store) {
        long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
        while (store.stateMachine().durableIndex() == 0 && System.nanoTime() - deadline < 0) {
            Thread.onSpinWait();
        }
        assertThat(store.stateMachine().durableIndex()).isPositive();
    }
}
