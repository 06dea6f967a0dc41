package io.fairlead.kv.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.kv.proto.Event;
import io.fairlead.kv.proto.WatchResponse;
import io.fairlead.kv.watch.History.Entry;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** A watch listener that checks every message on its stream against the expected history of changes. */
final class CheckingWatchListener implements WatchListener {
    private final History history;
    private final Queue<WatchSpec> pendingCreates = new ArrayDeque<>();
    private final Map<Long, WatcherPosition> watchers = new HashMap<>();
    private int capacity = Integer.MAX_VALUE;
    private long newest;
    private boolean closed;
    private boolean mayBeCompacted;

    CheckingWatchListener(History history) {
        this.history = history;
    }

    /** Tracks one watcher's position in the expected history. */
    private final class WatcherPosition {
        final WatchSpec spec;
        final long first;
        int next;

        WatcherPosition(WatchSpec spec, long first) {
            this.spec = spec;
            this.first = first;
        }

        /** Returns the next change that the watcher must receive, or null if there is none yet. */
        @Nullable Entry peekExpectedChange() {
            while (next < history.entries().size()) {
                Entry entry = history.entries().get(next);
                boolean passesFilter = entry.value() == null ? spec.withDeletes() : spec.withPuts();
                byte[] key = entry.key().getBytes(StandardCharsets.ISO_8859_1);
                if (passesFilter && entry.revision() >= first && spec.range().contains(key)) {
                    return entry;
                }
                next++;
            }
            return null;
        }

        void consumeExpectedEvent(Event event) {
            Entry entry = peekExpectedChange();
            if (entry == null) {
                throw new AssertionError("unexpected or duplicate event: " + event);
            }
            boolean isPut = event.getType() == Event.EventType.PUT;
            String value = isPut ? event.getKv().getValue().toString(StandardCharsets.ISO_8859_1) : null;
            String key = event.getKv().getKey().toString(StandardCharsets.ISO_8859_1);
            String previous =
                    event.hasPrevKv() ? event.getPrevKv().getValue().toString(StandardCharsets.ISO_8859_1) : null;
            boolean mustHavePrevious = spec.withPrevious() && entry.revision() > history.compactedRevision();
            boolean lacksPrevious = previous == null && !mustHavePrevious;
            assertThat(new Entry(
                            event.getKv().getModRevision(), key, value, lacksPrevious ? entry.previous() : previous))
                    .isEqualTo(entry);
            next++;
        }

        /** Asserts that the watcher has received all its events up to the given revision. */
        void assertReceivedUpTo(long revision) {
            Entry entry = peekExpectedChange();
            assertThat(entry == null ? Long.MAX_VALUE : entry.revision())
                    .as("first undelivered revision, which must be after %s, for %s", revision, spec)
                    .isGreaterThan(revision);
        }
    }

    void expectCreation(WatchSpec spec) {
        pendingCreates.add(spec);
    }

    void setCapacity(int messages) {
        capacity = messages;
        mayBeCompacted = true;
    }

    /** From now on, accepts that any watcher may be cancelled because its events were compacted. */
    void allowCancellationByCompaction() {
        mayBeCompacted = true;
    }

    void close() {
        closed = true;
    }

    /** Asserts that all requested watchers were created and have received all their events up to the given revision. */
    void assertAllEventsReceived(long revision) {
        if (!closed) {
            assertThat(pendingCreates).isEmpty();
            watchers.values().forEach(watcher -> watcher.assertReceivedUpTo(revision));
        }
    }

    private void consumeCapacity() {
        assertThat(closed).as("closed").isFalse();
        assertThat(capacity--).as("listener capacity").isPositive();
    }

    private WatcherPosition requireWatcher(long watchId) {
        WatcherPosition watcher = watchers.get(watchId);
        if (watcher == null) {
            throw new AssertionError("there is no watcher " + watchId);
        }
        return watcher;
    }

    @Override
    public boolean isReady() {
        return capacity > 0;
    }

    @Override
    public void created(long watchId, long revision) {
        consumeCapacity();
        WatchSpec spec = pendingCreates.remove();
        long first = spec.from() == 0 ? revision + 1 : spec.from();
        assertThat(watchers.put(watchId, new WatcherPosition(spec, first))).isNull();
        assertThat(revision).isLessThanOrEqualTo(history.revision());
        newest = Math.max(newest, revision);
    }

    @Override
    public void refused(Refusal refusal, long revision) {
        throw new AssertionError(refusal.name());
    }

    @Override
    public void changed(long watchId, WatchEvents batch) {
        consumeCapacity();
        WatcherPosition watcher = requireWatcher(watchId);
        assertThat(batch.events()).isNotEmpty();
        assertThat(batch.encoded())
                .as("the bytes that a client receives")
                .isEqualTo(WatchResponse.newBuilder()
                        .addAllEvents(batch.events())
                        .build()
                        .toByteArray());
        for (Event event : batch.events()) {
            watcher.consumeExpectedEvent(event);
        }
        Event last = batch.events().get(batch.events().size() - 1);
        long revision = last.getKv().getModRevision();
        assertThat(batch.revision()).isBetween(revision, history.revision());
        newest = Math.max(newest, batch.revision());
        if (!batch.isFragment()) {
            watcher.assertReceivedUpTo(batch.revision());
        }
    }

    @Override
    public void compacted(long watchId, long compactedRevision) {
        consumeCapacity();
        WatcherPosition watcher = requireWatcher(watchId);
        assertThat(compactedRevision).isBetween(watcher.first + 1, history.compactedRevision());
        assertThat(mayBeCompacted || watcher.spec.from() > 0)
                .as("a watcher that was never slow misses nothing")
                .isTrue();
        watchers.remove(watchId);
    }

    @Override
    public void cancelled(long watchId, long revision) {
        consumeCapacity();
        requireWatcher(watchId);
        watchers.remove(watchId);
    }

    @Override
    public void progress(long watchId, long revision) {
        consumeCapacity();
        assertThat(revision).as("progress after revision %s was sent", newest).isBetween(newest, history.revision());
        newest = revision;
        if (watchId == NO_WATCH) {
            assertThat(watchers).isNotEmpty();
            watchers.values().forEach(watcher -> watcher.assertReceivedUpTo(revision));
        } else {
            requireWatcher(watchId).assertReceivedUpTo(revision);
        }
    }
}
