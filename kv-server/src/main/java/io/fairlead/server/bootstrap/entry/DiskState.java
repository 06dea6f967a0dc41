package io.fairlead.server.bootstrap.entry;

import java.util.Optional;

/**
 * What a data directory contains.
 *
 * @param ids the contents of the file {@code member}
 * @param hasPeerNames whether names of other members are stored, which shows a use of the IDs even if the log is lost
 * @param hasDatabase whether {@code kv} exists; it may be empty
 * @param initialStore present if the member had the options for an initial store while it was empty: the fingerprint
 *     of the store that it has built, or an empty text
 */
public record DiskState(
        Optional<Ids> ids, Log log, boolean hasPeerNames, boolean hasDatabase, Optional<String> initialStore) {
    /** The state of the Raft log. */
    public enum Log {
        MISSING,
        /** The member has neither voted nor received an entry. */
        UNUSED,
        USED
    }

    /** Whether other members may rely on the stored IDs. Otherwise they can be replaced. */
    public boolean isUsed() {
        return ids.isPresent() && (hasPeerNames || log == Log.USED);
    }

    /** Whether there is a log, but no record of its owner. */
    public boolean hasLostIds() {
        return ids.isEmpty() && log != Log.MISSING;
    }
}
