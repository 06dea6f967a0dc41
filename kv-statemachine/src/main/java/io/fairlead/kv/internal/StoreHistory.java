package io.fairlead.kv.internal;

/**
 * The history that a store belongs to. Members learn it at different times, so no command or hash depends on it.
 *
 * @param id the {@linkplain io.fairlead.raft.message.Configuration#historyId history ID}; 0 if there is none yet
 * @param origin how the history began
 * @param restoredMillis when the cluster was last restored or forcibly recovered, in milliseconds since the Unix epoch;
 *     0 if it never was, or if its revisions do not show the time
 */
public record StoreHistory(long id, Origin origin, long restoredMillis) {
    /** How a history began. */
    public enum Origin {
        /** The store has no history ID, and has applied no command. */
        UNKNOWN,
        /** The cluster was created without keys. */
        EMPTY,
        /** The cluster was restored from a backup, or forcibly recovered. */
        RESTORED,
        /** The cluster has run without a history ID, as those of earlier releases do. */
        EARLIER_RELEASE
    }
}
