package io.fairlead.chaos.clients;

import io.fairlead.cli.kvctl.InProcessKvctl;
import io.fairlead.cli.kvctl.bridge.connector.BridgeHttp;
import io.fairlead.cli.kvctl.client.ClientTlsConfig;
import io.fairlead.cli.kvctl.client.ClusterClient;
import io.fairlead.cli.kvctl.client.Endpoint;
import io.fairlead.cli.kvctl.client.TokenFile;
import io.fairlead.client.FairleadClient;
import io.fairlead.spring.cloud.StarterClients;
import io.fairlead.store.Codec;
import io.fairlead.store.FairleadStore;
import io.fairlead.store.spring.FairleadStoreAutoConfiguration;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslManagerBundle;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStoreDetails;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.MapPropertySource;

/** Our clients. Each reads a value by its name, with the certificates and the file {@code token} of a directory. */
enum ClientKind {
    KVCTL_GRPC,
    KVCTL_HTTP,
    BRIDGE,
    JAVA_CLIENT,
    DISCOVERY_STARTER,
    STORE,
    STORE_STARTER;

    static final String KEYS = "@sys/stores/public/orders/maps/values/";

    record Client(Function<String, String> reader, Runnable closer) implements AutoCloseable {
        String read(String name) {
            return reader.apply(name);
        }

        @Override
        public void close() {
            closer.run();
        }
    }

    Client open(Path files, String endpoints, Duration timeout) {
        Path token = files.resolve("token");
        Map<String, String> environment = Deployment.environment(files, endpoints);
        return switch (this) {
            case KVCTL_GRPC ->
                new Client(
                        name -> InProcessKvctl.run(environment, "--token-file FILE get " + KEYS + name, token),
                        () -> {});
            case KVCTL_HTTP ->
                new Client(
                        name -> InProcessKvctl.run(environment, "--token-file FILE config get " + name, token),
                        () -> {});
            case BRIDGE ->
                new Client(
                        BridgeHttp.open(bridgeConfig(files, endpoints)).compose(name -> "/config/v1/documents/" + name),
                        () -> {});
            case JAVA_CLIENT ->
                of(FairleadClient.builder("orders")
                        .endpoints(endpoints)
                        .timeout(timeout)
                        .cacheDirectory(null)
                        .token(new TokenFile("token", token)::current)
                        .tls(
                                () -> managers(files).getKeyManagers(),
                                () -> managers(files).getTrustManagers())
                        .build());
            case DISCOVERY_STARTER -> of(StarterClients.open(properties(files, endpoints, timeout)));
            case STORE -> {
                FairleadStore store = Deployment.connect(files, endpoints)
                        .namespace("public")
                        .tokenFile(token)
                        .requestTimeout(timeout)
                        .open();
                yield of(store, store::close);
            }
            case STORE_STARTER -> {
                AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
                context.getEnvironment()
                        .getPropertySources()
                        .addFirst(new MapPropertySource("test", properties(files, endpoints, timeout)));
                context.register(FairleadStoreAutoConfiguration.class);
                context.refresh();
                yield of(context.getBean(FairleadStore.class), context::close);
            }
        };
    }

    private static Client of(FairleadClient client) {
        return new Client(name -> client.document(name).content(), client::close);
    }

    private static Client of(FairleadStore store, Runnable closer) {
        return new Client(name -> store.map("values", Codec.STRING).get(name).orElseThrow(), closer);
    }

    private static SslManagerBundle managers(Path files) {
        return SslBundle.of(new PemSslStoreBundle(
                        PemSslStoreDetails.forCertificate(
                                        files.resolve("client.crt").toString())
                                .withPrivateKey(files.resolve("client.key").toString()),
                        PemSslStoreDetails.forCertificate(
                                files.resolve("ca.crt").toString())))
                .getManagers();
    }

    private static ClusterClient.Config bridgeConfig(Path files, String endpoints) {
        Duration timeout = Duration.ofSeconds(5);
        return new ClusterClient.Config(
                        Stream.of(endpoints.split(",", -1)).map(Endpoint::parse).toList(),
                        new ClientTlsConfig(
                                files.resolve("ca.crt").toFile(),
                                files.resolve("client.crt").toFile(),
                                files.resolve("client.key").toFile(),
                                false,
                                true),
                        null,
                        null,
                        timeout,
                        timeout,
                        timeout,
                        timeout,
                        call -> {})
                .withTokenFile("--peer-token-file", files.resolve("token"));
    }

    /** The store's starter takes all but its timeout from the settings of the discovery starter. */
    private static Map<String, Object> properties(Path files, String endpoints, Duration timeout) {
        return Map.of(
                "spring.application.name",
                "orders",
                "spring.cloud.fairlead.endpoints",
                endpoints,
                "spring.cloud.fairlead.cache.enabled",
                "false",
                "spring.cloud.fairlead.timeout",
                timeout.toString(),
                "spring.cloud.fairlead.token-file",
                files.resolve("token").toString(),
                "spring.cloud.fairlead.tls.trusted-ca",
                files.resolve("ca.crt").toString(),
                "spring.cloud.fairlead.tls.certificate",
                files.resolve("client.crt").toString(),
                "spring.cloud.fairlead.tls.private-key",
                files.resolve("client.key").toString(),
                "fairlead.store.request-timeout",
                timeout.toString());
    }
}
