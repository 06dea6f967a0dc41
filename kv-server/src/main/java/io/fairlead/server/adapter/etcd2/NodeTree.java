package io.fairlead.server.adapter.etcd2;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.auth.Rights;
import io.fairlead.kv.keys.SystemKeys;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.server.adapter.etcd2.KeysException.Kind;
import io.fairlead.server.adapter.shared.RangesCursor;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.replica.RangeCursor;
import io.fairlead.server.replica.StoreOps;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A view of the store at one revision as a tree of directories and files.
 *
 * @param viewer the permissions by which nodes are hidden. A write must see all of them, to keep the tree consistent.
 * @param account the request's memory, in which what is read is reserved
 */
record NodeTree(KvStore store, long revision, Rights viewer, MemoryBudget memory, MemoryBudget.Account account) {
    /**
     * The prefix of the markers for implicitly created directories. They are hidden from other clients, and keep a
     * directory in existence after its last file is deleted.
     */
    static final String DIRECTORY_MARKERS = SystemKeys.ETCD2_DIRECTORIES;

    /** The key that every mutation writes. Its value is the etcd v2 action, a space, and the affected key. */
    static final String ACTION_KEY = SystemKeys.ETCD2_ACTION;

    /** A value is also part of a transaction or of its result, and of the response. */
    private static final int VALUE_COPIES = 3;

    private static final int UNRESERVED_BYTES = 8 << 10;

    /** The keys of a node: that of a file, and those in a directory. The root is only a directory. */
    private static List<KeyRange> keysOf(String path) {
        KeyRange directory = StoreOps.range(path + "/");
        return path.isEmpty() ? List.of(directory) : List.of(KeyRange.of(path.getBytes(UTF_8)), directory);
    }

    /** The keys of a node that a user may read. */
    static List<KeyRange> readable(String path, Rights rights) {
        return keysOf(path).stream()
                .flatMap(keys -> rights.readable(keys).stream())
                .toList();
    }

    /** Names a request for a path in limits and in the audit log. */
    static KeyRange rangeOf(String path) {
        return keysOf(path).get(0);
    }

    /** The requirement for reading a node, whose content is then filtered. */
    static Need readPermission(String path) {
        return path.isEmpty()
                ? Need.listing(rangeOf(path))
                : new Need.OnRange(
                        rangeOf(path),
                        (rights, attached) -> !readable(path, rights).isEmpty());
    }

    /** The requirement for changing a node as a file or as a directory. {@link KeysMutation} checks which it is. */
    static Need writePermission(String path) {
        return new Need.OnRange(
                rangeOf(path),
                (rights, attached) -> keysOf(path).stream()
                        .anyMatch(keys -> Need.writing(keys).isMetBy(rights, attached)));
    }

    /** The ancestors of a path, from the top down, without the root. */
    static List<String> parents(String path) {
        return IntStream.range(1, path.length())
                .filter(i -> path.charAt(i) == '/')
                .mapToObj(i -> path.substring(0, i))
                .toList();
    }

    NodeTree at(long otherRevision) {
        return new NodeTree(store, otherRevision, viewer, memory, account);
    }

    NodeTree seenBy(Rights rights) {
        return new NodeTree(store, revision, rights, memory, account);
    }

    /** A marker is visible with its directory. */
    boolean isVisible(String key) {
        String primary = key.startsWith(DIRECTORY_MARKERS) ? key.substring(DIRECTORY_MARKERS.length()) : key;
        return viewer.isRoot() || key.equals(ACTION_KEY) || viewer.mayRead(KeyRange.of(primary.getBytes(UTF_8)));
    }

    /** Whether a directory may have hidden nodes. */
    boolean isFiltered(String path) {
        return !viewer.mayRead(StoreOps.range(path + "/"));
    }

    /** Reserves the memory for data that the request keeps until it has responded, unless that is little. */
    void reserve(long bytes) {
        if (bytes > UNRESERVED_BYTES) {
            account.reserve(bytes * VALUE_COPIES);
        }
    }

    Optional<KeyValue> getWithValue(String key) {
        Optional<KeyValue> found = first(StoreOps.key(key));
        found.ifPresent(entry -> reserve(entry.getSerializedSize()));
        return found;
    }

    /** The revisions and the lease of a key, without its value. */
    Optional<KeyValue> get(String key) {
        return first(StoreOps.key(key).setKeysOnly(true));
    }

    private Optional<KeyValue> first(RangeRequest.Builder key) {
        return isVisible(key.getKey().toStringUtf8())
                ? Optional.ofNullable(new RangeCursor(store, key.setLimit(1), revision).next())
                : Optional.empty();
    }

    /** The visible keys or markers below a directory, at any depth, except the directory's own. */
    RangesCursor below(String path, boolean isKeysOnly) {
        return new RangesCursor(store, visibleBelow(path), isKeysOnly, revision);
    }

    private List<KeyRange> visibleBelow(String path) {
        String prefix = path.startsWith(DIRECTORY_MARKERS) ? DIRECTORY_MARKERS : "";
        KeyRange directory = StoreOps.range(path.substring(prefix.length()) + "/");
        return viewer.readable(directory.after(directory.from())).stream()
                .map(part -> KeyRange.between(
                        concat(prefix, part.from()), concat(prefix, Objects.requireNonNull(part.to()))))
                .toList();
    }

    private static byte[] concat(String prefix, byte[] key) {
        return ByteString.copyFromUtf8(prefix).concat(ByteString.copyFrom(key)).toByteArray();
    }

    boolean isEmpty(String path) {
        return below(path, true).peek() == null
                && below(DIRECTORY_MARKERS + path, true).peek() == null;
    }

    /** Finds a node. Throws if it has no key of its own and an ancestor is a file. */
    @Nullable KeysNode find(String path) {
        if (path.isEmpty()) {
            return KeysNode.implicitDirectory(path, KeyValue.getDefaultInstance());
        }
        Optional<KeysNode> own = findOwn(path);
        if (own.isEmpty()) {
            parents(path)
                    .forEach(ancestor ->
                            Kind.NOT_A_DIRECTORY.throwIf(get(ancestor).isPresent(), ancestor));
        }
        return own.or(() -> findImplicit(path)).orElse(null);
    }

    /** The file or directory at a path other than the root, if it has a key. */
    Optional<KeysNode> findOwn(String path) {
        return getWithValue(path).or(() -> get(path + "/")).map(KeysNode::of);
    }

    Optional<KeysNode> findImplicit(String path) {
        return get(DIRECTORY_MARKERS + path + "/")
                .or(() -> get(path + "/"))
                .or(() -> Optional.ofNullable(below(path, true).peek()))
                .or(() -> Optional.ofNullable(
                        isFiltered(path) ? below(DIRECTORY_MARKERS + path, true).peek() : null))
                .map(inside -> KeysNode.implicitDirectory(path, inside));
    }
}
