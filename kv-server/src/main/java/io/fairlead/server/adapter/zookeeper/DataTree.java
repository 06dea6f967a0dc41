package io.fairlead.server.adapter.zookeeper;

import com.google.protobuf.ByteString;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.TreeOp;
import io.fairlead.kv.proto.Znode;
import io.fairlead.kv.proto.ZnodeAcl;
import io.fairlead.kv.proto.ZnodeChildren;
import io.fairlead.kv.tree.TreeException;
import io.fairlead.kv.tree.TreePaths;
import io.fairlead.server.limits.IndexAllowance;
import io.fairlead.server.limits.MalformedRecords;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The in-memory znodes and sessions, built from store keys that may arrive in any order.
 *
 * <p><b>Threads:</b> one at a time; {@code find}, {@code nodes}, {@code overlay} and the {@code growth} methods may be called on any.
 */
final class DataTree {
    /** A node with its places in the maps and sets below, and the timer of an expirable one. */
    private static final int NODE_BYTES = 448;

    private static final int ACL_BYTES = 48;
    private static final int ENTRY_BYTES = 256;
    private static final Parser<Znode> NODE_PARSER = DiscardUnknownFieldsParser.wrap(Znode.parser());
    private static final Parser<ZnodeChildren> CHILDREN_PARSER =
            DiscardUnknownFieldsParser.wrap(ZnodeChildren.parser());
    private static final Pattern SESSION_ID = Pattern.compile("[0-9a-f]{1,16}");

    private final Map<String, Znode> nodes = new ConcurrentHashMap<>();
    private final Map<String, Set<String>> childNames = new HashMap<>();
    private final Map<String, ZnodeChildren> childStats = new HashMap<>();
    private final Map<String, Long> attachRevisions = new HashMap<>();
    private final NavigableSet<Ephemeral> ephemerals =
            new TreeSet<>(Comparator.comparingLong(Ephemeral::owner).thenComparing(Ephemeral::path));
    private final Set<String> expirable = new HashSet<>();
    private final TreeOverlay overlay = new TreeOverlay();
    private long dataBytes;
    private long heapBytes;

    private record Ephemeral(long owner, String path) {}

    /** Receives the node and session changes that result from key changes. */
    interface Observer {
        Observer NONE = new Observer() {};

        /** Called for each change of a stored node, and when an expired one is forgotten. */
        default void nodeWritten(String path) {}

        /** Called when the node at a path, or else its substitute, has changed. */
        default void nodeChanged(String path, @Nullable Znode before, @Nullable Znode after, long zxid) {}

        /** Called when a node or substitute has been hidden, or is shown again. */
        default void visibilityChanged(String path, Znode node, long zxid) {}

        /** Whether a node that is deleted because its session has expired remains as its own substitute. */
        default boolean outlastsSession(String path) {
            return false;
        }

        /** Called when a session has ended or a connection has attached to it. */
        default void sessionChanged(String key) {}
    }

    DataTree() {
        TreePaths.BUILT_IN.keySet().forEach(path -> set(path, TreePaths.builtInNode(path)));
    }

    void apply(KeyValue entry, boolean isDeleted, Observer observer) {
        String key = entry.getKey().toStringUtf8();
        if (key.startsWith(TreePaths.NODES + "/")) {
            String path = key.substring(TreePaths.NODES.length());
            Znode written = isDeleted ? null : parseNode(path, entry);
            Znode after = written == null ? TreePaths.builtInNode(path) : written;
            if (after != null || nodes.containsKey(path)) {
                applyNode(path, after, entry.getModRevision(), observer);
                observer.nodeWritten(path);
            }
        } else if (key.startsWith(TreePaths.CHILDREN)) {
            String path = key.substring(TreePaths.CHILDREN.length());
            update(childStats, path, isDeleted ? null : parseChildStats(path, entry));
        } else if (key.startsWith(TreePaths.SESSIONS)) {
            if (isSessionKey(key)) {
                update(attachRevisions, key, isDeleted ? null : entry.getModRevision());
                observer.sessionChanged(key);
            } else if (!isDeleted) {
                MalformedRecords.report(
                        "ZooKeeper session", entry.getKey(), entry.getModRevision(), "the id is not hexadecimal");
            }
        }
    }

    private void applyNode(String path, @Nullable Znode after, long zxid, Observer observer) {
        Znode before = nodes.get(path);
        Companion wasCompanion = Companion.of(path, before);
        Companion isCompanion = Companion.of(path, after);
        Znode shownBefore = findShown(path);
        // The key of a session precedes those of its nodes. A session that is closed has no service znodes left.
        if (after == null && before != null && hasLostOwner(before) && observer.outlastsSession(path)) {
            overlay.addExpired(path, before, System.nanoTime());
        }
        set(path, after);
        if (after != null) {
            overlay.removeExpired(path);
        }
        if (before != null && after != null && wasCompanion == null && isCompanion == null) {
            observer.nodeChanged(path, before, after, zxid);
        } else if (after != null && isCompanion == null) {
            // A substitute with the same data is not reported as deleted, so that callers see no gap.
            boolean differs = shownBefore != null && !shownBefore.getData().equals(after.getData());
            observer.nodeChanged(path, differs ? shownBefore : null, after, zxid);
        } else {
            reportReplacement(path, shownBefore, zxid, observer);
        }
        if (isCompanion != null) {
            applyCompanion(isCompanion, isCompanion.subjectOf(path), after, zxid, observer);
        } else if (wasCompanion != null) {
            applyCompanion(wasCompanion, wasCompanion.subjectOf(path), null, zxid, observer);
        }
    }

    private boolean hasLostOwner(Znode node) {
        return node.getOwner() != 0 && attachRevision(node.getOwner()) == 0;
    }

    private void applyCompanion(
            Companion kind, String subject, @Nullable Znode companion, long zxid, Observer observer) {
        Znode before = findShown(subject);
        boolean wasHidden = overlay.isHidden(subject);
        overlay.setCompanion(kind, subject, companion);
        if (before != null && wasHidden != overlay.isHidden(subject)) {
            observer.visibilityChanged(subject, before, zxid);
        }
        reportReplacement(subject, before, zxid, observer);
    }

    /** Callers need not learn that a substitute with the same data has taken the place of a node or of another substitute. */
    private void reportReplacement(String path, @Nullable Znode before, long zxid, Observer observer) {
        Znode after = findShown(path);
        boolean isSame = (before == null || after == null)
                ? before == null && after == null
                : before.getData().equals(after.getData());
        if (!isSame) {
            observer.nodeChanged(path, before, after, zxid);
        }
    }

    /** Ends the substitutes of expired nodes for which the leader has not stored a copy in time. */
    void removeOverdueSubstitutes(long zxid, Observer observer) {
        for (String path : overlay.overdue(System.nanoTime())) {
            Znode before = findShown(path);
            overlay.removeExpired(path);
            reportReplacement(path, before, zxid, observer);
            observer.nodeWritten(path);
        }
    }

    private static boolean isSessionKey(String key) {
        return key.startsWith(TreePaths.SESSIONS)
                && SESSION_ID
                        .matcher(key.substring(TreePaths.SESSIONS.length()))
                        .matches();
    }

    private <T> void update(Map<String, T> entries, String name, @Nullable T value) {
        T before = value == null ? entries.remove(name) : entries.put(name, value);
        heapBytes += ((value == null ? 0 : 1) - (before == null ? 0 : 1)) * sizeOfEntry(name);
    }

    private static @Nullable Znode parseNode(String path, KeyValue entry) {
        return MalformedRecords.parseOrSkip("znode", entry, any -> parse(path, entry, NODE_PARSER));
    }

    private static @Nullable ZnodeChildren parseChildStats(String path, KeyValue entry) {
        return MalformedRecords.parseOrSkip("count of child znodes", entry, any -> parse(path, entry, CHILDREN_PARSER));
    }

    /** Copies the data, because a reference into the page or batch that it came in would keep all of that. */
    private static <T> T parse(String path, KeyValue entry, Parser<T> parser) {
        // Bytes that are not UTF-8 have become U+FFFD, which is not valid either.
        if (!TreePaths.isValid(path)) {
            throw new IllegalArgumentException("the path is not valid");
        }
        try {
            return parser.parseFrom(entry.getValue());
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException("the value was not written through the ZooKeeper API", e);
        }
    }

    static long sizeOfEntry(String name) {
        return ENTRY_BYTES + IndexAllowance.sizeOf(name);
    }

    private static long sizeOf(String path, @Nullable Znode node) {
        return node == null
                ? 0
                : NODE_BYTES
                        + 2 * IndexAllowance.sizeOf(path)
                        + sizeOfData(node)
                        + sizeOfAcl(node)
                        + sizeOfWriter(node);
    }

    private static long sizeOfWriter(Znode node) {
        return node.getWriter().isEmpty() ? 0 : IndexAllowance.sizeOf(node.getWriter());
    }

    private static long sizeOfData(Znode node) {
        return IndexAllowance.sizeOfArray(node.getData().size());
    }

    private static long sizeOfAcl(Znode node) {
        long bytes = 0;
        for (ZnodeAcl acl : node.getAclList()) {
            bytes += ACL_BYTES + IndexAllowance.sizeOf(acl.getScheme()) + IndexAllowance.sizeOf(acl.getId());
        }
        return bytes;
    }

    /** The heap that a key would use in a tree. */
    static long sizeOf(KeyValue entry) {
        String key = entry.getKey().toStringUtf8();
        if (key.startsWith(TreePaths.NODES + "/")) {
            String path = key.substring(TreePaths.NODES.length());
            return sizeOf(path, parseNode(path, entry));
        }
        if (key.startsWith(TreePaths.CHILDREN)) {
            String path = key.substring(TreePaths.CHILDREN.length());
            return parseChildStats(path, entry) == null ? 0 : sizeOfEntry(path);
        }
        return isSessionKey(key) ? sizeOfEntry(key) : 0;
    }

    /** By how much a put through the etcd API would enlarge the tree. */
    long growth(ByteString storeKey, ByteString value) {
        String key = storeKey.toStringUtf8();
        if (key.startsWith(TreePaths.OWNERS)) {
            return 0; // not kept in the tree
        }
        if (!key.startsWith(TreePaths.NODES + "/")) {
            // Only a session counts as a small change: an operator needs one to delete nodes.
            return sizeOfEntry(key) + (isSessionKey(key) ? 0 : ENTRY_BYTES);
        }
        String path = key.substring(TreePaths.NODES.length());
        try {
            return sizeOf(path, NODE_PARSER.parseFrom(value)) - sizeOf(path, nodes.get(path));
        } catch (InvalidProtocolBufferException e) {
            return 0; // A malformed record is not kept.
        }
    }

    /** By how much an operation would enlarge the tree. */
    long growth(TreeOp op) {
        Znode old = nodes.getOrDefault(op.getPath(), TreePaths.UNWRITTEN);
        return switch (op.getType()) {
            // Clients create their parent nodes again and again, and expect to be told that they exist.
            case CREATE, IMPORT ->
                sizeOf(op.getPath(), op.getNode())
                        - (op.getSequential() ? 0 : sizeOf(op.getPath(), nodes.get(op.getPath())));
            case SET_DATA -> sizeOfData(op.getNode()) - sizeOfData(old);
            case SET_ACL -> sizeOfAcl(op.getNode()) - sizeOfAcl(old);
            default -> 0;
        };
    }

    /** An estimate of the heap that the tree uses. */
    long heapBytes() {
        return heapBytes;
    }

    private void set(String path, @Nullable Znode after) {
        Znode before = after == null ? nodes.remove(path) : nodes.put(path, after);
        heapBytes += sizeOf(path, after) - sizeOf(path, before);
        dataBytes += (after == null ? 0 : after.getData().size())
                - (before == null ? 0 : before.getData().size());
        if (before != null && before.getOwner() != 0) {
            ephemerals.remove(new Ephemeral(before.getOwner(), path));
        }
        if (after != null && after.getOwner() != 0) {
            ephemerals.add(new Ephemeral(after.getOwner(), path));
        }
        setMembership(expirable, path, after != null && (after.getContainer() || after.getTtlMillis() > 0));
        if ((before == null || after == null) && !path.equals("/")) {
            String parent = TreePaths.parent(path);
            Set<String> siblings = childNames.computeIfAbsent(parent, any -> new LinkedHashSet<>());
            setMembership(siblings, TreePaths.lastSegment(path), after != null);
            if (siblings.isEmpty()) {
                childNames.remove(parent);
            }
        }
    }

    static void setMembership(Set<String> set, String element, boolean belongs) {
        if (belongs) {
            set.add(element);
        } else {
            set.remove(element);
        }
    }

    @Nullable Znode find(String path) {
        return nodes.get(path);
    }

    /** Returns the node at a path or else its substitute, even if it is hidden. A companion counts as missing. */
    @Nullable Znode findShown(String path) {
        Znode node = nodes.get(path);
        return node == null || Companion.of(path, node) != null ? overlay.substitute(path) : node;
    }

    TreeOverlay overlay() {
        return overlay;
    }

    /** Returns a node, or throws NO_NODE if it does not exist. */
    Znode get(String path) {
        Znode node = nodes.get(path);
        if (node == null) {
            throw new TreeException(TreeException.Reason.NO_NODE);
        }
        return node;
    }

    Set<String> childNames(String path) {
        return childNames.getOrDefault(path, Set.of());
    }

    /** All nodes by path. An iteration on another thread sees at least those that exist throughout it. */
    Map<String, Znode> nodes() {
        return Collections.unmodifiableMap(nodes);
    }

    ZnodeChildren childStats(String path, Znode node) {
        ZnodeChildren counted = childStats.get(path);
        return counted == null ? TreePaths.initialChildCounts(path, node) : counted;
    }

    /** Whether a node has at most {@code most} descendants. */
    boolean hasFewDescendants(String path, int most) {
        int count = 0;
        for (Queue<String> open = new ArrayDeque<>(List.of(path)); !open.isEmpty(); ) {
            String parent = open.remove();
            count += childNames(parent).size();
            if (count > most) {
                return false;
            }
            childNames(parent).forEach(name -> open.add(TreePaths.childPath(parent, name)));
        }
        return true;
    }

    /** Returns the revision at which a connection last attached to a session, or 0 if the session has ended. */
    long attachRevision(long session) {
        return attachRevisions.getOrDefault(TreePaths.sessionKey(session), 0L);
    }

    /** Returns the paths of a session's ephemeral nodes that start with a prefix. */
    List<String> ephemerals(long session, String prefix) {
        List<String> paths = new ArrayList<>();
        for (Ephemeral node : ephemerals.tailSet(new Ephemeral(session, prefix))) {
            if (node.owner != session || !node.path.startsWith(prefix)) {
                break;
            }
            paths.add(node.path);
        }
        return paths;
    }

    int sessionCount() {
        return attachRevisions.size();
    }

    int ephemeralCount() {
        return ephemerals.size();
    }

    /** Returns the paths of container and TTL nodes. */
    Set<String> expirable() {
        return expirable;
    }

    int size() {
        return nodes.size();
    }

    long dataBytes() {
        return dataBytes;
    }
}
