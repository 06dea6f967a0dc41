package io.fairlead.server.service.registry;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.keys.SystemKeys;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Identifies an instance. Protocols without namespaces or groups use the defaults. Service names are case-insensitive,
 * because some clients send them in upper case.
 *
 * @param namespace separates fleets that share a cluster
 * @param group separates services that have the same name
 * @param service the service name, in lower case
 * @param id the instance id, unique within its service
 */
public record InstanceKey(String namespace, String group, String service, String id) {
    /** The namespace of instances that specify none. */
    public static final String DEFAULT_NAMESPACE = "public";

    /** The group of instances that specify none. */
    public static final String DEFAULT_GROUP = "DEFAULT_GROUP";

    /**
     * The prefix of all instance keys. Slashes and percent signs in names are escaped as {@code %2F} and {@code %25}.
     */
    static final String KEY_PREFIX = SystemKeys.INSTANCES;

    private static final KeyRange ALL = range(KEY_PREFIX);

    /** The namespace and the group of the records of nodes. */
    private static final String NODES = "@nodes";

    private static final String NODE_ID = "node";

    /** Four names whose characters take three bytes each. */
    private static final int MAX_KEY_BYTES = KEY_PREFIX.length() + 4 * (3 * RegistryLimits.NAME.maxInt() + 1);

    /** Validates the names. */
    public InstanceKey {
        service = service.toLowerCase(Locale.ROOT);
        validateName("namespace", namespace);
        validateName("group", group);
        validateName("service", service);
        validateName("id", id);
        if (isNode(namespace, group) && !id.equals(NODE_ID)) {
            throw new IllegalArgumentException("the group " + NODES + " of the namespace " + NODES + " is reserved");
        }
    }

    /** The key of an instance in the default namespace and group. */
    public static InstanceKey of(String service, String id) {
        return new InstanceKey(DEFAULT_NAMESPACE, DEFAULT_GROUP, service, id);
    }

    /** The key of a {@link Node}'s record. */
    public static InstanceKey ofNode(String name) {
        validateName("node name", name);
        return new InstanceKey(NODES, NODES, name, NODE_ID);
    }

    /** The keys of the records of the nodes with a name, or with a name that begins with it. */
    public static KeyRange ofNodes(String name, boolean isPrefix) {
        return below(List.of(NODES, NODES, name.toLowerCase(Locale.ROOT)), isPrefix);
    }

    /** Whether this is the key of a {@link Node}'s record. */
    public boolean isNode() {
        return isNode(namespace, group);
    }

    /** Whether this is the key of an instance. */
    boolean isOf(Instance instance) {
        return id.equals(instance.id())
                && service.equals(instance.service().toLowerCase(Locale.ROOT))
                && group.equals(instance.group())
                && namespace.equals(instance.namespace());
    }

    static boolean isNode(String namespace, String group) {
        return namespace.equals(NODES) && group.equals(NODES);
    }

    static void validateName(String what, String name) {
        if (name.isBlank()) {
            throw new IllegalArgumentException(
                    "the instance " + what + " is missing: the request must give one that is not blank");
        }
        if (RegistryLimits.NAME.isExceededBy(name.length())) {
            throw new IllegalArgumentException("the instance " + what + " is too long: " + name.length()
                    + " characters; the limit is " + RegistryLimits.NAME.max());
        }
    }

    /** The instance's key in the store. */
    ByteString storeKey() {
        return UnsafeByteOperations.unsafeWrap(storeKeyBytes());
    }

    /** The escaped names, separated by slashes: the store key without its prefix. */
    String path() {
        return pathBelow("");
    }

    /** The {@link #path} after a prefix. */
    String pathBelow(String prefix) {
        return prefix + escape(namespace) + '/' + escape(group) + '/' + escape(service) + '/' + escape(id);
    }

    /** The instance's key in the store, for permission checks. */
    public byte[] storeKeyBytes() {
        return pathBelow(KEY_PREFIX).getBytes(StandardCharsets.UTF_8);
    }

    /** The range that has only the instance's key. */
    public KeyRange range() {
        return KeyRange.of(storeKeyBytes());
    }

    /**
     * Parses a store key.
     *
     * @throws IllegalArgumentException if it is not a valid instance key
     */
    static InstanceKey parse(ByteString key) {
        return parse(KEY_PREFIX, key);
    }

    /** Parses a store key; null if it is not a valid instance key. */
    static @Nullable InstanceKey parseOrNull(ByteString key) {
        try {
            return parse(key);
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    /** Parses a key that consists of a prefix and the {@link #path} of an instance. */
    static InstanceKey parse(String prefix, ByteString key) {
        if (key.size() > MAX_KEY_BYTES) {
            throw new IllegalArgumentException("the key is too long: " + key.size() + " bytes");
        }
        String path = key.toStringUtf8().substring(prefix.length());
        int groupStart = path.indexOf('/') + 1;
        int serviceStart = path.indexOf('/', groupStart) + 1;
        int idStart = path.indexOf('/', serviceStart) + 1;
        if (serviceStart <= groupStart || idStart <= serviceStart || path.indexOf('/', idStart) >= 0) {
            throw new IllegalArgumentException("the key has " + path.split("/", -1).length
                    + " path segments instead of 4 (NAMESPACE/GROUP/SERVICE/ID)");
        }
        String service = path.substring(serviceStart, idStart - 1);
        InstanceKey parsed = new InstanceKey(
                unescape(path.substring(0, groupStart - 1)),
                unescape(path.substring(groupStart, serviceStart - 1)),
                unescape(service),
                unescape(path.substring(idStart)));
        // A second spelling of a key could replace or remove the instance of the first.
        boolean isCanonical = path.indexOf('%') < 0
                ? parsed.service.equals(service)
                : parsed.path().equals(path);
        if (!isCanonical || !key.isValidUtf8()) {
            throw new IllegalArgumentException(
                    "the key must be UTF-8, with the service name in lower case and each % escaped as %25");
        }
        return parsed;
    }

    /** All keys of instances. */
    public static KeyRange all() {
        return ALL;
    }

    /** All keys of instances of a namespace. */
    public static KeyRange ofNamespace(String namespace) {
        return range(KEY_PREFIX + escape(namespace) + "/");
    }

    /** All keys of instances of a group. */
    public static KeyRange ofGroup(String namespace, String group) {
        return range(KEY_PREFIX + escape(namespace) + "/" + escape(group) + "/");
    }

    /** Whether a range of this class has only keys of one service. */
    static boolean isWithinService(KeyRange range) {
        String from = new String(range.from(), StandardCharsets.UTF_8);
        return from.startsWith(KEY_PREFIX)
                && from.chars().skip(KEY_PREFIX.length()).filter(c -> c == '/').count() >= 3;
    }

    /** All keys of instances of a service. */
    public static KeyRange ofService(String namespace, String group, String service) {
        return range(prefix(namespace, group, service.toLowerCase(Locale.ROOT)));
    }

    /**
     * All keys of instances below a namespace, group and service, of which the later ones may be left out.
     *
     * @param isPrefix whether the last name is only the beginning of a name
     */
    public static KeyRange below(List<String> names, boolean isPrefix) {
        return range(names.stream()
                .map(InstanceKey::escape)
                .collect(Collectors.joining("/", KEY_PREFIX, isPrefix ? "" : "/")));
    }

    private static String prefix(String namespace, String group, String service) {
        return KEY_PREFIX + escape(namespace) + "/" + escape(group) + "/" + escape(service) + "/";
    }

    private static KeyRange range(String prefix) {
        return KeyRange.ofPrefix(prefix.getBytes(StandardCharsets.UTF_8));
    }

    private static String unescape(String escaped) {
        return escaped.indexOf('%') < 0 ? escaped : escaped.replace("%2F", "/").replace("%25", "%");
    }

    private static String escape(String name) {
        return name.indexOf('%') < 0 && name.indexOf('/') < 0
                ? name
                : name.replace("%", "%25").replace("/", "%2F");
    }
}
