package io.fairlead.server.adapter.consul;

import io.fairlead.server.limits.Limit;
import io.fairlead.server.limits.LimitGroup;

/** The limits of the Consul API. */
final class ConsulLimits {
    static final LimitGroup GROUP = new LimitGroup("Consul API");

    static final Limit VALUE = GROUP.bytes("consul_value_bytes", "Size of a value", 512 << 10);
    static final Limit KEY = GROUP.number("consul_key_length", "Length of a key that is written", 32_768, "characters");
    static final Limit SEPARATOR =
            GROUP.number("consul_separator_length", "Length of a separator for `?keys`", 256, "characters");
    static final Limit OPERATIONS =
            GROUP.number("consul_txn_operations", "Number of operations in a transaction", 128, "");
    static final Limit READ = GROUP.variable(
            "consul_txn_read_bytes",
            "Size of the keys, values and locks that a transaction or a recursive delete reads or returns",
            "1/32 of the heap, at about 400 bytes per key in addition to its size; at most 8 MiB of stored keys in a transaction that writes",
            "The request is rejected. `?recurse` and `?keys` read any amount.");
    static final Limit SESSION_TTL =
            GROUP.number("consul_session_ttl_seconds", "TTL of a session, if it has one", 86_400, "s");
    static final Limit SESSION_NAME =
            GROUP.number("consul_session_name_length", "Length of a session's name or node", 4096, "characters");
    static final Limit SESSION_CHECKS = GROUP.number("consul_session_checks", "Number of checks of a session", 64, "");
    static final Limit LOCK_DELAY =
            GROUP.number("consul_lock_delay_seconds", "Lock delay", 60, "s", "The maximum is used.");
    static final Limit WAIT =
            GROUP.number("consul_wait_seconds", "Wait time of a blocking query", 600, "s", "The maximum is used.");
    static final Limit LISTED_TAGS = GROUP.bytes(
            "consul_listed_tags_bytes",
            "Size of the distinct tags of one service in `/v1/catalog/services`, at 64 bytes per tag in addition to its length",
            1 << 20,
            "Further tags are left out of this list.");
    static final Limit FILTER_LENGTH = GROUP.number("consul_filter_length", "Length of a filter", 32_768, "characters");
    static final Limit FILTER_TOKENS = GROUP.number("consul_filter_tokens", "Number of tokens in a filter", 500, "");
    static final Limit FILTER_DEPTH = GROUP.number("consul_filter_depth", "Nesting in a filter", 100, "levels");
    static final Limit PATTERN_LENGTH =
            GROUP.number("consul_pattern_length", "Length of a pattern in a filter", 500, "characters");
    static final Limit PATTERN_SIZE = GROUP.number(
            "consul_pattern_size", "Length of all patterns in a filter, with repetitions expanded", 4000, "characters");
    static final Limit FILTER_STEPS = GROUP.number(
            "consul_filter_steps",
            "Effort of a filter for one response (about one step per character and pattern character)",
            50_000_000,
            "steps");

    private ConsulLimits() {}
}
