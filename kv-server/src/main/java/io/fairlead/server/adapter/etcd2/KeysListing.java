package io.fairlead.server.adapter.etcd2;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.fairlead.kv.proto.KeyValue;
import io.fairlead.server.adapter.shared.RangesCursor;
import io.fairlead.server.limits.MalformedRecords;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.limits.WorkerPools;
import io.fairlead.server.replica.StoreOps;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/**
 * Collects the nodes below a directory. A listing is not streamed, because its TTLs come from the leader, so its size is
 * limited and reserved as it grows.
 *
 * <p><b>Threads:</b> one at a time.
 */
final class KeysListing {
    private static final int NODE_OVERHEAD_BYTES = 250;
    private static final int SLICE_BYTES = 256 << 10;

    private final NodeTree tree;
    private final KeysNode top;
    private final boolean isRecursive;
    private final boolean isFiltered;
    private final RangesCursor markers;
    private final RangesCursor entries;
    private final Map<String, KeysNode> nodes = new TreeMap<>();
    private long readBytes;
    private long heapBytes;
    private long reservedBytes;

    /** Throws if the node does not exist. */
    KeysListing(NodeTree tree, String path, boolean isRecursive) {
        KeysNode found = tree.find(path);
        if (found == null) {
            throw new KeysException(KeysException.Kind.NOT_FOUND, path);
        }
        this.tree = tree;
        this.top = found;
        this.isRecursive = isRecursive;
        isFiltered = tree.isFiltered(path);
        markers = tree.below(NodeTree.DIRECTORY_MARKERS + path, true);
        entries = tree.below(path, false);
    }

    /** Reads a first slice on this thread, and the rest as costly work. */
    CompletionStage<KeysResult> read() {
        return readSlice()
                ? completedFuture(result())
                : WorkerPools.costly(readBytes, this::read).thenCompose(rest -> rest);
    }

    /** Returns whether the listing is complete. */
    private boolean readSlice() {
        long end = readBytes + SLICE_BYTES;
        while (top.isDirectory() && readBytes < end) {
            boolean isMarker = markers.peek() != null;
            KeyValue entry = isMarker ? markers.next() : entries.next();
            if (entry == null) {
                return true;
            }
            readBytes += entry.getSerializedSize();
            if (Etcd2Limits.LISTING.isExceededBy(readBytes)) {
                throw tooLarge(Etcd2Limits.LISTING.maxText());
            }
            add(entry, isMarker);
        }
        return !top.isDirectory();
    }

    private KeysException tooLarge(String max) {
        return new KeysException(
                KeysException.Kind.INVALID_FIELD,
                top.path() + "/ is larger than " + max + " (limit " + Etcd2Limits.LISTING.name()
                        + "); request a subdirectory");
    }

    /** Adds the visible nodes on the way to an entry, and skips the entries that cannot add more. */
    private void add(KeyValue entry, boolean isMarker) {
        String prefix = isMarker ? NodeTree.DIRECTORY_MARKERS : "";
        String key = entry.getKey().toStringUtf8().substring(prefix.length());
        if (isMarker && !key.endsWith("/")) {
            MalformedRecords.report(
                    "etcd v2 directory", entry.getKey(), entry.getModRevision(), "it does not end with a slash");
            return;
        }
        if (!KeysRequest.mayHaveWritten(key)) {
            return;
        }
        for (int start = top.path().length(); start < key.length() - 1; ) {
            int slash = key.indexOf('/', start + 1);
            String path = slash < 0 ? key : key.substring(0, slash);
            boolean isHidden = key.startsWith("/_", start);
            boolean isOwn = slash < 0 || slash == key.length() - 1;
            // The directories on the way to a marker have their own markers, but the caller may not see those.
            if (!isHidden && (isOwn || ((!isMarker || isFiltered) && !nodes.containsKey(path)))) {
                keep(isOwn && !isMarker ? KeysNode.of(entry) : KeysNode.implicitDirectory(path, entry));
            }
            if (slash < 0) {
                return;
            }
            if (isHidden || !isRecursive) {
                if (entry.getKey().isValidUtf8()) {
                    (isMarker ? markers : entries)
                            .skipTo(StoreOps.prefix(prefix + path + "/").getRangeEnd());
                }
                return;
            }
            start = slash;
        }
    }

    private void keep(KeysNode node) {
        heapBytes +=
                NODE_OVERHEAD_BYTES + 2L * node.path().length() + node.entry().getSerializedSize();
        tree.memory().checkResponseSize(heapBytes);
        if (heapBytes - reservedBytes > MemoryBudget.SMALL_BYTES) {
            tree.account().reserve(heapBytes - reservedBytes);
            reservedBytes = heapBytes;
        }
        nodes.put(node.path(), node);
    }

    private KeysResult result() {
        Map<String, List<KeysNode>> children = nodes.values().stream()
                .collect(Collectors.groupingBy(
                        node -> node.path().substring(0, node.path().lastIndexOf('/'))));
        return new KeysResult("get", tree.revision(), top, false, null, children);
    }
}
