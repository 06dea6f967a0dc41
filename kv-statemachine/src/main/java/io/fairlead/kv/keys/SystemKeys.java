package io.fairlead.kv.keys;

/**
 * Declares every key and prefix below {@code @sys/}. They are stored, so none may change. A name that ends in
 * {@code ROOT} groups others; no other entry may be a prefix of another. The classes that use an entry describe its
 * records.
 *
 * <p>An instance is JSON at {@code @sys/registry/instances/NAMESPACE/GROUP/SERVICE/ID}. Its top-level fields have the
 * overrides applied. Its sibling {@code overrides/} outlives the lease, and {@code secrets/} has the headers and bodies
 * of its checks. {@code timers/} holds the leases of TTL checks, {@code probers/} the probing members, and
 * {@code dropped/} the members whose heap is too small.
 *
 * <p>Under {@code @sys/zookeeper/}, {@code tree/PATH} is a node and {@code children/PATH} is its child count, both as
 * messages of {@code tree.proto}. {@code sessions/ID} is a session, and {@code owners/ID} lists the users and API
 * tokens that it has authenticated with.
 */
public final class SystemKeys {
    public static final String ROOT = "@sys/";

    /** A namespace follows, and then the kind of record, so that a namespace is one range. */
    public static final String CONFIG = ROOT + "config/";

    public static final String CONSUL_ROOT = ROOT + "consul/";
    public static final String CONSUL_BINDINGS = CONSUL_ROOT + "bindings/";
    public static final String CONSUL_LAST_WRITES = CONSUL_ROOT + "last-write/";
    public static final String CONSUL_LOCK_COUNTS = CONSUL_ROOT + "marks/";
    public static final String CONSUL_LOCK_DELAYS = CONSUL_ROOT + "resting/";
    public static final String CONSUL_LOCK_HOLDERS = CONSUL_ROOT + "held/";
    public static final String CONSUL_SESSIONS = CONSUL_ROOT + "sessions/";
    public static final String CONSUL_LEASE_GUARDS = ROOT + "leases/consul/";

    public static final String ETCD2_ACTION = ROOT + "v2/action";
    public static final String ETCD2_DIRECTORIES = ROOT + "v2/directories";

    public static final String LIMITS_ROOT = ROOT + "limits/";
    public static final String AUTH_LIMIT = LIMITS_ROOT + "auth";
    public static final String CLUSTER_LIMIT = LIMITS_ROOT + "cluster";
    public static final String NAMESPACE_LIMITS = LIMITS_ROOT + "namespace/";
    public static final String PREFIX_LIMITS = LIMITS_ROOT + "prefix/";
    public static final String USER_LIMITS = LIMITS_ROOT + "user/";

    /** Copies of another cluster's records, which have no effect in this one. */
    public static final String MIRRORED = ROOT + "mirrored/";

    public static final String NACOS_EPOCH = ROOT + "nacos/epoch";
    public static final String NACOS_NAMESPACES = ROOT + "nacos/namespaces/";
    public static final String NACOS_SERVICES = ROOT + "nacos/services/";

    public static final String REGISTRY_ROOT = ROOT + "registry/";
    public static final String CHECK_SECRETS = REGISTRY_ROOT + "secrets/";
    public static final String CHECK_TIMERS = REGISTRY_ROOT + "timers/";
    public static final String DISMISSED_SERVICES = REGISTRY_ROOT + "dismissed/";
    public static final String INSTANCES = REGISTRY_ROOT + "instances/";
    public static final String INSTANCE_LOADS = REGISTRY_ROOT + "loads/";
    public static final String INSTANCE_OVERRIDES = REGISTRY_ROOT + "overrides/";
    public static final String MEMBERS_WITHOUT_REGISTRY = REGISTRY_ROOT + "dropped/";
    public static final String PROBERS = REGISTRY_ROOT + "probers/";
    public static final String PROBE_REPORTS = REGISTRY_ROOT + "probes/";
    public static final String SELF_PRESERVATION = REGISTRY_ROOT + "brake";

    public static final String REVIEW_ROOT = ROOT + "review/";
    public static final String REVIEW_IDS = REVIEW_ROOT + "ids/";
    public static final String REVIEW_LAST_ID = REVIEW_ROOT + "last-id";
    public static final String REVIEW_PROTECTIONS = REVIEW_ROOT + "protected/";
    public static final String REVIEW_REQUESTS = REVIEW_ROOT + "requests/";

    public static final String WEBHOOKS_ROOT = ROOT + "webhooks/";
    public static final String WEBHOOK_CURSOR = WEBHOOKS_ROOT + "cursor";
    public static final String WEBHOOK_HOSTS = WEBHOOKS_ROOT + "hosts/";
    public static final String WEBHOOK_SETTINGS = WEBHOOKS_ROOT + "settings/";
    public static final String WEBHOOK_STATE = WEBHOOKS_ROOT + "state/";

    public static final String ZOOKEEPER_ROOT = ROOT + "zookeeper/";
    public static final String ZOOKEEPER_CHILD_COUNTS = ZOOKEEPER_ROOT + "children";
    public static final String ZOOKEEPER_NODES = ZOOKEEPER_ROOT + "tree";
    public static final String ZOOKEEPER_OWNERS = ZOOKEEPER_ROOT + "owners/";
    public static final String ZOOKEEPER_SESSIONS = ZOOKEEPER_ROOT + "sessions/";

    /** The stores of {@code fairlead-store} that belong to a namespace, by namespace. */
    public static final String STORES = ROOT + "stores/";

    private SystemKeys() {}
}
