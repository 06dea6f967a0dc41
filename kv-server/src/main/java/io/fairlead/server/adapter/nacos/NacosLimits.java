package io.fairlead.server.adapter.nacos;

import io.fairlead.server.limits.Limit;
import io.fairlead.server.limits.LimitGroup;

/** The limits of the Nacos API. */
final class NacosLimits {
    static final LimitGroup GROUP = new LimitGroup("Nacos");

    static final Limit FIELD = GROUP.number(
            "nacos_field_characters",
            "Length of a parameter other than content, metadata or a list of addresses",
            4096,
            "characters");
    static final Limit METADATA = GROUP.number(
            "nacos_metadata_characters",
            "Length of the `metadata`, `beat` or `betaIps` parameter",
            256_000,
            "characters");
    static final Limit STREAM_MESSAGE = GROUP.bytes(
            "nacos_stream_message_bytes",
            "Size of a connection setup or an acknowledgement",
            64 << 10,
            "The connection is closed.");
    static final Limit BATCH_INSTANCES =
            GROUP.number("nacos_batch_instances", "Number of instances in a batch registration", 5_000, "");
    static final Limit LISTENED_DOCUMENTS =
            GROUP.number("nacos_listened_documents", "Number of documents in one listen request", 10_000, "");
    static final Limit UNREAD_PUSHES = GROUP.bytes(
            "nacos_unread_push_bytes",
            "Size of the unread pushes of a connection",
            256 << 10,
            "Pushes pause. The client receives the latest state when it reads again.");
    static final Limit UDP_PUSH = GROUP.bytes(
            "nacos_udp_push_bytes",
            "Size of a UDP push before compression",
            1 << 20,
            "The push is not sent. The client sees the change at its next poll.");
    static final Limit MEMBER_QUERIES = GROUP.number(
            "nacos_concurrent_member_queries", "Number of concurrent requests for the nodes or the listeners", 16, "");
    static final Limit LISTENER_LIST = GROUP.bytes(
            "nacos_listener_list_bytes",
            "Size of the list of listeners or subscribers that one member reports",
            2 << 20,
            "");

    private NacosLimits() {}

    /** Returns a name or another short field, which may be kept or quoted, or throws if it is too long for that. */
    static String checkField(String value) {
        FIELD.check(value.length());
        return value;
    }
}
