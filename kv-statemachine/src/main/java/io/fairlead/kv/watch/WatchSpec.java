package io.fairlead.kv.watch;

import io.fairlead.kv.KeyRange;

/**
 * The parameters of a watcher.
 *
 * @param range the keys to watch
 * @param from the start revision, which may be in the future; 0 for changes from now on
 * @param withPrevious whether each event includes the previous version of its key, if that is still readable
 * @param withPuts whether the watcher receives puts
 * @param withDeletes whether the watcher receives deletions
 * @param maxPartBytes the approximate size of the fragments into which the events of one revision may be split; 0 to
 *     deliver them together, which is done up to 16 MB
 * @param reportsProgress whether the watcher receives periodic progress notifications while there are no events
 */
public record WatchSpec(
        KeyRange range,
        long from,
        boolean withPrevious,
        boolean withPuts,
        boolean withDeletes,
        int maxPartBytes,
        boolean reportsProgress) {
    /** Returns the parameters for watching all puts and deletions in a range from a revision on. */
    public static WatchSpec of(KeyRange range, long from) {
        return new WatchSpec(range, from, false, true, true, 0, false);
    }

    /** Returns the size of both bounds of the range. */
    public int keyBytes() {
        byte[] to = range.to();
        return range.from().length + (to == null ? 0 : to.length);
    }
}
