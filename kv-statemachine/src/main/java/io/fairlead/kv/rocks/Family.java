package io.fairlead.kv.rocks;

import java.nio.charset.StandardCharsets;

/** The column families, in the order in which they are created. */
public enum Family {
    /** Metadata: the revision, applied index, compaction progress, alarms, users and roles. */
    META(0, "meta"),

    /**
     * All changes by revision, in etcd's format. Each value is followed by the revision of the key's previous version.
     */
    REV(1, "rev"),

    /** The key index: every live key with its latest version. */
    KEY(2, "key"),

    /**
     * The history index: a subset of the superseded versions, by key and descending revision. The value is the revision
     * that superseded the version.
     */
    HISTORY(3, "history"),

    /** The number of live keys in each bucket of adjacent keys, for fast range counts. */
    COUNT(4, "count"),

    /** Leases by id. */
    LEASE(5, "lease"),

    /** For each key that is attached to a lease: the lease's id and the key. */
    ATTACHED(6, "attached");

    private final int slot;
    private final String columnName;

    Family(int slot, String columnName) {
        this.slot = slot;
        this.columnName = columnName;
    }

    /** Returns this column family's index in per-family arrays. */
    int slot() {
        return slot;
    }

    byte[] columnName() {
        return columnName.getBytes(StandardCharsets.US_ASCII);
    }
}
