package io.fairlead.server.adapter.etcd2;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.UnsafeByteOperations;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvError;
import io.fairlead.kv.auth.Rights;
import io.fairlead.kv.proto.Event;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.WatchResponse;
import io.fairlead.kv.watch.WatchEvents;
import io.fairlead.kv.watch.WatchSpec;
import io.fairlead.kv.watch.WatchStream;
import io.fairlead.server.adapter.etcd2.KeysException.Kind;
import io.fairlead.server.adapter.shared.WaitGuard;
import io.fairlead.server.common.Failures;
import io.fairlead.server.limits.MalformedRecords;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.ChangeListener;
import io.fairlead.server.replica.ClientWatch;
import io.fairlead.server.replica.LongPoll;
import io.fairlead.server.replica.RefusedException;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import io.fairlead.server.replica.StoreOps;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Waits for the first change to a path, at or after a revision, that the caller may read. In etcd v2 a revision is one event, regardless of how
 * many keys it changes.
 */
final class KeysWatch implements ChangeListener {
    private static final int WATCH_BYTES = 2048;
    /** No key of this API is longer. */
    private static final int MAX_KEY_BYTES = 4 * Etcd2Limits.KEY.maxInt();

    private static final int FRAGMENT_BYTES = 64 << 10;
    private static final Set<String> ACTIONS =
            Set.of("set", "create", "update", "delete", "compareAndSwap", "compareAndDelete", KeysMutation.REFRESH);

    private final LongPoll.Waiter<Change> waiter;
    private final String path;
    private final boolean isRecursive;
    private final Rights rights;

    /** An event without its values, which many watchers would otherwise keep at the same time. */
    private record Change(String key, long revision, boolean isDeleted) {}

    private KeysWatch(KeysRequest request, Rights rights, LongPoll.Waiter<Change> waiter) {
        this.rights = rights;
        this.waiter = waiter;
        path = request.path();
        isRecursive = request.flag("recursive");
    }

    static CompletionStage<KeysResult> awaitEvent(
            long revision, KeysRequest request, NodeTree tree, Replica replica, WaitGuard guard) {
        // The parsed form is a second copy of the request.
        long formLength = request.form().all().stream()
                .mapToLong(field ->
                        64L + field.getKey().length() + field.getValue().length())
                .sum();
        request.caller().reserveForWait(WATCH_BYTES + 8L * request.path().length() + 2 * formLength);
        CompletableFuture<KeysResult> result = new CompletableFuture<>();
        KeysRequest lasting = new KeysRequest(
                request.method(), request.path(), request.form(), guard.outlivingLogin(request.caller()));
        awaitEvent(revision, lasting, tree, replica, guard, result);
        return result;
    }

    /** Completes {@code result} directly, because a chain of stages would grow with every refresh that is skipped. */
    private static void awaitEvent(
            long revision,
            KeysRequest request,
            NodeTree tree,
            Replica replica,
            WaitGuard guard,
            CompletableFuture<KeysResult> result) {
        Caller caller = request.caller();
        String path = request.path();
        WaitGuard.Scope scope = new WaitGuard.Scope(NodeTree.rangeOf(path), rights -> NodeTree.readable(path, rights));
        LongPoll.ChangeSource<Change> changes =
                waiter -> new KeysWatch(request, tree.viewer(), waiter).open(replica, revision)::close;
        // Within a stage, because a limit of watches throws.
        var unused = completedFuture(guard.guard(caller, tree.viewer(), scope, changes))
                .thenCompose(LongPoll.withoutTimeout(replica.staleReads().quorum(), caller)::awaitChange)
                .thenCompose(change -> {
                    Kind.INTERNAL.throwIf(caller.isCancelled(), "the client disconnected");
                    return replica.read(caller, NodeTree.readPermission(path), Freshness.LOCAL, Length.LONG, any -> {
                        NodeTree visible = tree.seenBy(replica.rights(caller));
                        if (change.isEmpty() || !visible.isVisible(change.get().key)) {
                            // The caller's permissions have changed.
                            awaitEvent(revision, request, visible, replica, guard, result);
                        } else {
                            long changed = change.get().revision;
                            toResult(change.get(), visible.at(changed))
                                    .ifPresentOrElse(
                                            result::complete,
                                            () -> awaitEvent(changed + 1, request, visible, replica, guard, result));
                        }
                        return true;
                    });
                })
                .exceptionally(failure -> {
                    boolean isCompacted = Failures.unwrap(failure) instanceof RefusedException refused
                            && refused.reason() == KvError.COMPACTED;
                    result.completeExceptionally(
                            isCompacted ? cleared(tree.store().compactedRevision()) : failure);
                    return false;
                });
    }

    private WatchStream open(Replica replica, long revision) {
        // The range includes siblings such as PATH-2, and keys that the caller may not read, so events are filtered.
        KeyRange range = KeyRange.between(
                (path.isEmpty() ? "/" : path).getBytes(UTF_8),
                isRecursive ? StoreOps.range(path + "/").to() : (path + "/\0").getBytes(UTF_8));
        WatchStream stream = ClientWatch.open(this, listener -> replica.watch(Caller.SERVER, listener));
        stream.create(new WatchSpec(range, revision, false, true, true, FRAGMENT_BYTES, false));
        return stream;
    }

    /** Reads the v2 result of a change from the tree at its revision; empty for a TTL refresh. */
    private static Optional<KeysResult> toResult(Change change, NodeTree tree) {
        long revision = change.revision;
        String[] actionAndPath = recordedAction(tree).split(" ", 2);
        if (actionAndPath[0].equals(KeysMutation.REFRESH)) {
            return Optional.empty();
        }
        Optional<NodeTree> earlier = Optional.of(tree.at(revision - 1))
                .filter(any -> revision > tree.store().compactedRevision());
        Optional<KeysNode> before =
                earlier.flatMap(past -> past.getWithValue(change.key)).map(KeysNode::of);
        KeysNode now = KeysNode.of(tree.getWithValue(change.key)
                .orElse(KeyValue.newBuilder()
                        .setKey(ByteString.copyFromUtf8(change.key))
                        .build()));
        boolean hadLease = before.filter(node -> node.entry().getLease() != 0).isPresent();
        String defaultAction = !change.isDeleted ? "set" : hadLease ? "expire" : "delete";
        String action = actionAndPath[0].isEmpty() ? defaultAction : actionAndPath[0];
        if (before.isEmpty() && now.isDirectory() && !now.path().isEmpty()) { // It may replace a file.
            before = earlier.flatMap(past -> past.findOwn(now.path()).or(() -> past.findImplicit(now.path())));
        }
        if (change.isDeleted && actionAndPath.length == 2 && actionAndPath[1].endsWith("/")) {
            before = Optional.of(KeysNode.implicitDirectory(
                    actionAndPath[1].substring(0, actionAndPath[1].length() - 1),
                    before.orElse(now).entry()));
        }
        return Optional.of(KeysResult.ofChange(
                action, revision, change.isDeleted ? before.orElse(now) : now, change.isDeleted, before.orElse(null)));
    }

    /** The action and the path that a v2 request recorded at the tree's revision; empty for a write of another API. */
    private static String recordedAction(NodeTree tree) {
        return tree.get(NodeTree.ACTION_KEY)
                .filter(record -> record.getModRevision() == tree.revision())
                .flatMap(any -> tree.getWithValue(NodeTree.ACTION_KEY))
                .map(record -> MalformedRecords.parseOrSkip("etcd v2 action", record, KeysWatch::parseAction))
                .orElse("");
    }

    private static String parseAction(KeyValue record) {
        String text = record.getValue().toStringUtf8();
        String[] parts = text.split(" ", 2);
        if (!ACTIONS.contains(parts[0])
                || (parts.length == 2 && !(parts[1].startsWith("/") && KeysRequest.mayHaveWritten(parts[1])))) {
            throw new IllegalArgumentException("expected an action and a path");
        }
        return text;
    }

    @Override
    public void changed(long watchId, WatchEvents events) {
        // Decoded without copying the values, because this runs for each watcher on the thread that all watches share.
        CodedInputStream encoded =
                UnsafeByteOperations.unsafeWrap(events.encoded()).newCodedInput();
        encoded.enableAliasing(true);
        try {
            WatchResponse.parseFrom(encoded).getEventsList().stream()
                    .filter(event -> event.getKv().getKey().size() <= MAX_KEY_BYTES
                            && isWatched(KeysNode.of(event.getKv()).path())
                            && rights.mayRead(KeyRange.of(
                                    event.getKv().getKey().toStringUtf8().getBytes(UTF_8))))
                    .findFirst()
                    .ifPresent(event -> waiter.wake(new Change(
                            event.getKv().getKey().toStringUtf8(),
                            event.getKv().getModRevision(),
                            event.getType() == Event.EventType.DELETE)));
        } catch (IOException e) {
            waiter.fail(e);
        }
    }

    private boolean isWatched(String changed) {
        return changed.equals(path)
                || (isRecursive && changed.startsWith(path + "/") && changed.indexOf("/_", path.length()) < 0);
    }

    @Override
    public void compacted(long watchId, long compactedRevision) {
        waiter.fail(cleared(compactedRevision));
    }

    private static KeysException cleared(long compactedRevision) {
        return new KeysException(Kind.CLEARED, "the requested history has been cleared [" + compactedRevision + "]");
    }
}
