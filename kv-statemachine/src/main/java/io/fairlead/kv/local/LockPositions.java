package io.fairlead.kv.local;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.proto.Event;
import io.fairlead.kv.proto.KeyValue;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The queue of one lock, with constant work per change. It may lag. That is safe, because a key that was first at some
 * revision stays first until it is deleted.
 *
 * <p><b>Threads:</b> one at a time.
 */
public final class LockPositions {
    /** Is notified of the position of a key, possibly several times of the same one. */
    public interface Observer {
        /** Called if the key holds the lock at a revision. */
        void onFirst(long revision);

        /** Called if another key is ahead. */
        void onWaiting();

        /** Called if the key has left the queue. */
        void onDeleted();
    }

    private record Observed(ByteString key, Observer observer) {}

    private final ByteString prefix;

    /** The create revision of each key, in ascending order. */
    private final Map<ByteString, Long> queue = new LinkedHashMap<>();

    /** On a server, the old and the new connection of a client can follow the same key. */
    private final Map<Long, Set<Observed>> byCreateRevision = new HashMap<>();

    private long revision;

    /** Creates a queue that reports nothing until it is loaded. */
    public LockPositions(ByteString prefix) {
        this.prefix = prefix;
    }

    /** Adds an observer, and tells it the position if that is known. */
    public void add(ByteString key, long createRevision, Observer observer) {
        Observed added = new Observed(key, observer);
        byCreateRevision
                .computeIfAbsent(createRevision, any -> new LinkedHashSet<>())
                .add(added);
        report(createRevision, added);
    }

    /** Removes an observer. Returns true if none is left. */
    public boolean remove(ByteString key, long createRevision, Observer observer) {
        Set<Observed> all = byCreateRevision.get(createRevision);
        if (all != null && all.remove(new Observed(key, observer)) && all.isEmpty()) {
            byCreateRevision.remove(createRevision);
        }
        return byCreateRevision.isEmpty();
    }

    /** Reads the keys of a queue without their values. On a server, any amount of other data may share the prefix. */
    public static KeyMap.Scan scan(KvStore store, ByteString prefix) {
        List<KeyValue> keys = new ArrayList<>();
        KvResult result = store.scan(KeyRange.ofPrefix(prefix.toByteArray()), 0, found -> {
            if (LockKeys.isInQueue(prefix, found.getKey())) {
                keys.add(found.toBuilder().clearValue().build());
            }
        });
        return new KeyMap.Scan(keys, result.revision(), null);
    }

    /** Replaces the queue. */
    public void load(KeyMap.Scan scan) {
        queue.clear();
        scan.entries().stream()
                .filter(found -> LockKeys.isInQueue(prefix, found.getKey()))
                .sorted(Comparator.comparingLong(KeyValue::getCreateRevision))
                .forEachOrdered(found -> queue.put(found.getKey(), found.getCreateRevision()));
        revision = scan.revision();
        List.copyOf(byCreateRevision.keySet()).forEach(this::report);
    }

    /** Applies the next changes. */
    public void apply(List<Event> events) {
        List<Long> affected = new ArrayList<>();
        for (Event event : events) {
            KeyValue changed = event.getKv();
            revision = changed.getModRevision();
            if (event.getType() == Event.EventType.DELETE) {
                Long created = queue.remove(changed.getKey());
                if (created != null) {
                    affected.add(created);
                }
            } else if (LockKeys.isInQueue(prefix, changed.getKey())) {
                queue.put(changed.getKey(), changed.getCreateRevision());
                affected.add(changed.getCreateRevision());
            }
        }
        report(firstCreateRevision());
        affected.forEach(this::report);
    }

    private long firstCreateRevision() {
        return queue.isEmpty() ? 0 : queue.values().iterator().next();
    }

    private void report(long createRevision) {
        List.copyOf(byCreateRevision.getOrDefault(createRevision, Set.of()))
                .forEach(observed -> report(createRevision, observed));
    }

    private void report(long createRevision, Observed observed) {
        if (createRevision > revision) {
            return;
        }
        if (queue.getOrDefault(observed.key, 0L) != createRevision) {
            observed.observer.onDeleted();
        } else if (firstCreateRevision() == createRevision) {
            observed.observer.onFirst(revision);
        } else {
            observed.observer.onWaiting();
        }
    }
}
