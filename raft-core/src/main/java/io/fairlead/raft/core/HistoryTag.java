package io.fairlead.raft.core;

/**
 * The number with which every message states its sender's history. It is the history ID if that is known to be
 * committed, and the negated ID if it is not. The values are part of the wire format.
 */
public final class HistoryTag {
    /** The sender's release or transport carries no tags. */
    public static final long ABSENT = 0;

    /** The sender has no history ID yet. */
    static final long NO_HISTORY = 1;

    private HistoryTag() {}

    /** Turns a random number into a history ID, which is greater than the reserved tags. */
    public static long newHistoryId(long random) {
        return Math.max(NO_HISTORY + 1, random >>> 1);
    }

    static long of(long historyId, boolean isConfirmed) {
        return historyId == 0 ? NO_HISTORY : isConfirmed ? historyId : -historyId;
    }

    /** Returns the history ID in a tag, or 0 if it has none. */
    static long historyId(long tag) {
        return tag == NO_HISTORY ? 0 : Math.abs(tag);
    }

    static boolean isConfirmed(long tag) {
        return tag > NO_HISTORY;
    }
}
