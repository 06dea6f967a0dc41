package io.fairlead.kv.space;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/** The policy for how much history auto-compaction keeps. Implementations are not thread-safe. */
public interface Retention {
    /** Returns how often to check whether history should be compacted. */
    Duration pollInterval();

    /**
     * Samples the current revision, and returns the revision to compact to.
     *
     * @param nowNanos the current time of a monotonic clock
     * @param revision the latest revision
     * @return the oldest revision to keep; 0 if no compaction is due
     */
    long sampleAndChooseCompactionRevision(long nowNanos, long revision);

    /** Keeps all history, which disables auto-compaction. */
    Retention KEEP_ALL = ofRevisions(Long.MAX_VALUE);

    /** Keeps the last {@code kept} revisions. */
    static Retention ofRevisions(long kept) {
        return new Retention() {
            @Override
            public Duration pollInterval() {
                return Duration.ofMinutes(5);
            }

            @Override
            public long sampleAndChooseCompactionRevision(long nowNanos, long revision) {
                return Math.max(0, revision - kept);
            }
        };
    }

    /**
     * Keeps the history of the last {@code time}. Compacts once per that period, or hourly if it is longer than an
     * hour.
     */
    static Retention ofTime(Duration time) {
        return new TimeRetention(time);
    }

    /** Time-based retention, which periodically samples the latest revision. */
    final class TimeRetention implements Retention {
        private static final Duration HOUR = Duration.ofHours(1);
        /**
         * The number of revision samples per compaction interval, which determines the precision of the retention time.
         */
        private static final int SAMPLES_PER_INTERVAL = 10;

        private final long timeNanos;
        private final long intervalNanos;
        private final Deque<Sample> samples = new ArrayDeque<>();
        private long nextNanos;

        private record Sample(long atNanos, long revision) {}

        private TimeRetention(Duration time) {
            timeNanos = time.toNanos();
            intervalNanos = Math.min(timeNanos, HOUR.toNanos());
        }

        @Override
        public Duration pollInterval() {
            return Duration.ofNanos(intervalNanos / SAMPLES_PER_INTERVAL);
        }

        @Override
        public long sampleAndChooseCompactionRevision(long nowNanos, long revision) {
            if (samples.isEmpty()) {
                nextNanos = nowNanos + timeNanos;
            }
            samples.add(new Sample(nowNanos, revision));
            if (nowNanos - nextNanos < 0) {
                return 0;
            }
            nextNanos = nowNanos + intervalNanos;
            long old = 0;
            while (!samples.isEmpty() && nowNanos - samples.element().atNanos() >= timeNanos) {
                old = samples.remove().revision();
            }
            return old;
        }
    }
}
