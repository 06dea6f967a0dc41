package io.fairlead.server.adapter.consul;

import io.fairlead.raft.spi.Worker;
import io.fairlead.server.adapter.shared.Datacenter;
import io.fairlead.server.adapter.shared.UnreachedCallers;
import io.fairlead.server.api.http.WebRoutes;
import io.fairlead.server.consul.ConsulRules;
import io.fairlead.server.replica.LeaderJobs;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.service.registry.Registry;
import java.time.Clock;

/** Registers the routes of the Consul HTTP API under {@code /v1}. */
public final class ConsulRoutes {
    /** The first segment of all paths. */
    public static final String BASE = "v1";

    static final String ROOT = "/" + BASE;

    private final Registry registry;
    private final Replica replica;
    private final Worker worker;
    private final UnreachedCallers unreached;
    private final KvLayout layout;
    private final ConsulSessionStore sessions;
    private final SessionInvalidator invalidator;

    /**
     * Creates routes backed by the registry and the store.
     *
     * @param worker resumes blocking queries
     */
    public ConsulRoutes(Registry registry, Replica replica, Worker worker, ConsulRules rules) {
        this(registry, replica, worker, rules, new UnreachedCallers(replica, false));
    }

    ConsulRoutes(Registry registry, Replica replica, Worker worker, ConsulRules rules, UnreachedCallers unreached) {
        this.unreached = unreached;
        this.registry = registry;
        this.replica = replica;
        this.worker = worker;
        this.layout = new KvLayout(rules.keyPrefix());
        this.sessions = new ConsulSessionStore(replica, layout);
        this.invalidator = new SessionInvalidator(replica, registry, sessions, worker);
    }

    /** Starts the background work for sessions and locks. */
    public void startJobs(LeaderJobs jobs, Clock clock) {
        new SessionReaper(replica, layout, clock).start(jobs);
        new LockDelayTimer(replica, layout).start(jobs);
        invalidator.start(jobs);
    }

    /** Adds the routes, for a datacenter with the default name. */
    public void addTo(WebRoutes table) {
        addTo(new ConsulRouter(table, replica, Datacenter.DEFAULT, false));
    }

    void addTo(ConsulRouter routes) {
        BlockingQueries blockingQueries = new BlockingQueries(replica, worker);
        CallingHosts hosts = new CallingHosts(registry);
        ConsulNamespaces namespaces = new ConsulNamespaces(replica);
        CatalogWriter catalog = new CatalogWriter(registry);
        CatalogQueries queries = new CatalogQueries(replica, registry, blockingQueries, hosts, namespaces);
        ConsulCatalogJson format = new ConsulCatalogJson(routes.datacenter());
        ConsulRouter registryWrites = routes.awaiting(invalidator::settled);
        new AgentRoutes(replica, registry, catalog, hosts, namespaces, unreached).addTo(registryWrites);
        new AgentQueryRoutes(queries, routes.datacenter()).addTo(routes);
        new CatalogWriteRoutes(catalog, invalidator, namespaces).addTo(registryWrites);
        new ConsulCatalogRoutes(queries, format).addTo(routes);
        KvTxnExecutor keys = new KvTxnExecutor(replica, layout);
        new KvImportRoutes(replica, keys).addTo(routes);
        BlockingReads reads = new BlockingReads(replica, layout, blockingQueries);
        new KvRoutes(keys, layout, reads, request -> new CatalogTxn(catalog, format, namespaces, request))
                .addTo(routes);
        new SessionRoutes(sessions, new SessionAccess(layout), reads, registry, hosts, namespaces).addTo(routes);
        new ConsulStatusRoutes(replica, hosts, routes.datacenter()).addTo(routes);
    }
}
