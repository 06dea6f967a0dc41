package io.fairlead.kv.watch;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.fairlead.kv.FeatureLevel;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvCommand;
import io.fairlead.kv.KvOptions;
import io.fairlead.kv.KvStateMachine;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.proto.CompactionRequest;
import io.fairlead.kv.proto.DeleteRangeRequest;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.RaiseFeatureLevelRequest;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.raft.spi.Command;
import io.fairlead.raft.spi.StateMachine;
import io.fairlead.raft.spi.Workers;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** A test store that delivers watch events on workers supplied by the test. */
final class WatchedStore implements AutoCloseable {
    static final Duration PROGRESS_INTERVAL = Duration.ofMinutes(10);

    private final KvStateMachine machine;
    private long index;

    WatchedStore(Path directory, Workers workers, WatchLimits limits) {
        machine = KvStateMachine.open(directory, KvOptions.defaults());
        machine.watches().start(workers, PROGRESS_INTERVAL, limits);
        index = machine.store().appliedIndex();
    }

    WatchStream openWatchStream(WatchListener listener) {
        return machine.watches().open(listener);
    }

    WatchStream openWatchStream(WatchListener listener, WatchRights rights) {
        return machine.watches().open(listener, rights);
    }

    CompletionStage<List<WatcherStatus>> listWatchers(KeyRange range, int limit) {
        return machine.watches().listWatchers(range, limit);
    }

    WatchCounts watchCounts() {
        return machine.watches().counts();
    }

    KvStore store() {
        return machine.store();
    }

    long lastLogIndex() {
        return index;
    }

    /** Sets the last used log index. The next command gets the following index. */
    void setLastLogIndex(long last) {
        index = last;
    }

    Command nextCommand(KvCommand.Kind kind, MessageLite request) {
        index++;
        return new Command(index, 1, KvCommand.encode(kind, KvCommand.Origin.NONE, request), true);
    }

    void apply(List<Command> commands) {
        machine.applyAll(commands, (position, result) -> {});
    }

    private void apply(KvCommand.Kind kind, MessageLite request) {
        apply(List.of(nextCommand(kind, request)));
    }

    void put(String key, String value) {
        apply(KvCommand.Kind.PUT, putRequest(key, value));
    }

    void delete(String key) {
        apply(
                KvCommand.Kind.DELETE_RANGE,
                DeleteRangeRequest.newBuilder().setKey(bytes(key)).build());
    }

    void deleteRange(String from, String to) {
        apply(KvCommand.Kind.DELETE_RANGE, deleteRequest(from, to));
    }

    void applyTxn(RequestOp... ops) {
        apply(
                KvCommand.Kind.TXN,
                TxnRequest.newBuilder().addAllSuccess(List.of(ops)).build());
    }

    void compact(long revision) {
        apply(
                KvCommand.Kind.COMPACTION,
                CompactionRequest.newBuilder().setRevision(revision).build());
    }

    /** Skips revisions as after a restore from a backup, and returns the first one that is valid again. */
    long skipRevisions() {
        long millis = 1_800_000_000_000L;
        apply(
                KvCommand.Kind.RAISE_FEATURE_LEVEL,
                RaiseFeatureLevelRequest.newBuilder()
                        .setLevel(FeatureLevel.ATOMIC_WRITES)
                        .build());
        KvCommand.Origin origin = new KvCommand.Origin(0, millis, "", 0);
        index++;
        apply(List.of(
                new Command(index, 1, KvCommand.encode(KvCommand.Kind.SKIP_REVISIONS, origin, new byte[0]), true)));
        return millis * 1_000;
    }

    byte[] snapshot() throws IOException {
        try (StateMachine.Snapshot snapshot = machine.snapshot()) {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            snapshot.writeTo(out);
            return out.toByteArray();
        }
    }

    void restore(byte[] snapshot, long lastIncludedIndex) throws IOException {
        machine.restore(new ByteArrayInputStream(snapshot), lastIncludedIndex);
        index = lastIncludedIndex;
    }

    /** Closes the store without flushing, as in a crash. Unflushed entries must be replayed from the log. */
    @Override
    public void close() {
        machine.closeWithoutFlush();
    }

    static PutRequest putRequest(String key, String value) {
        return PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value)).build();
    }

    static DeleteRangeRequest deleteRequest(String from, String to) {
        return DeleteRangeRequest.newBuilder()
                .setKey(bytes(from))
                .setRangeEnd(bytes(to))
                .build();
    }

    static RequestOp put(PutRequest put) {
        return RequestOp.newBuilder().setRequestPut(put).build();
    }

    static ByteString bytes(String text) {
        return ByteString.copyFrom(text, StandardCharsets.ISO_8859_1);
    }
}
