package io.fairlead.spring.cloud;

import io.fairlead.client.ClientStatus;
import io.fairlead.client.Document;
import io.fairlead.client.FairleadClient;
import io.fairlead.client.FairleadException;
import io.fairlead.client.Name;
import io.fairlead.client.Snapshot;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.commons.logging.Log;
import org.springframework.boot.context.config.ConfigData;
import org.springframework.boot.context.config.ConfigDataLoader;
import org.springframework.boot.context.config.ConfigDataLoaderContext;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.boot.logging.DeferredLogFactory;
import org.springframework.core.env.PropertySource;

/**
 * Loads the documents of a location. At startup there is no application context that could own a client, so it uses one
 * for the duration of the import. During a refresh it reads the snapshot that has caused it.
 */
final class ImportLoader implements ConfigDataLoader<ImportLocation> {
    private final Log log;

    ImportLoader(DeferredLogFactory logs) {
        this.log = logs.getLog(ImportLoader.class);
    }

    @Override
    public ConfigData load(ConfigDataLoaderContext context, ImportLocation location) {
        if (!location.properties().enabled()) {
            return new ConfigData(List.of(ImportedVersions.sourceOf(location, null)));
        }
        Set<Name> names = location.documents().keySet();
        Refresh refresh = Refresh.current();
        if (refresh != null) {
            ConfigData data = load(location, refresh.client(), refresh.snapshotWith(names));
            refresh.noteLoaded(data.getPropertySources());
            return data;
        }
        try (FairleadClient client = location.client().build()) {
            Snapshot snapshot = client.follow(List.of(), names);
            ConfigData data = load(location, client, snapshot);
            ClientStatus status = client.status();
            if (!location.mayBeMissing()
                    && !status.isStale()
                    && names.stream()
                            .allMatch(name ->
                                    ImportedVersions.versionOf(name, snapshot).isEmpty())) {
                checkNamespace(location, client);
            }
            status.staleSince()
                    .ifPresent(since ->
                            log.warn("imported " + location + " from the cache of " + since + ": " + status.problem()));
            return data;
        } catch (FairleadException e) {
            if (!location.mayBeMissing() || e.reason() != FairleadException.Reason.UNAVAILABLE) {
                throw e;
            }
            log.warn("starting without the optional import " + location + ": " + e.getMessage());
            return new ConfigData(List.of(ImportedVersions.sourceOf(location, null)));
        }
    }

    private ConfigData load(ImportLocation location, FairleadClient client, Snapshot snapshot) {
        if (!location.mayBeMissing()) {
            requireOwnDocument(location, snapshot);
        }
        DocumentParser parser = new DocumentParser(client, log);
        List<PropertySource<?>> sources = new ArrayList<>(List.of(ImportedVersions.sourceOf(location, snapshot)));
        Set<PropertySource<?>> ofProfiles = new HashSet<>();
        List<String> imported = new ArrayList<>();
        location.documents().forEach((name, kind) -> {
            if (!ImportedVersions.versionOf(name, snapshot).isEmpty()) {
                Document document = snapshot.document(name);
                List<PropertySource<?>> parts = parser.parse(document);
                sources.addAll(parts);
                ofProfiles.addAll(kind == ImportLocation.Kind.PROFILE ? parts : List.of());
                imported.add(document.toString());
            }
        });
        if (imported.isEmpty()) {
            log.warn("the import " + location + " found none of its documents, such as "
                    + ownNames(location).get(0));
        } else {
            log.info("imported " + String.join(", ", imported));
        }
        return new ConfigData(
                sources,
                source -> ofProfiles.contains(source)
                        ? ConfigData.Options.of(ConfigData.Option.PROFILE_SPECIFIC)
                        : ConfigData.Options.NONE);
    }

    /** A missing namespace may be misspelled, but it is also what the first application of a new one finds. */
    private void checkNamespace(ImportLocation location, FairleadClient client) {
        String namespace = ownNames(location).get(0).namespace();
        if (client.hasNamespace(namespace) || hasServices(client, namespace)) {
            return;
        }
        String property =
                location.sets("namespace") ? "spring.config.import" : FairleadCloudProperties.PREFIX + ".namespace";
        String problem = "The cluster has no namespace '" + namespace + "'. Check the name in " + property
                + ". If the namespace is new, publish a document in it, create it with"
                + " 'kvctl namespace describe NAMESPACE --description TEXT',"
                + " or write 'optional:" + location + "' in spring.config.import.";
        if (location.properties().config().strict()) {
            throw new InvalidConfigurationPropertyValueException(property, namespace, problem);
        }
        log.warn(
                problem + " To fail the start instead, set " + FairleadCloudProperties.PREFIX + ".config.strict=true.");
    }

    private static boolean hasServices(FairleadClient client, String namespace) {
        try {
            return client.name("any").namespace().equals(namespace)
                    && !client.serviceNames().isEmpty();
        } catch (FairleadException e) {
            return e.reason() == FairleadException.Reason.UNAVAILABLE;
        }
    }

    private static List<Name> ownNames(ImportLocation location) {
        return location.documents().keySet().stream()
                .filter(name -> location.documents().get(name) == ImportLocation.Kind.OWN)
                .sorted(Comparator.comparing(name -> !name.name().endsWith(".yml")))
                .toList();
    }

    /** A named document must exist. Those that are named after the application need not, but one must be readable. */
    private static void requireOwnDocument(ImportLocation location, Snapshot snapshot) {
        List<FairleadException> failures = new ArrayList<>();
        for (Name name : ownNames(location)) {
            try {
                Object unused = location.namesDocument() ? snapshot.document(name) : snapshot.findDocument(name);
                return;
            } catch (FairleadException e) {
                failures.add(e);
            }
        }
        throw failures.get(0);
    }
}
