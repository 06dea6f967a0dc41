package io.fairlead.server;

import io.fairlead.server.consul.ConsulRules;
import io.fairlead.server.dns.DnsRules;
import io.fairlead.server.eureka.EurekaRules;
import io.fairlead.server.nacos.NacosRules;
import io.fairlead.server.zookeeper.ZooKeeperRules;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * What holds for those who call a server.
 *
 * @param maxConcurrentStreams most calls at a time on one connection
 * @param keepAliveInterval after such a silence a client is asked whether it is still there; zero for never
 * @param keepAliveTimeout how long it may take to answer that
 * @param hasJsonGateway whether the API is served as JSON too
 * @param allowedOrigins sites whose pages may ask, as {@code https://example.org}; empty for all
 * @param allowedHosts names under which HTTP clients may address this member; empty for all
 * @param listenMetrics more places where the pages about health and metrics are served, and nothing else
 * @param slowCall a call that takes longer is said in the log; zero for none
 * @param consolePort where the console is served alone; 0 for where clients are, negative for nowhere
 * @param eureka what holds for clients of Eureka
 * @param consul what holds for clients of Consul
 * @param nacos what holds for clients of Nacos
 * @param zooKeeper what holds for clients of ZooKeeper
 * @param dns what holds for DNS
 * @param hasV2 whether the keys are served as etcd 2 did, too
 * @param tracing who is told of their calls
 */
public record ClientRules(
        long maxConcurrentStreams,
        Duration keepAliveInterval,
        Duration keepAliveTimeout,
        boolean hasJsonGateway,
        Set<String> allowedOrigins,
        Set<String> allowedHosts,
        List<HostPort> listenMetrics,
        Duration slowCall,
        int consolePort,
        EurekaRules eureka,
        ConsulRules consul,
        NacosRules nacos,
        ZooKeeperRules zooKeeper,
        DnsRules dns,
        boolean hasV2,
        TracingRules tracing) {

    /** etcd's, which hold unless something else is said. */
    public static final ClientRules DEFAULTS = new ClientRules(
            4_294_967_295L,
            Duration.ofHours(2),
            Duration.ofSeconds(20),
            true,
            Set.of(),
            Set.of(),
            List.of(),
            Duration.ofMillis(300),
            0,
            EurekaRules.DEFAULTS,
            ConsulRules.DEFAULTS,
            NacosRules.DEFAULTS,
            ZooKeeperRules.DEFAULTS,
            DnsRules.DEFAULTS,
            false,
            TracingRules.OFF);
}
