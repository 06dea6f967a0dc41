package io.fairlead.kv.mvcc;

import io.fairlead.kv.rocks.BatchBuffer;
import io.fairlead.kv.rocks.Family;
import io.fairlead.kv.rocks.KvDatabase;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksIterator;

/**
 * Maps revisions to wall-clock times, for reads such as "10 minutes ago". For each second with writes, a mark stores
 * the first revision and its proposer's clock. After a crash, members may place a mark at different revisions, so marks
 * are not part of the store hash.
 *
 * <p><b>Threads:</b> the applier thread; any thread may call the static methods.
 */
public final class RevisionTimes {
    /** The value for a time that is not known. */
    public static final long UNKNOWN = 0;

    private static final byte[] PREFIX = "time/".getBytes(StandardCharsets.US_ASCII);
    private static final long MARK_INTERVAL_MILLIS = 1_000;
    /** A clock that moves back by more than this was corrected. A smaller step back is skew between members. */
    private static final long MAX_CLOCK_SKEW_MILLIS = 60_000;

    private static final int LINEAR_MARKS = 3_600;

    private final BatchBuffer batch;
    private long newestMillis;

    private record Mark(long revision, long millis) {}

    /** Loads the latest time mark from the database. New marks are written to {@code batch}. */
    public RevisionTimes(KvDatabase db, BatchBuffer batch) {
        this.batch = batch;
        try (RocksIterator records = db.iterator(Family.META, null)) {
            Mark newest = findMarkAtOrBefore(db, records, Long.MAX_VALUE);
            newestMillis = newest == null ? UNKNOWN : newest.millis;
        }
    }

    /**
     * Records the time of a command's first revision, at most once per second. Does nothing if {@code clockMillis} is
     * {@link #UNKNOWN}.
     */
    public void recordTime(long revision, long clockMillis) {
        if (clockMillis != UNKNOWN
                && (clockMillis >= newestMillis + MARK_INTERVAL_MILLIS
                        || clockMillis < newestMillis - MAX_CLOCK_SKEW_MILLIS)) {
            newestMillis = clockMillis;
            batch.put(Family.META, encodeMarkKey(revision), Records.encodeLong(clockMillis));
        }
    }

    /** Deletes the time marks of compacted revisions, except for the last one at or before {@code end}. */
    static void deleteCompactedMarks(KvDatabase db, BatchBuffer batch, long from, long end) {
        try (RocksIterator records = db.iterator(Family.META, null)) {
            Mark last = findMarkAtOrBefore(db, records, end);
            if (last == null) {
                return;
            }
            records.seek(encodeMarkKey(Math.max(0, from)));
            while (db.isIteratorValid(records)
                    && isTimeMarkKey(records.key())
                    && revisionOfMarkKey(records.key()) < last.revision) {
                batch.delete(Family.META, records.key(), records.key().length);
                records.next();
            }
        }
    }

    /**
     * Returns when a revision was created, in epoch milliseconds with a precision of 1 second; {@link #UNKNOWN} if no
     * mark covers it.
     */
    public static long timeOf(View view, long revision) {
        KvDatabase db = view.database();
        try (RocksIterator records = db.iterator(Family.META, view.readOptions())) {
            Mark mark = findMarkAtOrBefore(db, records, revision);
            return mark == null ? UNKNOWN : mark.millis;
        }
    }

    /**
     * Returns the latest revision at a point in time, with a precision of 1 second. The newest 3,600 marks are scanned
     * linearly, so that an earlier wrong clock cannot affect the result. Older marks are found by binary search.
     */
    public static long revisionAt(View view, long millis) {
        KvDatabase db = view.database();
        try (RocksIterator records = db.iterator(Family.META, view.readOptions())) {
            long later = view.state().revision() + 1; // The lowest revision known to be after the requested time.
            Mark mark = findMarkAtOrBefore(db, records, later - 1);
            for (int i = 0; i < LINEAR_MARKS && mark != null; i++) {
                if (mark.millis <= millis) {
                    return later - 1;
                }
                later = mark.revision;
                records.prev();
                mark = readTimeMark(db, records);
            }
            long before = 0;
            while (later - before > 1) {
                long middle = before + (later - before) / 2;
                mark = findMarkAtOrBefore(db, records, middle);
                if (mark == null || mark.millis <= millis) {
                    before = middle;
                } else {
                    later = mark.revision;
                }
            }
            return later - 1;
        }
    }

    /** The last mark at or before a revision; null if there is none. */
    private static @Nullable Mark findMarkAtOrBefore(KvDatabase db, RocksIterator records, long revision) {
        records.seekForPrev(encodeMarkKey(revision));
        return readTimeMark(db, records);
    }

    private static @Nullable Mark readTimeMark(KvDatabase db, RocksIterator records) {
        return db.isIteratorValid(records) && isTimeMarkKey(records.key())
                ? new Mark(revisionOfMarkKey(records.key()), Records.getLong(records.value(), 0))
                : null;
    }

    private static boolean isTimeMarkKey(byte[] key) {
        return key.length == PREFIX.length + 8 && Arrays.equals(key, 0, PREFIX.length, PREFIX, 0, PREFIX.length);
    }

    private static byte[] encodeMarkKey(long revision) {
        byte[] key = Arrays.copyOf(PREFIX, PREFIX.length + 8);
        System.arraycopy(Records.encodeLong(revision), 0, key, PREFIX.length, 8);
        return key;
    }

    private static long revisionOfMarkKey(byte[] key) {
        return Records.getLong(key, PREFIX.length);
    }
}
