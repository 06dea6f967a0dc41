package io.fairlead.server.bootstrap;

import io.fairlead.raft.spi.Workers;
import io.fairlead.server.ServerConfig;
import io.fairlead.server.Version;
import io.fairlead.server.adapter.AdapterModules;
import io.fairlead.server.adapter.spi.AdapterContext;
import io.fairlead.server.adapter.spi.AdapterModule;
import io.fairlead.server.adapter.springconfig.SecretOptions;
import io.fairlead.server.api.http.WebRoutes;
import io.fairlead.server.limits.CallerExecutor;
import io.fairlead.server.members.PeerFanOut;
import io.fairlead.server.members.PeerHttpHandler;
import io.fairlead.server.observability.diagnostics.MemberStats;
import io.fairlead.server.replica.Authenticator;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.rpc.Rpcs;
import io.fairlead.server.service.configcenter.ConfigCenter;
import io.fairlead.server.service.healthcheck.FilteredHttpClient;
import io.fairlead.server.service.healthcheck.InstanceProbe;
import io.fairlead.server.service.healthcheck.MemberPorts;
import io.fairlead.server.service.healthcheck.ProbeAddressFilter;
import io.fairlead.server.service.healthcheck.RegistryServices;
import io.fairlead.server.service.healthcheck.TaskStatistics;
import io.fairlead.server.service.secrets.KeyFile;
import io.fairlead.server.settings.Setting;
import io.fairlead.server.tls.TlsPort;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.time.Clock;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Creates the services that the protocol adapters share, and starts the adapters. */
final class AdapterWiring {
    private AdapterWiring() {}

    /**
     * Starts them; {@code startup} stops them.
     *
     * @param peerTls TLS for status requests to other members
     * @param rpcs receives the adapters' gRPC methods
     * @return the adapters' HTTP routes
     */
    static WebRoutes start(
            ConsensusLayer consensus,
            StoreServices storeServices,
            Optional<TlsPort> peerTls,
            Rpcs rpcs,
            Authenticator authenticator,
            AdapterPorts host,
            TaskStatistics probeStatistics,
            PrometheusRegistry metrics,
            StartupResources startup) {
        ServerConfig config = consensus.config();
        Replica replica = storeServices.replica();

        Workers workers = consensus.workers();
        PeerHttpHandler peerHandler = consensus.peerHandler();
        Clock clock = Clock.systemUTC();
        MemberStats stats = new MemberStats(
                replica,
                storeServices.jobs(),
                consensus.store()::dbSizeBytes,
                storeServices.backups()::otherHistoryFiles,
                config.dataDirectory(),
                Version.SERVER,
                consensus.latencies(),
                clock,
                workers.start("member-stats"));
        startup.addBackgroundTask(stats::close);
        PeerFanOut peers = new PeerFanOut(consensus.members(), config.self().id(), peerHandler, peerTls);
        CompletableFuture<Set<Integer>> ownPorts = new CompletableFuture<>();
        ProbeAddressFilter addressFilter =
                ProbeAddressFilter.allowing(config.rules().checkedNetworks());
        MemberPorts memberPorts =
                new MemberPorts(peers, peerHandler, config.self().id(), ownPorts);
        FilteredHttpClient outbound = new FilteredHttpClient(addressFilter, memberPorts);
        startup.addBackgroundTask(outbound::close);
        RegistryServices registryServices = new RegistryServices(
                replica,
                workers,
                storeServices.jobs(),
                clock,
                config.minTtlSeconds(),
                config.registry(),
                storeServices.selfPreservation(),
                InstanceProbe.network(
                        addressFilter,
                        memberPorts,
                        AdapterContext.optionsOf(config).isOn(Setting.REGISTRY_PROBE_SILENT_INSTANCES)),
                probeStatistics);
        startup.addBackgroundTask(registryServices::close);
        // The adapters renew and push for their clients on it.
        CallerExecutor.bind(registryServices.worker()::execute);
        ConfigCenter configCenter = new ConfigCenter(replica, config.rules().compactsAtQuota());
        KeyFile keyFile = SecretOptions.open(AdapterContext.optionsOf(config));
        WebRoutes routes = new WebRoutes();
        for (AdapterModule module : AdapterModules.ALL) {
            module.start(new AdapterContext(
                    config,
                    replica,
                    authenticator,
                    registryServices.registry(),
                    configCenter,
                    keyFile,
                    registryServices.worker(),
                    storeServices.jobs(),
                    clock,
                    peers,
                    peerHandler,
                    outbound,
                    stats,
                    metrics,
                    routes.of(module.protocol()),
                    rpcs,
                    host));
        }
        ownPorts.complete(host.allPorts(config));
        return routes;
    }
}
