package io.fairlead.kv.tree;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.proto.Znode;
import io.fairlead.kv.proto.ZnodeChildren;
import java.util.Arrays;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Paths of nodes, and the keys that they have in the store. */
public final class TreePaths {
    /** What all keys of the tree begin with. */
    public static final String ROOT = "@sys/zookeeper/";

    /** With a path behind it, the key of a node. */
    public static final String NODES = ROOT + "tree";

    /** With a path behind it, where the children of a node are counted. */
    public static final String CHILDREN = ROOT + "children";

    /** With a number behind it, the key of a session. */
    public static final String SESSIONS = ROOT + "sessions/";

    /** With the number of a session after it, the key that lists the session's owners. */
    public static final String OWNERS = ROOT + "owners/";

    /** The node in which ZooKeeper publishes its membership. */
    public static final String CONFIG = "/zookeeper/config";

    /** The nodes that are there without a key, and how many children they begin with. */
    public static final Map<String, Integer> BUILT_IN =
            Map.of("/", 1, "/zookeeper", 2, CONFIG, 0, "/zookeeper/quota", 0);

    /** An empty node that is open to all. */
    public static final Znode UNWRITTEN =
            Znode.newBuilder().setData(ByteString.EMPTY).build();

    private static final Znode UNWRITTEN_CONFIG = UNWRITTEN.toBuilder()
            .addAcl(Acls.identity("world", "anyone").toBuilder().setPermissions(Acls.READ))
            .setAversion(-1)
            .build();

    private static final byte[] NODE_BYTES = (NODES + "/").getBytes(UTF_8);

    private TreePaths() {}

    /** A {@link #BUILT_IN} node as it is until it is written; null for any other path. */
    public static @Nullable Znode builtIn(String path) {
        return path.equals(CONFIG) ? UNWRITTEN_CONFIG : BUILT_IN.containsKey(path) ? UNWRITTEN : null;
    }

    /** Whether ZooKeeper would read the quota of a subtree from this node. */
    public static boolean isQuota(String path) {
        return path.startsWith("/zookeeper/quota/") && path.endsWith("/zookeeper_limits");
    }

    /** The key of a node. */
    public static byte[] key(String path) {
        return (NODES + path).getBytes(UTF_8);
    }

    /** The keys of a node's descendants. For the root, they include its own. */
    public static KeyRange below(String path) {
        return KeyRange.ofPrefix(key(child(path, "")));
    }

    /** The path of a key; null if it is no node's. */
    public static @Nullable String pathOf(byte[] key) {
        int length = NODE_BYTES.length;
        return key.length >= length && Arrays.equals(key, 0, length, NODE_BYTES, 0, length)
                ? new String(key, UTF_8).substring(NODES.length())
                : null;
    }

    /** The key of a session. */
    public static String session(long id) {
        return SESSIONS + Long.toHexString(id);
    }

    /** The count of a node that has never had a child created or deleted. */
    public static ZnodeChildren firstChildren(String path, Znode node) {
        return ZnodeChildren.newBuilder()
                .setPresent(BUILT_IN.getOrDefault(path, 0))
                .setPzxid(node.getCzxid())
                .build();
    }

    /** The path above; the root's is itself. */
    public static String parent(String path) {
        int slash = path.lastIndexOf('/');
        return slash <= 0 ? "/" : path.substring(0, slash);
    }

    /** The last part of a path. */
    public static String name(String path) {
        return path.substring(path.lastIndexOf('/') + 1);
    }

    /** A path below another. */
    public static String child(String path, String name) {
        return (path.equals("/") ? path : path + "/") + name;
    }

    /** Whether ZooKeeper takes a path. */
    public static boolean isValid(String path) {
        for (int i = 0; i < path.length(); i++) {
            char c = path.charAt(i);
            if (Character.isISOControl(c) || (c >= 0xD800 && c <= 0xF8FF) || c >= 0xFFF0) {
                return false;
            }
        }
        String closed = path + "/";
        return path.equals("/")
                || (path.startsWith("/")
                        && !closed.contains("//")
                        && !closed.contains("/./")
                        && !closed.contains("/../"));
    }
}
