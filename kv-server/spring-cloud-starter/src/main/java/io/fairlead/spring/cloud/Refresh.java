package io.fairlead.spring.cloud;

import io.fairlead.client.FairleadClient;
import io.fairlead.client.Name;
import io.fairlead.client.Snapshot;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.core.env.PropertySource;

/** One refresh in progress. Spring creates the loader itself, so this is passed to it through the thread. */
final class Refresh {
    private static final ThreadLocal<Refresh> CURRENT = new ThreadLocal<>();

    private final FairleadClient client;
    private final Set<Name> known;
    private final Set<Object> loaded = Collections.newSetFromMap(new IdentityHashMap<>());
    private Snapshot snapshot;

    /** @param known the documents that the snapshot has */
    Refresh(FairleadClient client, Snapshot snapshot, Set<Name> known) {
        this.client = client;
        this.snapshot = snapshot;
        this.known = known;
    }

    static @Nullable Refresh current() {
        return CURRENT.get();
    }

    <T> T run(Supplier<T> refresh) {
        CURRENT.set(this);
        try {
            return refresh.get();
        } finally {
            CURRENT.remove();
        }
    }

    FairleadClient client() {
        return client;
    }

    /** All imports read the same revision, unless a changed document has added an import. */
    Snapshot snapshotWith(Set<Name> names) {
        if (!known.containsAll(names)) {
            snapshot = client.follow(List.of(), names);
        }
        return snapshot;
    }

    void noteLoaded(List<PropertySource<?>> sources) {
        sources.forEach(source -> loaded.add(source.getSource()));
    }

    /** Compares the underlying maps, which stay the same if a library wraps the sources. */
    boolean hasLoaded(PropertySource<?> source) {
        return loaded.contains(source.getSource());
    }
}
