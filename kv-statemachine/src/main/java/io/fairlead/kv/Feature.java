package io.fairlead.kv;

/**
 * A capability that the cluster may use only from a certain {@link FeatureLevel}, because earlier releases would apply
 * it differently. Where a feature has a fallback for lower levels, its description names the class that implements the
 * fallback. A request for a feature without a fallback is rejected.
 *
 * <p>A released level is frozen. A new feature gets the lowest level that has not been released.
 */
public enum Feature {
    /**
     * Enables {@link KvCommand.Kind#ATOMIC_WRITE}, and the larger documents that it allows. {@code AtomicWrites}
     * handles lower feature levels.
     */
    ATOMIC_WRITES(2),
    /**
     * A NOSPACE alarm records whether a quota or an operator raised it. {@code QuotaAlarm} handles lower feature
     * levels.
     */
    ALARM_ORIGINS(2),
    /**
     * Enables {@link KvCommand.Kind#SKIP_REVISIONS}, and makes document and znode versions jump after a restore.
     * {@link RestoredRevisions} handles lower feature levels.
     */
    REVISION_SKIPS(2),
    /**
     * The built-in limits are checked when a command is applied. At lower feature levels, {@code ProposalCheck} checks
     * them before it is proposed.
     */
    DEFAULT_LIMITS(2),
    /**
     * Enables grants by resource, API tokens and anonymous roles. For znodes, {@code ZnodeRights} handles lower feature
     * levels.
     */
    RESOURCE_GRANTS(2),
    /** A member can have several peer URLs, or a Unix socket. */
    MULTIPLE_PEER_URLS(2),
    /**
     * Operator overrides and health check lists are stored separately from the data that an instance reports.
     * {@code InstanceChange} handles lower feature levels.
     */
    INSTANCE_OVERRIDES(2),
    /**
     * Catalog nodes have their own records, and each instance names its node. {@code CatalogChanges} handles lower
     * feature levels.
     */
    NODES(2),
    /** All voters send health probes, not only the leader. {@code ProberRoster} handles lower feature levels. */
    SHARED_PROBING(2),
    /**
     * A member runs the {@code localhost} health checks that were registered from its own host. {@code ProberRoster}
     * handles lower feature levels.
     */
    LOCAL_PROBING(3),
    /**
     * A drain has a reason, an out-of-service mark can outlast a deregistration, and a lost service can be dismissed.
     * {@code MaintenanceRoutes} handles lower feature levels.
     */
    SERVICE_MAINTENANCE(3),
    /** A Consul session has an owner and health checks. {@code ConsulSessionStore} handles lower feature levels. */
    CONSUL_SESSION_BINDINGS(2),
    /**
     * The flags of a Consul key are stored separately from its lock. {@code KvTxnTranslator} handles lower feature
     * levels.
     */
    CONSUL_KEY_FLAGS(2),
    /** The leader times a Consul lock delay from the release. {@code ConsulSessionStore} handles lower feature levels. */
    CONSUL_TIMED_LOCK_DELAYS(3),
    /**
     * An etcd v2 write checks its parent keys even if its user may not read them. {@code KeysRoutes} handles lower
     * feature levels.
     */
    ETCD2_HIERARCHY_CHECKS(2),
    /** The health checker of a Nacos cluster can send HTTP headers. */
    NACOS_CHECK_HEADERS(2),
    /**
     * Enables SASL secrets, protected znodes, and {@code sasl}, {@code x509} and IPv6 ACLs. {@code AclIdentities}
     * handles lower feature levels.
     */
    ZOOKEEPER_SECURITY(2),
    /**
     * Znode changes that a leader initiates take effect only in that leader's term. {@code TreeCache} handles lower
     * feature levels.
     */
    ZOOKEEPER_FENCING(2),
    /** Znodes can be imported with their versions and times. */
    ZNODE_IMPORT(2),
    /** {@link KvCommand.Kind#SET_TOKEN_KEY}, which gives restored members one key for login tokens. */
    SHARED_TOKEN_KEY(3),
    /** An atomic write can end leases that it leaves without keys. {@code AtomicWrites} handles lower feature levels. */
    LEASE_RELEASES(3),
    /** A canary release stores its base version. {@code DocumentMerger} handles lower feature levels. */
    CANARY_BASES(3),
    /** Enables {@link KvCommand.Kind#ADD}. */
    COUNTERS(3),
    /** Enables users of an identity provider, and roles for its groups. */
    SINGLE_SIGN_ON(3),
    /**
     * People are suspended even if the leader has no refresh token for them. {@code UserRefresher} handles lower feature
     * levels.
     */
    UNCHECKED_USERS(4),
    /** API tokens record their last use, and their leases end with them. At lower levels, the leases expire. */
    TOKEN_TRACKING(3),
    /** Namespaces have quotas and a stored usage, and some leases are reserved for registrations. */
    NAMESPACE_QUOTAS(3),
    /**
     * A namespace without a quota may use all of the store that is not reserved for registrations. At lower levels, its
     * documents may take half of the store.
     */
    LARGE_NAMESPACES(4),
    /** Enables {@link KvCommand.Kind#SESSION}. At lower levels, each tab of the console keeps a login token. */
    SESSIONS(3),
    /** An API token can have a namespace and group, and ZooKeeper clients get a chroot for each. */
    REGISTRY_SCOPES(3),
    /** No stored limit rejects a change of health. At lower levels, only the default limits make that exception. */
    HEALTH_EXEMPTION(3),
    /** Users change their own password and tokens, and namespaces have administrators. */
    SELF_SERVICE(3),
    /** An atomic write can end the lease of an expiring key that it replaces. At lower levels, the lease expires. */
    ENTRY_LEASES(3),
    /** Enables {@link KvCommand.Kind#REVIEWED_WRITE}, and with it change requests and protected namespaces. */
    CHANGE_REQUESTS(3),
    /** Enables approve grants and pipeline tokens, and each new API token records who has issued it. */
    APPROVERS(4),
    /** Nacos' {@code lastRefTime} counts from a stored time. {@code RefTimes} handles lower feature levels. */
    NACOS_EPOCH(4),

    /** Enables webhooks, which a leader of an earlier release would not deliver. */
    WEBHOOKS(4),
    /** An override records that it was set through Nacos. At lower levels, it is retained as long as any other. */
    SHORT_LIVED_OVERRIDES(4),
    /**
     * An instance that is kept after its heartbeats have stopped is marked as silent. At lower levels, it stays
     * available while it is kept.
     */
    SILENT_INSTANCES(4),
    /**
     * Enables {@link KvCommand.Kind#LEASE_CLOCK}, and leases have deadlines on that clock. {@code LeaseRecorder} handles
     * lower feature levels.
     */
    LEASE_CLOCK(4),

    /**
     * Enables what {@code fairlead-store} needs beyond level 3: clients of a server, counters in transactions, the forced
     * release of locks, and queries for the leader's view of the members.
     */
    STORE_CLIENTS(4),
    /** A write can have a number, and is then applied once. At lower levels, store clients do not send it again. */
    NUMBERED_WRITES(5),
    /** An ended API token leaves its locks to expire. {@code TokenLeases} handles lower feature levels. */
    LOCKS_OUTLAST_TOKENS(5),
    /** The fencing tokens of a new cluster start at the current time. At lower levels, they start at 1. */
    TIME_BASED_TOKENS(5),
    /** The grants and the quota of a namespace cover its stores. */
    NAMESPACE_STORES(5);

    private final int level;

    Feature(int level) {
        this.level = level;
    }

    /** {@return the lowest feature level that has this feature} */
    public int level() {
        return level;
    }

    /** {@return whether a cluster at {@code featureLevel} may use this feature} */
    public boolean isAvailableAt(int featureLevel) {
        return featureLevel >= level;
    }
}
