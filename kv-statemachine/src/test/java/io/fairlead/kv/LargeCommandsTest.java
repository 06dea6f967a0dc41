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

    private static DeleteRangeRequest.Builder everythingBelow(String prefix) {
        return DeleteRangeRequest.newBuilder()
                .setKey(bytes(prefix))
                .setRangeEnd(ByteString.copyFrom(
                        KeyRange.ofPrefix(bytes(prefix).toByteArray()).to()));
    }

    private static RequestOp op(PutRequest.Builder put) {
        return RequestOp.newBuilder().setRequestPut(put).build();
    }

    private static RequestOp op(DeleteRangeRequest.Builder delete) {
        return RequestOp.newBuilder().setRequestDeleteRange(delete).build();
    }

    private static RequestOp op(RangeRequest.Builder range) {
        return RequestOp.newBuilder().setRequestRange(range).build();
    }

    @Test
    void no_command_needs_memory_for_what_it_touches() throws IOException, InterruptedException {
        Process child = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx96m",
                        "-XX:+ExitOnOutOfMemoryError",
                        "-cp",
                        System.getProperty("java.class.path"),
                        SmallMember.class.getName(),
                        directory.toString())
                .redirectErrorStream(true)
                .start();
        String said = new String(child.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(child.waitFor()).as(said).isZero();
    }

    /** A child process that applies commands to more data than fits in its heap, and exits with status 0 on success. */
    static final class SmallMember {
        private static final int LARGE_KEYS = 70;
        private static final int SMALL_KEYS = 200_000;

        private SmallMember() {}

        public static void main(String[] arguments) {
            try (TestStore store = new TestStore(Path.of(arguments[0]), smallOptions())) {
                for (int i = 0; i < LARGE_KEYS; i++) {
                    store.put(PutRequest.newBuilder()
                            .setKey(bytes("large/" + i))
                            .setValue(ByteString.copyFrom(new byte[LARGE_VALUE_BYTES])));
                }
                readsOfEverything(store);
                writesOfEverything(store);
                manySmallKeys(store);
            }
            System.exit(0);
        }

        private static void readsOfEverything(TestStore store) {
            RangeRequest.Builder all =
                    RangeRequest.newBuilder().setKey(bytes("large/")).setRangeEnd(bytes("large0"));
            TxnRequest.Builder txn = TxnRequest.newBuilder().addSuccess(op(all)).addSuccess(op(all));
            check(store.store().txn(txn.build()).error() == KvError.RESPONSE_TOO_LARGE);
            RangeRequest.Builder newest =
                    all.clone().setSortTarget(RangeRequest.SortTarget.MOD).setSortOrder(RangeRequest.SortOrder.DESCEND);
            check(store.range(newest.clone().setLimit(1)).getCount() == LARGE_KEYS);
            check(bytesOf(store.store().range(all.build(), 1 << 17, () -> false))
                    > (long) LARGE_KEYS * LARGE_VALUE_BYTES);
            check(bytesOf(store.store().range(newest.build(), 1 << 17, () -> false))
                    > (long) LARGE_KEYS * LARGE_VALUE_BYTES);
        }

        private static void writesOfEverything(TestStore store) {
            TxnRequest.Builder again = TxnRequest.newBuilder();
            for (int i = 0; i < LARGE_KEYS; i++) {
                again.addSuccess(op(PutRequest.newBuilder()
                        .setKey(bytes("large/" + i))
                        .setIgnoreValue(true)
                        .setPrevKv(true)));
            }
            KvResult result = store.apply(KvCommand.Kind.TXN, again.build());
            check(result.error() == KvError.DONE_RESPONSE_TOO_LARGE);
            DeleteRangeRequest delete =
                    everythingBelow("large/").setPrevKv(true).build();
            result = store.apply(KvCommand.Kind.DELETE_RANGE, delete);
            check(result.error() == KvError.DONE_RESPONSE_TOO_LARGE);
            check(bytesOf(store.store().deleted(delete, result.revision(), 1 << 17))
                    > (long) LARGE_KEYS * LARGE_VALUE_BYTES);
        }

        private static void manySmallKeys(TestStore store) {
            for (int i = 0; i < SMALL_KEYS; ) {
                List<Command> batch = new ArrayList<>();
                for (int end = i + 1000; i < end; i++) {
                    PutRequest put =
                            PutRequest.newBuilder().setKey(bytes("small/" + i)).build();
                    batch.add(store.command(KvCommand.Kind.PUT, put));
                }
                store.applyAll(batch);
            }
            check(store.delete(everythingBelow("small/")).getDeleted() == SMALL_KEYS);
            long revision = store.put("behind", "it").getHeader().getRevision();
            check(!store.compact(revision).isError());
            store.store().compacted(revision).join();
        }

        private static long bytesOf(KvParts parts) {
            long bytes = 0;
            try (parts) {
                for (byte[] part = parts.next(); part.length > 0; part = parts.next()) {
                    bytes += part.length;
                }
                check(bytes == parts.bytes());
            }
            return bytes;
        }

        private static void check(boolean holds) {
            if (!holds) {
                new AssertionError("check failed").printStackTrace(System.out);
                Runtime.getRuntime().halt(1);
            }
        }
    }

    @Test
    void what_a_crash_leaves_of_a_large_command_is_taken_back() {
        long before;
        try (TestStore store = new TestStore(directory, smallOptions())) {
            fill(store);
            before = store.store().hash();
        }

        KvDatabase db = KvDatabase.open(Directories.open(directory).current(), smallOptions());
        StoreWriter half = new StoreWriter(db, smallOptions());
        half.keys().beginLargeWrite();
        half.keys().put(new byte[] {'n'}, new byte[2000], 0, 2000, 0);
        half.keys().put(new byte[] {'k', '7'}, new byte[2000], 0, 2000, 7);
        half.keys().delete(KeyRange.ofPrefix(new byte[] {'k'}));
        db.flush(true);
        half.committed().release();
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

            fill(other);
            for (TestStore each : List.of(store, other)) {
                assertThat(each.delete(everythingBelow("k1")).getDeleted()).isEqualTo(KEYS / 2);
                each.put("k7", "new");
            }
            assertThat(store.store().hash()).isEqualTo(other.store().hash());
        }
    }

    @Test
    void a_revocation_that_a_crash_has_cut_short_is_made_again_in_one_revision() {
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
                    .map(put -> store.command(KvCommand.Kind.PUT, put))
                    .toList());
            before = store.store().currentRevision();
        }
        KvDatabase db = KvDatabase.open(Directories.open(directory).current(), smallOptions());
        StoreWriter uncommitted = new StoreWriter(db, smallOptions());
        assertThat(new LeaseExecutor(uncommitted, () -> {}).revoke(7).revision())
                .isEqualTo(before + 1);
        db.flush(true);
        uncommitted.committed().release();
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
    private static void fill(TestStore store) {
        List<Command> puts = new ArrayList<>();
        for (int i = 0; i < KEYS + 100; i++) {
            int key = i % KEYS;
            puts.add(store.command(
                    KvCommand.Kind.PUT,
                    PutRequest.newBuilder()
                            .setKey(bytes("k" + (1 + key % 2) + key))
                            .setValue(bytes("x".repeat(key % 50 == 0 ? 1500 : 3)))
                            .build()));
        }
        store.applyAll(puts);
    }

    @Test
    void a_command_whose_response_is_too_large_takes_effect_alike_for_those_who_wait_and_those_who_do_not() {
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
                    .addSuccess(op(everythingBelow("k").setPrevKv(true)))
                    .addSuccess(op(PutRequest.newBuilder().setKey(bytes("done"))))
                    .build();

            KvResult result = waiting.apply(KvCommand.Kind.TXN, txn);
            Command command = other.command(KvCommand.Kind.TXN, txn);
            other.machine().apply(new Command(command.entry(), false));

            assertThat(result.isError()).isTrue();
            assertThat(result.error()).isEqualTo(KvError.DONE_RESPONSE_TOO_LARGE);
            assertThat(result.revision()).isEqualTo(waiting.store().currentRevision());
            assertThat(waiting.get("done").getCount()).isOne();
            assertThat(waiting.get("k1").getCount()).isZero();
            assertThat(other.store().hash()).isEqualTo(waiting.store().hash());
        }
    }

    @Test
    void parts_of_a_range_are_what_it_answers_as_a_whole() throws IOException {
        Random random = new Random(1);
        RandomRequests requests = new RandomRequests(random, true);
        try (TestStore store = new TestStore(directory, smallOptions())) {
            for (int i = 0; i < 300; i++) {
                store.apply(KvCommand.Kind.PUT, requests.put());
            }
            for (int i = 0; i < 2000; i++) {
                RangeRequest range = requests.range(store.store().currentRevision(), 0).toBuilder()
                        .setCountOnly(false)
                        .build();
                if (KvRequests.validate(range).isPresent()) {
                    continue;
                }
                KvResult whole = store.store().range(range);
                try (KvParts parts = store.store().range(range, 1 + random.nextInt(3000), () -> false)) {
                    assertThat(parts.isError()).isEqualTo(whole.isError());
                    if (!parts.isError()) {
                        byte[] together = joined(parts);
                        assertThat(together).hasSize(parts.bytes());
                        assertThat(RangeResponse.parseFrom(together))
                                .as("%s", range)
                                .isEqualTo(RangeResponse.parseFrom(whole.body()));
                    }
                }
            }
        }
    }

    private static byte[] joined(KvParts parts) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (byte[] part = parts.next(); part.length > 0; part = parts.next()) {
            all.writeBytes(part);
        }
        return all.toByteArray();
    }

    @Test
    void a_range_that_nobody_wants_is_not_read_to_its_end() {
        try (TestStore store = new TestStore(directory, smallOptions())) {
            fill(store);
            RangeRequest all = RangeRequest.newBuilder()
                    .setKey(bytes("k"))
                    .setRangeEnd(bytes("l"))
                    .build();
            int[] looks = {0};

            try (KvParts parts = store.store().range(all, 100, () -> ++looks[0] > 2)) {
                assertThat(parts.isError()).isTrue();
            }
            assertThat(looks[0]).isLessThan(KEYS / 1000);
        }
    }

    @Test
    void what_was_deleted_can_be_read_behind_the_deletion() throws IOException {
        try (TestStore store = new TestStore(directory, smallOptions())) {
            fill(store);
            DeleteRangeRequest.Builder delete = everythingBelow("k1").setPrevKv(true);
            DeleteRangeResponse whole = store.delete(delete);
            store.put("k10", "later");

            try (KvParts parts =
                    store.store().deleted(delete.build(), whole.getHeader().getRevision(), 5000)) {
                assertThat(DeleteRangeResponse.parseFrom(joined(parts)))
                        .isEqualTo(whole.toBuilder().clearHeader().build());
            }
        }
    }

    @Test
    void commands_that_change_nothing_become_durable_too() {
        try (TestStore store = new TestStore(directory, smallOptions())) {
            TxnRequest failing = TxnRequest.newBuilder()
                    .addCompare(Compare.newBuilder().setKey(bytes("k")).setVersion(1))
                    .addSuccess(op(PutRequest.newBuilder()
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
    void a_new_store_is_on_disk_before_its_memory_tables_are_full() {
        try (TestStore store = new TestStore(directory)) {
            for (int i = 0; i < 20_000; i++) {
                store.put("k", "");
            }

            awaitFirstFlush(store);
        }
    }

    private static void awaitFirstFlush(TestStore store) {
        long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
        while (store.machine().durableIndex() == 0 && System.nanoTime() - deadline < 0) {
            Thread.onSpinWait();
        }
        assertThat(store.machine().durableIndex()).isPositive();
    }
}
