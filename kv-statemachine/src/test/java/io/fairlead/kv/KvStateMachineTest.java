package io.fairlead.kv;

import static io.fairlead.kv.TestStore.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.fairlead.kv.proto.AlarmMember;
import io.fairlead.kv.proto.AlarmRequest;
import io.fairlead.kv.proto.AlarmResponse;
import io.fairlead.kv.proto.AlarmType;
import io.fairlead.kv.proto.AuthRoleAddRequest;
import io.fairlead.kv.proto.ChangeAuthRequest;
import io.fairlead.kv.proto.Compare;
import io.fairlead.kv.proto.DeleteRangeRequest;
import io.fairlead.kv.proto.DeleteRangeResponse;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.PutResponse;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RangeResponse;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.proto.TxnResponse;
import io.fairlead.raft.spi.Command;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KvStateMachineTest {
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

    @Nested
    class Revisions {
        @Test
        void revision_starts_at_one_and_increases_with_every_put() {
            assertThat(store.store().currentRevision()).isEqualTo(1);

            PutResponse first = store.put("a", "1");
            store.put("a", "2");

            assertThat(first.getHeader().getRevision()).isEqualTo(2);
            assertThat(store.get("a").getKvs(0))
                    .isEqualTo(KeyValue.newBuilder()
                            .setKey(bytes("a"))
                            .setCreateRevision(2)
                            .setModRevision(3)
                            .setVersion(2)
                            .setValue(bytes("2"))
                            .build());
        }

        @Test
        void deleting_a_missing_key_does_not_increase_the_revision() {
            store.put("a", "1");

            DeleteRangeResponse response =
                    store.delete(DeleteRangeRequest.newBuilder().setKey(bytes("b")));

            assertThat(response.getDeleted()).isZero();
            assertThat(response.getHeader().getRevision()).isEqualTo(2);
            assertThat(store.store().appliedIndex()).isEqualTo(2);
        }

        @Test
        void all_changes_of_a_transaction_share_one_revision() {
            TxnResponse response = store.txn(TxnRequest.newBuilder()
                    .addSuccess(putOp("a", "1"))
                    .addSuccess(putOp("b", "2"))
                    .addSuccess(rangeOp("a", "c")));

            assertThat(response.getHeader().getRevision()).isEqualTo(2);
            assertThat(response.getResponses(2).getResponseRange().getKvsList())
                    .extracting(KeyValue::getModRevision)
                    .containsExactly(2L, 2L);
        }

        @Test
        void recreated_key_gets_a_new_create_revision_and_version_one() {
            store.put("a", "1");
            store.delete(DeleteRangeRequest.newBuilder().setKey(bytes("a")));
            store.put("a", "3");

            KeyValue now = store.get("a").getKvs(0);

            assertThat(now.getCreateRevision()).isEqualTo(4);
            assertThat(now.getVersion()).isEqualTo(1);
        }

        @Test
        void past_revisions_can_be_read() {
            store.put("a", "1");
            store.put("a", "2");
            store.delete(DeleteRangeRequest.newBuilder().setKey(bytes("a")));

            assertThat(valueAt("a", 1)).isEmpty();
            assertThat(valueAt("a", 2)).containsExactly("1");
            assertThat(valueAt("a", 3)).containsExactly("2");
            assertThat(valueAt("a", 4)).isEmpty();
        }
    }

    @Nested
    class Transactions {
        @Test
        void transaction_executes_the_branch_selected_by_its_comparisons() {
            store.put("a", "1");
            Compare compare = Compare.newBuilder()
                    .setKey(bytes("a"))
                    .setTarget(Compare.CompareTarget.VERSION)
                    .setResult(Compare.CompareResult.EQUAL)
                    .setVersion(1)
                    .build();
            TxnRequest.Builder txn = TxnRequest.newBuilder()
                    .addCompare(compare)
                    .addSuccess(putOp("a", "2"))
                    .addFailure(rangeOp("a", ""));

            assertThat(store.txn(txn).getSucceeded()).isTrue();
            TxnResponse second = store.txn(txn);

            assertThat(second.getSucceeded()).isFalse();
            assertThat(second.getHeader().getRevision()).isEqualTo(3);
            assertThat(second.getResponses(0).getResponseRange().getKvs(0).getValue())
                    .isEqualTo(bytes("2"));
        }

        @Test
        void failed_transaction_changes_nothing() {
            KvResult response = store.apply(
                    KvCommand.Kind.TXN,
                    TxnRequest.newBuilder()
                            .addSuccess(putOp("a", "1"))
                            .addSuccess(RequestOp.newBuilder()
                                    .setRequestRange(RangeRequest.newBuilder()
                                            .setKey(bytes("a"))
                                            .setRevision(9)))
                            .build());

            assertThat(response.error()).isEqualTo(KvError.FUTURE_REVISION);
            assertThat(store.store().currentRevision()).isEqualTo(1);
            assertThat(store.get("a").getCount()).isZero();
        }

        @Test
        void transaction_can_read_a_past_revision_written_in_the_same_batch() {
            TxnRequest txn = TxnRequest.newBuilder()
                    .addSuccess(RequestOp.newBuilder()
                            .setRequestRange(
                                    RangeRequest.newBuilder().setKey(bytes("a")).setRevision(2)))
                    .addSuccess(putOp("b", "x"))
                    .build();

            List<KvResult> responses = store.applyAll(List.of(
                    store.nextCommand(KvCommand.Kind.PUT, putRequest("a", "1")),
                    store.nextCommand(KvCommand.Kind.PUT, putRequest("a", "2")),
                    store.nextCommand(KvCommand.Kind.TXN, txn)));

            TxnResponse response = responses.get(2).toMessage(TestStore.HEADER, TxnResponse.parser());
            assertThat(response.getResponses(0).getResponseRange().getKvs(0).getValue())
                    .isEqualTo(bytes("1"));
            assertThat(response.getHeader().getRevision()).isEqualTo(4);
        }
    }

    @Nested
    class Compaction {
        @Test
        void compaction_makes_older_revisions_unreadable_and_keeps_current_values() {
            store.put("a", "1");
            store.put("a", "2");
            store.put("b", "3");

            assertThat(store.compact(3).isError()).isFalse();
            store.store().compacted(3).join();

            assertThat(store.store().range(rangeRequestAtRevision("a", 2)).error())
                    .isEqualTo(KvError.COMPACTED);
            assertThat(valueAt("a", 3)).containsExactly("2");
            assertThat(store.get("b").getCount()).isEqualTo(1);
            assertThat(store.compact(3).error()).isEqualTo(KvError.COMPACTED);
            assertThat(store.compact(5).error()).isEqualTo(KvError.FUTURE_REVISION);
        }

        @Test
        void compaction_at_revision_zero_succeeds_once_on_a_new_store() {
            assertThat(store.compact(0).isError()).isFalse();
            assertThat(store.compact(0).error()).isEqualTo(KvError.COMPACTED);
        }
    }

    @Nested
    class Alarms {
        @Test
        void nospace_alarm_rejects_puts_until_it_is_cleared() {
            AlarmResponse raised = applyAlarm(AlarmRequest.AlarmAction.ACTIVATE, AlarmType.NOSPACE);
            KvResult rejected = store.apply(KvCommand.Kind.PUT, putRequest("a", "1"));
            KvResult deletion = store.apply(
                    KvCommand.Kind.DELETE_RANGE,
                    DeleteRangeRequest.newBuilder().setKey(bytes("a")).build());

            assertThat(raised.getAlarmsList())
                    .containsExactly(AlarmMember.newBuilder()
                            .setMemberID(7)
                            .setAlarm(AlarmType.NOSPACE)
                            .build());
            assertThat(rejected.error()).isEqualTo(KvError.NO_SPACE);
            assertThat(deletion.isError()).isFalse();
            store.reopen();
            assertThat(store.store().alarms()).hasSize(1);

            applyAlarm(AlarmRequest.AlarmAction.DEACTIVATE, AlarmType.NOSPACE);

            assertThat(store.put("a", "1").getHeader().getRevision()).isEqualTo(2);
        }

        private AlarmResponse applyAlarm(AlarmRequest.AlarmAction action, AlarmType type) {
            AlarmRequest request = AlarmRequest.newBuilder()
                    .setAction(action)
                    .setAlarm(type)
                    .setMemberID(7)
                    .build();
            return store.apply(KvCommand.Kind.ALARM, request).toMessage(TestStore.HEADER, AlarmResponse.parser());
        }
    }

    @Nested
    class Recovery {
        @Test
        void clean_restart_preserves_all_state() {
            store.put("a", "1");
            store.put("b", "2");
            long hash = store.store().hash();

            store.reopen();

            assertThat(store.stateMachine().durableIndex()).isEqualTo(2);
            assertThat(store.store().appliedIndex()).isEqualTo(2);
            assertThat(store.store().currentRevision()).isEqualTo(3);
            assertThat(store.store().hash()).isEqualTo(hash);
        }

        @Test
        void already_applied_entries_are_skipped() {
            Command command = store.nextCommand(KvCommand.Kind.PUT, putRequest("a", "1"));
            store.applyAll(List.of(command));

            store.applyAll(List.of(command, store.nextCommand(KvCommand.Kind.PUT, putRequest("a", "2"))));

            assertThat(store.get("a").getKvs(0).getVersion()).isEqualTo(2);
        }

        @Test
        void durable_index_advances_only_after_a_flush() {
            store.put("a", "1");
            assertThat(store.stateMachine().durableIndex()).isZero();

            store.reopen();

            assertThat(store.stateMachine().durableIndex()).isEqualTo(1);
        }
    }

    @Nested
    class Snapshots {
        @Test
        void restoring_a_snapshot_produces_an_identical_store() throws IOException {
            for (int i = 0; i < 1000; i++) {
                store.put("key" + i % 300, "x".repeat(i * 3));
            }
            byte[] snapshot = store.snapshot();
            store.put("later", "1");

            try (TestStore other = new TestStore(directory.resolve("other"))) {
                other.put("rubbish", "1");
                other.restore(snapshot, 1010);

                assertThat(other.store().appliedIndex()).isEqualTo(1010);
                assertThat(other.stateMachine().durableIndex()).isEqualTo(1010);
                assertThat(other.store().currentRevision()).isEqualTo(1001);
                assertThat(other.get("rubbish").getCount()).isZero();
                assertThat(other.range(allKeysRequest().setCountOnly(true)).getCount())
                        .isEqualTo(300);
                other.put("later", "1");
                assertThat(other.store().hash()).isEqualTo(store.store().hash());
                other.reopen();
                assertThat(other.store().hash()).isEqualTo(store.store().hash());
            }
        }

        @Test
        @Tag("extended")
        void snapshot_includes_the_command_that_triggered_an_automatic_flush() throws IOException {
            KvOptions small = new KvOptions(1 << 20, 1 << 20, 1 << 20, 1000, 1);
            try (TestStore leader = new TestStore(directory.resolve("leader"), small)) {
                for (int round = 0; round < 10; round++) {
                    leader.put("large", "x".repeat(1 << 20));
                    String role = "role" + round;
                    leader.apply(
                            KvCommand.Kind.AUTH,
                            ChangeAuthRequest.newBuilder()
                                    .setAddRole(AuthRoleAddRequest.newBuilder().setName(role))
                                    .build());

                    store.restore(leader.snapshot(), leader.lastLogIndex());

                    assertThat(store.store().accounts().role(role)).isNotNull();
                }
            }
        }

        @Test
        void corrupt_snapshot_is_rejected_and_the_store_is_unchanged() throws IOException {
            store.put("a", "1");
            byte[] snapshot = store.snapshot();
            snapshot[snapshot.length / 2] ^= 1;

            assertThatIOException().isThrownBy(() -> store.restore(snapshot, 5));
            assertThatIOException().isThrownBy(() -> store.restore(Arrays.copyOf(snapshot, 100), 5));
            store.put("a", "2");
            store.reopen();

            assertThat(store.get("a").getKvs(0).getVersion()).isEqualTo(2);
        }

        @Test
        void snapshot_and_restore_leave_no_temporary_files() throws IOException {
            store.put("a", "1");
            store.restore(store.snapshot(), 1);
            store.snapshot();

            try (Stream<Path> entries = Files.list(directory.resolve("kv"))) {
                assertThat(entries.map(path -> path.getFileName().toString()))
                        .containsExactlyInAnyOrder("CURRENT", "db-2");
            }
        }
    }

    @Test
    void malformed_command_returns_an_error_and_advances_the_applied_index() {
        Command command = new Command(1, 1, ByteBuffer.wrap(new byte[] {1, 9, 9}), true);

        assertThat(store.stateMachine().apply(command).error()).isEqualTo(KvError.MALFORMED_COMMAND);
        assertThat(store.store().appliedIndex()).isEqualTo(1);
    }

    @Test
    void reading_from_a_closed_store_fails() {
        KvStore reader = store.store();
        store.close();

        assertThatIllegalStateException().isThrownBy(reader::currentRevision);
    }

    private List<String> valueAt(String key, long revision) {
        RangeResponse response = store.store()
                .range(rangeRequestAtRevision(key, revision))
                .toMessage(TestStore.HEADER, RangeResponse.parser());
        return response.getKvsList().stream()
                .map(kv -> kv.getValue().toStringUtf8())
                .toList();
    }

    private static RangeRequest rangeRequestAtRevision(String key, long revision) {
        return RangeRequest.newBuilder()
                .setKey(bytes(key))
                .setRevision(revision)
                .build();
    }

    private static RangeRequest.Builder allKeysRequest() {
        return RangeRequest.newBuilder().setKey(bytes("\0")).setRangeEnd(bytes("\0"));
    }

    private static PutRequest putRequest(String key, String value) {
        return PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value)).build();
    }

    private static RequestOp putOp(String key, String value) {
        return RequestOp.newBuilder().setRequestPut(putRequest(key, value)).build();
    }

    private static RequestOp rangeOp(String key, String end) {
        return RequestOp.newBuilder()
                .setRequestRange(RangeRequest.newBuilder().setKey(bytes(key)).setRangeEnd(bytes(end)))
                .build();
    }
}
