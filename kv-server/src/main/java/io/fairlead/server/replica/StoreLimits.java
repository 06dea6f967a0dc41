package io.fairlead.server.replica;

import io.fairlead.kv.KvError;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.Lease;
import io.fairlead.kv.limit.DefaultLimit;
import io.fairlead.kv.limit.Limit.Kind;
import io.fairlead.server.auth.PasswordHasher;
import io.fairlead.server.common.Failures;
import io.fairlead.server.limits.Limit;
import io.fairlead.server.limits.LimitGroup;
import io.fairlead.server.members.MemberChange;
import io.fairlead.server.members.MemberException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** The limits of the store and the cluster. Most are enforced by the state machine or by Raft, and counted here. */
public final class StoreLimits {
    /** The limits of requests to the store. */
    public static final LimitGroup GROUP = new LimitGroup("Maximum value size, request size and database size");

    /** The {@linkplain DefaultLimit default limits} of the state machine. */
    public static final LimitGroup REPLICATED = new LimitGroup("Stored instances, nodes, sessions, users and leases");

    /** The limits of the cluster and its users. */
    public static final LimitGroup CLUSTER = new LimitGroup("Cluster and users");

    /** The limits of each member's queues. */
    public static final LimitGroup QUEUES = new LimitGroup("Queued reads and writes");

    static final Limit STORE_BYTES = GROUP.variable(
            "store_bytes", "Size of the store, including history", "2 GiB by default; `--quota-backend-bytes`", "");
    static final Limit WRITE_BYTES = GROUP.variable(
            "store_write_bytes",
            "Maximum value size: the size of a write request, which contains the key and its value",
            "1.5 MiB by default; `--max-request-bytes`, up to 16 MiB",
            "");
    private static final Limit TXN_OPERATIONS = GROUP.variable(
            "store_txn_operations", "Operations in a transaction", "128 by default; `--max-txn-ops`", "");
    private static final Limit WRITE_RESPONSE_BYTES = GROUP.bytes(
            "store_write_response_bytes",
            "Response of a transaction that writes",
            KvResult.MAX_BODY_BYTES,
            "The transaction is executed, and an error replaces its response.");
    private static final Limit READ_RESPONSE_BYTES = GROUP.variable(
            "store_read_response_bytes",
            "Response of a read",
            "A range: 2 GiB, or 16 MiB with gRPC-Web. A range that is sorted by something other than the key: 16 MiB"
                    + " or 1/16 of the heap, whichever is larger, at about 100 bytes per key. A read-only transaction:"
                    + " 16 MiB or 1/16 of the heap, whichever is less.",
            "");
    private static final Limit LEASE_TTL = GROUP.number(
            "store_lease_ttl_seconds",
            "TTL of a lease",
            Lease.MAX_SECONDS,
            "s",
            "The request is rejected. The minimum is 2 s, or more with a long [election timeout](../operations/tuning.md).");
    static final Limit REQUEST_TIME = GROUP.variable(
            "store_request_seconds",
            "Time that the server waits for a request to complete in Raft",
            "5 s, or four election timeouts if that is longer",
            "The request fails; a write may still take effect.");
    static final Limit USER_OR_PREFIX = GROUP.variable(
            "store_user_or_prefix",
            "Requests, keys, bytes, watches and leases of a user or a key prefix",
            "None by default; see [Rate limits and quotas](../security/rate-limits.md)",
            "");

    private static final Limit NAMESPACE_QUOTA = GROUP.variable(
            "namespace_quota",
            "Instances, documents and bytes of a namespace",
            "None by default; `kvctl quota set`",
            "");
    private static final Limit NAMESPACE_SHARE = GROUP.variable(
            "namespace_store_share",
            "Size of the documents of a namespace without a quota of bytes, below feature level 4",
            "50% of `--quota-backend-bytes`",
            "");
    private static final Limit DOCUMENT_SPACE = GROUP.variable(
            "store_bytes_for_documents",
            "Size of the store up to which documents are accepted",
            "90% of `--quota-backend-bytes`",
            "");
    private static final Limit LEASE_SHARE = GROUP.variable(
            "user_lease_share",
            "Leases of a user without a limit of leases",
            "75% of `cluster_leases` and of `store_leases_in_heap`",
            "");

    private static final Map<String, Limit> DEFAULTS = declareDefaults();

    static final Limit LEARNERS =
            CLUSTER.variable("cluster_learners", "Learners", "1 by default; `--max-learners`", "");
    static final Limit PEER_URL_CHARS =
            CLUSTER.number("cluster_peer_url_characters", "Total length of a member's peer URLs", 16_384, "characters");

    /** The size of a password that is set. */
    public static final Limit PASSWORD_BYTES = CLUSTER.bytes(
            "auth_password_bytes",
            "Size of a password",
            PasswordHasher.MAX_BYTES,
            "A longer one cannot be set. At login, the rest is ignored.");

    private static final Limit NAME_BYTES = CLUSTER.number("auth_name_bytes", "Name of a user or role", 1024, "bytes");

    static final Limit WRITES_IN_FLIGHT = QUEUES.variable(
            "queue_raft_writes",
            "Writes in flight in Raft",
            "8,192, and 64 MiB or 1/4 of the heap, whichever is less",
            "Writes wait or are rejected.");
    static final Limit THROTTLED_WRITES =
            QUEUES.number("queue_throttled_writes", "Throttled writes that wait during a write burst", 8192, "");
    static final Limit WRITES_AWAITING_SPACE = QUEUES.variable(
            "queue_writes_awaiting_space",
            "Writes that wait for a compaction to free space",
            "15 s, and 1/4 of the heap",
            "");
    static final Limit LONG_READS = QUEUES.number("queue_long_reads", "Queued long reads", 10_000, "");
    static final Limit LEASES_IN_HEAP = GROUP.variable(
            "store_leases_in_heap",
            "Number of leases up to which a member grants more",
            "1 per 512 bytes of the heap",
            "");
    static final Limit LEASE_REQUESTS = QUEUES.variable(
            "queue_lease_requests",
            "Lease requests that wait for the leader",
            "1 per 4 KiB of the heap, at most 200,000",
            "");
    static final Limit UPDATE_ATTEMPTS = QUEUES.number(
            "queue_update_attempts",
            "Attempts of an update that conflicts with concurrent writes",
            OptimisticUpdate.MAX_ATTEMPTS,
            "");

    private StoreLimits() {}

    private static Map<String, Limit> declareDefaults() {
        Map<String, Limit> declared = new HashMap<>();
        List.of(NAMESPACE_QUOTA, NAMESPACE_SHARE, DOCUMENT_SPACE, LEASE_SHARE)
                .forEach(limit -> declared.put(limit.name(), limit));
        for (DefaultLimit limit : DefaultLimit.values()) {
            for (Kind kind : Kind.values()) {
                if (limit.builtIn().isLimited(kind)) {
                    long max = limit.builtIn().max(kind);
                    String amount = kind == Kind.ITEM || kind == Kind.BYTES
                            ? LimitGroup.formatBytes(max)
                            : String.format(Locale.ROOT, "%,d", max);
                    String rule = amount + " by default; `" + kind.fieldName() + "` in `" + limit.key() + "`";
                    declared.put(
                            limit.nameOf(kind),
                            REPLICATED.variable(limit.nameOf(kind), describe(limit, kind), rule, ""));
                }
            }
        }
        return Map.copyOf(declared);
    }

    private static String describe(DefaultLimit limit, Kind kind) {
        String item = switch (limit) {
            case INSTANCES -> "instance";
            case INSTANCE_OVERRIDES -> "retained override";
            case INSTANCE_LOADS -> "load report";
            case INSTANCE_SECRETS -> "check header record";
            case ZNODES -> "znode";
            case ZNODE_CHILD_COUNTS -> "znode child count";
            case ZOOKEEPER_SESSIONS -> "ZooKeeper session";
            case CONSUL_SESSIONS -> "Consul session";
            case NACOS_NAMESPACES -> "Nacos namespace description";
            case NACOS_SERVICES -> "Nacos service description";
            case CONFIG_RECORDS -> "config documents and version";
            case STORED_LIMITS -> "stored limit";
            case AUTH, CLUSTER -> "";
        };
        return switch (kind) {
            case ITEM -> item.isEmpty() ? "Size of one user or role" : "Size of one " + item + ", with its key";
            case BYTES -> item.isEmpty() ? "Size of all users and roles" : "Size of all " + item + "s";
            case KEYS -> "Number of " + item + "s";
            case PERMISSIONS -> "Number of permissions of all roles, plus roles of all users";
            default -> "Number of " + kind.fieldName();
        };
    }

    /** Counts the limits that the result of a write reports, and returns the result. */
    static KvResult counted(KvResult result) {
        for (KvResult.ExceededLimit exceeded : result.exceededLimits()) {
            DEFAULTS.getOrDefault(exceeded.name(), USER_OR_PREFIX).count();
        }
        if (result.isError() && result.exceededLimits().isEmpty()) {
            switch (result.error()) {
                case NO_SPACE -> STORE_BYTES.count();
                case LIMIT_EXCEEDED, ITEM_TOO_LARGE -> USER_OR_PREFIX.count();
                default -> {}
            }
        }
        return result;
    }

    /** Checks the size of a membership change before {@code apply} gets it, and counts a rejected learner. */
    static <T> CompletionStage<T> checked(MemberChange change, Function<MemberChange, CompletionStage<T>> apply) {
        if (change.peerUrls().stream().mapToLong(String::length).sum() > PEER_URL_CHARS.max()) {
            return CompletableFuture.failedFuture(PEER_URL_CHARS.tooLarge(PEER_URL_CHARS.maxText()));
        }
        return apply.apply(change).whenComplete((changed, failure) -> {
            if (failure != null
                    && Failures.unwrap(failure) instanceof MemberException refused
                    && refused.reason() == MemberException.Reason.TOO_MANY_LEARNERS) {
                LEARNERS.count();
            }
        });
    }

    /** Counts the limit, if any, behind an error that only requests of the etcd API can cause. */
    public static void countEtcdError(KvError error) {
        switch (error) {
            case TOO_MANY_OPS -> TXN_OPERATIONS.count();
            case DONE_RESPONSE_TOO_LARGE -> WRITE_RESPONSE_BYTES.count();
            case RESPONSE_TOO_LARGE -> READ_RESPONSE_BYTES.count();
            case LEASE_TTL_TOO_LARGE -> LEASE_TTL.count();
            case NAME_TOO_LONG -> NAME_BYTES.count();
            default -> {}
        }
    }

    /** Counts the limit, if any, behind a failure. A full queue is counted where it is known which one it is. */
    static void count(ReplicaException.Reason reason) {
        switch (reason) {
            case TOO_LARGE -> WRITE_BYTES.count();
            case TIMED_OUT -> REQUEST_TIME.count();
            case LIMITED -> USER_OR_PREFIX.count();
            default -> {}
        }
    }
}
