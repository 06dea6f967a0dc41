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
    static final Limit IMPORT_BYTES =
            GROUP.bytes("nacos_import_bytes", "Unpacked size of an imported ZIP file", 32 << 20);
    static final Limit IMPORT_FILES =
            GROUP.number("nacos_import_files", "Number of files in an imported ZIP file", 10_000, "");
    static final Limit IMPORT_DOCUMENT =
            GROUP.bytes("nacos_import_document_bytes", "Size of an imported document", 700_000);
    static final Limit IMPORT_METADATA =
            GROUP.bytes("nacos_import_metadata_bytes", "Size of `.metadata.yml` in an imported ZIP file", 2 << 20);
    static final Limit IMPORT_METADATA_LINE =
            GROUP.bytes("nacos_import_metadata_line_bytes", "Length of a line of `.metadata.yml`", 64 << 10);
    static final Limit IMPORT_METADATA_DEPTH =
            GROUP.number("nacos_import_metadata_depth", "Nesting in `.metadata.yml`", 10, "levels");

    private NacosLimits() {}

    /** Returns a name or another short field, which may be kept or quoted, or throws if it is too long for that. */
    static String checkField(String value) {
        FIELD.check(value.length());
        return value;
    }
}
