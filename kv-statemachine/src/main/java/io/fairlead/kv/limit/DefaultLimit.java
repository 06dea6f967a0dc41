package io.fairlead.kv.limit;

import io.fairlead.kv.keys.SystemKeys;
import io.fairlead.kv.limit.Limit.Kind;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The built-in limits of data that members keep in memory or read as a whole. They apply from feature level 2, and a
 * limit that is stored at {@link #key} overrides them field by field. All members must agree on these values, so
 * changing one needs a new feature level. No prefix contains another.
 */
public enum DefaultLimit {
    /** Registered service instances. */
    INSTANCES(SystemKeys.PREFIX_LIMITS + SystemKeys.INSTANCES, "item=128KiB keys=2000000 bytes=1GiB"),
    /** Operator overrides that are retained for deregistered instances. */
    INSTANCE_OVERRIDES(
            SystemKeys.PREFIX_LIMITS + SystemKeys.INSTANCE_OVERRIDES, "item=128KiB keys=2000000 bytes=256MiB"),
    /** The connection counts that instances report. */
    INSTANCE_LOADS(SystemKeys.PREFIX_LIMITS + SystemKeys.INSTANCE_LOADS, "item=64KiB keys=2000000 bytes=256MiB"),
    /** The headers and bodies of the health checks of instances. */
    INSTANCE_SECRETS(SystemKeys.PREFIX_LIMITS + SystemKeys.CHECK_SECRETS, "item=128KiB keys=2000000 bytes=256MiB"),
    /** Limits ZooKeeper nodes. The item size allows for the largest configurable ZooKeeper request, plus an ACL. */
    ZNODES(SystemKeys.PREFIX_LIMITS + SystemKeys.ZOOKEEPER_NODES, "item=17MiB keys=2000000 bytes=512MiB"),
    /**
     * Limits the records that hold the child counts of ZooKeeper nodes. Only direct writes to them are checked;
     * otherwise the limit on nodes bounds them.
     */
    ZNODE_CHILD_COUNTS(
            SystemKeys.PREFIX_LIMITS + SystemKeys.ZOOKEEPER_CHILD_COUNTS, "item=64KiB keys=2000000 bytes=128MiB"),
    /** ZooKeeper sessions. */
    ZOOKEEPER_SESSIONS(SystemKeys.PREFIX_LIMITS + SystemKeys.ZOOKEEPER_SESSIONS, "item=1KiB keys=500000 bytes=64MiB"),
    /** Consul sessions. */
    CONSUL_SESSIONS(SystemKeys.PREFIX_LIMITS + SystemKeys.CONSUL_SESSIONS, "item=64KiB keys=200000 bytes=64MiB"),
    /** The names and descriptions of Nacos namespaces. */
    NACOS_NAMESPACES(SystemKeys.PREFIX_LIMITS + SystemKeys.NACOS_NAMESPACES, "item=16KiB keys=10000 bytes=4MiB"),
    /** The metadata of Nacos services. */
    NACOS_SERVICES(SystemKeys.PREFIX_LIMITS + SystemKeys.NACOS_SERVICES, "item=128KiB keys=200000 bytes=64MiB"),
    /** Config documents and their versions. Their contents stay on disk, where the store's quota bounds them. */
    CONFIG_RECORDS(SystemKeys.PREFIX_LIMITS + SystemKeys.CONFIG, "keys=5000000"),
    /** The stored limits themselves. */
    STORED_LIMITS(SystemKeys.PREFIX_LIMITS + SystemKeys.LIMITS_ROOT, "item=4KiB keys=50000 bytes=4MiB"),
    /** Users and roles. An item is one user or one role with its permissions. */
    AUTH(SystemKeys.AUTH_LIMIT, "item=1MiB users=50000 roles=50000 permissions=200000 bytes=16MiB"),
    /** Leases, whose expiry times the leader keeps in memory. */
    CLUSTER(SystemKeys.CLUSTER_LIMIT, "leases=4000000");

    private static final DefaultLimit[] ALL = values();

    private final String key;

    @SuppressWarnings("ImmutableEnumChecker") // Limit is immutable, but not annotated.
    private final Limit builtIn;

    DefaultLimit(String key, String text) {
        this.key = key;
        this.builtIn = Limits.parse(key.getBytes(StandardCharsets.UTF_8), text.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the limit whose prefix a key has, or null if there is none. */
    public static @Nullable DefaultLimit covering(byte[] key) {
        if (key.length > 0 && key[0] == '@') {
            for (DefaultLimit limit : ALL) {
                if (limit.builtIn().range().contains(key)) {
                    return limit;
                }
            }
        }
        return null;
    }

    /** Returns the limit that a stored limit with this key overrides, or null if there is none. */
    public static @Nullable DefaultLimit overriddenBy(byte[] key) {
        String name = new String(key, StandardCharsets.ISO_8859_1);
        for (DefaultLimit limit : ALL) {
            if (limit.key.equals(name)) {
                return limit;
            }
        }
        return null;
    }

    /** Returns the key at which this limit is raised or lowered. */
    public String key() {
        return key;
    }

    /** Returns the values that apply unless they are overridden. */
    public Limit builtIn() {
        return builtIn;
    }

    /** Returns the name of one field in error messages and metrics, such as {@code instances_keys}. */
    public String nameOf(Kind kind) {
        return name().toLowerCase(Locale.ROOT) + "_" + kind.fieldName();
    }
}
