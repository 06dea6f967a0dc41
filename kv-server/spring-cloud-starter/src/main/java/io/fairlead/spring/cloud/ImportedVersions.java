package io.fairlead.spring.cloud;

import io.fairlead.client.FairleadException;
import io.fairlead.client.Name;
import io.fairlead.client.Snapshot;
import java.util.AbstractMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;

/**
 * Records what a location has imported, so that changes can be recognized. It is the empty map of a property source,
 * because only those pass from the import to the application context.
 */
final class ImportedVersions extends AbstractMap<String, Object> {
    private final Map<Name, String> versions = new HashMap<>();
    private final ImportLocation location;
    private final boolean isLoaded;

    private ImportedVersions(ImportLocation location, boolean isLoaded) {
        this.location = location;
        this.isLoaded = isLoaded;
    }

    /** The snapshot is null if the cluster was unavailable, or the import is disabled. */
    static PropertySource<?> sourceOf(ImportLocation location, @Nullable Snapshot snapshot) {
        ImportedVersions imported = new ImportedVersions(location, snapshot != null);
        location.documents()
                .keySet()
                .forEach(name -> imported.versions.put(name, snapshot == null ? "" : versionOf(name, snapshot)));
        return new MapPropertySource(location.toString(), imported);
    }

    /** A text that changes with the content of a document; empty if it is not published or may not be read. */
    static String versionOf(Name name, Snapshot snapshot) {
        try {
            return snapshot.findDocument(name)
                    .map(found -> found.type() + found.md5())
                    .orElse("");
        } catch (FairleadException e) {
            return "";
        }
    }

    ImportLocation location() {
        return location;
    }

    boolean isLoaded() {
        return isLoaded;
    }

    Map<Name, String> versions() {
        return versions;
    }

    @Override
    public Set<Map.Entry<String, Object>> entrySet() {
        return Set.of();
    }
}
