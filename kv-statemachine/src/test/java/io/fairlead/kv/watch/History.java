package io.fairlead.kv.watch;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A reference model of the store's history, which lists the events that watchers must receive. */
final class History {
    /** One change of a key. The value is null for a deletion, and the previous value is null for a new key. */
    record Entry(
            long revision,
            String key,
            @Nullable String value,
            @Nullable String previous) {}

    private final List<Entry> entries = new ArrayList<>();
    private final NavigableMap<String, String> live = new TreeMap<>();
    private long revision = 1;
    private long compacted = -1;

    /** Records the given changes under one new revision. The revision does not advance if nothing changes. */
    void recordRevision(Runnable changes) {
        int before = entries.size();
        revision++;
        changes.run();
        if (entries.size() == before) {
            revision--;
        }
    }

    void put(String key, String value) {
        entries.add(new Entry(revision, key, value, live.put(key, value)));
    }

    void delete(String from, String to) {
        for (String key : List.copyOf(live.subMap(from, true, to, false).keySet())) {
            entries.add(new Entry(revision, key, null, live.remove(key)));
        }
    }

    void compact(long upTo) {
        if (upTo > compacted && upTo <= revision) {
            compacted = upTo;
        }
    }

    long revision() {
        return revision;
    }

    long compactedRevision() {
        return compacted;
    }

    List<Entry> entries() {
        return entries;
    }
}
