package io.fairlead.kv;

import static io.fairlead.kv.TestStore.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.kv.proto.AlarmRequest;
import io.fairlead.kv.proto.AlarmType;
import io.fairlead.kv.proto.LeaseGrantRequest;
import io.fairlead.kv.proto.LeaseRevokeRequest;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.raft.SnapshotFiles;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a store in the first released format opens without data loss and supports leases afterwards. That release
 * wrote the sample: 21 keys (one with a large value, one deleted), a compaction at revision 30, an alarm and no leases.
 */
class ReleasedStoreTest {
    /** The store hash that the first release computed for the sample. */
    private static final long HASH = -1825547684065854108L;

    private static final long INDEX = 44;

    @TempDir
    Path directory;

    private static byte[] readSampleSnapshot() throws IOException {
        String name = "/store-without-leases.snapshot.gz";
        try (InputStream file = Objects.requireNonNull(ReleasedStoreTest.class.getResourceAsStream(name))) {
            return new GZIPInputStream(file).readAllBytes();
        }
    }

    @Test
    void data_directory_of_the_first_release_opens_intact() throws IOException {
        Path database = Files.createDirectories(directory.resolve("kv/db-1"));
        Files.writeString(directory.resolve("kv/CURRENT"), "db-1\n");
        SnapshotFiles.at(database).readFrom(new ByteArrayInputStream(readSampleSnapshot()));

        try (TestStore store = new TestStore(directory.resolve("kv"))) {
            assertSampleIsIntact(store);
            assertLeaseRevocationDeletesKey(store);
            store.reopen();
            assertThat(store.get("key-1").getKvs(0).getValue()).isEqualTo(bytes("value-21"));
        }
    }

    @Test
    void snapshot_of_the_first_release_is_restored_intact() throws IOException {
        try (TestStore store = new TestStore(directory.resolve("kv"))) {
            store.restore(readSampleSnapshot(), INDEX);

            assertSampleIsIntact(store);
            assertLeaseRevocationDeletesKey(store);
        }
    }

    private static void assertSampleIsIntact(TestStore store) {
        assertThat(store.store().hash()).isEqualTo(HASH);
        assertThat(store.store().currentRevision()).isEqualTo(43);
        assertThat(store.store().compactedRevision()).isEqualTo(30);
        assertThat(store.store().appliedIndex()).isEqualTo(INDEX);
        assertThat(store.store().alarms()).hasSize(1);
        RangeRequest.Builder all = RangeRequest.newBuilder().setKey(bytes("\0")).setRangeEnd(bytes("\0"));
        assertThat(store.range(all).getCount()).isEqualTo(20);
        assertThat(store.get("large").getKvs(0).getValue().size()).isEqualTo(2000);
    }

    private static void assertLeaseRevocationDeletesKey(TestStore store) {
        store.apply(
                KvCommand.Kind.ALARM,
                AlarmRequest.newBuilder()
                        .setAction(AlarmRequest.AlarmAction.DEACTIVATE)
                        .setAlarm(AlarmType.NOSPACE)
                        .setMemberID(5)
                        .build());
        store.apply(
                KvCommand.Kind.LEASE_GRANT,
                LeaseGrantRequest.newBuilder().setID(7).setTTL(60).build());
        store.put(PutRequest.newBuilder().setKey(bytes("key-2")).setLease(7));
        store.apply(
                KvCommand.Kind.LEASE_REVOKE,
                LeaseRevokeRequest.newBuilder().setID(7).build());
        assertThat(store.get("key-2").getCount()).isZero();
    }
}
