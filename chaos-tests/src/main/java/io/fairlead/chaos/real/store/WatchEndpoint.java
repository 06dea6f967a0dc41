package io.fairlead.chaos.real.store;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.store.Change;
import io.fairlead.store.Codec;
import io.fairlead.store.FairleadStore;
import io.fairlead.store.Listing;
import io.fairlead.store.MapListener;
import io.fairlead.store.StoreException;
import io.fairlead.store.StoreMap;
import io.fairlead.store.Watch;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The application's watches, which keep what they receive until a client polls it. Thread-safe. */
final class WatchEndpoint {
    private final FairleadStore store;
    private final StoreMap<Long> map;
    private final Map<Integer, OpenWatch> byWatcher = new ConcurrentHashMap<>();

    private record OpenWatch(long id, Watch watch, Buffer buffer) {}

    WatchEndpoint(FairleadStore store) {
        this.store = store;
        this.map = store.map("watched", Codec.LONG);
    }

    long put(String key, long value) {
        return map.put(key, value);
    }

    /** Returns a watcher's next events or snapshot. A new ID replaces its watch; revision 0 starts with a listing. */
    Map<String, ?> poll(JsonNode request) {
        long id = request.path("id").asLong();
        long from = request.path("from").asLong();
        int watcher = request.path("watcher").asInt();
        OpenWatch open = byWatcher.get(watcher);
        if (open == null || open.id() != id) {
            Buffer buffer = new Buffer(from);
            open = new OpenWatch(id, from == 0 ? map.watch("", buffer) : map.watch("", from - 1, buffer), buffer);
            OpenWatch replaced = byWatcher.put(watcher, open);
            if (replaced != null) {
                replaced.watch().close();
            }
        }
        return open.buffer().take();
    }

    private final class Buffer implements MapListener<Long> {
        private final List<Map<String, ?>> responses = new ArrayList<>();
        private final List<List<Long>> events = new ArrayList<>();
        private @Nullable Throwable failure;
        private long nextRevision;

        Buffer(long from) {
            nextRevision = from;
        }

        @Override
        public synchronized void onSnapshot(Listing<Long> snapshot) {
            // The metric is 0 while the member's data is being replaced. For a client, the workload checks this.
            long compacted = !store.isEmbedded()
                    ? 0
                    : Objects.requireNonNull(store.metrics().get("store.compacted_revision"))
                            .longValue();
            if (compacted > 0 && compacted < nextRevision) {
                throw new IllegalStateException("a snapshot replaced the retained revision " + nextRevision);
            }
            nextRevision = snapshot.revision() + 1;
            if (!events.isEmpty()) {
                responses.add(takeEvents());
            }
            List<List<Long>> entries = snapshot.entries().stream()
                    .map(entry -> List.of(entry.revision(), entry.value()))
                    .toList();
            responses.add(Map.of("snapshot", snapshot.revision(), "events", entries));
        }

        @Override
        public synchronized void onChange(Change<Long> change) {
            nextRevision = change.revision() + 1;
            events.add(List.of(change.revision(), change.value().orElseThrow()));
        }

        @Override
        public synchronized void onError(Throwable cause) {
            failure = cause;
        }

        synchronized Map<String, ?> take() {
            if (failure instanceof StoreException e && e.reason() == StoreException.Reason.CLOSED) {
                throw e;
            }
            if (failure != null) {
                throw new IllegalStateException("the watch has ended: " + failure, failure);
            }
            return responses.isEmpty() ? takeEvents() : responses.remove(0);
        }

        private Map<String, ?> takeEvents() {
            Map<String, ?> response = Map.of("events", List.copyOf(events));
            events.clear();
            return response;
        }
    }
}
