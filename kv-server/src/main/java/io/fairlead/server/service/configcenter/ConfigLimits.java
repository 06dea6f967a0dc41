package io.fairlead.server.service.configcenter;

import io.fairlead.server.limits.Limit;
import io.fairlead.server.limits.LimitGroup;

/** The limits of the config center. */
public final class ConfigLimits {
    /** The limits of this class. */
    public static final LimitGroup GROUP = new LimitGroup("Config center");

    public static final Limit DOCUMENT = GROUP.variable(
            "config_document_bytes",
            "Size of a document",
            "2.5 MiB by default: 5/3 of `--max-request-bytes`, at most 8 MiB",
            "");
    static final Limit NAME =
            GROUP.number("config_name_characters", "Length of a namespace, group or document name", 256, "characters");
    public static final Limit COMMENT = GROUP.number(
            "config_comment_characters", "Length of the comment of a change or release", 16_384, "characters");
    public static final Limit DETAIL = GROUP.number(
            "config_detail_characters", "Length of the description or of all tags of a document", 4_096, "characters");
    static final Limit VERSIONS = GROUP.number(
            "config_versions",
            "Number of versions kept of a document",
            100,
            "",
            "The oldest are deleted; [sooner near the quota](../operations/tuning.md).");
    public static final Limit WAIT = GROUP.number("config_wait_minutes", "Wait time of a long poll", 10, "minutes");
    static final Limit GRAY_CONDITIONS = GROUP.number(
            "config_gray_conditions", "Number of labels and addresses in a canary (gray) release", 5_000, "");
    static final Limit GRAY_LABEL = GROUP.number(
            "config_gray_label_characters", "Length of a label in a canary (gray) release", 1_024, "characters");
    static final Limit CLIENT_LABELS =
            GROUP.number("config_client_labels", "Number of labels that a client reports", 256, "");
    static final Limit TRACKED_CLIENTS = GROUP.bytes(
            "config_tracked_client_bytes",
            "Memory for the versions that clients have read",
            8 << 20,
            "The least recent readers are no longer listed.");
    static final Limit READ =
            GROUP.bytes("config_read_bytes", "Total size of the documents that one request reads together", 8 << 20);

    public static final Limit NESTING =
            GROUP.number("config_nesting", "Nesting of YAML and of Spring Boot properties", 50, "levels");
    public static final Limit PARTS =
            GROUP.number("config_document_parts", "Number of parts that `---` separates in a document", 2_000, "");
    static final Limit ALIAS_VALUES = GROUP.number(
            "config_yaml_alias_values", "Number of keys and values that aliases add to a YAML document", 200_000, "");
    static final Limit ALIAS_CHARACTERS = GROUP.number(
            "config_yaml_alias_characters",
            "Text that aliases and tags add to a YAML document",
            4_000_000,
            "characters");
    static final Limit TOML_SEPARATORS = GROUP.number(
            "config_toml_separators", "Number of the characters `= , . [ {` in a TOML document", 150_000, "");
    static final Limit DIFF_LINES = GROUP.number(
            "config_diff_lines",
            "Number of added and removed lines in a minimal diff",
            1_500,
            "",
            "The diff replaces everything from the first changed line to the last.");

    public static final Limit RELEASE_CHANGES =
            GROUP.number("release_changes", "Number of instances and documents in an atomic release", 1_000, "");
    public static final Limit RELEASE_BYTES = GROUP.variable(
            "release_bytes",
            "Memory for the instances and documents of an atomic release",
            "1/16 of the heap, at most 256 MiB",
            "");

    public static final Limit OPEN_REQUESTS = GROUP.number(
            "config_open_requests", "Number of open change requests of one author in a namespace", 100, "");
    public static final Limit CLOSED_REQUESTS = GROUP.number(
            "config_closed_requests",
            "Number of published and closed change requests kept in a namespace",
            100,
            "",
            "The oldest are deleted.");
    public static final Limit CLOSED_REQUEST_BYTES = GROUP.bytes(
            "config_closed_request_bytes",
            "Size of the published and closed change requests kept in a namespace",
            16 << 20,
            "The oldest are deleted.");

    private ConfigLimits() {}
}
