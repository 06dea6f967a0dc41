package io.fairlead.client;

import com.grack.nanojson.JsonObject;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The events of a subscription since its last {@code commit}. If the stream breaks before the next one, they are
 * discarded, so a partly received list or release is never visible.
 *
 * <p><b>Threads:</b> the subscription's.
 */
final class PendingChanges {
    private final Snapshot base;
    private final Set<Key> retained;
    private final Map<Key, Map<String, Instance>> services = new HashMap<>();
    private final Map<Key, Optional<Document>> documents = new HashMap<>();
    private final Map<Key, FairleadException> refusals = new HashMap<>();
    private final Set<Key> restored = new HashSet<>();

    /** The cluster's history differs from the client's, although the revisions did not show it. */
    static final class DivergedException extends IOException {
        private static final long serialVersionUID = 1;

        DivergedException() {
            super("the cluster's data was replaced");
        }
    }

    /** @param retained the services whose instances in {@code base} the cluster does not have */
    PendingChanges(Snapshot base, Set<Key> retained) {
        this.base = base;
        this.retained = retained;
    }

    /** Resets a service to those known instances that the member lists as unchanged. */
    void onService(Key key, JsonObject event) throws IOException {
        JsonObject unchanged = event.getObject("unchanged", new JsonObject());
        Map<String, Instance> instances = known(key);
        instances.values().removeIf(one -> unchanged.getLong(one.id(), -1) != one.revision());
        if (instances.size() != unchanged.size()) {
            throw new DivergedException();
        }
        services.put(key, instances);
        if (event.getBoolean("restored")) {
            restored.add(key);
        }
    }

    void onInstance(Key key, JsonObject event) throws IOException {
        Map<String, Instance> instances =
                services.computeIfAbsent(key, any -> retained.contains(key) ? new HashMap<>() : known(key));
        if (event.get("instance") instanceof JsonObject instance) {
            instances.put(Json.string(event, "id"), Json.instance(instance));
        } else {
            instances.remove(Json.string(event, "id"));
        }
    }

    private Map<String, Instance> known(Key key) {
        ServiceState state = base.services.get(key);
        Map<String, Instance> byId = new HashMap<>();
        (state == null ? List.<Instance>of() : state.all()).forEach(one -> byId.put(one.id(), one));
        return byId;
    }

    void onDocument(Key key, JsonObject event) throws IOException {
        base.documents.getOrDefault(key, Optional.empty()).ifPresent(known -> {
            if (known.md5().equals(event.getString("md5"))) {
                event.putIfAbsent("content", known.content());
            }
        });
        documents.put(
                key, event.getBoolean("published") ? Optional.of(Json.document(key.name(), event)) : Optional.empty());
    }

    void onRefused(Key key, FairleadException reason) {
        refusals.put(key, reason);
    }

    /**
     * Keeps the known instances of services that a restore, or the loss of the cluster's data, has left without any. They
     * are probably running, and have not registered again yet.
     *
     * @return all services whose instances are retained now
     */
    Set<Key> retainLostServices(Predicate<Key> isInUse) {
        Set<Key> next = new HashSet<>(retained);
        restored.stream()
                .filter(key -> isInUse.test(key) && !known(key).isEmpty())
                .forEach(next::add);
        next.removeIf(key -> !services.getOrDefault(key, Map.of()).isEmpty());
        services.keySet().removeAll(next);
        return next;
    }

    /** @param isInUse whether the application has read a key; if so, its data outlives a refusal */
    Snapshot apply(long revision, Predicate<Key> isInUse) {
        Map<Key, ServiceState> nextServices = new HashMap<>(base.services);
        services.forEach((key, instances) -> nextServices.put(key, ServiceState.of(instances.values())));
        Map<Key, Optional<Document>> nextDocuments = new HashMap<>(base.documents);
        nextDocuments.putAll(documents);
        Map<Key, FairleadException> nextRefusals = new HashMap<>(base.refusals);
        nextRefusals.keySet().removeIf(key -> services.containsKey(key) || documents.containsKey(key));
        nextRefusals.putAll(refusals);
        refusals.keySet().stream().filter(isInUse.negate()).forEach(key -> {
            nextServices.remove(key);
            nextDocuments.remove(key);
        });
        return new Snapshot(revision, nextServices, nextDocuments, nextRefusals);
    }
}
