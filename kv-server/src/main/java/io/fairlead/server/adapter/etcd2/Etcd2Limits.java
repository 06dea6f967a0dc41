package io.fairlead.server.adapter.etcd2;

import io.fairlead.server.limits.Limit;
import io.fairlead.server.limits.LimitGroup;

/** The limits of the etcd v2 API. */
final class Etcd2Limits {
    static final LimitGroup GROUP = new LimitGroup("etcd v2 API");

    static final Limit DEPTH = GROUP.number("etcd2_key_segments", "Number of path segments in a key", 100, "");
    static final Limit KEY = GROUP.number("etcd2_key_length", "Length of a key", 8192, "characters");
    static final Limit LISTING = GROUP.bytes(
            "etcd2_listing_bytes",
            "Size of the keys and values in a directory listing",
            16 << 20,
            "The request is rejected. A listing is built in memory, so `response_bytes` also applies.");
    static final Limit TTL_CHANGE = GROUP.bytes(
            "etcd2_ttl_change_bytes",
            "Size of the keys below a directory whose TTL is changed, at 24 bytes per key in addition to its length",
            2 << 20);
    static final Limit QUOTED_VALUE = GROUP.number(
            "etcd2_quoted_value_length",
            "Length of a value in the error of a failed comparison",
            4096,
            "characters",
            "The rest is cut off.");

    private Etcd2Limits() {}
}
