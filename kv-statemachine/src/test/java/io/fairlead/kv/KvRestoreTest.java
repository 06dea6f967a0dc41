package io.fairlead.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.fairlead.kv.apply.StoreWriter;
import io.fairlead.kv.backup.EtcdBuckets;
import io.fairlead.kv.internal.StoredLease;
import io.fairlead.kv.limit.DefaultLimit;
import io.fairlead.kv.proto.AuthRoleAddRequest;
import io.fairlead.kv.proto.ChangeAuthRequest;
import io.fairlead.kv.proto.DeleteRangeRequest;
import io.fairlead.kv.proto.LeaseClockRequest;
import io.fairlead.kv.proto.LeaseGrantRequest;
import io.fairlead.kv.proto.LeaseRevokeRequest;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.rocks.Directories;
import io.fairlead.kv.rocks.KvDatabase;
import io.fairlead.raft.spi.Command;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests restoring a store from a backup file. */
class KvRestoreTest {
    @TempDir
    Path directory;

    private Path file;
    private Path restored;

    @BeforeEach
    void initPaths() {
        file = directory.resolve("backup.db");
        restored = directory.resolve("restored");
    }

    private void saveBackup(TestStore store) throws IOException {
        try (KvBackup backup = store.store().backup(List.of(), 32 << 10);
                OutputStream out = Files.newOutputStream(file)) {
            backup.writeTo(out);
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    @Tag("extended")
    void restore_keeps_all_revisions_up_to_the_target_revision(long seed) throws IOException {
        try (TestStore store = new TestStore(directory.resolve("kv"))) {
            Random random = new Random(seed);
            RandomRequests requests = new RandomRequests(random, true);
            long compacted = -1;
            for (int i = 0; i < 300; i++) {
                switch (random.nextInt(12)) {
                    case 0 -> store.apply(KvCommand.Kind.LEASE_GRANT, requests.randomLeaseGrant());
                    case 1 -> store.apply(KvCommand.Kind.DELETE_RANGE, requests.randomDelete());
                    case 2 ->
                        store.apply(
                                KvCommand.Kind.TXN,
                                requests.randomTxn(store.store().currentRevision(), compacted));
                    default -> store.apply(KvCommand.Kind.PUT, requests.randomPut());
                }
                if (i == 150) {
                    compacted = store.store().currentRevision() - random.nextInt(3);
                    store.compact(compacted);
                }
            }
            long newest = store.store().currentRevision();
            long targetRevision = seed % 2 == 0 ? newest : newest - random.nextInt((int) (newest - compacted));
            saveBackup(store);

            KvRestore.restore(file, restoreOptionsUpTo(seed % 2 == 0 ? 0 : targetRevision), restored);

            try (TestStore copy = new TestStore(restored)) {
                assertThat(copy.store().currentRevision()).isEqualTo(targetRevision);
                for (long revision = compacted; revision <= targetRevision; revision++) {
                    assertThat(copy.store().hashKv(revision).body())
                            .as("revision %s", revision)
                            .isEqualTo(store.store().hashKv(revision).body());
                }
                assertThat(allKeysAt(copy, 0)).isEqualTo(allKeysAt(store, targetRevision));
                copy.put("a", "later");
                assertThat(copy.store().currentRevision()).isEqualTo(targetRevision + 1);
            }
        }
    }

    private static KvRestore.Terms restoreOptionsUpTo(long revision) {
        return new KvRestore.Terms(revision, 0, true);
    }

    private static List<?> allKeysAt(TestStore store, long revision) {
        ByteString zero = TestStore.bytes("\0");
        return store.range(
                        RangeRequest.newBuilder().setKey(zero).setRangeEnd(zero).setRevision(revision))
                .getKvsList();
    }

    @Test
    void restore_keeps_leases_and_recreates_a_revoked_lease_with_a_ttl_of_one_minute() throws IOException {
        try (TestStore store = new TestStore(directory.resolve("kv"))) {
            for (long id = 1; id < 3; id++) {
                store.apply(
                        KvCommand.Kind.LEASE_GRANT,
                        LeaseGrantRequest.newBuilder().setID(id).setTTL(600).build());
                store.put(PutRequest.newBuilder()
                        .setKey(TestStore.bytes("key" + id))
                        .setLease(id));
            }
            long targetRevision = store.store().currentRevision();
            revokeLease(store, 2);
            saveBackup(store);

            KvRestore.restore(file, restoreOptionsUpTo(targetRevision), restored);

            try (TestStore copy = new TestStore(restored)) {
                assertThat(copy.store().lease(1)).contains(new Lease(1, 600, 0));
                assertThat(copy.store().lease(2)).contains(new Lease(2, 60, 0));
                revokeLease(copy, 2);
                assertThat(allKeysAt(copy, 0)).hasSize(1);
            }
        }
    }

    private static void revokeLease(TestStore store, long lease) {
        store.apply(
                KvCommand.Kind.LEASE_REVOKE,
                LeaseRevokeRequest.newBuilder().setID(lease).build());
    }

    @Test
    void restore_keeps_the_current_revision_when_it_is_a_compacted_deletion() throws IOException {
        try (TestStore store = new TestStore(directory.resolve("kv"))) {
            store.put("a", "1");
            store.put("b", "1");
            store.delete(DeleteRangeRequest.newBuilder().setKey(TestStore.bytes("b")));
            store.compact(4);
            saveBackup(store);
        }

        KvRestore.restore(file, KvRestore.Terms.EXACT, restored);

        assertThat(KvRestore.verify(file)).isEqualTo(new KvRestore.Content(4, 4));
        try (TestStore copy = new TestStore(restored)) {
            assertThat(copy.store().currentRevision()).isEqualTo(4);
        }
    }

    @Test
    void revisions_skipped_by_a_restore_are_reported_as_compacted() throws IOException {
        try (TestStore store = new TestStore(directory.resolve("kv"))) {
            store.put("a", "1");
            store.put("a", "2");
            saveBackup(store);
            KvRestore.restore(file, new KvRestore.Terms(0, 100, true), restored);

            try (TestStore copy = new TestStore(restored)) {
                assertThat(copy.store().currentRevision()).isEqualTo(103);
                assertThat(copy.store().hashKv(3).body())
                        .isEqualTo(store.store().hashKv(3).body());
                assertThat(copy.store().hashKv(4).error()).isEqualTo(KvError.COMPACTED);
                assertThat(copy.store().hashKv(102).error()).isEqualTo(KvError.COMPACTED);
                copy.put("a", "3");
                assertThat(eventRevisionsFrom(copy, 4)).containsExactly(104L);
                assertThat(eventRevisionsFrom(copy, 3)).containsExactly(3L, 104L);
                assertThat(eventRevisionsFrom(copy, 5)).isEmpty();
                assertThat(eventRevisionsFrom(copy, 103)).isEmpty();
                assertThat(eventRevisionsFrom(copy, 104)).containsExactly(104L);
            }
        }
    }

    /**
     * Returns the revisions of the events that a watcher starting at {@code revision} would receive, or an empty list
     * if the watcher would be rejected.
     */
    private static List<Long> eventRevisionsFrom(TestStore store, long revision) {
        List<Long> revisions = new ArrayList<>();
        KvResult result = store.store()
                .changes(
                        KeyRange.of(TestStore.bytes("a").toByteArray()),
                        revision,
                        false,
                        event -> revisions.add(event.getKv().getModRevision()));
        assertThat(result.isError()).isEqualTo(revisions.isEmpty());
        return revisions;
    }

    @Test
    void restore_sets_the_feature_level_recomputes_usage_and_clears_the_token_key() throws IOException {
        try (TestStore store = new TestStore(directory.resolve("kv"))) {
            store.put("@sys/registry/instances/a", "{}");
            ChangeAuthRequest.Builder change = ChangeAuthRequest.newBuilder();
            change.getAddUserBuilder().setName("root");
            store.apply(KvCommand.Kind.AUTH, change.build());
            change.getGrantRoleBuilder().setUser("root").setRole("root");
            store.apply(KvCommand.Kind.AUTH, change.build());
            change.getEnableBuilder().setTokenKey(TestStore.bytes("old"));
            store.apply(KvCommand.Kind.AUTH, change.build());
            saveBackup(store);
        }

        KvRestore.restore(file, KvRestore.Terms.EXACT, restored);

        try (TestStore copy = new TestStore(restored)) {
            assertThat(copy.store().featureLevel()).isEqualTo(FeatureLevel.SUPPORTED);
            assertThat(copy.store().accounts().isEnabled()).isTrue();
            assertThat(copy.store().accounts().state().getTokenKey()).isEmpty();
            DefaultLimit instances = Objects.requireNonNull(DefaultLimit.covering(
                    TestStore.bytes("@sys/registry/instances/a").toByteArray()));
            assertThat(copy.store().limits().usage(instances).keys()).isEqualTo(1);
        }
    }

    @Test
    void backup_of_a_higher_feature_level_is_rejected() throws IOException {
        try (TestStore store = new TestStore(directory.resolve("kv"))) {
            saveBackup(store);
        }
        byte[] bytes = Files.readAllBytes(file);
        int key = new String(bytes, StandardCharsets.ISO_8859_1).indexOf(EtcdBuckets.FEATURE_LEVEL);
        ByteBuffer.wrap(bytes).putLong(key + EtcdBuckets.FEATURE_LEVEL.length(), 99);
        Files.write(file, Arrays.copyOf(bytes, bytes.length - 32)); // Drop the trailing checksum.

        assertThatThrownBy(() -> KvRestore.restore(file, new KvRestore.Terms(0, 0, false), restored))
                .hasMessageContaining("has feature level 99");
    }

    @Test
    void restore_keeps_roles_and_the_auth_revision() throws IOException {
        try (TestStore store = new TestStore(directory.resolve("kv"))) {
            store.apply(
                    KvCommand.Kind.AUTH,
                    ChangeAuthRequest.newBuilder()
                            .setAddRole(AuthRoleAddRequest.newBuilder().setName("reader"))
                            .build());
            saveBackup(store);
        }

        KvRestore.restore(file, KvRestore.Terms.EXACT, restored);

        try (TestStore copy = new TestStore(restored)) {
            assertThat(copy.store().accounts().role("reader")).isNotNull();
            assertThat(copy.store().accounts().state().getRevision()).isEqualTo(2);
        }
    }

    @Test
    void verify_reports_the_revision_range_and_detects_corruption() throws IOException {
        try (TestStore store = new TestStore(directory.resolve("kv"))) {
            store.put("a", "1");
            store.put("a", "2");
            store.compact(2);
            store.delete(DeleteRangeRequest.newBuilder().setKey(TestStore.bytes("a")));
            saveBackup(store);
        }

        assertThat(KvRestore.verify(file)).isEqualTo(new KvRestore.Content(2, 4));
        assertThatThrownBy(() -> KvRestore.restore(file, restoreOptionsUpTo(5), restored))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("does not contain revision 5: its latest revision is 4");
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length / 2] ^= 1;
        Files.write(file, bytes);
        assertThatThrownBy(() -> KvRestore.verify(file))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("its SHA-256 checksum does not match its contents");
    }

    @Test
    void restored_lease_keeps_the_time_that_remained_on_the_lease_clock() throws IOException {
        try (TestStore store = new TestStore(directory.resolve("kv"))) {
            store.apply(
                    KvCommand.Kind.RAISE_FEATURE_LEVEL,
                    FeatureLevelTest.raiseLevelRequest(Feature.LEASE_CLOCK.level()));
            for (long id = 1; id <= 2; id++) {
                store.apply(
                        KvCommand.Kind.LEASE_GRANT,
                        LeaseGrantRequest.newBuilder().setID(id).setTTL(600).build());
            }
            store.apply(
                    KvCommand.Kind.LEASE_CLOCK,
                    LeaseClockRequest.newBuilder()
                            .setTerm(1)
                            .setSequence(1)
                            .setNowMillis(100_500)
                            .setHorizonMillis(102_000)
                            .addOpened(2)
                            .build());
            saveBackup(store);
        }

        KvRestore.restore(file, KvRestore.Terms.EXACT, restored);

        try (TestStore copy = new TestStore(restored)) {
            assertThat(copy.store().lease(1)).contains(new Lease(1, 600, 500));
            assertThat(copy.store().lease(2)).as("renewed regularly").contains(new Lease(2, 600, 0));
        }
    }

    @Test
    void restored_lease_keeps_its_owner_and_holders() throws IOException {
        List<ByteString> holders = List.of(ByteString.fromHex("ff".repeat(32)), ByteString.fromHex("00".repeat(32)));
        Lease owned = new Lease(7, 600, 0, "zoë");
        KvDatabase db =
                KvDatabase.open(Directories.open(directory.resolve("kv")).currentDatabasePath(), KvOptions.defaults());
        StoreWriter writer = new StoreWriter(db, KvOptions.defaults());
        writer.leases().put(StoredLease.checkpointed(owned, holders));
        writer.lastWrittenView().release();
        writer.writeBatch().release();
        db.flush(true);
        db.release();
        try (TestStore store = new TestStore(directory.resolve("kv"))) {
            saveBackup(store);
        }
        KvRestore.restore(file, KvRestore.Terms.EXACT, restored);
        try (TestStore copy = new TestStore(restored)) {
            assertThat(copy.store().lease(7)).contains(owned);
            assertThat(copy.store().leaseHolders(7)).contains(holders);
        }
    }

    @Test
    void first_timestamped_command_after_a_restore_skips_revisions_once() throws IOException {
        long millis = 1_800_000_000_000L;
        try (TestStore store = new TestStore(directory.resolve("kv"))) {
            store.put("a", "1");
            saveBackup(store);
        }
        KvRestore.restore(file, new KvRestore.Terms(0, 100, true, true), restored);
        KvStateMachine machine = KvStateMachine.open(restored, KvOptions.defaults());
        try {
            KvStore store = machine.store();
            assertThat(store.awaitsRevisionSkip()).isTrue();
            assertThat(store.currentRevision()).isEqualTo(102);

            assertThat(putAtTime(machine, 1, millis).revision()).isEqualTo(millis * 1_000 + 1);
            assertThat(putAtTime(machine, 2, millis + 5).revision()).isEqualTo(millis * 1_000 + 2);

            assertThat(store.restoredRevision()).isEqualTo(millis * 1_000);
            assertThat(store.changes(KeyRange.of(new byte[] {'a'}), 50, false, event -> {})
                            .error())
                    .isEqualTo(KvError.COMPACTED);
            assertThat(store.range(RangeRequest.newBuilder()
                                    .setKey(TestStore.bytes("a"))
                                    .setRevision(2)
                                    .build())
                            .isError())
                    .isFalse();
        } finally {
            machine.close();
        }
    }

    private static KvResult putAtTime(KvStateMachine machine, long index, long clockMillis) {
        PutRequest put = PutRequest.newBuilder().setKey(TestStore.bytes("a")).build();
        KvCommand.Origin origin = new KvCommand.Origin(0, clockMillis, "", 0);
        return machine.apply(new Command(index, 1, KvCommand.encode(KvCommand.Kind.PUT, origin, put), true));
    }
}
