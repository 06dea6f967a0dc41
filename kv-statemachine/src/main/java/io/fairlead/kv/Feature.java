package io.fairlead.kv;

/**
 * A capability that the cluster may use only from a certain {@link FeatureLevel}, because earlier releases would apply
 * it differently. Each names the class that has its fallback for lower levels. A request for a feature without a
 * fallback is rejected.
 *
 * <p>A released level is frozen. A new feature gets the lowest level that has not been released.
 */
public enum Feature {
    /**
     * {@link KvCommand.Kind#ATOMIC_WRITE}, and the larger documents that it allows.
     * Fallback: {@code AtomicWrites}.
     */
    ATOMIC_WRITES(2),
    /** A NOSPACE alarm records whether a quota or an operator raised it. Fallback: {@code QuotaAlarm}. */
    ALARM_ORIGINS(2),
    /**
     * {@link KvCommand.Kind#SKIP_REVISIONS}, and versions that jump after a restore.
     * Fallback: {@link RestoredRevisions}.
     */
    REVISION_SKIPS(2),
    /** The built-in limits are checked when a command is applied. Fallback: {@code ProposalCheck}. */
    DEFAULT_LIMITS(2),
    /** Grants, API tokens and anonymous roles. Fallback for znodes: {@code ZnodeRights}. */
    RESOURCE_GRANTS(2),
    /** A member can have several peer URLs, or a Unix socket. */
    MULTIPLE_PEER_URLS(2),
    /**
     * Overrides and lists of checks are stored apart from what an instance reports.
     * Fallback: {@code InstanceChange}.
     */
    INSTANCE_OVERRIDES(2),
    /** Nodes have records, and instances name their node. Fallback: {@code CatalogChanges}. */
    NODES(2),
    /** All voters send health probes, not only the leader. Fallback: {@code ProberRoster}. */
    SHARED_PROBING(2),
    /** A member probes the checks of {@code localhost} that its own host has registered. Fallback: {@code ProberRoster}. */
    LOCAL_PROBING(3),
    /** A Consul session has an owner and health checks. Fallback: {@code ConsulSessionStore}. */
    CONSUL_SESSION_BINDINGS(2),
    /** The flags of a Consul key are stored apart from its lock. Fallback: {@code KvTxnTranslator}. */
    CONSUL_KEY_FLAGS(2),
    /** An etcd v2 write compares parent keys that its user may not read. Fallback: {@code KeysRoutes}. */
    ETCD2_HIERARCHY_CHECKS(2),
    /** The health checker of a Nacos cluster can send HTTP headers. */
    NACOS_CHECK_HEADERS(2),
    /**
     * SASL secrets, protected znodes, and {@code sasl}, {@code x509} and IPv6 ACLs.
     * Fallback: {@code AclIdentities}.
     */
    ZOOKEEPER_SECURITY(2),
    /** A leader's own changes of znodes apply only in its term. Fallback: {@code TreeCache}. */
    ZOOKEEPER_FENCING(2),
    /** Znodes can be imported with their versions and times. */
    ZNODE_IMPORT(2),
    /** {@link KvCommand.Kind#SET_TOKEN_KEY}, which gives restored members one key for login tokens. */
    SHARED_TOKEN_KEY(3);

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
