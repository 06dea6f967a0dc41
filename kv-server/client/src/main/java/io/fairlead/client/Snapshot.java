package io.fairlead.client;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The services and documents that a client follows, all at one revision. It never changes, and contains either all of
 * an atomic release or none of it.
 *
 * <p>The methods throw a {@link FairleadException} for a service or document that the user may not read, and an {@link
 * IllegalArgumentException} for one that the client does not {@linkplain FairleadClient#follow follow}.
 */
public final class Snapshot {
    static final Snapshot EMPTY = new Snapshot(0, Map.of(), Map.of(), Map.of(), Map.of(), Map.of());

    private final long revision;
    final Map<Key, ServiceState> services;
    final Map<Key, Optional<Document>> documents;
    /** What the cluster refuses to send. It can also have data, from before the refusal. */
    final Map<Key, FairleadException> refusals;

    final Map<Key, Retained> retained;

    /** When the version of each document was published. */
    final Map<Key, Long> publishedMillis;

    Snapshot(
            long revision,
            Map<Key, ServiceState> services,
            Map<Key, Optional<Document>> documents,
            Map<Key, FairleadException> refusals,
            Map<Key, Retained> retained,
            Map<Key, Long> publishedMillis) {
        this.revision = revision;
        this.services = Map.copyOf(services);
        this.documents = Map.copyOf(documents);
        this.refusals = Map.copyOf(refusals);
        this.retained = Map.copyOf(retained);
        this.publishedMillis = Map.copyOf(publishedMillis);
    }

    /** {@return the store revision; 0 if nothing is known yet} */
    public long revision() {
        return revision;
    }

    /**
     * {@return the available instances of a service, ordered by ID}
     *
     * @param service see {@link FairleadClient#name}
     */
    public List<Instance> instances(Name service) {
        return get(services, Key.service(service)).available();
    }

    /**
     * {@return all registered instances of a service, including those that should get no requests}
     *
     * @param service see {@link FairleadClient#name}
     */
    public List<Instance> allInstances(Name service) {
        return get(services, Key.service(service)).all();
    }

    /**
     * {@return a document; empty if it is not published}
     *
     * @param name see {@link FairleadClient#name}
     */
    public Optional<Document> findDocument(Name name) {
        return get(documents, Key.document(name));
    }

    /**
     * {@return a document}
     *
     * @param name see {@link FairleadClient#name}
     * @throws FairleadException if it is not published
     */
    public Document document(Name name) {
        return findDocument(name)
                .orElseThrow(() -> new FairleadException(
                        FairleadException.Reason.NOT_FOUND, "the document " + name + " is not published"));
    }

    private <T> T get(Map<Key, T> map, Key key) {
        T value = map.get(key);
        if (value != null) {
            return value;
        }
        FairleadException refusal = refusals.get(key);
        throw refusal != null
                ? refusal.withContext("cannot read the " + key)
                : new IllegalArgumentException("the client does not follow the " + key + ": call follow() first");
    }

    /** The instances that the cluster had at this revision, by ID, in a new map. */
    Map<String, Instance> registered(Key key) {
        Map<String, Instance> byId = new HashMap<>();
        ServiceState state = services.get(key);
        if (state != null) {
            state.all().forEach(one -> byId.put(one.id(), one));
        }
        byId.keySet().removeAll(retainedIds(key));
        return byId;
    }

    Set<String> retainedIds(Key key) {
        Retained kept = retained.get(key);
        return kept == null ? Set.of() : kept.instances();
    }

    boolean hasData(Key key) {
        return services.containsKey(key) || documents.containsKey(key);
    }

    boolean knows(Key key) {
        return hasData(key) || refusals.containsKey(key);
    }
}
