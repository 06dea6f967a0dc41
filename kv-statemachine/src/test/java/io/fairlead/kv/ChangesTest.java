package io.fairlead.kv;

import static io.fairlead.kv.TestStore.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.kv.proto.DeleteRangeRequest;
import io.fairlead.kv.proto.Event;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.TxnRequest;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests reading the history of changes from which watch events are produced. */
class ChangesTest {
    @TempDir
    Path directory;

    private TestStore store;

    @BeforeEach
    void open() {
        store = new TestStore(directory.resolve("kv"));
    }

    @AfterEach
    void close() {
        store.close();
    }

    private List<String> readChanges(KeyRange range, long from) {
        List<String> descriptions = new ArrayList<>();
        KvResult result = store.store().changes(range, from, true, event -> descriptions.add(describeEvent(event)));
        descriptions.add(result.isError() ? result.error().name() : "at " + result.revision());
        return descriptions;
    }

    private static String describeEvent(Event event) {
        String change = event.getKv().getModRevision() + " " + event.getType() + " "
                + event.getKv().getKey().toStringUtf8() + "="
                + event.getKv().getValue().toStringUtf8();
        return event.hasPrevKv()
                ? change + " was " + event.getPrevKv().getValue().toStringUtf8()
                : change;
    }

    @Test
    void changes_are_ordered_by_revision_and_position_in_the_transaction() {
        store.put("b", "1");
        store.txn(TxnRequest.newBuilder().addSuccess(putOp("z", "2")).addSuccess(putOp("a", "3")));
        store.delete(DeleteRangeRequest.newBuilder().setKey(bytes("a")).setRangeEnd(bytes("c")));

        assertThat(readChanges(KeyRange.all(), 2))
                .containsExactly(
                        "2 PUT b=1", "3 PUT z=2", "3 PUT a=3", "4 DELETE a= was 3", "4 DELETE b= was 1", "at 4");
    }

    @Test
    void changes_for_one_key_exclude_other_keys() {
        store.put("a", "1");
        store.put("ab", "2");
        store.put("a", "3");

        assertThat(readChanges(KeyRange.of("a".getBytes(StandardCharsets.US_ASCII)), 1))
                .containsExactly("2 PUT a=1", "4 PUT a=3 was 1", "at 4");
    }

    @Test
    void reading_from_a_future_revision_returns_no_changes() {
        store.put("a", "1");

        assertThat(readChanges(KeyRange.all(), 7)).containsExactly("at 2");
    }

    @Test
    void changes_are_readable_from_the_compacted_revision_but_not_before_it() {
        store.put("a", "1");
        store.put("a", "2");
        store.put("a", "3");
        store.compact(3);
        store.store().compacted(3).join();

        assertThat(readChanges(KeyRange.all(), 2)).containsExactly("COMPACTED");
        assertThat(readChanges(KeyRange.all(), 3))
                .as("the version that revision 3 replaced is unreadable, even if it is still on disk")
                .containsExactly("3 PUT a=2", "4 PUT a=3 was 2", "at 4");
    }

    @Test
    void deletion_at_the_compacted_revision_is_still_reported() {
        store.put("a", "1");
        store.delete(DeleteRangeRequest.newBuilder().setKey(bytes("a")));
        store.compact(3);
        store.store().compacted(3).join();

        assertThat(readChanges(KeyRange.all(), 3)).containsExactly("3 DELETE a=", "at 3");
    }

    private static RequestOp putOp(String key, String value) {
        return RequestOp.newBuilder()
                .setRequestPut(PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value)))
                .build();
    }

    @Test
    void compaction_frees_disk_space() {
        String value = "v".repeat(1 << 20);
        for (int i = 0; i < 40; i++) {
            store.put("large", value);
        }
        // The size estimate excludes the newest block of the RocksDB memtable.
        assertThat(store.store().dbSizeInUseBytes()).isGreaterThan(39L << 20);

        store.compact(store.store().currentRevision());
        store.store().compacted(store.store().currentRevision()).join();
        store.put("next", "");

        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        while (Math.max(store.store().dbSizeInUseBytes(), store.store().dbSizeBytes()) > 10L << 20) {
            assertThat(System.nanoTime())
                    .as("waiting for disk space to be freed")
                    .isLessThan(deadline);
            LockSupport.parkNanos(10_000_000);
        }
        assertThat(store.get("large").getKvs(0).getValue().size()).isEqualTo(1 << 20);
    }
}
