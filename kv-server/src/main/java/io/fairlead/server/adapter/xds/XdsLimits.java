package io.fairlead.server.adapter.xds;

import io.fairlead.server.limits.Limit;
import io.fairlead.server.limits.LimitGroup;

/** The limits of xDS streams. A stream that exceeds one ends with RESOURCE_EXHAUSTED. */
final class XdsLimits {
    static final LimitGroup GROUP = new LimitGroup("xDS");

    static final Limit NAMES = GROUP.number("xds_resources", "Number of resources of one type in a stream", 50_000, "");
    static final Limit NAME_LENGTH =
            GROUP.number("xds_name_characters", "Length of a resource name", 4096, "characters");
    static final Limit UNREAD = GROUP.bytes(
            "xds_unread_bytes",
            "Unread responses of a stream",
            256 << 10,
            "Updates pause, and resume when the client reads.");
    static final Limit NACK_TEXT = GROUP.number(
            "xds_nack_characters",
            "Length of a client's rejection (NACK) in the log",
            512,
            "characters",
            "The rest is cut off. One rejection per second is logged.");

    private XdsLimits() {}
}
