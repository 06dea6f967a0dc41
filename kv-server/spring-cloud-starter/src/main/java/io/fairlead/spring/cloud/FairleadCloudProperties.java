package io.fairlead.spring.cloud;

import io.fairlead.client.Policy;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.ConstructorBinding;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.bind.handler.NoUnboundElementsBindHandler;
import org.springframework.boot.context.properties.source.UnboundElementsSourceFilter;
import org.springframework.boot.convert.DurationUnit;

/**
 * The properties below {@code spring.cloud.fairlead}. Only those of the load balancer take effect without a restart.
 *
 * <p>A {@code loadbalancer.avoid-time} of 0 never avoids an instance.
 *
 * @param enabled Whether to use Fairlead at all.
 * @param endpoints Client URLs of all members.
 * @param namespace Namespace of this application's services and documents.
 * @param group Group of this application's services and documents.
 * @param zone Availability zone of this instance, which its load balancers prefer. Defaults to spring.cloud.loadbalancer.zone.
 * @param token API token.
 * @param tokenFile File with the API token. It is read for each request, so the token can be rotated.
 * @param username User name, instead of a token.
 * @param password Password of the user.
 * @param timeout Time that the first lookup of a service or document waits for the cluster.
 * @param tls TLS settings.
 * @param cache Disk cache settings.
 * @param config Configuration settings.
 * @param discovery Registration and discovery settings.
 * @param loadbalancer Load balancer settings.
 */
@ConfigurationProperties(prefix = FairleadCloudProperties.PREFIX, ignoreUnknownFields = false)
public record FairleadCloudProperties(
        @DefaultValue("true") boolean enabled,
        @DefaultValue("127.0.0.1:2379") List<String> endpoints,
        @DefaultValue("public") String namespace,
        @DefaultValue("DEFAULT_GROUP") String group,
        @Nullable String zone,
        @Nullable String token,
        @Nullable String tokenFile,
        @Nullable String username,
        @Nullable String password,

        @DefaultValue("10s") @DurationUnit(ChronoUnit.SECONDS)
        Duration timeout,

        @DefaultValue Tls tls,
        @DefaultValue Cache cache,
        @DefaultValue Config config,
        @DefaultValue Discovery discovery,
        @DefaultValue Balancing loadbalancer) {
    static final String PREFIX = "spring.cloud.fairlead";

    /** Binds the properties where there is no bean: before the application context exists, and after a refresh. */
    static FairleadCloudProperties bind(Binder binder) {
        return binder.bindOrCreate(
                PREFIX,
                Bindable.of(FairleadCloudProperties.class),
                new NoUnboundElementsBindHandler(BindHandler.DEFAULT, new UnboundElementsSourceFilter()));
    }

    /** Leaves out the credentials. */
    @Override
    public String toString() {
        return "Fairlead at " + endpoints;
    }

    /**
     * PEM files, as paths or as resources such as {@code classpath:ca.crt}.
     *
     * @param trustedCa Certificate authorities to trust. Defaults to those that the JVM trusts.
     * @param certificate Client certificate.
     * @param privateKey Private key of the client certificate.
     */
    public record Tls(
            @Nullable String trustedCa,
            @Nullable String certificate,
            @Nullable String privateKey) {}

    /**
     * The cache from which the application starts while the cluster is down.
     *
     * @param enabled Whether to keep instances, documents and decrypted values on disk.
     * @param directory Directory of the cache. Defaults to ~/.cache/fairlead.
     */
    public record Cache(
            @DefaultValue("true") boolean enabled, @Nullable String directory) {}

    /**
     * The documents of {@code spring.config.import}.
     *
     * @param refresh Whether to refresh the application when an imported document changes.
     * @param labels Labels by which canary releases select this instance.
     * @param clientName Name by which a canary release to a percentage of clients selects this instance. Defaults to its IP address.
     * @param strict Whether an import from a namespace that does not exist fails the start, instead of logging a warning.
     */
    public record Config(
            @DefaultValue("true") boolean refresh,
            @DefaultValue List<String> labels,
            @Nullable String clientName,
            @DefaultValue("false") boolean strict) {
        /** Creates the settings. */
        @ConstructorBinding
        public Config {}

        /** Creates settings that are not strict. */
        public Config(boolean refresh, List<String> labels, @Nullable String clientName) {
            this(refresh, labels, clientName, false);
        }
    }

    /**
     * This application as an instance of a service.
     *
     * @param enabled Whether to use Fairlead for registration and discovery.
     * @param register Whether to register this application.
     * @param serviceName Name of the service. Defaults to spring.application.name.
     * @param instanceId ID of the instance. Defaults to HOST:PORT.
     * @param host Address that callers use. Defaults to server.address, or the first address that spring.cloud.inetutils allows.
     * @param port Port that callers use. Defaults to that of the web server.
     * @param secure Whether the port uses TLS. Defaults to whether the web server does.
     * @param weight Relative share of requests.
     * @param metadata Key-value pairs of the instance.
     * @param ttl Time after which the instance is removed if its heartbeats stop.
     * @param drainTime Time that a shutdown waits for callers to stop sending requests, before the web server stops.
     */
    public record Discovery(
            @DefaultValue("true") boolean enabled,
            @DefaultValue("true") boolean register,
            @Nullable String serviceName,
            @Nullable String instanceId,
            @Nullable String host,
            @Nullable Integer port,
            @Nullable Boolean secure,
            @DefaultValue("1") double weight,
            @DefaultValue Map<String, String> metadata,

            @DefaultValue("30s") @DurationUnit(ChronoUnit.SECONDS)
            Duration ttl,

            @DefaultValue("5s") @DurationUnit(ChronoUnit.SECONDS)
            Duration drainTime) {}

    /**
     * How calls are spread over the instances of other services.
     *
     * @param enabled Whether to replace the round robin of Spring Cloud LoadBalancer.
     * @param policy Policy that selects an instance.
     * @param metadata Metadata entries that an instance must have.
     * @param avoidTime Time for which an instance is avoided after it was unreachable or failed three calls in a row.
     * @param services Other policy and metadata for single services, by service name.
     */
    public record Balancing(
            @DefaultValue("true") boolean enabled,
            @DefaultValue("weighted-round-robin") Policy policy,
            @DefaultValue Map<String, String> metadata,

            @DefaultValue("10s") @DurationUnit(ChronoUnit.SECONDS)
            Duration avoidTime,

            @DefaultValue Map<String, ServiceBalancing> services) {}

    /**
     * The settings that differ for one service.
     *
     * @param policy Policy that selects an instance.
     * @param metadata Metadata entries that an instance must have.
     */
    public record ServiceBalancing(
            @Nullable Policy policy, @Nullable Map<String, String> metadata) {}
}
