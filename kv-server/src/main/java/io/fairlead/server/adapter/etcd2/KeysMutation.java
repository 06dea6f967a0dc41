package io.fairlead.server.adapter.etcd2;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.auth.Rights;
import io.fairlead.kv.proto.Compare;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.proto.TxnResponse;
import io.fairlead.server.adapter.etcd2.KeysException.Kind;
import io.fairlead.server.adapter.shared.RangesCursor;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.auth.AuthException;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.StoreOps;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Translates a write request, evaluated at one revision, into a transaction that has no effect if the state that it
 * depends on has changed since.
 */
final class KeysMutation {
    static final String REFRESH = "refresh";
    /** The heap of the compare and the put that move one key to another lease. */
    private static final int CHILD_OPERATION_BYTES = 400;

    final TxnRequest.Builder txn = TxnRequest.newBuilder();

    /**
     * Whether this only creates the key of an implicit directory, without notifying watchers, so that the next attempt
     * can delete it. Watchers only receive events for keys.
     */
    final boolean isPreparatoryWrite;

    /** Compares on the ancestors and descendants of the path, for which the user may have no permissions. */
    final List<Compare> hierarchyCompares = new ArrayList<>();

    /** The key that is written or deleted. */
    final String key;

    private final KeysRequest request;
    private final NodeTree tree;
    private final String path;
    private final @Nullable KeysNode before;
    private final String action;

    /** Whether the request sets or deletes a file whatever its value is. The transaction then reads that value first. */
    private final boolean isUnconditional;

    private @Nullable KeyValue written;

    /**
     * Builds the transaction, or throws {@link KeysException} if the request cannot succeed.
     *
     * @param rights the caller's permissions
     * @param lease the lease for the node's TTL; 0 if it has none
     */
    KeysMutation(KeysRequest request, NodeTree tree, Rights rights, long lease) {
        this.request = request;
        this.tree = tree;
        boolean isInOrder = request.method().equals("POST");
        path = request.path() + (isInOrder ? String.format(Locale.ROOT, "/%020d", tree.revision() + 1) : "");
        Kind.ROOT.throwIf(path.isEmpty(), "/");
        before = tree.find(path);
        if (before != null) {
            requirePermission(rights, before.isDirectory()); // Before an error can quote the node.
        }
        action = action(request);
        validate();
        boolean isDirectory = before != null
                ? before.isDirectory() || (action.equals("set") && request.flag("dir"))
                : request.flag("dir");
        requirePermission(rights, isDirectory);
        key = isDirectory ? path + "/" : path;
        isUnconditional = !isDirectory && !request.flag(REFRESH) && action.matches("set|update|delete");
        if (isUnconditional) {
            txn.addSuccessBuilder().setRequestRange(StoreOps.key(path));
            if (!action.equals("set")) {
                txn.addCompare(StoreOps.exists(path));
            }
        } else {
            txn.addCompare(unchanged(path));
        }
        txn.addCompare(unchanged(path + "/"));
        hierarchyCompares.add(unchanged(NodeTree.DIRECTORY_MARKERS + path + "/"));
        if (isInOrder) {
            requireNoWritesBelow(request.path());
        } else if (before == null || !isDirectory) {
            requireNoWritesBelow(path); // Otherwise the path has become a directory.
        }
        isPreparatoryWrite = request.method().equals("DELETE")
                && isDirectory
                && tree.get(path + "/").isEmpty()
                && (request.flag("recursive") || tree.isEmpty(path));
        if (isPreparatoryWrite) {
            txn.addSuccess(StoreOps.put(path + "/", ByteString.EMPTY, 0));
        } else if (request.method().equals("DELETE")) {
            delete(isDirectory);
        } else {
            put(isDirectory, lease);
        }
        txn.addSuccess(StoreOps.put(
                NodeTree.ACTION_KEY,
                ByteString.copyFromUtf8((isPreparatoryWrite || request.flag(REFRESH) ? REFRESH : action) + " " + path
                        + (isDirectory ? "/" : "")),
                0));
        // A deep path is named several times for each of its ancestors.
        tree.reserve(txn.build().getSerializedSize()
                + hierarchyCompares.stream()
                        .mapToLong(Compare::getSerializedSize)
                        .sum());
    }

    private void requirePermission(Rights rights, boolean isDirectory) {
        KeyRange keys = isDirectory ? StoreOps.range(path + "/") : NodeTree.rangeOf(path);
        if (!rights.mayRead(keys) || !rights.mayWrite(keys)) {
            throw new AuthException(rights.denial());
        }
    }

    boolean isDeletion() {
        return request.method().equals("DELETE");
    }

    private static String action(KeysRequest request) {
        Kind.NO_PREVIOUS_VALUE.throwIf(
                request.has("prevValue") && request.text("prevValue").isEmpty(), "\"prevValue\" cannot be empty");
        boolean compares = request.has("prevValue") || request.index("prevIndex") > 0;
        if (request.method().equals("DELETE")) {
            return compares ? "compareAndDelete" : "delete";
        }
        if (request.method().equals("POST") || (request.has("prevExist") && !request.flag("prevExist"))) {
            return "create";
        }
        return compares ? "compareAndSwap" : request.flag("prevExist") ? "update" : "set";
    }

    private void validate() {
        Kind.REFRESH_WITH_VALUE.throwIf(
                request.flag(REFRESH) && !request.text("value").isEmpty(), "A value was provided on a refresh");
        Kind.REFRESH_WITHOUT_TTL.throwIf(request.flag(REFRESH) && request.ttl() == 0, "No TTL value set");
        if (before == null) {
            Kind.NOT_FOUND.throwIf(request.flag(REFRESH) || !action.matches("set|create"), path);
            return;
        }
        Kind.EXISTS.throwIf(action.equals("create"), path);
        boolean suitsDirectory = action.equals("delete")
                ? request.flag("dir") || request.flag("recursive")
                : action.equals("update") && request.text("value").isEmpty();
        Kind.NOT_A_FILE.throwIf(before.isDirectory() && !suitsDirectory, path);
        List<String> differences = new ArrayList<>();
        if (request.has("prevValue")) {
            String value = before.entry().getValue().toStringUtf8();
            if (!request.text("prevValue").equals(value)) {
                differences.add("[" + quote(request.text("prevValue")) + " != " + quote(value) + "]");
            }
        }
        long index = request.index("prevIndex");
        if (index > 0 && index != before.entry().getModRevision()) {
            differences.add("[" + index + " != " + before.entry().getModRevision() + "]");
        }
        Kind.COMPARE_FAILED.throwIf(!differences.isEmpty(), String.join(" ", differences));
    }

    private static String quote(String value) {
        return Etcd2Limits.QUOTED_VALUE.isExceededBy(value.length())
                ? value.substring(0, Etcd2Limits.QUOTED_VALUE.maxInt()) + "..."
                : value;
    }

    private Compare unchanged(String name) {
        return StoreOps.unchanged(
                name, tree.get(name).map(KeyValue::getModRevision).orElse(0L));
    }

    private void requireNoWritesBelow(String directory) {
        txn.addCompare(StoreOps.unchangedSince(StoreOps.range(directory + "/"), tree.revision()));
        hierarchyCompares.add(
                StoreOps.unchangedSince(StoreOps.range(NodeTree.DIRECTORY_MARKERS + directory + "/"), tree.revision()));
    }

    private void delete(boolean isDirectory) {
        if (!isDirectory) {
            txn.addSuccess(StoreOps.delete(path));
            return;
        }
        if (!request.flag("recursive")) {
            Kind.NOT_EMPTY.throwIf(!tree.isEmpty(path), path);
            requireNoWritesBelow(path);
        }
        for (String prefix : List.of(path + "/", NodeTree.DIRECTORY_MARKERS + path + "/")) {
            RangeRequest.Builder all = StoreOps.prefix(prefix);
            txn.addSuccessBuilder()
                    .getRequestDeleteRangeBuilder()
                    .setKey(all.getKey())
                    .setRangeEnd(all.getRangeEnd());
        }
    }

    /** A node without its own TTL inherits the lease of the nearest directory that has one. */
    private void put(boolean isDirectory, long ownLease) {
        long inherited = 0;
        for (String parent : NodeTree.parents(path)) {
            Optional<KeyValue> directory = tree.get(parent + "/");
            String marker = NodeTree.DIRECTORY_MARKERS + parent + "/";
            hierarchyCompares.add(unchanged(parent));
            hierarchyCompares.add(unchanged(parent + "/"));
            if (directory.isPresent()) {
                inherited = directory.get().getLease();
            } else if (tree.get(marker).isPresent()) {
                hierarchyCompares.add(StoreOps.exists(marker));
            } else {
                txn.addSuccess(StoreOps.put(marker, ByteString.EMPTY, inherited));
            }
        }
        long lease = ownLease == 0 ? inherited : ownLease;
        ByteString value = request.flag(REFRESH) && before != null
                ? before.entry().getValue()
                : ByteString.copyFromUtf8(isDirectory ? "" : request.text("value"));
        txn.addSuccess(StoreOps.put(key, value, lease));
        written = tree.get(key).orElse(KeyValue.getDefaultInstance()).toBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(value)
                .setLease(ownLease)
                .build();
        if (isDirectory && before != null) {
            txn.addSuccess(StoreOps.delete(path)).addSuccess(StoreOps.delete(NodeTree.DIRECTORY_MARKERS + key));
            reassignChildLeases(before.entry().getLease(), lease);
        }
    }

    private void reassignChildLeases(long from, long to) {
        long bytes = 0;
        for (String directory : from == to ? List.<String>of() : List.of(path, NodeTree.DIRECTORY_MARKERS + path)) {
            RangesCursor entries = tree.below(directory, true);
            for (KeyValue entry = entries.next(); entry != null; entry = entries.next()) {
                bytes += entry.getKey().size() + 24;
                if (Etcd2Limits.TTL_CHANGE.isExceededBy(bytes)) {
                    throw new KeysException(
                            Kind.INVALID_FIELD,
                            path + "/ has too many keys to change its TTL (limit " + Etcd2Limits.TTL_CHANGE.name()
                                    + ")");
                }
                if (entry.getLease() == from) {
                    tree.account().reserve(CHILD_OPERATION_BYTES);
                    txn.addCompare(StoreOps.unchanged("", entry.getModRevision()).toBuilder()
                            .setKey(entry.getKey()));
                    txn.addSuccess(RequestOp.newBuilder()
                            .setRequestPut(PutRequest.newBuilder()
                                    .setKey(entry.getKey())
                                    .setIgnoreValue(true)
                                    .setLease(to)));
                }
            }
        }
        requireNoWritesBelow(path);
    }

    CompletionStage<WebResponse> respond(TxnResponse response, Replica replica) {
        long revision = response.getHeader().getRevision();
        KeysNode previous = before;
        long created = written == null ? 0 : written.getCreateRevision();
        if (isUnconditional) {
            List<KeyValue> found = response.getResponses(0).getResponseRange().getKvsList();
            previous = found.isEmpty() ? null : KeysNode.of(found.get(0));
            created = found.isEmpty() ? 0 : found.get(0).getCreateRevision();
        }
        KeysNode node = written == null
                ? requireNonNull(previous)
                : KeysNode.of(written.toBuilder()
                        .setModRevision(revision)
                        .setCreateRevision(created == 0 ? revision : created)
                        .build());
        return KeysResult.ofChange(action, revision, node, written == null, previous)
                .toResponse(replica, previous == null ? 201 : 200);
    }
}
