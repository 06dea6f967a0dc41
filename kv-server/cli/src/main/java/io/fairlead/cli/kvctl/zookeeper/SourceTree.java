package io.fairlead.cli.kvctl.zookeeper;

import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.kv.tree.Acls;
import io.fairlead.kv.tree.TreePaths;
import io.fairlead.server.common.ByteSizes;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** ZooKeeper's tree, in memory. It may use half of the heap. */
public final class SourceTree {
    static final int DIGEST_VERSION = 2;
    private static final int NODE_BYTES = 288;
    private static final long MAX_BYTES = Runtime.getRuntime().maxMemory() / 2;

    private final Map<String, SourceNode> nodes = new HashMap<>();
    private final Map<Long, Set<String>> ephemerals = new HashMap<>();
    private long heapBytes;

    /** The zxid up to which all transactions have been applied to the tree. */
    long zxid;

    /**
     * The highest zxid in the snapshot's data. It can exceed the snapshot's own zxid, because ZooKeeper accepts writes
     * while it takes a snapshot.
     */
    long snapshotEndZxid;

    /** The digest that ZooKeeper computed at {@link #zxid}. */
    OptionalLong recordedDigest = OptionalLong.empty();

    /** Creates the tree of a new ZooKeeper server, which has only the built-in znodes. */
    static SourceTree withBuiltInZnodes() {
        SourceTree tree = new SourceTree();
        for (String path : TreePaths.BUILT_IN.keySet()) {
            SourceNode node = new SourceNode();
            node.data = new byte[0];
            node.acl = Acls.OPEN;
            tree.put(path, node);
        }
        return tree;
    }

    Map<String, SourceNode> nodes() {
        return nodes;
    }

    void put(String path, SourceNode node) {
        remove(path);
        nodes.put(path, node);
        if (node.isEphemeral()) {
            ephemerals.computeIfAbsent(node.owner, any -> new HashSet<>()).add(path);
        }
        trackHeapUsage(estimateHeapBytes(path, node));
    }

    void remove(String path) {
        SourceNode node = nodes.remove(path);
        if (node != null) {
            ephemerals.computeIfPresent(
                    node.owner, (any, paths) -> paths.remove(path) && paths.isEmpty() ? null : paths);
            trackHeapUsage(-estimateHeapBytes(path, node));
        }
    }

    void setData(SourceNode node, byte @Nullable [] data) {
        int before = node.dataLength();
        node.data = data;
        trackHeapUsage(node.dataLength() - before);
    }

    List<String> ephemeralsOf(long session) {
        return List.copyOf(ephemerals.getOrDefault(session, Set.of()));
    }

    long computeDigest() {
        return nodes.entrySet().stream()
                .mapToLong(entry -> entry.getValue().digest(entry.getKey()))
                .sum();
    }

    private static long estimateHeapBytes(String path, SourceNode node) {
        return NODE_BYTES + 2L * path.length() + node.dataLength();
    }

    private void trackHeapUsage(long bytes) {
        heapBytes += bytes;
        if (heapBytes > MAX_BYTES) {
            throw new CommandException(
                    CommandException.FAILED,
                    "the znodes need more than " + ByteSizes.format(MAX_BYTES) + ", half of the heap of kvctl\n"
                            + "  raise it, for example with FAIRLEAD_JAVA_OPTS=-Xmx4g");
        }
    }
}
