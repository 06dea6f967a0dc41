package io.fairlead.raft.runtime;

import io.fairlead.raft.spi.LogStore;
import io.fairlead.raft.spi.Worker;
import java.io.IOException;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when a log preallocates disk space, and when it gives space back. An idle log has no timer.
 *
 * <p><b>Threads:</b> the {@link LogWriter}'s stage. Preallocation runs on the background worker.
 */
final class LogSpaceManager {
    private static final Logger LOG = LoggerFactory.getLogger(LogSpaceManager.class);
    private static final long TRIM_INTERVAL_NANOS = 5_000_000_000L;

    private final long groupId;
    private final LogStore log;
    private final GroupWorkers workers;
    private final long segmentBytes;
    private final Runnable requestTrim;
    private final LongConsumer trimmed;
    private long bytes;
    private long intervalStartBytes;
    private Worker.@Nullable Timer trimTimer;
    private volatile long prepareAtBytes;
    private volatile boolean preparing;

    /**
     * Creates the space manager of a log.
     *
     * @param requestTrim makes the log writer call {@link #trim}
     * @param trimmed receives the log's first index if trimming has changed it
     */
    LogSpaceManager(
            long groupId,
            LogStore log,
            GroupWorkers workers,
            long segmentBytes,
            Runnable requestTrim,
            LongConsumer trimmed) {
        this.groupId = groupId;
        this.log = log;
        this.workers = workers;
        this.segmentBytes = segmentBytes;
        this.requestTrim = requestTrim;
        this.trimmed = trimmed;
        // A group that only elects a leader after a restart needs no further segment.
        this.prepareAtBytes = Math.min(segmentBytes / 128, 16 << 10);
    }

    /** Called after each write, with the size of all entries that were written since the log was opened. */
    void onWritten(long totalBytes) {
        bytes = totalBytes;
        if (totalBytes >= prepareAtBytes && !preparing && log.needsNextSegment()) {
            preparing = true;
            workers.background().execute(() -> prepareNextSegment(totalBytes));
            scheduleTrim();
        }
    }

    private void prepareNextSegment(long totalBytes) {
        try {
            log.prepareNextSegment();
        } catch (IOException e) {
            prepareAtBytes = totalBytes + segmentBytes / 128;
            LOG.warn("failed to preallocate the next log segment; writes will wait for it: group={}", groupId, e);
        } finally {
            preparing = false;
        }
    }

    /** Starts trimming the log at intervals, until it is idle. */
    void scheduleTrim() {
        if (trimTimer == null) {
            intervalStartBytes = bytes;
            trimTimer = workers.logWriter().schedule(TRIM_INTERVAL_NANOS, requestTrim);
        }
    }

    void trim() throws IOException {
        trimTimer = null;
        boolean mayBlock = workers.logWriter().isCurrent(); // The stage may also run on the loop.
        if (mayBlock) {
            long firstIndex = log.firstIndex();
            log.trim(bytes - intervalStartBytes);
            if (log.firstIndex() != firstIndex) {
                trimmed.accept(log.firstIndex());
            }
        }
        if (!mayBlock || bytes != intervalStartBytes) {
            scheduleTrim();
        }
    }

    /** Runs {@code next} on the log writer's worker when no preallocation can create a file any more. */
    void stop(Runnable next) {
        if (trimTimer != null) {
            trimTimer.cancel();
        }
        if (preparing) {
            workers.background().execute(() -> workers.logWriter().execute(next));
        } else {
            next.run();
        }
    }
}
