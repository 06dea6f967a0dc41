package io.fairlead.kv.mvcc;

import io.fairlead.kv.KeyRange;

/**
 * Read access to the versioned keys: either a published view, or the applier's state including changes not yet written
 * to RocksDB.
 *
 * <p>{@code at} is the revision to read, between {@link #compactedRevision} and {@link #revision}; 0 reads the latest
 * state.
 */
public interface KeySpace {
    /** The newest revision. */
    long revision();

    /** The oldest revision that can be read; -1 if nothing was ever compacted. */
    long compactedRevision();

    /** Returns the revisions that a restore has skipped, which cannot be read. */
    SkippedRevisions skippedRevisions();

    /** Finds a key's version. Returns false if the key did not exist. */
    boolean get(byte[] key, long at, boolean withValue, StoredVersion found);

    /** Visits the live keys of a range in key order. */
    void scan(KeyRange range, long at, boolean withValues, Visitor visitor);

    /** Returns the number of live keys in a range. At the latest revision, this scans at most a few hundred keys. */
    long count(KeyRange range, long at);

    /** Receives the keys of a range scan in order. */
    interface Visitor {
        /** Receives one key's version. Returns false to stop the scan. */
        boolean visit(StoredVersion version);
    }

    /** Returns whether a range has no live key now. */
    default boolean isEmpty(KeyRange range) {
        boolean[] isEmpty = {true};
        scan(range, 0, false, version -> {
            isEmpty[0] = false;
            return false;
        });
        return isEmpty[0];
    }
}
