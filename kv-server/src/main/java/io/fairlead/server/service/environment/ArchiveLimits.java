package io.fairlead.server.service.environment;

import io.fairlead.server.limits.Limit;
import io.fairlead.server.limits.LimitGroup;

/** The limits of imports and searches. */
public final class ArchiveLimits {
    /** The limits of this class. */
    public static final LimitGroup GROUP = new LimitGroup("Import and search of documents");

    static final Limit BYTES = GROUP.bytes("nacos_import_bytes", "Unpacked size of an imported ZIP file", 256 << 20);
    static final Limit FILES =
            GROUP.number("nacos_import_files", "Number of files in an imported ZIP file", 50_000, "");
    static final Limit METADATA =
            GROUP.bytes("nacos_import_metadata_bytes", "Size of `.metadata.yml` in an imported ZIP file", 8 << 20);
    static final Limit METADATA_LINE =
            GROUP.bytes("nacos_import_metadata_line_bytes", "Length of a line of `.metadata.yml`", 64 << 10);
    static final Limit METADATA_DEPTH =
            GROUP.number("nacos_import_metadata_depth", "Nesting in `.metadata.yml`", 10, "levels");
    static final Limit SEARCH_TEXT =
            GROUP.number("config_search_characters", "Length of the text that a search looks for", 256, "characters");

    private ArchiveLimits() {}
}
