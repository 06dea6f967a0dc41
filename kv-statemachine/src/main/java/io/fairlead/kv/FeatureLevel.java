package io.fairlead.kv;

/**
 * The cluster feature level, which determines the commands, fields and rules that may be used in the log. It is the
 * highest level that all members support. It is replicated and never decreases. A change that an earlier release would
 * apply differently needs a new level.
 *
 * @see Feature
 * @see KvStore#featureLevel
 */
public final class FeatureLevel {
    /** The preview release: keys, transactions, compaction and alarms. */
    public static final int PREVIEW = 0;

    /** Adds leases, users and the ZooKeeper tree. A store without a recorded level has this level. */
    public static final int INITIAL = 1;

    /** Adds {@link KvCommand.Kind#ATOMIC_WRITE} and operator overrides of registry instances. */
    public static final int ATOMIC_WRITES = 2;

    /** Adds the built-in limits of {@code DefaultLimit}. It is the same level as {@link #ATOMIC_WRITES}. */
    public static final int DEFAULT_LIMITS = ATOMIC_WRITES;

    /** Adds {@link KvCommand.Kind#ACCESS}. It is the same level as {@link #ATOMIC_WRITES}. */
    public static final int RESOURCE_GRANTS = ATOMIC_WRITES;

    /**
     * Adds {@code sasl}, {@code x509} and IPv6 entries in ZooKeeper's ACLs, its protected nodes, and the SASL secrets of
     * users. It is the same level as {@link #ATOMIC_WRITES}.
     */
    public static final int ZOOKEEPER_SECURITY = ATOMIC_WRITES;

    /** The highest level that this build supports. */
    public static final int SUPPORTED = 5;

    private FeatureLevel() {}
}
