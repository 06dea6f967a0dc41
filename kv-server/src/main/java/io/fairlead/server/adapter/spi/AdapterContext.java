package io.fairlead.server.adapter.spi;

import io.fairlead.raft.spi.Worker;
import io.fairlead.server.ServerConfig;
import io.fairlead.server.api.http.WebRoutes;
import io.fairlead.server.common.option.OptionValues;
import io.fairlead.server.members.PeerFanOut;
import io.fairlead.server.members.PeerHttpHandler;
import io.fairlead.server.observability.diagnostics.MemberStats;
import io.fairlead.server.replica.Authenticator;
import io.fairlead.server.replica.LeaderJobs;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.rpc.Rpcs;
import io.fairlead.server.service.configcenter.ConfigCenter;
import io.fairlead.server.service.healthcheck.FilteredHttpClient;
import io.fairlead.server.service.registry.Registry;
import io.fairlead.server.service.secrets.KeyFile;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.time.Clock;

/**
 * What a member offers to its adapters.
 *
 * @param config the member's configuration
 * @param replica the store, with authorization, audit and throttling
 * @param authenticator checks passwords
 * @param registry the service registry
 * @param configCenter the configuration documents
 * @param keyFile the keys for encrypted values in documents
 * @param worker the thread for timers and notifications that the registry and the adapters share; it must not block
 * @param jobs runs periodic work on the leader
 * @param clock the wall clock
 * @param peers sends requests to all members
 * @param peerHandler responds to such requests
 * @param outbound sends requests to URLs that users have chosen
 * @param stats this member's statistics
 * @param metrics receives metrics, which {@code /metrics} serves
 * @param routes receives HTTP routes, which all client ports serve
 * @param rpcs receives gRPC methods, which all client ports serve
 * @param host opens further ports
 */
public record AdapterContext(
        ServerConfig config,
        Replica replica,
        Authenticator authenticator,
        Registry registry,
        ConfigCenter configCenter,
        KeyFile keyFile,
        Worker worker,
        LeaderJobs jobs,
        Clock clock,
        PeerFanOut peers,
        PeerHttpHandler peerHandler,
        FilteredHttpClient outbound,
        MemberStats stats,
        PrometheusRegistry metrics,
        WebRoutes routes,
        Rpcs rpcs,
        AdapterHost host) {
    /** The values of the adapters' options. */
    public OptionValues options() {
        return optionsOf(config);
    }

    /** The values of the adapters' options in a configuration. */
    public static OptionValues optionsOf(ServerConfig config) {
        return option -> config.adapterOptions().getOrDefault(option.label(), option.defaultValue());
    }
}
