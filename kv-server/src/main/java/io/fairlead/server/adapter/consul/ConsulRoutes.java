package io.fairlead.server.adapter.consul;

import io.fairlead.raft.spi.Worker;
import io.fairlead.server.adapter.shared.Datacenter;
import io.fairlead.server.api.http.WebRoutes;
import io.fairlead.server.consul.ConsulRules;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.service.registry.Registry;

/** Registers the routes of the Consul HTTP API under {@code /v1}. */
public final class ConsulRoutes {
    /** The first segment of all paths. */
    public static final String BASE = "v1";

    static final String ROOT = "/" + BASE;

    private final Registry registry;
    private final Replica replica;
    private final Worker worker;
    private final KvLayout layout;

    /**
     * Creates routes backed by the registry and the store.
     *
     * @param worker resumes blocking queries
     */
    public ConsulRoutes(Registry registry, Replica replica, Worker worker, ConsulRules rules) {
        this.registry = registry;
        this.replica = replica;
        this.worker = worker;
        this.layout = new KvLayout(rules.keyPrefix());
    }

    /** Adds the routes, for a datacenter with the default name. */
    public void addTo(WebRoutes table) {
        addTo(new ConsulRouter(table, Datacenter.DEFAULT));
    }

    void addTo(ConsulRouter routes) {
        BlockingQueries blockingQueries = new BlockingQueries(replica, worker);
        new AgentRoutes(registry, new ServiceIdIndex(replica, registry)).addTo(routes);
        new ConsulCatalogRoutes(replica, registry, blockingQueries, new CatalogResponseCache(replica.memory()))
                .addTo(routes);
        KvTxnExecutor keys = new KvTxnExecutor(replica, layout);
        new KvImportRoutes(replica, keys).addTo(routes);
        BlockingReads reads = new BlockingReads(replica, layout, blockingQueries);
        new KvRoutes(keys, layout, reads).addTo(routes);
        new SessionRoutes(new ConsulSessionStore(replica, layout), new SessionAccess(layout), reads).addTo(routes);
        new ConsulStatusRoutes(replica, routes.datacenter()).addTo(routes);
    }
}
