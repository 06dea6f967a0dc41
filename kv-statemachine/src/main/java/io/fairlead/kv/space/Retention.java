package io.fairlead.kv.space;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/** The policy for how much history auto-compaction keeps. Implementations are not thread-safe. */
public interface Retention {
    /** Returns how often to check whether history should be compacted. */
    Duration pause();

    /**
     * Samples the current revision, and returns the revision to compact to.
     *
     * @param nowNanos the current time of a monotonic clock
     * @param revision the latest revision
     * @return the oldest revision to keep; 0 if no compaction is due
     */
    long unneeded(long nowNanos, long revision);

    /** Keeps all history, which disables auto-compaction. */
    Retention OF_ALL = ofRevisions(Long.MAX_VALUE);

    /** Keeps the last {@code kept} revisions. */
    static Retention ofRevisions(long kept) {
        return new Retention() {
            @Override
            public Duration pause() {
                return Duration.ofMinutes(5);
            }

            @Override
            public long unneeded(long nowNanos, long revision) {
                return Math.max(0, revision - kept);
            }
        };
    }

    /**
     * Keeps the history of the last {@code time}. Compacts once per that period, or hourly if it is longer than an
     * hour.
     */
    static Retention ofTime(Duration time) {
        return new OfTime(time);
    }

    /** Time-based retention, which periodically samples the latest revision. */
    final class OfTime implements Retention {
        private static final Duration HOUR = Duration.ofHours(1);
        /**
         * The number of revision samples per compaction interval, which determines the precision of the retention time.
         */
        private static final int LOOKS = 10;

        private final long timeNanos;
        private final long everyNanos;
        private final Deque<Look> looks = new ArrayDeque<>();
        private long nextNanos;

        private record Look(long atNanos, long revision) {}

        private OfTime(Duration time) {
            timeNanos = time.toNanos();
            everyNanos = Math.min(timeNanos, HOUR.toNanos());
        }

        @Override
        public Duration pause() {
            return Duration.ofNanos(everyNanos / LOOKS);
        }

        @Override
        public long unneeded(long nowNanos, long revision) {
            if (looks.isEmpty()) {
                nextNanos = nowNanos + timeNanos;
            }
            looks.add(new Look(nowNanos, revision));
            if (nowNanos - nextNanos < 0) {
                return 0;
            }
            nextNanos = nowNanos + everyNanos;
            long old = 0;
            while (!looks.isEmpty() && nowNanos - looks.element().atNanos() >= timeNanos) {
                old = looks.remove().revision();
            }
            return old;
        }
    }
}
