package io.fairlead.server.bootstrap;

import io.fairlead.kv.auth.Need;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.RaftListener;
import io.fairlead.raft.RaftStatus;
import io.fairlead.server.ServerConfig;
import io.fairlead.server.adapter.etcd.EtcdServices;
import io.fairlead.server.adapter.etcd.gateway.Gateway;
import io.fairlead.server.adapter.grpc.HealthService;
import io.fairlead.server.adapter.grpc.ReflectionService;
import io.fairlead.server.adapter.shared.TrustedProxiesOption;
import io.fairlead.server.adapter.spi.AdapterContext;
import io.fairlead.server.api.http.BasicAuthenticator;
import io.fairlead.server.api.http.SessionCookie;
import io.fairlead.server.api.http.WebRoutes;
import io.fairlead.server.auth.PasswordHasher;
import io.fairlead.server.observability.metrics.CallMetrics;
import io.fairlead.server.observability.metrics.ExpiryMetrics;
import io.fairlead.server.observability.metrics.JobMetrics;
import io.fairlead.server.observability.metrics.LimitMetrics;
import io.fairlead.server.observability.metrics.OpenTelemetryTracer;
import io.fairlead.server.observability.metrics.RegistryMetrics;
import io.fairlead.server.observability.metrics.RejectionMetrics;
import io.fairlead.server.observability.metrics.StaleReadMetrics;
import io.fairlead.server.observability.metrics.StoreMetrics;
import io.fairlead.server.replica.Authenticator;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.rpc.Rpcs;
import io.fairlead.server.rpc.Tracer;
import io.fairlead.server.service.healthcheck.TaskStatistics;
import io.fairlead.server.transport.Admission;
import io.fairlead.server.transport.BrowserPolicy;
import io.fairlead.server.transport.ClientMemory;
import io.fairlead.server.transport.GrpcDispatcher;
import io.fairlead.server.transport.HttpDispatcher;
import io.fairlead.server.transport.OpsEndpoints;
import io.fairlead.server.transport.TransportServer;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.time.Clock;
import java.util.concurrent.CompletableFuture;

/**
 * The top layer of a member: all client APIs, and the ports that serve them.
 *
 * @param firstLeader completes when a leader is known for the first time
 */
public record ClientEndpoints(
        Rpcs rpcs,
        Tracer tracer,
        HealthService health,
        CompletableFuture<Long> firstLeader,
        WebRoutes routes,
        TransportServer frontEnd) {
    /** Starts the adapters, and returns when clients are served. */
    public static ClientEndpoints open(
            ConsensusLayer consensus,
            StoreServices storeServices,
            TlsContexts tls,
            AdapterPorts adapterPorts,
            PrometheusRegistry registry,
            StartupResources startup) {
        ServerConfig config = consensus.config();
        Replica replica = storeServices.replica();
        Tracer tracer = OpenTelemetryTracer.of(config.clients().tracing(), config.name());
        startup.addComponent(tracer::close);
        Rpcs rpcs = new Rpcs(tracer);
        Authenticator authenticator = new Authenticator(
                replica,
                storeServices.tokens(),
                new PasswordHasher(config.auth().bcryptCost()));
        EtcdServices.addTo(
                rpcs,
                replica,
                authenticator,
                config.clusterId(),
                new EtcdServices.Limits(config.maxTxnOps(), config.maxMessageBytes(), config.minTtlSeconds()));
        HealthService health = new HealthService();
        health.addTo(rpcs);
        consensus.store().onAlarms(alarms -> health.setHasAlarm(!alarms.isEmpty()));
        CompletableFuture<Long> firstLeader = trackLeader(consensus.group(), health);
        ReflectionService.addTo(rpcs);
        TaskStatistics probes = TaskStatistics.ofProbes();
        WebRoutes routes = AdapterWiring.start(
                consensus, storeServices, tls.peers(), rpcs, authenticator, adapterPorts, probes, registry, startup);
        RegistryMetrics.register(registry, storeServices.selfPreservation());
        RegistryMetrics.register(registry, probes);

        ClientMemory memory = ClientMemory.of(replica.memory());
        Admission admission = caller -> EtcdServices.needsToken(caller.call())
                ? replica.require(caller, Need.USER)
                : Admission.EVERYBODY.admit(caller);
        GrpcDispatcher grpc = new GrpcDispatcher(
                rpcs,
                memory,
                admission,
                config.maxMessageBytes(),
                () -> replica.raftStatus().hasLeader(),
                config.electionTimeout());
        StoreMetrics.register(
                registry,
                consensus.store(),
                consensus.machine().watches(),
                config.dataDirectory(),
                replica::quotaBytes);
        ExpiryMetrics.register(registry, tls.clients(), tls.peers());
        ExpiryMetrics.register(registry, consensus.store(), Clock.systemUTC());
        StaleReadMetrics.register(registry, replica.staleReads());
        JobMetrics.register(registry, storeServices.jobs());
        CallMetrics.register(registry, rpcs);
        LimitMetrics.register(registry, AllLimits.GROUPS, replica.memory());
        LimitMetrics.register(registry, replica.indexes());
        Gateway gateway = new Gateway(
                rpcs,
                memory,
                admission,
                config.maxMessageBytes(),
                end -> replica.staleReads().quorum().register(() -> false, cause -> end.run()));
        RejectionMetrics.register(
                registry,
                replica.refusals(),
                memory.requests()::rejectedRequests,
                memory.responses()::disconnectedClients);
        OpsEndpoints opsEndpoints = new OpsEndpoints(replica, registry);
        BasicAuthenticator basic = new BasicAuthenticator(authenticator);

        HttpPortRouting routing = new HttpPortRouting(
                config,
                opsEndpoints,
                gateway,
                routes,
                served -> new HttpDispatcher(served, replica, basic, memory, config.maxMessageBytes(), tracer));
        TransportServer frontEnd = TransportServer.open(
                config,
                tls.clients(),
                BrowserPolicy.of(
                        config,
                        () -> consensus.store().accounts().isEnabled(),
                        SessionCookie.of(config.clusterId(), AdapterContext.optionsOf(config))),
                TrustedProxiesOption.read(AdapterContext.optionsOf(config)),
                grpc,
                routing.clientPortRouter(),
                opsEndpoints.forMetricsPort(),
                routing.dedicatedPorts(adapterPorts));

        startup.addComponent(frontEnd::close);
        return new ClientEndpoints(rpcs, tracer, health, firstLeader, routes, frontEnd);
    }

    private static CompletableFuture<Long> trackLeader(RaftGroup<?> group, HealthService health) {
        CompletableFuture<Long> firstLeader = new CompletableFuture<>();
        group.addListener(new RaftListener() {
            @Override
            public void onRoleChanged(RaftStatus.Role role, long term, long leader, String why) {
                health.setHasLeader(leader != 0);
                if (leader != 0) {
                    firstLeader.complete(leader);
                }
            }
        });
        return firstLeader;
    }
}
