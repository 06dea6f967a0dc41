package io.fairlead.client;

import com.grack.nanojson.JsonObject;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/**
 * The events of a subscription since its last {@code commit}. If the stream breaks before the next one, they are
 * discarded, so a partly received list or release is never visible.
 *
 * <p><b>Threads:</b> the subscription's.
 */
final class PendingChanges {
    private final Snapshot base;
    private final Map<Key, Retained> retained;
    private final Map<Key, JsonObject> documentEvents = new HashMap<>();
    private final Map<Key, Map<String, Instance>> services = new HashMap<>();
    private final Map<Key, Optional<Document>> documents = new HashMap<>();
    private final Map<Key, FairleadException> refusals = new HashMap<>();
    private boolean isRestored;

    /** The cluster's history differs from the client's, although the revisions did not show it. */
    static final class DivergedException extends IOException {
        private static final long serialVersionUID = 1;

        DivergedException() {
            super("the cluster's data was replaced");
        }
    }

    PendingChanges(Snapshot base) {
        this.base = base;
        this.retained = new HashMap<>(base.retained);
    }

    /** Resets a service to those known instances that the member lists as unchanged. */
    void onService(Key key, JsonObject event) throws IOException {
        JsonObject unchanged = event.getObject("unchanged", new JsonObject());
        Map<String, Instance> instances = base.registered(key);
        instances.values().removeIf(one -> unchanged.getLong(one.id(), -1) != one.revision());
        if (instances.size() != unchanged.size()) {
            throw new DivergedException();
        }
        services.put(key, instances);
        isRestored |= event.getBoolean("restored") || base.revision() < event.getLong("restoredRevision");
    }

    void onInstance(Key key, JsonObject event) throws IOException {
        Map<String, Instance> instances = services.computeIfAbsent(key, base::registered);
        if (event.get("instance") instanceof JsonObject instance) {
            instances.put(Json.string(event, "id"), Json.instance(instance));
        } else {
            instances.remove(Json.string(event, "id"));
        }
    }

    void onDocument(Key key, JsonObject event) throws IOException {
        base.documents.getOrDefault(key, Optional.empty()).ifPresent(known -> {
            if (known.md5().equals(event.getString("md5"))) {
                event.putIfAbsent("content", known.content());
            }
        });
        documentEvents.put(key, event);
        documents.put(
                key, event.getBoolean("published") ? Optional.of(Json.document(key.name(), event)) : Optional.empty());
    }

    void onRefused(Key key, FairleadException reason) {
        refusals.put(key, reason);
    }

    /**
     * Compares the first state of a stream with what the client knows, and retains what the cluster has lost. Later
     * events need no check, because they are changes that a user has made.
     *
     * @param isInHistory whether the cluster had an instance at the client's revision
     * @return whether the cluster's data was replaced since that revision
     */
    boolean retainLostData(long revision, BiPredicate<Key, Instance> isInHistory) {
        boolean isReplaced = base.revision() > 0
                && (isRestored
                        || revision < base.revision()
                        || documents.keySet().stream()
                                .anyMatch(key -> !retained.containsKey(key) && isOutdated(key, false))
                        || hasOtherHistory(isInHistory));
        Predicate<Key> isSuspect = key -> isReplaced || base.retained.containsKey(key);
        for (Key key : List.copyOf(documents.keySet())) {
            if (isOutdated(key, isSuspect.test(key))) {
                documents.remove(key);
                retain(key, Set.of());
            }
        }
        for (Key key : List.copyOf(refusals.keySet())) {
            if (isSuspect.test(key) && base.hasData(key) && !base.refusals.containsKey(key)) {
                refusals.remove(key); // The grants were lost too.
                retain(key, knownIds(key));
            }
        }
        if (isReplaced) {
            services.keySet().stream().filter(base::hasData).forEach(key -> retain(key, knownIds(key)));
        }
        return isReplaced;
    }

    /** Whether the cluster's last change of a document, which may be its deletion, precedes the client's version. */
    private boolean isOutdated(Key key, boolean isSuspect) {
        Document known = base.documents.getOrDefault(key, Optional.empty()).orElse(null);
        JsonObject event = documentEvents.get(key);
        if (known == null || event == null || known.md5().equals(event.getString("md5"))) {
            return false;
        }
        if (!event.has("lastVersion")) { // An older member.
            return isSuspect && event.getLong("version") < known.version();
        }
        // Numbers start over in a new cluster, and the members' clocks differ, so either shows a later change.
        return event.getLong("lastVersion") <= known.version()
                && event.getLong("lastChangeMillis") < base.publishedMillis.getOrDefault(key, 0L);
    }

    /** A new cluster can have the same ID and a higher revision. The newest missing instance tells it from the old one. */
    private boolean hasOtherHistory(BiPredicate<Key, Instance> isInHistory) {
        return services.entrySet().stream()
                .filter(service -> !base.refusals.containsKey(service.getKey()))
                .flatMap(service -> base.registered(service.getKey()).values().stream()
                        .filter(one -> !service.getValue().containsKey(one.id()))
                        .map(one -> Map.entry(service.getKey(), one)))
                .max(Comparator.comparingLong(missing -> missing.getValue().revision()))
                .filter(missing -> !isInHistory.test(missing.getKey(), missing.getValue()))
                .isPresent();
    }

    private Set<String> knownIds(Key key) {
        Set<String> ids = new HashSet<>(base.registered(key).keySet());
        ids.addAll(base.retainedIds(key));
        return ids;
    }

    private void retain(Key key, Set<String> ids) {
        Retained before = retained.get(key);
        retained.put(key, new Retained(before == null ? Instant.now() : before.since(), ids));
    }

    /** Adds the retained instances that have not registered again. They expire only if others can take the calls. */
    private ServiceState withRetained(Key key, Map<String, Instance> registered, boolean isOverdue) {
        List<Instance> all = new ArrayList<>(registered.values());
        Retained before = retained.remove(key);
        if (before != null && !(isOverdue && all.stream().anyMatch(Instance::isAvailable))) {
            Set<String> ids = new HashSet<>(before.instances());
            ids.removeAll(registered.keySet());
            if (!ids.isEmpty()) {
                base.allInstances(key.name()).stream()
                        .filter(one -> ids.contains(one.id()))
                        .forEach(all::add);
                retained.put(key, new Retained(before.since(), ids));
            }
        }
        return ServiceState.of(all);
    }

    /**
     * Returns the next snapshot.
     *
     * @param isInUse whether the application has read a key; if so, its data outlives a refusal
     * @param isOverdue whether retained instances have had the time to register again
     */
    Snapshot apply(long revision, Predicate<Key> isInUse, boolean isOverdue) {
        Map<Key, ServiceState> nextServices = new HashMap<>(base.services);
        services.forEach((key, instances) -> nextServices.put(key, withRetained(key, instances, isOverdue)));
        Map<Key, Optional<Document>> nextDocuments = new HashMap<>(base.documents);
        nextDocuments.putAll(documents);
        retained.keySet().removeAll(documents.keySet());
        Map<Key, Long> published = new HashMap<>(base.publishedMillis);
        documentEvents.forEach((key, event) -> {
            if (documents.containsKey(key)) {
                published.put(key, event.getLong("publishedMillis", System.currentTimeMillis()));
            }
        });
        Map<Key, FairleadException> nextRefusals = new HashMap<>(base.refusals);
        nextRefusals.keySet().removeIf(key -> services.containsKey(key) || documents.containsKey(key));
        nextRefusals.putAll(refusals);
        refusals.keySet().stream().filter(isInUse.negate()).forEach(key -> {
            nextServices.remove(key);
            nextDocuments.remove(key);
        });
        return new Snapshot(revision, nextServices, nextDocuments, nextRefusals, retained, published);
    }
}
