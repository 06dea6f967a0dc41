package io.fairlead.server.adapter.zookeeper;

import io.fairlead.server.limits.Limit;
import io.fairlead.server.limits.LimitGroup;

/** The limits of ZooKeeper connections and requests. The protocol reports most of them as "quota exceeded". */
final class ZooKeeperLimits {
    private static final String CLOSED = "The connection is closed.";

    static final LimitGroup GROUP = new LimitGroup("ZooKeeper");

    static final Limit REQUEST = GROUP.variable(
            "zookeeper_request_bytes",
            "Size of a request (ZooKeeper's `jute.maxbuffer`)",
            "`--zookeeper-max-buffer-bytes`; 1,048,575 bytes by default",
            CLOSED);
    static final Limit HANDSHAKE = GROUP.bytes("zookeeper_handshake_bytes", "Size of a connect request", 1024, CLOSED);
    static final Limit ANONYMOUS_REQUEST = GROUP.bytes(
            "zookeeper_anonymous_request_bytes",
            "Size of a request without a user, when authentication is enabled",
            16 << 10,
            "The request is discarded and fails with `NoAuth`.");
    static final Limit HANDSHAKE_TIME =
            GROUP.number("zookeeper_handshake_seconds", "Time to open a session", 10, "s", CLOSED);
    static final Limit REQUEST_TIME =
            GROUP.number("zookeeper_request_seconds", "Time to send one request", 30, "s", CLOSED);
    static final Limit LOGIN_TIME = GROUP.number(
            "zookeeper_login_seconds",
            "Time without a user or an anonymous role, when authentication is enabled",
            60,
            "s",
            "The session ends.");
    static final Limit ABANDONED_SESSIONS = GROUP.number(
            "zookeeper_abandoned_sessions",
            "Number of disconnected sessions of a member without a user or ephemeral znodes, when authentication is enabled",
            10_000,
            "",
            "The oldest session ends.");
    static final Limit SESSION_OWNERS =
            GROUP.number("zookeeper_session_owners", "Number of users and API tokens of a session", 32, "", CLOSED);
    static final Limit SESSION_TIMEOUT = GROUP.variable(
            "zookeeper_session_timeout_milliseconds",
            "Session timeout",
            "`--zookeeper-max-session-timeout`; 40 s by default",
            "The maximum is used. The minimum is `--zookeeper-min-session-timeout`.");
    static final Limit CHROOTS = GROUP.number(
            "zookeeper_chroots",
            "Number of chroots of namespaces and groups, when a user who may only read needs a new one",
            1_000,
            "",
            CLOSED);
    static final Limit PATH_LENGTH = GROUP.number(
            "zookeeper_path_characters", "Length of a path that is created or watched", 32_768, "characters");
    static final Limit PATH_DEPTH =
            GROUP.number("zookeeper_path_depth", "Depth of a path that is created or watched", 256, "levels");
    static final Limit ACL_ENTRIES = GROUP.number("zookeeper_acl_entries", "Number of entries in an ACL", 100, "");
    static final Limit IDENTITIES =
            GROUP.number("zookeeper_identities", "Number of identities of a connection (`addauth`)", 32, "", CLOSED);
    static final Limit SECRET = GROUP.bytes("zookeeper_addauth_bytes", "Size of `addauth` credentials", 2048, CLOSED);
    static final Limit MULTI_OPS =
            GROUP.number("zookeeper_multi_operations", "Number of operations in a `multi`", 20_000, "");
    static final Limit MULTI_READ = GROUP.bytes(
            "zookeeper_multi_read_bytes", "Data that the reads of a `multi` return (writes may store 16 MiB)", 8 << 20);
    static final Limit MULTI_READ_ACL_ENTRIES = GROUP.number(
            "zookeeper_multi_read_acl_entries",
            "Number of ACL entries of the znodes that a `multi` reads",
            100_000,
            "");
    static final Limit WATCHES =
            GROUP.number("zookeeper_watched_paths", "Number of watched paths of a connection", 1_000_000, "");
    static final Limit UNREAD = GROUP.bytes("zookeeper_unread_bytes", "Unread data of a connection", 16 << 20, CLOSED);
    static final Limit LISTED_CLIENTS = GROUP.number(
            "zookeeper_listed_clients",
            "Number of clients that `stat` and `cons` list",
            5_000,
            "",
            "The rest are omitted.");
    static final Limit SERVICE_NODE = GROUP.bytes(
            "zookeeper_service_node_bytes",
            "Size of the path and data of a Curator or Dubbo instance",
            64 << 10,
            "The znode does not appear in the registry.");
    static final Limit HTTP_PATH =
            GROUP.number("zookeeper_http_path_characters", "Length of a znode's path over HTTP", 2048, "characters");
    static final Limit HTTP_DATA =
            GROUP.bytes("zookeeper_http_data_bytes", "Size of a znode's data over HTTP", 1_000_000);

    private ZooKeeperLimits() {}

    /** Throws if a path is too long or too deep. Existing znodes are not checked, so that they can be read and deleted. */
    static void checkPath(String path) {
        PATH_LENGTH.check(path.length());
        if (path.length() > PATH_DEPTH.max()) {
            PATH_DEPTH.check(depth(path));
        }
    }

    /** Whether {@link #checkPath} accepts a path. */
    static boolean allowsPath(String path) {
        return !PATH_LENGTH.isExceededBy(path.length()) && !PATH_DEPTH.isExceededBy(depth(path));
    }

    private static long depth(String path) {
        return path.chars().filter(c -> c == '/').count();
    }
}
