package io.fairlead.kv.watch;

import io.fairlead.raft.spi.Worker;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Ends the watchers that have lost their permission while their keys do not change. One timer serves all streams,
 * because no write marks the expiry of a token.
 *
 * <p><b>Threads:</b> the watch worker thread.
 */
final class PermissionChecker {
    private static final long INTERVAL_NANOS = 500_000_000;

    private final Worker worker;
    private final Set<DefaultWatchStream> streams = new LinkedHashSet<>();
    private boolean isScheduled;

    PermissionChecker(Worker worker) {
        this.worker = worker;
    }

    void add(DefaultWatchStream stream) {
        if (stream.rights() != WatchRights.ALL && streams.add(stream)) {
            scheduleNextCheck();
        }
    }

    void stopCheckingStream(DefaultWatchStream stream) {
        streams.remove(stream);
    }

    private void scheduleNextCheck() {
        if (!isScheduled) {
            isScheduled = true;
            worker.schedule(INTERVAL_NANOS, this::recheckAllStreams);
        }
    }

    private void recheckAllStreams() {
        isScheduled = false;
        if (streams.isEmpty()) {
            return;
        }
        scheduleNextCheck();
        if (streams.iterator().next().rights().isEnforced()) {
            List.copyOf(streams).forEach(DefaultWatchStream::recheckPermissions);
        }
    }
}
