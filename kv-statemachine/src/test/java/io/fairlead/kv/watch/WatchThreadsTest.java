package io.fairlead.kv.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.kv.KeyRange;
import io.fairlead.kv.proto.Event;
import io.fairlead.raft.runtime.ThreadWorkers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests watchers that are created during concurrent writes, using real threads. */
class WatchThreadsTest {
    private static final int REVISIONS = 5000;
    private static final int WATCHERS = 200;

    @TempDir
    Path directory;

    /** A listener that expects consecutive revisions, because every revision changes the watched key. */
    private static final class SequenceChecker implements WatchListener {
        private final long from;
        private final CountDownLatch done;
        private long next;

        SequenceChecker(long from, CountDownLatch done) {
            this.from = from;
            this.done = done;
        }

        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public void created(long watchId, long revision) {
            next = from == 0 ? revision + 1 : from;
            signalIfDone();
        }

        @Override
        public void changed(long watchId, WatchEvents events) {
            for (Event event : events.events()) {
                if (event.getKv().getModRevision() != next) {
                    throw new IllegalStateException("expected revision " + next + " but received " + event);
                }
                next++;
            }
            signalIfDone();
        }

        private void signalIfDone() {
            if (next == REVISIONS + 1) {
                done.countDown();
            }
        }

        @Override
        public void refused(Refusal refusal, long revision) {}

        @Override
        public void compacted(long watchId, long compactedRevision) {}

        @Override
        public void cancelled(long watchId, long revision) {}

        @Override
        public void progress(long watchId, long revision) {}
    }

    @Test
    void no_event_is_lost_between_history_and_live_delivery() throws InterruptedException {
        CountDownLatch done = new CountDownLatch(WATCHERS);
        Random random = new Random(1);
        KeyRange key = KeyRange.of("a".getBytes(StandardCharsets.US_ASCII));
        try (WatchedStore store =
                new WatchedStore(directory, new ThreadWorkers("test-"), new WatchLimits(100, 50_000))) {
            int next = 0;
            for (int revision = 2; revision <= REVISIONS; revision++) {
                if (next < WATCHERS && revision >= next * (REVISIONS / WATCHERS)) {
                    next++;
                    long from = random.nextBoolean() ? 0 : 2 + random.nextInt(revision);
                    // The watch thread creates the watcher asynchronously, while this thread continues to write.
                    store.openWatchStream(new SequenceChecker(from, done)).create(WatchSpec.of(key, from));
                }
                store.put("a", "1");
            }

            assertThat(done.await(1, TimeUnit.MINUTES))
                    .as("all watchers received all events")
                    .isTrue();
        }
    }
}
