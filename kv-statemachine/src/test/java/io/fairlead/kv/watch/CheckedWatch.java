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
final class CheckedWatch implements WatchListener {
    private final History history;
    private final Queue<WatchSpec> asked = new ArrayDeque<>();
    private final Map<Long, Expected> watchers = new HashMap<>();
    private int room = Integer.MAX_VALUE;
    private long newest;
    private boolean closed;
    private boolean mayMiss;

    CheckedWatch(History history) {
        this.history = history;
    }

    /** Tracks one watcher's position in the expected history. */
    private final class Expected {
        final WatchSpec spec;
        final long first;
        int next;

        Expected(WatchSpec spec, long first) {
            this.spec = spec;
            this.first = first;
        }

        /** Returns the next change that the watcher must receive, or null if there is none yet. */
        @Nullable Entry peek() {
            while (next < history.entries().size()) {
                Entry entry = history.entries().get(next);
                boolean isWanted = entry.value() == null ? spec.withDeletes() : spec.withPuts();
                byte[] key = entry.key().getBytes(StandardCharsets.ISO_8859_1);
                if (isWanted && entry.revision() >= first && spec.range().contains(key)) {
                    return entry;
                }
                next++;
            }
            return null;
        }

        void hear(Event event) {
            Entry entry = peek();
            if (entry == null) {
                throw new AssertionError("unexpected or duplicate event: " + event);
            }
            boolean isPut = event.getType() == Event.EventType.PUT;
            String value = isPut ? event.getKv().getValue().toString(StandardCharsets.ISO_8859_1) : null;
            String key = event.getKv().getKey().toString(StandardCharsets.ISO_8859_1);
            String previous =
                    event.hasPrevKv() ? event.getPrevKv().getValue().toString(StandardCharsets.ISO_8859_1) : null;
            boolean mustHavePrevious = spec.withPrevious() && entry.revision() > history.compacted();
            boolean lacksPrevious = previous == null && !mustHavePrevious;
            assertThat(new Entry(
                            event.getKv().getModRevision(), key, value, lacksPrevious ? entry.previous() : previous))
                    .isEqualTo(entry);
            next++;
        }

        /** Asserts that the watcher has received all its events up to the given revision. */
        void checkKnows(long revision) {
            Entry entry = peek();
            assertThat(entry == null ? Long.MAX_VALUE : entry.revision())
                    .as("first undelivered revision, which must be after %s, for %s", revision, spec)
                    .isGreaterThan(revision);
        }
    }

    void expect(WatchSpec spec) {
        asked.add(spec);
    }

    void takeOnly(int messages) {
        room = messages;
        mayMiss = true;
    }

    /** From now on, accepts that any watcher may be cancelled because its events were compacted. */
    void allowToMiss() {
        mayMiss = true;
    }

    void close() {
        closed = true;
    }

    /** Asserts that all requested watchers were created and have received all their events up to the given revision. */
    void checkComplete(long revision) {
        if (!closed) {
            assertThat(asked).isEmpty();
            watchers.values().forEach(watcher -> watcher.checkKnows(revision));
        }
    }

    private void hear() {
        assertThat(closed).as("closed").isFalse();
        assertThat(room--).as("listener capacity").isPositive();
    }

    private Expected watcher(long watchId) {
        Expected watcher = watchers.get(watchId);
        if (watcher == null) {
            throw new AssertionError("there is no watcher " + watchId);
        }
        return watcher;
    }

    @Override
    public boolean isReady() {
        return room > 0;
    }

    @Override
    public void created(long watchId, long revision) {
        hear();
        WatchSpec spec = asked.remove();
        long first = spec.from() == 0 ? revision + 1 : spec.from();
        assertThat(watchers.put(watchId, new Expected(spec, first))).isNull();
        assertThat(revision).isLessThanOrEqualTo(history.revision());
        newest = Math.max(newest, revision);
    }

    @Override
    public void refused(Refusal refusal, long revision) {
        throw new AssertionError(refusal.name());
    }

    @Override
    public void changed(long watchId, WatchEvents told) {
        hear();
        Expected watcher = watcher(watchId);
        assertThat(told.events()).isNotEmpty();
        assertThat(told.encoded())
                .as("the bytes that a client receives")
                .isEqualTo(WatchResponse.newBuilder()
                        .addAllEvents(told.events())
                        .build()
                        .toByteArray());
        for (Event event : told.events()) {
            watcher.hear(event);
        }
        Event last = told.events().get(told.events().size() - 1);
        long revision = last.getKv().getModRevision();
        assertThat(told.revision()).isBetween(revision, history.revision());
        newest = Math.max(newest, told.revision());
        if (!told.isCut()) {
            watcher.checkKnows(told.revision());
        }
    }

    @Override
    public void compacted(long watchId, long compactedRevision) {
        hear();
        Expected watcher = watcher(watchId);
        assertThat(compactedRevision).isBetween(watcher.first + 1, history.compacted());
        assertThat(mayMiss || watcher.spec.from() > 0)
                .as("a watcher that was never slow misses nothing")
                .isTrue();
        watchers.remove(watchId);
    }

    @Override
    public void cancelled(long watchId, long revision) {
        hear();
        watcher(watchId);
        watchers.remove(watchId);
    }

    @Override
    public void progress(long watchId, long revision) {
        hear();
        assertThat(revision).as("progress after revision %s was sent", newest).isBetween(newest, history.revision());
        newest = revision;
        if (watchId == NO_WATCH) {
            assertThat(watchers).isNotEmpty();
            watchers.values().forEach(watcher -> watcher.checkKnows(revision));
        } else {
            watcher(watchId).checkKnows(revision);
        }
    }
}
