package io.fairlead.client;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Registers instances, discovers services and reads configuration. Create one for each application.
 *
 * <pre>{@code
 * FairleadClient client = FairleadClient.builder("orders").endpoints("n1:2379,n2:2379,n3:2379").build();
 * client.instance("orders", 8080).register();
 * LoadBalancer billing = client.loadBalancer("billing").build();
 * client.watchDocument("orders.yml", document -> reconfigure(document));
 * }</pre>
 *
 * <p>The first lookup of a service or document waits for the cluster. From then on the client follows it, and lookups
 * are served from memory: they neither block nor fail when the cluster is down. A first lookup during an outage is
 * served from the disk cache, or throws a {@link FairleadException}.
 */
public final class FairleadClient implements AutoCloseable {
    private final String namespace;
    private final String group;
    private final String zone;
    private final ClientMetrics metrics;
    private final Members members;
    private final View view;
    private final Secrets secrets;
    private final Optional<DiskCache> cache;
    private final Listeners listeners;
    private final Registrations registrations;
    private final Subscription subscription;
    private final ServiceNames serviceNames;

    FairleadClient(ClientBuilder settings) {
        namespace = settings.namespace;
        group = settings.group;
        zone = settings.zone;
        metrics = settings.metrics;
        List<String> urls = settings.urls();
        Optional<PrivateFile> file = settings.cacheFile();
        CacheContent cached = file.map(DiskCache::load).orElse(CacheContent.EMPTY);
        Credentials credentials = new Credentials(settings.authorization, cached.tokenDigest());
        members = new Members(urls, new Http(settings.tls), credentials, metrics);
        view = new View(
                settings.timeout,
                credentials,
                cached.snapshot(),
                cached.usedMillis().keySet(),
                cached.savedAt());
        serviceNames = new ServiceNames(members, view, namespace, group);
        secrets = new Secrets(members, cached.secrets());
        cache = file.map(one -> new DiskCache(one, cached, view, secrets, credentials));
        listeners = new Listeners(view::snapshot);
        registrations = new Registrations(members, urls, settings.deregistersOnExit);
        subscription = new Subscription(members, view, settings.identity(), this::onCommit, registrations::refresh);
    }

    /**
     * {@return a builder}
     *
     * @param application the name of this application, which keeps its disk cache apart from others
     */
    public static ClientBuilder builder(String application) {
        return new ClientBuilder(application);
    }

    private void onCommit() {
        listeners.onChange();
        save();
        metrics.onUpdate();
    }

    private void save() {
        cache.ifPresent(DiskCache::onChange);
    }

    /**
     * {@return a full name in this client's namespace and group}
     *
     * @param name the name of a service or document
     */
    public Name name(String name) {
        return new Name(namespace, group, name);
    }

    /**
     * {@return the description of an instance, to complete and then {@linkplain InstanceSpec#register register}}
     *
     * @param service a service in this client's namespace and group
     * @param port the port that callers use
     */
    public InstanceSpec instance(String service, int port) {
        return new InstanceSpec(registrations, name(service), port, zone);
    }

    /**
     * {@return the available instances of a service, ordered by ID; empty if it has none}
     *
     * @param service a service in this client's namespace and group
     */
    public List<Instance> instances(String service) {
        return instances(name(service));
    }

    /**
     * {@return the available instances of a service, ordered by ID; empty if it has none}
     *
     * @param service a service in any namespace and group
     */
    public List<Instance> instances(Name service) {
        return follow(Key.service(service)).instances(service);
    }

    /**
     * {@return a builder of a load balancer}
     *
     * @param service a service in this client's namespace and group
     */
    public LoadBalancer.Builder loadBalancer(String service) {
        return loadBalancer(name(service));
    }

    /**
     * {@return a builder of a load balancer}
     *
     * @param service a service in any namespace and group
     */
    public LoadBalancer.Builder loadBalancer(Name service) {
        return new LoadBalancer.Builder(service, () -> instances(service), metrics, zone);
    }

    /**
     * {@return the names of the services in this client's namespace and group, in order} This sends a request. If it
     * fails, the result has the services that the client has seen.
     *
     * @throws FairleadException if the request fails and the client has seen none
     */
    public List<String> serviceNames() {
        return serviceNames.request();
    }

    /**
     * {@return the names of the services in this client's namespace and group, from memory} This never blocks. From the
     * first call on, the client requests the list every 5 seconds. Until the first response, the result has only the
     * services of which the client knows instances.
     */
    public List<String> knownServiceNames() {
        return serviceNames.known();
    }

    /** {@return a value that changes with the last requested list of services, including their numbers of instances} */
    public int serviceListVersion() {
        return serviceNames.version();
    }

    /**
     * {@return false if the cluster reports that a namespace does not exist} This sends a request. The result is true in
     * an outage, without the permission to find out, and while the client retains data that the cluster has lost.
     *
     * @param name the namespace
     */
    public boolean hasNamespace(String name) {
        // Unlike the list of namespaces, this route tells a missing namespace from a forbidden one.
        String path = "/spring/application/default/" + Members.encode(name.replace("/", "(_)"));
        try {
            return !view.snapshot().retained.isEmpty()
                    || members.call(
                            Members.Request.json("list", "GET", path, ""),
                            (response, member) ->
                                    response.status() != 404 || !response.text().contains("no such label"))
                    || members.call(
                            Members.Request.json(
                                    "list", "GET", "/registry/v1/services?namespace=" + Members.encode(name), ""),
                            (response, member) -> !Json.objects(Json.parse(response.text()), "services")
                                    .isEmpty());
        } catch (FairleadException e) {
            return true;
        }
    }

    /**
     * Starts to follow services without waiting for them, so that their first lookup succeeds during a later outage.
     *
     * @param services the services, which need not have instances
     * @throws FairleadException if the client would follow more than 1,000 services and documents
     */
    public void prefetch(Collection<Name> services) {
        view.prefetch(services.stream().map(Key::service).toList());
        subscription.update();
    }

    /**
     * {@return a document}
     *
     * @param name a document in this client's namespace and group
     * @throws FairleadException if it is not published
     */
    public Document document(String name) {
        return document(name(name));
    }

    /**
     * {@return a document}
     *
     * @param name a document in any namespace and group
     * @throws FairleadException if it is not published
     */
    public Document document(Name name) {
        return follow(Key.document(name)).document(name);
    }

    /**
     * {@return a document; empty if it is not published}
     *
     * @param name a document in this client's namespace and group
     */
    public Optional<Document> findDocument(String name) {
        return follow(Key.document(name(name))).findDocument(name(name));
    }

    /**
     * Has the cluster decrypt a value of a document. The result is remembered, also in the disk cache.
     *
     * @param cipherText what follows {@code {cipher}}
     * @return the clear text; empty if the cluster has no key
     * @throws FairleadException if no key fits, or the value is not in a document that the user may read
     */
    public Optional<String> decrypt(String cipherText) {
        return secrets.decrypt(cipherText, this::save);
    }

    /**
     * Follows several services and documents, up to 1,000 for each client.
     *
     * @param services the services
     * @param documents the documents, which need not be published
     * @return a snapshot that has them all, as do all later ones
     */
    public Snapshot follow(Collection<Name> services, Collection<Name> documents) {
        return view.follow(
                Stream.concat(
                                services.stream().map(Key::service),
                                documents.stream().map(Key::document))
                        .toList(),
                subscription::update);
    }

    private Snapshot follow(Key key) {
        return view.follow(List.of(key), subscription::update);
    }

    /** {@return everything that this client follows, at one revision} This never blocks. */
    public Snapshot snapshot() {
        return view.snapshot();
    }

    /** {@return whether the view is current, and if not, since when and why} */
    public ClientStatus status() {
        return view.status();
    }

    /**
     * Calls a listener with the current snapshot, and again after changes. All listeners run on one thread. One that is
     * slow skips intermediate states.
     *
     * @param listener receives the snapshots
     * @return a handle that removes the listener
     */
    public Watch watch(Consumer<Snapshot> listener) {
        return listeners.add(snapshot -> snapshot, listener);
    }

    /**
     * Like {@link #watch}, for the available instances of one service.
     *
     * @param service a service in this client's namespace and group
     * @param listener receives the instances
     * @return a handle that removes the listener
     */
    public Watch watchService(String service, Consumer<List<Instance>> listener) {
        List<Instance> unused = instances(service);
        return listeners.add(snapshot -> snapshot.instances(name(service)), listener);
    }

    /**
     * Like {@link #watch}, for one document.
     *
     * @param name a document in this client's namespace and group
     * @param listener receives the document; empty if it is deleted later
     * @return a handle that removes the listener
     * @throws FairleadException if it is not published. To wait for it, use {@link #findDocument} and {@link #watch}.
     */
    public Watch watchDocument(String name, Consumer<Optional<Document>> listener) {
        Document unused = document(name);
        return listeners.add(snapshot -> snapshot.findDocument(name(name)), listener);
    }

    /**
     * {@linkplain Registration#close Drains and deregisters} all instances, saves the cache and ends all threads. Later
     * lookups get the last view.
     */
    @Override
    public void close() {
        Worker.withoutInterrupt(() -> {
            registrations.close();
            serviceNames.close();
            subscription.close();
            view.close();
            listeners.close();
            cache.ifPresent(DiskCache::close);
            members.close();
        });
    }
}
