package io.fairlead.kv.watch;

/**
 * The exclusive end position of a list of changes: the list is complete up to there.
 *
 * @param main the revision of the next change
 * @param sub the sub-revision of the next change; above 0 if the list ends within a revision
 */
record EndPosition(long main, int sub) {
    /** Means that a list of changes ends with the revision of its last change. */
    static final EndPosition LAST_CHANGE = new EndPosition(0, 0);

    /** Returns the last revision whose changes are all included. */
    long lastCompleteRevision() {
        return main - 1;
    }

    boolean endsWithinRevision(long revision) {
        return sub > 0 && main == revision;
    }
}
