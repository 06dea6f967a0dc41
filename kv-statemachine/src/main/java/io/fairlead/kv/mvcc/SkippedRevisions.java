package io.fairlead.kv.mvcc;

/**
 * Revisions that a store has skipped because it was restored: the cluster that it comes from may have used the same
 * numbers for writes that are lost. A client that knows one of them has to start over, as if the revision were
 * compacted.
 *
 * @param after the newest revision that was restored
 * @param last the first revision that is valid again; it has the same keys
 * @param isProvisional whether the range is still to be extended to the time of the first command, which is the only
 *     value that differs between two restores of one backup and is equal on all members
 */
public record SkippedRevisions(long after, long last, boolean isProvisional) {
    /** No revision was skipped. */
    public static final SkippedRevisions NONE = new SkippedRevisions(0, 0, false);

    /** Returns whether a revision was skipped, and so cannot be read. */
    public boolean contains(long revision) {
        return after < revision && revision < last;
    }

    /** Returns whether a watcher that starts at this revision may have seen writes that the restore lost. */
    public boolean invalidatesWatchFrom(long revision) {
        return after + 1 < revision && revision <= last;
    }
}
