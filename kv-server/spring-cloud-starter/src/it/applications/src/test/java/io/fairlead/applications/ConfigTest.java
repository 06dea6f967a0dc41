package io.fairlead.applications;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.client.FairleadClient;
import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.server.embedded.KvCluster;
import io.fairlead.spring.cloud.FairleadRegistration;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

@KvCluster
class ConfigTest extends ApplicationTest {
    private static final String IMPORT = "spring.config.import=fairlead:";

    @ConfigurationProperties("shop")
    public static class Shop {
        private volatile String greeting = "";

        public void setGreeting(String greeting) {
            this.greeting = greeting;
        }

        public void setLimit(int limit) {}
    }

    public static class Greeter {
        @Value("${shop.greeting:none}")
        private String greeting;

        @Value("${price:0}")
        private int price;

        public String greet() {
            return greeting;
        }
    }

    @Configuration
    @EnableAutoConfiguration
    @EnableConfigurationProperties(Shop.class)
    static class Application {
        @Bean
        @RefreshScope
        Greeter greeter() {
            return new Greeter();
        }
    }

    private static Supplier<String> greetingOf(ConfigurableApplicationContext application) {
        return () -> application.getBean(Greeter.class).greet();
    }

    @Test
    void documents_have_the_precedence_of_files() {
        publish("application.yml", "{a: shared, b: shared, c: shared, d: shared, list: [1, 2, 3]}");
        publish(
                "orders.yml",
                "{b: own, c: own, d: own, list: [4]}\n---\n{spring.config.activate.on-profile: test, b: test}");
        publish("application-prod.yml", "{c: shared prod, d: shared prod}");
        publish(
                "orders-prod.properties",
                "d=gr\u00fc\u00df \u4e2d \\\u00e9\nspring.config.import=fairlead:db?group=dba");
        publish("db?group=dba&type=json", "{\"db\": {\"pool\": 7,\t\"paths\": [\"a\\/b\"]}}");

        Environment environment =
                start(Application.class, IMPORT, "spring.profiles.active=prod").getEnvironment();

        assertThat(Stream.of("a", "b", "c", "d", "db.pool").map(environment::getProperty))
                .containsExactly("shared", "own", "shared prod", "gr\u00fc\u00df \u4e2d \u00e9", "7");
        assertThat(environment.getProperty("db.paths[0]")).isEqualTo("a/b");
        assertThat(Binder.get(environment)
                        .bind("list", Bindable.listOf(Integer.class))
                        .get())
                .containsExactly(4);
    }

    @Test
    void beans_follow_documents_that_are_added_changed_and_deleted(CapturedOutput output) {
        publish("application.yml", "shop.greeting: shared");
        ConfigurableApplicationContext application = start(Application.class, IMPORT, "~.config.labels=beta");
        Supplier<String> greeting = greetingOf(application);

        publish("orders.yml", "shop.greeting: own\n---\nshop.greeting: second part");
        eventually(() -> assertThat(greeting.get()).isEqualTo("second part"));
        publish("orders.yml", "shop.greeting: own");
        eventually(() -> assertThat(greeting.get()).isEqualTo("own"));
        assertThat(application.getBean(Shop.class).greeting).isEqualTo("own");

        publish("orders.yml?validate=false", "shop: [");
        eventually(() ->
                assertThat(output).contains("cannot apply the configuration", "version 3 of document 'orders.yml'"));
        assertThat(greeting.get()).isEqualTo("own");

        publish("orders.yml/gray?label=beta", "shop.greeting: canary");
        eventually(() -> assertThat(greeting.get()).isEqualTo("canary"));

        request("DELETE", "/config/v1/documents/orders.yml", "");
        eventually(() -> assertThat(greeting.get()).isEqualTo("shared"));
        assertThat(application.getBean(Shop.class).greeting).isEqualTo("shared");
    }

    @ParameterizedTest
    @ValueSource(strings = {"shop.limit: many", "price: twelve"})
    void a_value_that_a_bean_rejects_leaves_the_previous_configuration_in_effect(String line, CapturedOutput output) {
        publish("orders.yml", "shop.greeting: first");
        ConfigurableApplicationContext application = start(
                Application.class,
                IMPORT,
                "spring.main.web-application-type=servlet",
                "management.endpoint.health.show-details=always");
        publish("orders.yml", "shop.greeting: second");
        eventually(() -> assertThat(greetingOf(application).get()).isEqualTo("second"));
        Gauge rejected = application
                .getBean(MeterRegistry.class)
                .get("fairlead.client.rejected.configuration")
                .gauge();

        publish("orders.yml", "shop.greeting: third\n" + line);

        eventually(() -> assertThat(rejected.value()).isOne());
        assertThat(greetingOf(application).get()).isEqualTo("second");
        assertThat(application.getBean(Shop.class).greeting).isEqualTo("second");
        HttpResponse<String> health = send(to(application, "/actuator/health"));
        assertThat(health.statusCode()).as(health.body()).isEqualTo(200);
        assertThat(health.body()).contains("\"STALE\"", "cannot apply the configuration");

        publish("orders.yml", "shop.greeting: fourth");
        eventually(() -> assertThat(rejected.value()).isZero());
        assertThat(greetingOf(application).get()).isEqualTo("fourth");
    }

    @Test
    void an_application_starts_from_its_cache_and_catches_up() {
        publish("orders.yml", "shop.greeting: first");
        try (ConfigurableApplicationContext first = start(Application.class, IMPORT)) {
            publish("orders.yml", "shop.greeting: second");
            eventually(() -> assertThat(greetingOf(first).get()).isEqualTo("second"));
        }
        publish("orders.yml", "shop.greeting: third");
        kv.members().get(0).kill();

        ConfigurableApplicationContext application = start(
                Application.class,
                IMPORT,
                "spring.main.web-application-type=servlet",
                "management.endpoint.health.show-details=always");
        assertThat(greetingOf(application).get()).isEqualTo("second");
        HttpResponse<String> health = send(to(application, "/actuator/health"));
        assertThat(health.statusCode()).isEqualTo(200);
        assertThat(health.body()).contains("\"fairleadClient\"", "\"STALE\"", "connection refused");

        kv.heal();
        eventually(() -> {
            assertThat(greetingOf(application).get()).isEqualTo("third");
            assertThat(application.getBean(DiscoveryClient.class).getInstances("orders"))
                    .hasSize(1);
            assertThat(send(to(application, "/actuator/health")).body()).doesNotContain("STALE");
        });
        assertThat(application
                        .getBean(MeterRegistry.class)
                        .get("fairlead.client.updates")
                        .counter()
                        .count())
                .isPositive();
    }

    @Test
    void an_optional_import_is_loaded_when_the_cluster_is_back() {
        publish("late.yml", "shop.greeting: late");
        kv.members().get(0).kill();
        Supplier<String> greeting =
                greetingOf(start(Application.class, "spring.config.import=optional:fairlead:late.yml", "~.timeout=1s"));
        assertThat(greeting.get()).isEqualTo("none");

        kv.heal();

        eventually(() -> assertThat(greeting.get()).isEqualTo("late"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            spring.config.import=fairlead:ordres.yml     | the document 'ordres.yml' in namespace
            ~.endpoints=127.0.0.1:1                      | http://127.0.0.1:1 (connection refused)
            ~.endpoint=n1:2379                           | spring.cloud.fairlead.endpoint
            spring.config.import=fairlead:a.yml?grp=b    | 'grp=b' must be
            spring.config.import=fairlead:http://n1:2379 | put the addresses into
            """)
    void a_wrong_setting_is_named(String property, String message, CapturedOutput output) {
        assertThatThrownBy(() -> start(Application.class, IMPORT, "~.timeout=2s", property))
                .isInstanceOf(RuntimeException.class);

        assertThat(output).contains(message.strip());
    }

    @Test
    void the_first_application_of_a_namespace_starts_with_a_warning(CapturedOutput output) {
        Supplier<String> greeting = greetingOf(start(Application.class, IMPORT));

        assertThat(output).contains("The cluster has no namespace '" + namespace + "'", "config.strict=true");
        publish("orders.yml", "shop.greeting: first");
        eventually(() -> assertThat(greeting.get()).isEqualTo("first"));
    }

    @Test
    void a_strict_import_fails_until_its_namespace_exists() {
        assertThatThrownBy(() -> start(Application.class, IMPORT, "~.config.strict=true"))
                .hasMessageContainingAll("spring.cloud.fairlead.namespace", namespace, "kvctl namespace describe");

        HttpResponse<String> created = send(HttpRequest.newBuilder(
                        URI.create(kv.endpoints().get(0) + "/config/v1/namespaces/" + namespace + "?description=new"))
                .PUT(HttpRequest.BodyPublishers.noBody()));

        assertThat(created.statusCode()).as(created.body()).isLessThan(300);
        assertThat(greetingOf(start(Application.class, IMPORT, "~.config.strict=true"))
                        .get())
                .isEqualTo("none");
    }

    private String files(String ofProfile) throws IOException {
        Files.writeString(cache.resolve("application.properties"), IMPORT + "\nspring.profiles.active=prod");
        Files.writeString(
                cache.resolve("application-prod.properties"), ofProfile.replace("~", "spring.cloud.fairlead"));
        return "spring.config.location=" + cache.toUri();
    }

    @Test
    void an_import_uses_the_settings_of_a_profile_unless_an_argument_overrides_them() throws IOException {
        publish("orders.yml", "shop.greeting: first");
        String files = files(IMPORT + "\n~.endpoints=127.0.0.1:1\n~.namespace=" + namespace);

        Supplier<String> greeting = greetingOf(start(Application.class, files, "~.namespace"));

        assertThat(greeting.get()).isEqualTo("first");
        publish("orders.yml", "shop.greeting: second");
        eventually(() -> assertThat(greeting.get()).isEqualTo("second"));
    }

    @Test
    void a_setting_that_is_too_late_for_the_import_is_named() {
        publish("orders.yml", "spring.cloud.fairlead.group: other");

        assertThatThrownBy(() -> start(Application.class, IMPORT))
                .hasMessageContainingAll("spring.cloud.fairlead.group", "too late");
    }

    @Test
    void nothing_connects_if_a_profile_disables_the_starter() throws IOException {
        ConfigurableApplicationContext application =
                start(Application.class, files("~.enabled=false"), "~.endpoints=127.0.0.1:1");

        assertThat(application.getBeansOfType(FairleadClient.class)).isEmpty();
    }

    @Test
    void a_team_gets_its_secrets_with_its_token_and_a_wrong_token_is_named(CapturedOutput output) throws IOException {
        Path keys = Files.writeString(cache.resolve("keys"), "0123456789abcdef".repeat(4));
        try (EmbeddedKv secured =
                EmbeddedKv.builder().options("--encrypt-key-file=" + keys).start()) {
            kv = secured;
            publish("orders.yml", "shop.greeting: '{cipher}" + request("POST", "/spring/encrypt", "s3cret") + "'");
            publish("application.yml", "shared: not for this team");
            publish("orders-late.yml", "spring.cloud.fairlead: {token-file: '', username: root, password: root}");
            Path token = Files.writeString(cache.resolve("token"), enableAuthentication() + "\n");

            ConfigurableApplicationContext application = start(Application.class, IMPORT, "~.token-file=" + token);
            assertThat(greetingOf(application).get()).isEqualTo("s3cret");
            assertThat(application.getEnvironment().getProperty("shared")).isNull();
            application.close();

            assertThatThrownBy(() -> start(Application.class, IMPORT, "~.token=wrong"))
                    .hasMessageContaining("rejected the token");
            assertThatThrownBy(() ->
                            start(Application.class, IMPORT, "~.token-file=" + token, "spring.application.name=bank"))
                    .hasMessageContainingAll("'bank.yml'", "permission denied");
            assertThatThrownBy(() -> start(
                            Application.class, files("~.token-file=" + token), "spring.profiles.active=prod,late"))
                    .hasMessageContainingAll("spring.cloud.fairlead.token", "too late", "'application.yml'");
            assertThat(output)
                    .contains("APPLICATION FAILED TO START", "Check spring.cloud.fairlead.token")
                    .doesNotContain("s3cret");
        }
    }

    private String enableAuthentication() {
        post("/v3/auth/role/add", "{'name':'orders'}");
        eventually(() -> post(
                "/auth/v1/roles/orders/grants",
                "{'access':'read','type':'document','name':'orders*','namespace':'" + namespace + "'}"));
        String token = post("/auth/v1/tokens", "{'name':'orders','role':'orders'}")
                .replaceFirst("(?s).*\"token\":\"([^\"]+).*", "$1");
        post("/v3/auth/user/add", "{'name':'root','password':'root'}");
        post("/v3/auth/role/add", "{'name':'root'}");
        post("/v3/auth/user/grant", "{'user':'root','role':'root'}");
        post("/v3/auth/enable", "{}");
        return token;
    }

    private String post(String path, String json) {
        HttpResponse<String> response =
                send(HttpRequest.newBuilder(URI.create(kv.endpoints().get(0) + path))
                        .POST(HttpRequest.BodyPublishers.ofString(json.replace('\'', '"'))));
        assertThat(response.statusCode()).as(response.body()).isLessThan(300);
        return response.body();
    }

    @Test
    void ides_get_a_description_of_each_property() throws IOException {
        Path jar = Path.of(URI.create(FairleadRegistration.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toString()));
        try (FileSystem files = FileSystems.newFileSystem(jar)) {
            assertThat(Files.readString(files.getPath("META-INF/spring-configuration-metadata.json")))
                    .contains("spring.cloud.fairlead.discovery.drain-time", "Client URLs of all members.");
        }
    }
}
