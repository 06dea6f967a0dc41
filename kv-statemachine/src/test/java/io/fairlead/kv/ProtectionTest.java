package io.fairlead.kv;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.fairlead.kv.KvCommand.Kind;
import io.fairlead.kv.proto.AddRequest;
import io.fairlead.kv.proto.AtomicWriteRequest;
import io.fairlead.kv.proto.DeleteRangeRequest;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.raft.spi.Command;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that only a reviewed write changes a protected namespace. */
class ProtectionTest {
    private static final String PROTECTION = "@sys/review/protected/prod";
    private static final String DOCUMENT = "@sys/config/prod/doc/g/a";

    @Test
    void every_other_command_is_refused_also_after_a_restart_snapshot_or_restore(@TempDir Path directory)
            throws IOException {
        Path file = directory.resolve("backup");
        try (TestStore store = new TestStore(directory.resolve("kv"));
                TestStore follower = new TestStore(directory.resolve("follower"))) {
            for (TestStore one : List.of(store, follower)) {
                one.put("@sys/review/accepted-by-earlier-releases", "");
                one.apply(
                        Kind.RAISE_FEATURE_LEVEL, FeatureLevelTest.raiseLevelRequest(Feature.CHANGE_REQUESTS.level()));
                one.delete(range("\0", "\0").toBuilder());
                assertRefused(one, Kind.PUT, put(PROTECTION, ""));
            }
            List<Command> batch = List.of(
                    store.nextCommand(Kind.REVIEWED_WRITE, atomic(put(PROTECTION, "@sys/config/prod/"))),
                    store.nextCommand(Kind.PUT, put(DOCUMENT, "")));
            assertThat(store.applyAll(batch)).extracting(KvResult::isError).containsExactly(false, true);
            assertProtected(store);
            follower.restore(store.snapshot(), store.lastLogIndex());
            assertProtected(follower);
            store.reopen();
            assertProtected(store);
            try (KvBackup backup = store.store().backup(List.of(), 1 << 16);
                    OutputStream out = Files.newOutputStream(file)) {
                backup.writeTo(out);
            }
        }
        KvRestore.restore(file, KvRestore.Terms.EXACT, directory.resolve("restored"));
        try (TestStore restored = new TestStore(directory.resolve("restored"))) {
            assertProtected(restored);
        }
    }

    private static void assertProtected(TestStore store) {
        for (String key :
                List.of(DOCUMENT, "@sys/config/prod/history/g/a/0000000001", PROTECTION, "@sys/review/ids/1")) {
            assertRefused(store, Kind.PUT, put(key, ""));
            assertRefused(store, Kind.DELETE_RANGE, range(key, ""));
            assertRefused(store, Kind.ATOMIC_WRITE, atomic(put(key, "")));
            assertRefused(
                    store,
                    Kind.ADD,
                    AddRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build());
            AtomicWriteRequest.Builder removal = AtomicWriteRequest.newBuilder();
            removal.addRemovalsBuilder().setKey(ByteString.copyFromUtf8(key));
            assertRefused(store, Kind.ATOMIC_WRITE, removal.build());
            TxnRequest.Builder nested = TxnRequest.newBuilder();
            nested.addSuccessBuilder()
                    .getRequestTxnBuilder()
                    .addFailureBuilder()
                    .setRequestDeleteRange(range(key, ""));
            assertRefused(store, Kind.TXN, nested.build());
        }
        assertRefused(store, Kind.DELETE_RANGE, range("\0", "\0"));
        assertRefused(store, Kind.DELETE_RANGE, range("@sys/config/", "@sys/config0"));
        store.put("@sys/config/prod2/doc/g/a", "");
        store.delete(range("\0", "@sys/config/prod/").toBuilder());
        assertThat(store.delete(range("@sys/config/prod0", "@sys/review/").toBuilder())
                        .getDeleted())
                .isOne();
        assertThat(store.apply(Kind.REVIEWED_WRITE, atomic(put(DOCUMENT, ""))).isError())
                .isFalse();
    }

    private static void assertRefused(TestStore store, Kind kind, MessageLite request) {
        assertThat(store.apply(kind, request).error()).isEqualTo(KvError.PERMISSION_DENIED);
    }

    private static PutRequest put(String key, String value) {
        return PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(ByteString.copyFromUtf8(value))
                .build();
    }

    private static DeleteRangeRequest range(String key, String end) {
        return DeleteRangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setRangeEnd(ByteString.copyFromUtf8(end))
                .build();
    }

    private static AtomicWriteRequest atomic(PutRequest put) {
        AtomicWriteRequest.Builder write = AtomicWriteRequest.newBuilder();
        write.getTxnBuilder().addSuccessBuilder().setRequestPut(put);
        return write.build();
    }
}
