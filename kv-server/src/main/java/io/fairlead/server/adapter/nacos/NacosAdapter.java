package io.fairlead.server.adapter.nacos;

import io.fairlead.kv.auth.Need;
import io.fairlead.raft.spi.Worker;
import io.fairlead.server.adapter.spi.AdapterContext;
import io.fairlead.server.api.http.BasicAuthenticator;
import io.fairlead.server.api.http.WebRoutes;
import io.fairlead.server.replica.Authenticator;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.rpc.Rpcs;
import io.fairlead.server.service.access.Grants;
import io.fairlead.server.service.configcenter.ConfigCenter;
import io.fairlead.server.service.configcenter.DocumentScanner;
import io.fairlead.server.service.environment.DocumentTransfer;
import io.fairlead.server.service.environment.NamespaceStore;
import io.fairlead.server.service.registry.Registry;
import io.fairlead.server.service.release.ReleaseService;
import io.fairlead.server.service.secrets.KeyFile;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** The Nacos protocol adapter, for gRPC and HTTP. <b>Threads:</b> thread-safe. */
public final class NacosAdapter {
    private static final long TICK_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Replica replica;
    private final Worker worker;
    private final NacosCatalog catalog;
    private final ServiceSubscribers subscribers;
    private final UdpPushService pushes;
    private final NamingConnections connections = new NamingConnections();
    private final NacosConfigService documents;
    private final ConfigListenerRegistry listeners;
    private final NacosRpcs grpcService;

    /** Creates the adapter; {@code worker} pushes changes to clients and maintains their connections. */
    public NacosAdapter(Replica replica, Registry registry, ConfigCenter center, Worker worker) {
        this.replica = replica;
        this.worker = worker;
        catalog = new NacosCatalog(registry, new ServiceMetadataStore(replica), new RefTimes(replica));
        subscribers = new ServiceSubscribers(catalog, worker, replica.memory());
        pushes = new UdpPushService(replica, subscribers);
        documents = new NacosConfigService(center);
        listeners = new ConfigListenerRegistry(center, replica);
        grpcService = new NacosRpcs(
                replica,
                new NamingRpcHandler(replica, catalog, subscribers, connections, worker),
                new ConfigRpcHandler(replica, documents, listeners));
        worker.schedule(TICK_NANOS, this::tick);
    }

    /** Adds the RPCs and routes; {@code tokenTtl} is the lifetime of an access token. */
    public void addTo(KeyFile keyFile, Rpcs rpcs, WebRoutes routes, Authenticator authenticator, Duration tokenTtl) {
        BasicAuthenticator passwords = new BasicAuthenticator(authenticator);
        grpcService.addTo(rpcs, passwords);
        NacosHttpApi api = new NacosHttpApi(routes, passwords, replica, Need.USER);
        api.claimPaths();
        ConfigCenter center = documents.center();
        NacosTransferRoutes transfers = new NacosTransferRoutes(
                new DocumentTransfer(replica, center, new ReleaseService(replica, catalog.registry(), center), keyFile),
                new DocumentScanner(replica),
                documents);
        transfers.addTo(routes);
        new NacosInstanceRoutes(catalog.registry(), catalog, pushes, replica).addTo(api);
        new NacosMetadataRoutes(catalog, replica).addTo(api);
        new NamingClusterRoutes(replica, catalog).addTo(api);
        new NacosServiceRoutes(replica, catalog).addTo(api);
        new NacosCatalogRoutes(catalog).addTo(api);
        new NacosConfigRoutes(replica, documents, transfers).addTo(api);
        new NacosHistoryRoutes(center, new DocumentScanner(replica)).addTo(api);
        new LongPollHandler(replica, listeners).addTo(api);
        new NacosServerRoutes(replica, tokenTtl).addTo(api);
        new NacosNamespaceRoutes(replica, catalog.registry(), new NamespaceStore(replica, center)).addTo(api);
    }

    /** Adds the routes for the members, their clients and the users. */
    void addClusterRoutes(AdapterContext context, int nacosPort) {
        NacosHttpApi api =
                new NacosHttpApi(context.routes(), new BasicAuthenticator(context.authenticator()), replica, Need.USER);
        MemberQueries members = new MemberQueries(context.peers());
        new NacosClusterRoutes(replica, members, nacosPort).addTo(api, context.peerHandler());
        new NacosListenerRoutes(replica, listeners, members).addTo(api, context.peerHandler());
        SubscriptionDirectory subscriptions = new SubscriptionDirectory(subscribers, connections, members);
        subscriptions.addTo(context.peerHandler());
        NacosClientRoutes clients = new NacosClientRoutes(replica, catalog, subscriptions);
        clients.addTo(api);
        new NacosOperatorRoutes(replica, clients).addTo(api);
        new NacosUserRoutes(replica, context.authenticator()).addTo(api);
        new NacosPermissionRoutes(
                        new Grants(replica, context.config().clients().consul().keyPrefix()))
                .addTo(api);
    }

    /** From now on, keeps the instances of closed connections, because their clients move to another member. */
    public void prepareShutdown() {
        grpcService.prepareShutdown();
    }

    private void tick() {
        worker.schedule(TICK_NANOS, this::tick);
        grpcService.tick();
        pushes.expireIdle();
        connections.prune();
        subscribers.refreshAll();
    }
}
