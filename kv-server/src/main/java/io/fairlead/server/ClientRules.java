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
 * Settings of the client endpoints and protocol adapters.
 *
 * @param maxConcurrentStreams the maximum number of concurrent calls on one connection
 * @param keepAliveInterval the idle time after which a client is pinged; zero to disable pings
 * @param keepAliveTimeout how long a client may take to respond to a ping
 * @param hasJsonGateway whether the API is served as JSON too
 * @param allowedOrigins origins whose pages may send requests, such as {@code https://example.org}, in addition to
 *     {@linkplain #OWN_ORIGIN the member's own}; empty for all
 * @param allowedHosts names under which HTTP clients may address this member, or
 *     {@link #AUTOMATIC_HOSTS}; empty for all
 * @param listenMetrics additional addresses that serve only the health and metrics endpoints
 * @param slowCall calls that take longer are logged; zero to log none
 * @param consolePort a dedicated port for the console; 0 to use the client ports, negative to disable the console
 * @param eureka settings of the Eureka adapter
 * @param consul settings of the Consul adapter
 * @param nacos settings of the Nacos adapter
 * @param zooKeeper settings of the ZooKeeper adapter
 * @param dns settings of the DNS adapter
 * @param hasV2 whether keys are also served through the etcd v2 API
 * @param tracing settings of distributed tracing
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

    /** The entry of {@code allowedOrigins} for the member's own origin, which is always allowed. */
    public static final String OWN_ORIGIN = "self";

    /**
     * The entry of {@code allowedHosts} that restricts the check to browsers that reach a member without authentication
     * over loopback. They may also use {@code localhost}, IP addresses and the hosts of the member's client URLs.
     */
    public static final String AUTOMATIC_HOSTS = "auto";

    /** etcd's defaults, except that web pages of other origins are rejected. */
    public static final ClientRules DEFAULTS = new ClientRules(
            4_294_967_295L,
            Duration.ofHours(2),
            Duration.ofSeconds(20),
            true,
            Set.of(OWN_ORIGIN),
            Set.of(AUTOMATIC_HOSTS),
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
