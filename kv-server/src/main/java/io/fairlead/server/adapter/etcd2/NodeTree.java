package io.fairlead.server.adapter.etcd2;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.server.adapter.etcd2.KeysException.Kind;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.replica.RangeCursor;
import io.fairlead.server.replica.StoreOps;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A view of the store at one revision as a tree of directories and files.
 *
 * @param account the request's memory, in which what is read is reserved
 */
record NodeTree(KvStore store, long revision, MemoryBudget memory, MemoryBudget.Account account) {
    /**
     * The prefix of the markers for implicitly created directories. They are hidden from other clients, and keep a
     * directory in existence after its last file is deleted.
     */
    static final String DIRECTORY_MARKERS = "@sys/v2/directories";

    /** The key that every mutation writes. Its value is the etcd v2 action, a space, and the affected key. */
    static final String ACTION_KEY = "@sys/v2/action";

    /** A value is also part of a transaction or of its result, and of the response. */
    private static final int VALUE_COPIES = 3;

    private static final int UNRESERVED_BYTES = 8 << 10;

    static Need readPermission(String path) {
        return (permissions, attached) -> permissions.mayRead(StoreOps.range(path + "/"))
                && (path.isEmpty() || permissions.mayRead(KeyRange.of(path.getBytes(UTF_8))));
    }

    /** The ancestors of a path, from the top down, without the root. */
    static List<String> parents(String path) {
        return IntStream.range(1, path.length())
                .filter(i -> path.charAt(i) == '/')
                .mapToObj(i -> path.substring(0, i))
                .toList();
    }

    NodeTree at(long otherRevision) {
        return new NodeTree(store, otherRevision, memory, account);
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

    private Optional<KeyValue> first(RangeRequest.Builder range) {
        return Optional.ofNullable(new RangeCursor(store, range.setLimit(1), revision).next());
    }

    /** All keys below a directory, at any depth, except the directory's own key. */
    RangeCursor below(String path, boolean isKeysOnly) {
        return new RangeCursor(
                store,
                StoreOps.prefix(path + "/")
                        .setKey(ByteString.copyFromUtf8(path + "/\0"))
                        .setKeysOnly(isKeysOnly),
                revision);
    }

    boolean isEmpty(String path) {
        return below(path, true).peek() == null
                && below(DIRECTORY_MARKERS + path, true).peek() == null;
    }

    /** Finds a node. Throws if it has no key of its own and an ancestor is a file. */
    @Nullable
    KeysNode find(String path) {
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
                .or(() -> first(StoreOps.prefix(path + "/").setKeysOnly(true)))
                .map(inside -> KeysNode.implicitDirectory(path, inside));
    }
}
