package io.fairlead.kv.watch;

/**
 * The unanswered progress requests of a stream. Only the lowest and the highest revision are kept, so every advance
 * between the two is reported: a request never waits for a later one.
 *
 * <p><b>Threads:</b> any.
 */
final class PendingProgress {
    private static final long NONE = Long.MAX_VALUE;

    private long lowest = NONE;
    private long highest;

    /** Adds a progress request. Returns true if its revision is lower than that of all pending requests. */
    synchronized boolean add(long revision) {
        boolean isLowest = revision < lowest;
        lowest = Math.min(lowest, revision);
        highest = Math.max(highest, revision);
        return isLowest;
    }

    /**
     * Removes the requests that a progress notification at {@code revision} satisfies. Returns false if there are none.
     */
    synchronized boolean completeUpTo(long revision) {
        if (revision < lowest) {
            return false;
        }
        lowest = revision < highest ? revision + 1 : NONE;
        return true;
    }

    synchronized boolean isEmpty() {
        return lowest == NONE;
    }
}
