package io.fairlead.server.settings;

import static io.fairlead.server.common.option.SupportLevel.ignored;
import static io.fairlead.server.common.option.SupportLevel.refused;
import static io.fairlead.server.common.option.ValueType.DURATION;
import static io.fairlead.server.common.option.ValueType.LIST;
import static io.fairlead.server.common.option.ValueType.NUMBER;
import static io.fairlead.server.common.option.ValueType.SWITCH;
import static io.fairlead.server.common.option.ValueType.TEXT;
import static io.fairlead.server.common.option.ValueType.URLS;

import io.fairlead.server.common.option.Option;
import io.fairlead.server.common.option.OptionGroup;
import io.fairlead.server.common.option.SupportLevel;
import io.fairlead.server.common.option.ValueType;
import java.util.Locale;

/**
 * All settings, with default, description and support level: etcd's, including those of former versions, and Fairlead's
 * own. Flags, environment variables, configuration files, {@code --help} and the manual are derived from this table.
 */
public enum Setting implements Option {
    // This member.
    NAME(
            OptionGroup.MEMBER,
            TEXT,
            "default",
            "Name of this member. It must be unique in the cluster and match its entry in --initial-cluster."),
    DATA_DIR(
            OptionGroup.MEMBER,
            TEXT,
            "NAME.etcd",
            "Data directory of this member, for its Raft log and its store. NAME in the default is"
                    + " the value of --name."),
    LISTEN_CLIENT_URLS(
            OptionGroup.MEMBER,
            URLS,
            "http://localhost:2379",
            "URLs on which this member listens for clients (gRPC and HTTP). Use the host 0.0.0.0"
                    + " for all interfaces, https:// for TLS, and unix://PATH or unixs://PATH for a Unix socket."),
    ADVERTISE_CLIENT_URLS(
            OptionGroup.MEMBER,
            URLS,
            "",
            "Client URLs that this member publishes in the member list. If not set,"
                    + " --listen-client-urls is used, with 0.0.0.0 replaced by an address of this machine."),
    LISTEN_CLIENT_HTTP_URLS(
            OptionGroup.MEMBER,
            URLS,
            "",
            "Additional client URLs, for compatibility with etcd, which uses this option to separate HTTP from"
                    + " gRPC. In Fairlead they serve both, like --listen-client-urls, so a new installation does"
                    + " not need them."),
    LISTEN_METRICS_URLS(
            OptionGroup.MEMBER,
            URLS,
            "",
            "Additional URLs that serve only the health, version and metrics endpoints, for probes and Prometheus."),
    TLS_ONLY_PORTS(
            OptionGroup.MEMBER,
            LIST,
            "",
            "Numbers of the console, Eureka, Consul, Nacos and ZooKeeper ports that accept only TLS, or all. A port that"
                    + " is not listed has the scheme of the first client URL of each host."),
    LISTEN_PEER_URLS(
            OptionGroup.MEMBER,
            URLS,
            "http://localhost:2380",
            "URLs on which this member listens for the other members (peers). Either all or none must use TLS."),
    INITIAL_ADVERTISE_PEER_URLS(
            OptionGroup.BOOTSTRAP,
            URLS,
            "",
            "Peer URLs at which the other members reach this member. If not set, this member's"
                    + " entry in --initial-cluster is used, or else --listen-peer-urls."),
    INITIAL_CLUSTER(
            OptionGroup.BOOTSTRAP,
            TEXT,
            "",
            "All initial members, including this one, as NAME=PEER_URL,NAME=PEER_URL,... If not"
                    + " set, this member forms a single-member cluster."),
    INITIAL_CLUSTER_STATE(
            OptionGroup.BOOTSTRAP,
            TEXT,
            "new",
            "With new, a member without data joins the running cluster that lists it, or else bootstraps one. With"
                    + " existing, it only joins."),
    INITIAL_CLUSTER_TOKEN(
            OptionGroup.BOOTSTRAP,
            TEXT,
            "etcd-cluster",
            "Text from which the cluster ID and the member IDs are derived. Use the same token on"
                    + " all members, and a different token for each cluster, so that clusters with the same"
                    + " URLs cannot be confused."),
    INITIAL_ROOT_PASSWORD_FILE(
            OptionGroup.BOOTSTRAP,
            TEXT,
            "",
            "File with the password of the user root. A new cluster then starts with authentication enabled. Give all"
                    + " initial members the same password. It never changes an existing cluster."),
    INITIAL_BACKUP_FILE(
            OptionGroup.BOOTSTRAP,
            TEXT,
            "",
            "Backup or etcd snapshot from which a new cluster is restored. Give all initial members the same backup."
                    + " It never changes an existing cluster."),
    INITIAL_REQUIRE_NO_BACKUPS(
            OptionGroup.BOOTSTRAP,
            SWITCH,
            "false",
            "Refuse to create an empty cluster while --backup-dir has backups. The member can still join a cluster,"
                    + " or restore one with --initial-backup-file."),
    INITIAL_REQUIRE_AUTH(
            OptionGroup.BOOTSTRAP,
            SWITCH,
            "false",
            "Refuse to create an empty cluster without --initial-root-password-file. The member can still join a"
                    + " cluster, or restore one with --initial-backup-file."),
    HEARTBEAT_INTERVAL(
            OptionGroup.CLUSTER, NUMBER, "100", "Time between Raft heartbeats from an idle leader, in milliseconds."),
    ELECTION_TIMEOUT(
            OptionGroup.CLUSTER,
            NUMBER,
            "1000",
            "Time without contact from the leader after which a follower starts an election, in"
                    + " milliseconds. The actual timeout is random, between this value and twice this value."
                    + " Must be at least 3 times --heartbeat-interval."),
    CONFIG_FILE(
            OptionGroup.MEMBER,
            TEXT,
            "",
            "Path of a YAML or JSON file with options. If it is set, all other flags and"
                    + " environment variables are ignored."),

    // Client limits and endpoints.
    MAX_REQUEST_BYTES(
            OptionGroup.CLIENTS,
            NUMBER,
            "1572864",
            "Maximum size of a client request, in bytes, up to 16777216 (16 MiB). A configuration document may have 5/3 of this size, up to 8 MiB."),
    MAX_TXN_OPS(OptionGroup.CLIENTS, NUMBER, "128", "Maximum number of operations in one transaction."),
    MAX_CONCURRENT_STREAMS(
            OptionGroup.CLIENTS,
            NUMBER,
            "4294967295",
            "Maximum number of concurrent requests (HTTP/2 streams) on one client connection."),
    GRPC_KEEPALIVE_INTERVAL(
            OptionGroup.CLIENTS,
            DURATION,
            "2h",
            "Idle time after which the server pings a gRPC client to check the connection. 0s disables these pings."),
    GRPC_KEEPALIVE_TIMEOUT(
            OptionGroup.CLIENTS,
            DURATION,
            "20s",
            "Time to wait for a gRPC client's response to a keepalive ping before its connection is closed."),
    WATCH_PROGRESS_NOTIFY_INTERVAL(
            OptionGroup.CLIENTS,
            DURATION,
            "10m",
            "Time between progress notifications to idle watchers that requested them. At least 100ms."),
    ENABLE_GRPC_GATEWAY(
            OptionGroup.CLIENTS, SWITCH, "true", "Also serve the etcd v3 API as JSON over HTTP (the gRPC gateway)."),
    CORS(
            OptionGroup.CLIENTS,
            LIST,
            "*",
            "Origins whose web pages may send requests, for example https://example.org. Requests from other pages are"
                    + " rejected. The member's own origin (self) is always allowed. * allows all origins."),
    HOST_WHITELIST(
            OptionGroup.CLIENTS,
            LIST,
            "*",
            "Host names that are accepted in the Host header of HTTP requests without TLS, to"
                    + " prevent DNS rebinding. With auto in the list, only browsers are checked, and only on loopback"
                    + " while authentication is disabled. * allows all names."),
    WARNING_UNARY_REQUEST_DURATION(
            OptionGroup.LOGGING,
            DURATION,
            "300ms",
            "Slow request threshold. A request that takes longer is logged with the cause of the delay. The member"
                    + " logs at most one line in 30 seconds for each type of request. 0s disables this warning."),

    // Authentication and audit log.
    AUTH_TOKEN(
            OptionGroup.AUTHENTICATION,
            TEXT,
            "simple",
            "Type of the tokens that clients receive when they authenticate: simple, or jwt with"
                    + " options, for example jwt,sign-method=RS256,pub-key=FILE,priv-key=FILE,ttl=10m."),
    AUTH_TOKEN_TTL(
            OptionGroup.AUTHENTICATION,
            NUMBER,
            "300",
            "Time for which a simple authentication token stays valid after its last use, in"
                    + " seconds. 0 means the default."),
    BCRYPT_COST(
            OptionGroup.AUTHENTICATION,
            NUMBER,
            "10",
            "bcrypt cost of password hashes, 4 to 31. Each increment doubles the time to check a password."),
    AUDIT_LOG_PATH(
            OptionGroup.AUDIT,
            TEXT,
            "",
            "File for the audit log, which records changes and rejected requests with their users."
                    + " - means standard output. If not set, the audit log is disabled."),
    AUDIT_LOG_READS(OptionGroup.AUDIT, SWITCH, "false", "Also record successful reads in the audit log."),
    AUDIT_LOG_MAXSIZE(OptionGroup.AUDIT, NUMBER, "100", "Size at which the audit log file is rotated, in MiB."),
    AUDIT_LOG_MAXBACKUP(OptionGroup.AUDIT, NUMBER, "10", "Number of rotated audit log files to keep, 1 to 20."),

    // The cluster and its store.
    STRICT_RECONFIG_CHECK(
            OptionGroup.CLUSTER, SWITCH, "true", "Reject membership changes that could cause quorum loss."),
    RECONFIG_HEALTH_INTERVAL(
            OptionGroup.CLUSTER,
            DURATION,
            "5s",
            "Time for which a member must have been connected before --strict-reconfig-check counts it as healthy."),
    COMPACTION_BATCH_LIMIT(
            OptionGroup.STORAGE, NUMBER, "0", "Number of records that a compaction deletes in one batch. 0 means 200."),
    COMPACTION_SLEEP_INTERVAL(
            OptionGroup.STORAGE,
            DURATION,
            "0s",
            "Pause between compaction batches. After a slow batch it is up to 10 times as long. 0s means 2ms."),
    CLUSTER_SIZE_FILE(
            OptionGroup.CLUSTER,
            TEXT,
            "",
            "File with a number N, which may change at any time. Only the first N entries of --initial-cluster are members."
                    + " The leader adds those that are missing, and removes the later entries once they have stopped."),
    MAX_LEARNERS(OptionGroup.CLUSTER, NUMBER, "1", "Maximum number of learners (non-voting members) in the cluster."),
    FORCE_NEW_CLUSTER(
            OptionGroup.CLUSTER,
            SWITCH,
            "false",
            "With bin/etcd, remove all other members and continue alone with this member's data, at every start. Writes"
                    + " that only they had are lost. With bin/kv-server, a member that is not the only voter refuses"
                    + " to start. To recover from permanent quorum loss, prefer bin/force-new-cluster."),
    QUOTA_BACKEND_BYTES(
            OptionGroup.STORAGE,
            NUMBER,
            "0",
            "Storage quota: the maximum size of the store, in bytes. A full store raises the"
                    + " NOSPACE alarm and rejects writes that add data. 0 means 2 GiB. A negative value means"
                    + " no limit."),
    AUTO_COMPACTION_MODE(
            OptionGroup.STORAGE,
            TEXT,
            "periodic",
            "Unit of --auto-compaction-retention: periodic for a time, or revision for a number of revisions."),
    AUTO_COMPACTION_RETENTION(
            OptionGroup.STORAGE,
            TEXT,
            "0",
            "Amount of key history that automatic compaction keeps. In periodic mode, a duration such as 30m or"
                    + " 12h; a number without a unit means hours. In revision mode, a number of revisions. 0 keeps"
                    + " all history. auto keeps as much as fits in the storage quota."),
    CORRUPT_CHECK_TIME(
            OptionGroup.CORRUPTION,
            DURATION,
            "6h",
            "Time between corruption checks, in which the members compare hashes of their stores."
                    + " 0s disables the periodic check."),
    INITIAL_CORRUPT_CHECK(
            OptionGroup.CORRUPTION, SWITCH, "false", "Also run a corruption check when this member starts."),
    COMPACT_HASH_CHECK_ENABLED(
            OptionGroup.CORRUPTION, SWITCH, "false", "Also run a corruption check after compactions."),
    COMPACT_HASH_CHECK_TIME(
            OptionGroup.CORRUPTION,
            DURATION,
            "1m",
            "Minimum time between the corruption checks that --compact-hash-check-enabled runs after compactions."),
    BACKUP_DIR(
            OptionGroup.BACKUPS,
            TEXT,
            "",
            "Directory in which this member saves scheduled backups of the store. If not set,"
                    + " scheduled backups are disabled."),
    BACKUP_INTERVAL(OptionGroup.BACKUPS, DURATION, "1h", "Time between scheduled backups. At least 1s."),
    BACKUP_KEEP(
            OptionGroup.BACKUPS,
            NUMBER,
            "24",
            "Number of this member's scheduled backups to keep. Older ones are deleted."),
    REGISTRY_CHECK_ALLOW(
            OptionGroup.REGISTRY,
            LIST,
            "",
            "CIDR ranges that health checks may probe although they are blocked by default, for"
                    + " example 169.254.10.0/24. Wildcard, link-local and multicast addresses and"
                    + " the members' own ports are blocked unless listed. Response bodies are shown only for listed ranges."),
    REGISTRY_SELF_PRESERVATION(
            OptionGroup.REGISTRY,
            SWITCH,
            "true",
            "Enable self-preservation: suspend the automatic removal of service instances when many in a namespace"
                    + " miss their heartbeats or fail their checks at the same time."),
    REGISTRY_SELF_PRESERVATION_THRESHOLD(
            OptionGroup.REGISTRY,
            NUMBER,
            "15",
            "Percentage of instances, 0 to 99. Self-preservation starts when more than this"
                    + " percentage of a namespace is missing or was recently removed."),
    REGISTRY_SELF_PRESERVATION_MIN_INSTANCES(
            OptionGroup.REGISTRY,
            NUMBER,
            "3",
            "Self-preservation starts only if more than this number of instances in a namespace are missing"
                    + " or were recently removed, or if a service with too few live instances has a silent one that"
                    + " accepts connections."),
    REGISTRY_SELF_PRESERVATION_WINDOW(
            OptionGroup.REGISTRY,
            DURATION,
            "1m",
            "Period over which self-preservation counts losses together. At least 1s."),
    REGISTRY_SELF_PRESERVATION_MAX_DURATION(
            OptionGroup.REGISTRY,
            DURATION,
            "10m",
            "Maximum time for which self-preservation suspends the removal of instances. At least 1s."),
    REGISTRY_PROTECTION_THRESHOLD(
            OptionGroup.REGISTRY,
            NUMBER,
            "50",
            "Percentage of a service's instances, 0 to 100. If fewer are live, self-preservation keeps the silent ones"
                    + " and offers them to callers. With 0, a silent instance is never offered."),
    REGISTRY_PROBE_SILENT_INSTANCES(
            OptionGroup.REGISTRY,
            SWITCH,
            "true",
            "Try to connect to instances whose heartbeats have stopped, and do not keep those that refuse. Disable"
                    + " this if a firewall rejects connections from the members to running instances."),
    REGISTRY_OVERRIDE_RETENTION(
            OptionGroup.REGISTRY,
            DURATION,
            "10m",
            "Time for which an operator's overrides of an instance, such as its weight, are kept"
                    + " after the instance has expired or disconnected. At least 1s."),
    FEATURE_GATES(
            OptionGroup.MEMBER,
            LIST,
            "",
            "etcd feature gates as NAME=true or NAME=false. InitialCorruptCheck sets"
                    + " --initial-corrupt-check, and CompactHashCheck sets --compact-hash-check-enabled."
                    + " etcd's other gates have no effect."),

    // Client TLS.
    CERT_FILE(
            OptionGroup.CLIENT_TLS,
            TEXT,
            "",
            "Server certificate for https:// client URLs, followed by any intermediate CA"
                    + " certificates, in PEM format."),
    KEY_FILE(OptionGroup.CLIENT_TLS, TEXT, "", "Private key for --cert-file, in PEM format, without a password."),
    AUTO_TLS(
            OptionGroup.CLIENT_TLS,
            SWITCH,
            "false",
            "Generate a self-signed certificate for client connections if --cert-file is not set."),
    CLIENT_CERT_AUTH(
            OptionGroup.CLIENT_TLS,
            SWITCH,
            "false",
            "Require a certificate from each client (mutual TLS). The certificate's common name"
                    + " (CN) is the user name."),
    TRUSTED_CA_FILE(
            OptionGroup.CLIENT_TLS,
            TEXT,
            "",
            "Certificate authorities (CAs) that sign client certificates, in PEM format. If it is"
                    + " set, clients must present a certificate."),
    CLIENT_CRL_FILE(
            OptionGroup.CLIENT_TLS,
            TEXT,
            "",
            "Certificate revocation list (CRL) for client certificates, in PEM or DER format."),
    CLIENT_CERT_ALLOWED_CN(
            OptionGroup.CLIENT_TLS,
            LIST,
            "",
            "Accept only client certificates that have one of these common names (CN). Cannot be"
                    + " combined with --client-cert-allowed-hostname."),
    CLIENT_CERT_ALLOWED_HOSTNAME(
            OptionGroup.CLIENT_TLS,
            LIST,
            "",
            "Accept only client certificates that are valid for one of these hosts. Cannot be"
                    + " combined with --client-cert-allowed-cn."),

    // Peer TLS.
    PEER_CERT_FILE(
            OptionGroup.PEER_TLS,
            TEXT,
            "",
            "Certificate for https:// peer URLs, followed by any intermediate CA certificates, in PEM format."),
    PEER_KEY_FILE(
            OptionGroup.PEER_TLS, TEXT, "", "Private key for --peer-cert-file, in PEM format, without a password."),
    PEER_AUTO_TLS(
            OptionGroup.PEER_TLS,
            SWITCH,
            "false",
            "Generate a self-signed certificate for peer connections if --peer-cert-file is not set."),
    PEER_CLIENT_CERT_AUTH(
            OptionGroup.PEER_TLS,
            SWITCH,
            "false",
            "Require a certificate from each member that connects to this member (mutual TLS)."),
    PEER_TRUSTED_CA_FILE(
            OptionGroup.PEER_TLS,
            TEXT,
            "",
            "Certificate authorities (CAs) that sign the members' certificates, in PEM format. If"
                    + " it is set, all members must present a certificate."),
    PEER_CLIENT_CERT_FILE(
            OptionGroup.PEER_TLS,
            TEXT,
            "",
            "Certificate that this member presents when it connects to other members, in PEM"
                    + " format. If not set, --peer-cert-file is used."),
    PEER_CLIENT_KEY_FILE(
            OptionGroup.PEER_TLS,
            TEXT,
            "",
            "Private key for --peer-client-cert-file, in PEM format, without a password."),
    PEER_CRL_FILE(
            OptionGroup.PEER_TLS,
            TEXT,
            "",
            "Certificate revocation list (CRL) for the members' certificates, in PEM or DER format."),
    PEER_CERT_ALLOWED_CN(
            OptionGroup.PEER_TLS,
            LIST,
            "",
            "Accept only peer certificates that have one of these common names (CN). Cannot be"
                    + " combined with --peer-cert-allowed-hostname."),
    PEER_CERT_ALLOWED_HOSTNAME(
            OptionGroup.PEER_TLS,
            LIST,
            "",
            "Accept only peer certificates that are valid for one of these hosts. Cannot be"
                    + " combined with --peer-cert-allowed-cn."),
    PEER_SKIP_CLIENT_SAN_VERIFICATION(
            OptionGroup.PEER_TLS,
            SWITCH,
            "false",
            "Accept a member that connects from an address that is not among the subject"
                    + " alternative names (SANs) of its certificate."),

    // Client and peer TLS.
    TLS_MIN_VERSION(OptionGroup.TLS, TEXT, "TLS1.2", "Minimum TLS version: TLS1.2 or TLS1.3."),
    TLS_MAX_VERSION(OptionGroup.TLS, TEXT, "", "Maximum TLS version: TLS1.2 or TLS1.3. If not set, TLS1.3."),
    CIPHER_SUITES(
            OptionGroup.TLS,
            LIST,
            "",
            "Cipher suites allowed for TLS 1.2, by IANA name, for example"
                    + " TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256. If not set, Java's defaults are used. The TLS"
                    + " 1.3 suites cannot be restricted."),
    SELF_SIGNED_CERT_VALIDITY(
            OptionGroup.TLS,
            NUMBER,
            "1",
            "Validity of the certificates that --auto-tls and --peer-auto-tls generate, in years, 1 to 100."),

    // Logging.
    LOG_LEVEL(OptionGroup.LOGGING, TEXT, "info", "Minimum level of log messages: debug, info, warn or error."),
    LOG_FORMAT(
            OptionGroup.LOGGING,
            TEXT,
            "json",
            "Log format: console for plain text, or json for one JSON object per line."),
    LOG_OUTPUTS(
            OptionGroup.LOGGING,
            LIST,
            "default",
            "Log destinations: stderr, stdout or file paths. The value default means stderr."),

    // Traces for OpenTelemetry.
    ENABLE_DISTRIBUTED_TRACING(
            OptionGroup.TRACING, SWITCH, "false", "Send traces of requests to an OpenTelemetry collector."),
    DISTRIBUTED_TRACING_ADDRESS(
            OptionGroup.TRACING,
            TEXT,
            "localhost:4317",
            "Address of the OpenTelemetry collector (OTLP over gRPC), as HOST:PORT."),
    DISTRIBUTED_TRACING_SERVICE_NAME(OptionGroup.TRACING, TEXT, "etcd", "Service name of the cluster in traces."),
    DISTRIBUTED_TRACING_INSTANCE_ID(
            OptionGroup.TRACING, TEXT, "", "Instance ID of this member in traces. If not set, --name is used."),
    DISTRIBUTED_TRACING_SAMPLING_RATE(
            OptionGroup.TRACING,
            NUMBER,
            "0",
            "Number of requests to trace per million, 0 to 1000000. Requests that the client"
                    + " already traces are always traced."),

    // Ignored: options for etcd internals that Fairlead implements differently.
    WAL_DIR(
            TEXT,
            "",
            "Separate directory for the write-ahead log (WAL).",
            ignored("the Raft log is always in the data directory")),
    SNAPSHOT_COUNT(NUMBER, "10000", "Number of log entries between snapshots.", ignored(Reasons.LOG)),
    SNAPSHOT_CATCHUP_ENTRIES(NUMBER, "5000", "Number of log entries kept after a snapshot.", ignored(Reasons.LOG)),
    MAX_WALS(NUMBER, "5", "Number of WAL files to keep.", ignored(Reasons.LOG)),
    MAX_SNAPSHOTS(NUMBER, "5", "Number of snapshot files to keep.", ignored(Reasons.LOG)),
    UNSAFE_NO_FSYNC(SWITCH, "false", "Disables fsync.", ignored("acknowledged writes are always synced to disk")),
    BACKEND_BBOLT_FREELIST_TYPE(TEXT, "map", "Type of bbolt's list of free pages.", ignored(Reasons.STORE)),
    BACKEND_BATCH_INTERVAL(DURATION, "100ms", "Maximum time between bbolt commits.", ignored(Reasons.STORE)),
    BACKEND_BATCH_LIMIT(NUMBER, "10000", "Maximum number of operations between bbolt commits.", ignored(Reasons.STORE)),
    BOOTSTRAP_DEFRAG_THRESHOLD_MEGABYTES(
            NUMBER, "0", "Reclaimable space that triggers defragmentation at startup.", ignored(Reasons.STORE)),
    TXN_MODE_WRITE_WITH_SHARED_BUFFER(
            SWITCH, "true", "Lets write transactions read from a shared buffer.", ignored(Reasons.STORE)),
    STOP_GRPC_SERVICE_ON_DEFRAG(
            SWITCH, "false", "Stops serving clients during defragmentation.", ignored(Reasons.STORE)),
    ENABLE_LEASE_CHECKPOINT(SWITCH, "false", "Replicates the remaining TTL of leases.", ignored(Reasons.LEASES)),
    ENABLE_LEASE_CHECKPOINT_PERSIST(SWITCH, "false", "Persists the remaining TTL of leases.", ignored(Reasons.LEASES)),
    FAST_LEASE_KEEP_ALIVE(SWITCH, "true", "Renews leases without waiting for pending writes.", ignored(Reasons.LEASES)),
    PRIORITY_REQUEST(
            SWITCH,
            "false",
            "Gives some requests priority under load.",
            ignored("not needed: long requests do not block other requests")),
    SET_MEMBER_LOCAL_ADDR(SWITCH, "false", "Connects to peers from a fixed local address.", ignored(Reasons.PEERS)),
    MEMORY_MLOCK(SWITCH, "false", "Locks bbolt's pages in memory.", ignored(Reasons.STORE)),
    PRE_VOTE(SWITCH, "true", "Enables the Raft pre-vote phase.", ignored("pre-vote is always enabled")),
    INITIAL_ELECTION_TICK_ADVANCE(
            SWITCH,
            "true",
            "Shortens the wait for the first election.",
            ignored("the first election always starts early")),
    RAFT_READ_TIMEOUT(DURATION, "5s", "Read timeout of peer connections.", ignored(Reasons.PEERS)),
    RAFT_WRITE_TIMEOUT(DURATION, "5s", "Write timeout of peer connections.", ignored(Reasons.PEERS)),
    GRPC_KEEPALIVE_MIN_TIME(
            DURATION, "5s", "Minimum time between a client's pings.", ignored("client pings are not limited")),
    SOCKET_REUSE_ADDRESS(
            SWITCH, "false", "Sets SO_REUSEADDR on listeners.", ignored("addresses can always be reused immediately")),
    SOCKET_REUSE_PORT(SWITCH, "false", "Sets SO_REUSEPORT on listeners.", ignored("members cannot share a port")),
    DOWNGRADE_CHECK_TIME(
            DURATION,
            "5s",
            "Time between checks of the downgrade status.",
            ignored("etcd's downgrade procedure is not supported")),
    WAIT_CLUSTER_READY_TIMEOUT(
            DURATION,
            "5s",
            "Time to wait for the cluster before serving clients.",
            ignored("client ports open without waiting for the cluster")),
    CLIENT_CERT_FILE(
            TEXT, "", "Certificate for connections to the member's own client port.", ignored(Reasons.OWN_CALLS)),
    CLIENT_KEY_FILE(TEXT, "", "Private key for --client-cert-file.", ignored(Reasons.OWN_CALLS)),

    // Ignored: logging and diagnostics options.
    LOGGER(TEXT, "zap", "Logging library.", ignored("the server always logs with Logback")),
    DISABLE_LOG_SAMPLING(
            SWITCH,
            "false",
            "Logs every repeated message.",
            ignored("configure this in conf/logback.xml, see conf/logback-example.xml")),
    ENABLE_LOG_ROTATION(
            SWITCH,
            "false",
            "Enables rotation of log files.",
            ignored("rotate logs with logrotate or conf/logback.xml")),
    LOG_ROTATION_CONFIG_JSON(
            TEXT, "", "Settings of log rotation.", ignored("rotate logs with logrotate or conf/logback.xml")),
    LOG_PACKAGE_LEVELS(
            TEXT,
            "",
            "Log levels of individual packages.",
            ignored("configure this in conf/logback.xml, see conf/logback-example.xml")),
    DEBUG(SWITCH, "false", "Enables debug logging.", ignored("use --log-level=debug")),
    METRICS(
            TEXT,
            "basic",
            "Level of detail of metrics: basic or extensive.",
            ignored("all metrics are always exported")),
    ENABLE_PPROF(SWITCH, "false", "Serves Go profiles over HTTP.", ignored("use Java Flight Recorder for profiling")),
    WARNING_APPLY_DURATION(DURATION, "100ms", "Threshold for warnings about slow applies.", ignored(Reasons.SLOW)),

    // Discovery.
    DISCOVERY_ENDPOINTS(
            OptionGroup.BOOTSTRAP,
            LIST,
            "",
            "Client URLs of another etcd or Fairlead cluster in which the initial members register, in place of"
                    + " --initial-cluster. Used only on the first start."),
    DISCOVERY_TOKEN(OptionGroup.BOOTSTRAP, TEXT, "", "Unique name of the new cluster in the discovery service."),
    DISCOVERY_DIAL_TIMEOUT(OptionGroup.BOOTSTRAP, DURATION, "2s", "Connection timeout for the discovery service."),
    DISCOVERY_REQUEST_TIMEOUT(OptionGroup.BOOTSTRAP, DURATION, "5s", "Request timeout for the discovery service."),
    DISCOVERY_INSECURE_TRANSPORT(
            OptionGroup.BOOTSTRAP,
            SWITCH,
            "true",
            "Connect without TLS to discovery endpoints that have no scheme, unless another discovery TLS option is set."),
    DISCOVERY_INSECURE_SKIP_TLS_VERIFY(
            OptionGroup.BOOTSTRAP, SWITCH, "false", "Do not verify the certificate of the discovery service."),
    DISCOVERY_CERT(OptionGroup.BOOTSTRAP, TEXT, "", "Client certificate for the discovery service, in PEM format."),
    DISCOVERY_KEY(OptionGroup.BOOTSTRAP, TEXT, "", "Private key for --discovery-cert, in PEM format."),
    DISCOVERY_CACERT(
            OptionGroup.BOOTSTRAP, TEXT, "", "Certificate authorities (CAs) of the discovery service, in PEM format."),
    DISCOVERY_USER(OptionGroup.BOOTSTRAP, TEXT, "", "User name for the discovery service."),
    DISCOVERY_PASSWORD(OptionGroup.BOOTSTRAP, TEXT, "", "Password of --discovery-user."),
    DISCOVERY_KEEPALIVE_TIME(DURATION, "2s", "Keepalive interval for the discovery service.", ignored(Reasons.POLLING)),
    DISCOVERY_KEEPALIVE_TIMEOUT(
            DURATION, "6s", "Keepalive timeout for the discovery service.", ignored(Reasons.POLLING)),

    // Other kinds of discovery. Rejected, because a member that finds no peers would bootstrap its own cluster.
    DISCOVERY(TEXT, "", "URL of the v2 discovery service for bootstrapping.", refused(Reasons.DISCOVERY)),
    DISCOVERY_SRV(TEXT, "", "DNS domain whose SRV records list the initial members.", refused(Reasons.DISCOVERY)),
    DISCOVERY_SRV_NAME(TEXT, "", "Suffix of the SRV name for DNS discovery.", ignored(Reasons.NO_DISCOVERY)),
    DISCOVERY_FALLBACK(TEXT, "proxy", "Behavior when discovery fails.", ignored(Reasons.NO_DISCOVERY)),
    DISCOVERY_PROXY(TEXT, "", "HTTP proxy for the discovery service.", ignored(Reasons.NO_DISCOVERY)),

    // Options of former etcd versions.
    PROXY(
            TEXT,
            "off",
            "Runs as a v2 proxy instead of a member.",
            refused("the process would become a member instead of a proxy: use etcd's proxy")),
    PROXY_FAILURE_WAIT(
            NUMBER, "5000", "Time for which the v2 proxy avoids a failed endpoint.", ignored(Reasons.NO_PROXY)),
    PROXY_REFRESH_INTERVAL(
            NUMBER, "30000", "Time between endpoint refreshes of the v2 proxy.", ignored(Reasons.NO_PROXY)),
    PROXY_DIAL_TIMEOUT(NUMBER, "1000", "Connection timeout of the v2 proxy.", ignored(Reasons.NO_PROXY)),
    PROXY_WRITE_TIMEOUT(NUMBER, "5000", "Write timeout of the v2 proxy.", ignored(Reasons.NO_PROXY)),
    PROXY_READ_TIMEOUT(NUMBER, "0", "Read timeout of the v2 proxy.", ignored(Reasons.NO_PROXY)),
    ENABLE_V2V3(TEXT, "", "Emulates the v2 API on the v3 store.", ignored(Reasons.V2)),
    V2_DEPRECATION(TEXT, "not-yet", "Deprecation stage of the v2 store.", ignored(Reasons.V2));

    private final OptionGroup group;
    private final ValueType type;
    private final String etcdDefault;
    private final String description;
    private final SupportLevel.Level level;
    private final String reason;

    Setting(OptionGroup group, ValueType type, String etcdDefault, String description) {
        this(group, type, etcdDefault, description, SupportLevel.DONE);
    }

    Setting(ValueType type, String etcdDefault, String description, SupportLevel support) {
        this(OptionGroup.UNSUPPORTED, type, etcdDefault, description, support);
    }

    Setting(OptionGroup group, ValueType type, String etcdDefault, String description, SupportLevel support) {
        this.group = group;
        this.type = type;
        this.etcdDefault = etcdDefault;
        this.description = description;
        this.level = support.level();
        this.reason = support.reason();
    }

    @Override
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    @Override
    public ValueType type() {
        return type;
    }

    /** etcd's default value; {@link Program} has Fairlead's where it differs. */
    @Override
    public String defaultValue() {
        return etcdDefault;
    }

    @Override
    public String description() {
        return description;
    }

    @Override
    public OptionGroup group() {
        return group;
    }

    @Override
    public SupportLevel support() {
        return new SupportLevel(level, reason);
    }

    /** Reasons that several settings share. */
    private static final class Reasons {
        static final String LOG = "the Raft log is truncated by size, after the store has flushed it";
        static final String STORE = "the store is RocksDB, not bbolt, and does not need this";
        static final String LEASES = "this behavior is always enabled";
        static final String PEERS = "peer connections choose their own addresses and timeouts";
        static final String SLOW = "use --warning-unary-request-duration, which logs the cause of slow requests";
        static final String OWN_CALLS = "members do not connect to their own client ports";
        static final String DISCOVERY =
                "without v2 or DNS discovery, each member would bootstrap its own cluster: list the"
                        + " members in --initial-cluster, or use --discovery-endpoints";
        static final String NO_DISCOVERY = "v2 and DNS discovery are not supported";
        static final String POLLING = "members poll the discovery service, with --discovery-request-timeout";
        static final String NO_PROXY = "proxy mode is not supported";
        static final String V2 = "there is no separate v2 store: --enable-v2 serves the v3 keys";

        private Reasons() {}
    }
}
