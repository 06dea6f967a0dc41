package io.fairlead.kv.tree;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.keys.SystemKeys;
import io.fairlead.kv.proto.Znode;
import io.fairlead.kv.proto.ZnodeChildren;
import java.util.Arrays;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Converts between the paths of ZooKeeper nodes and their keys in the store. */
public final class TreePaths {
    /** The prefix of all keys that store ZooKeeper data. */
    public static final String ROOT = SystemKeys.ZOOKEEPER_ROOT;

    /** The key prefix of nodes. The node's path follows it. */
    public static final String NODES = SystemKeys.ZOOKEEPER_NODES;

    /** The key prefix of child counts. The parent's path follows it. */
    public static final String CHILDREN = SystemKeys.ZOOKEEPER_CHILD_COUNTS;

    /** The key prefix of sessions. The session ID follows it, in hexadecimal. */
    public static final String SESSIONS = SystemKeys.ZOOKEEPER_SESSIONS;

    /** The key prefix of the lists of session owners. The session ID follows it. */
    public static final String OWNERS = SystemKeys.ZOOKEEPER_OWNERS;

    /** The node in which ZooKeeper publishes its membership. */
    public static final String CONFIG = "/zookeeper/config";

    /** The built-in nodes, which exist without a stored key, with their initial child counts. */
    public static final Map<String, Integer> BUILT_IN =
            Map.of("/", 1, "/zookeeper", 2, CONFIG, 0, "/zookeeper/quota", 0);

    /** An empty node that is open to all. */
    public static final Znode UNWRITTEN =
            Znode.newBuilder().setData(ByteString.EMPTY).build();

    private static final Znode UNWRITTEN_CONFIG = UNWRITTEN.toBuilder()
            .addAcl(Acls.newIdentity("world", "anyone").toBuilder().setPermissions(Acls.READ))
            .setAversion(-1)
            .build();

    private static final byte[] NODE_BYTES = (NODES + "/").getBytes(UTF_8);

    private TreePaths() {}

    /** Returns the initial contents of a {@link #BUILT_IN} node, or null for any other path. */
    public static @Nullable Znode builtInNode(String path) {
        return path.equals(CONFIG) ? UNWRITTEN_CONFIG : BUILT_IN.containsKey(path) ? UNWRITTEN : null;
    }

    /** Whether ZooKeeper would read the quota of a subtree from this node. */
    public static boolean isQuotaNode(String path) {
        return path.startsWith("/zookeeper/quota/") && path.endsWith("/zookeeper_limits");
    }

    /** Returns the store key of the node at {@code path}. */
    public static byte[] nodeKey(String path) {
        return (NODES + path).getBytes(UTF_8);
    }

    /** The keys of a node's descendants. For the root, they include its own. */
    public static KeyRange descendantKeys(String path) {
        return KeyRange.ofPrefix(nodeKey(childPath(path, "")));
    }

    /** Returns the path of the node that a key stores, or null if the key does not store a node. */
    public static @Nullable String pathOf(byte[] key) {
        int length = NODE_BYTES.length;
        return key.length >= length && Arrays.equals(key, 0, length, NODE_BYTES, 0, length)
                ? new String(key, UTF_8).substring(NODES.length())
                : null;
    }

    /** Returns the store key of a ZooKeeper session. */
    public static String sessionKey(long id) {
        return SESSIONS + Long.toHexString(id);
    }

    /** Returns the child counts of a node under which no child was ever created or deleted. */
    public static ZnodeChildren initialChildCounts(String path, Znode node) {
        return ZnodeChildren.newBuilder()
                .setPresent(BUILT_IN.getOrDefault(path, 0))
                .setPzxid(node.getCzxid())
                .build();
    }

    /** Returns the parent of a path. The root is its own parent. */
    public static String parent(String path) {
        int slash = path.lastIndexOf('/');
        return slash <= 0 ? "/" : path.substring(0, slash);
    }

    /** The last part of a path. */
    public static String lastSegment(String path) {
        return path.substring(path.lastIndexOf('/') + 1);
    }

    /** Returns the path of the child {@code name} of a node. */
    public static String childPath(String path, String name) {
        return (path.equals("/") ? path : path + "/") + name;
    }

    /** Returns whether a path is valid by ZooKeeper's rules. */
    public static boolean isValid(String path) {
        for (int i = 0; i < path.length(); i++) {
            char c = path.charAt(i);
            if (Character.isISOControl(c) || (c >= 0xD800 && c <= 0xF8FF) || c >= 0xFFF0) {
                return false;
            }
        }
        String withSlash = path + "/";
        return path.equals("/")
                || (path.startsWith("/")
                        && !withSlash.contains("//")
                        && !withSlash.contains("/./")
                        && !withSlash.contains("/../"));
    }
}
