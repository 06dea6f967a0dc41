package io.fairlead.server.adapter.springconfig;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.server.HttpTester;
import io.fairlead.server.HttpTester.HttpResult;
import io.fairlead.server.TestMember;
import java.io.IOException;
import java.io.StringReader;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.yaml.snakeyaml.Yaml;

/** Tests the Spring Cloud Config API. Each test uses its own namespace, which Spring calls a label. */
class SpringRoutesTest {
    private static TestMember member;
    private static HttpTester http;

    @BeforeAll
    static void startMember() throws IOException {
        member = new TestMember();
        http = new HttpTester(member.port());
    }

    @AfterAll
    static void stopMember() throws IOException {
        member.close();
    }

    private static void publishDocument(String namespace, String document, String text) {
        HttpResult response = http.send("PUT", "/config/v1/documents/" + document + "?namespace=" + namespace, text);
        assertThat(response.status()).as(response.body()).isEqualTo(200);
    }

    private static List<String> fetchPropertySources(String path) {
        return StreamSupport.stream(
                        http.send("GET", path).json().get("propertySources").spliterator(), false)
                .map(source -> source.get("name").asText() + " " + source.get("source"))
                .toList();
    }

    @Test
    void repeated_names_count_once_and_too_many_are_rejected() {
        publishDocument("names", "orders-eu.yml", "a: 1");
        String many = IntStream.range(0, 501).mapToObj(String::valueOf).collect(Collectors.joining(","));

        assertThat(fetchPropertySources("/spring/orders/" + "eu,".repeat(100) + "eu/names"))
                .hasSize(1);
        assertThat(http.send("GET", "/spring/" + many + "/eu").body()).contains("spring_applications");
        assertThat(http.send("GET", "/spring/orders/" + many).body()).contains("spring_profiles");
        String hundred = many.substring(0, many.indexOf(",100,"));
        assertThat(fetchPropertySources("/spring/" + hundred + ",orders/eu/names"))
                .hasSize(1);
        assertThat(fetchPropertySources("/spring/orders/" + hundred + ",eu/names"))
                .hasSize(1);
        assertThat(getSpringConfig(hundred + "/" + hundred).body()).contains("spring_documents");
    }

    @Test
    void aliases_and_merge_keys_are_expanded() {
        publishDocument(
                "merge", "orders.yml", "a: &a {x: 1, y: on}\nb: {x: 2, <<: [*a, {y: 3, 404: ~}]}\nc: !!set {k}\n");

        assertThat(fetchPropertySources("/spring/orders/default/merge"))
                .containsExactly(
                        "merge/orders.yml {\"a.x\":1,\"a.y\":true,\"b.x\":2,\"b.y\":true,\"b[404]\":\"\",\"c[0]\":\"k\"}");
    }

    @Test
    void stored_document_that_expands_too_far_is_rejected_when_read() {
        publishDocument(
                "bomb&type=text",
                "orders.yml",
                "t: &t " + "x".repeat(10_000) + "\nlist: [" + "*t,".repeat(1_000) + "]");

        HttpResult response = http.send("GET", "/spring/orders/default/bomb");

        assertThat(response.status()).isEqualTo(413);
        assertThat(response.body()).contains("config_yaml_alias_characters");
    }

    @Test
    void profile_documents_take_precedence_and_later_profiles_override_earlier_ones() {
        for (String name : List.of("application", "orders", "application-prod", "orders-prod", "orders-eu")) {
            publishDocument("order", name + ".yml", "from: " + name + "\n");
        }
        publishDocument("order", "orders.properties", "from=properties\n");
        publishDocument("order", "other.yml", "from: nowhere\n");

        assertThat(fetchPropertySources("/spring/orders/prod,eu/order"))
                .containsExactly(
                        "order/orders-eu.yml {\"from\":\"orders-eu\"}",
                        "order/orders-prod.yml {\"from\":\"orders-prod\"}",
                        "order/application-prod.yml {\"from\":\"application-prod\"}",
                        "order/orders.properties {\"from\":\"properties\"}",
                        "order/orders.yml {\"from\":\"orders\"}",
                        "order/application.yml {\"from\":\"application\"}");
    }

    @Test
    void response_echoes_the_requested_application_profiles_and_label() {
        publishDocument("public", "billing.yml", "a: 1\n");

        JsonNode response = http.send("GET", "/spring/billing/default").json();

        assertThat(response.get("name").asText()).isEqualTo("billing");
        assertThat(response.get("profiles").toString()).isEqualTo("[\"default\"]");
        assertThat(response.get("label").isNull()).isTrue();
        assertThat(response.get("version").asLong()).isPositive();
        assertThat(response.get("propertySources")).hasSize(1);
    }

    @Test
    void unknown_application_gets_no_property_sources() {
        assertThat(fetchPropertySources("/spring/unknown/default/main")).isEmpty();
    }

    @Test
    void yaml_is_flattened_as_in_spring_boot() {
        publishDocument(
                "yaml",
                "orders.yml",
                "server: {port: 80, ssl: true}\nhosts:\n- a\n- name: b\nempty: []\nnothing:\nday: 2026-01-31\ncodes: {404: x}\n");

        assertThat(fetchPropertySources("/spring/orders/default/yaml"))
                .containsExactly(
                        "yaml/orders.yml {\"server.port\":80,\"server.ssl\":true,\"hosts[0]\":\"a\","
                                + "\"hosts[1].name\":\"b\",\"empty\":\"\",\"nothing\":\"\",\"day\":\"2026-01-31\",\"codes[404]\":\"x\"}");
    }

    @Test
    void document_section_applies_only_to_its_activation_profiles() {
        String activation = "spring.config.activate.on-profile";
        publishDocument(
                "parts",
                "orders.yml",
                "a: 1\n---\n" + activation + ": prod & !eu\na: 2\n---\n" + activation + ": [dev, test]\na: 3\n");
        publishDocument("parts", "orders.properties", "b=1\n#---\n" + activation + "=prod\nb=2\n");

        assertThat(fetchPropertySources("/spring/orders/prod/parts"))
                .containsExactly(
                        "parts/orders.properties (document #1) {\"" + activation + "\":\"prod\",\"b\":\"2\"}",
                        "parts/orders.properties (document #0) {\"b\":\"1\"}",
                        "parts/orders.yml (document #1) {\"" + activation + "\":\"prod & !eu\",\"a\":2}",
                        "parts/orders.yml (document #0) {\"a\":1}");
        assertThat(fetchPropertySources("/spring/orders/prod,eu/parts"))
                .noneMatch(source -> source.contains("\"a\":2}"));
        assertThat(fetchPropertySources("/spring/orders/test/parts")).anyMatch(source -> source.contains("\"a\":3}"));
    }

    @Test
    void merged_configuration_is_served_as_yaml_json_or_properties() {
        publishDocument("file", "application.yml", "server:\n  port: 80\n  host: h\nlist: [1, 2, 3]\n");
        publishDocument("file", "my-app-prod.yml", "server:\n  port: 443\nlist: [4]\n");

        assertThat(http.send("GET", "/spring/file/my-app-prod.yml").body())
                .isEqualTo("server:\n  port: 443\n  host: h\nlist:\n- 4\n");
        assertThat(http.send("GET", "/spring/file/my-app-prod.json").body())
                .isEqualTo("{\"server\":{\"port\":443,\"host\":\"h\"},\"list\":[4]}");
        assertThat(http.send("GET", "/spring/file/my-app-prod.properties").body())
                .isEqualTo("server.port: 443\nserver.host: h\nlist[0]: 4");
        assertThat(http.send("GET", "/spring/my-app-prod.json").status()).isEqualTo(200);
        assertThat(http.send("GET", "/spring/nothing").status()).isEqualTo(404);
    }

    @Test
    void canary_releases_apply_to_spring_clients() {
        publishDocument("gray", "orders.yml", "a: all\n");
        assertThat(http.send("PUT", "/config/v1/documents/orders.yml/gray?namespace=gray&label=canary", "a: some\n")
                        .status())
                .isEqualTo(200);

        assertThat(http.send("GET", "/spring/orders/default/gray", "", "x-config-labels", "canary")
                        .body())
                .contains("{\"a\":\"some\"}");
        assertThat(fetchPropertySources("/spring/orders/default/gray"))
                .containsExactly("gray/orders.yml {\"a\":\"all\"}");
    }

    private static HttpResult getSpringConfig(String path) {
        return http.send("GET", "/spring/" + path);
    }

    @Test
    void main_and_master_labels_fall_back_to_the_default_namespace_when_empty() {
        publishDocument("public", "labels.yml", "from: public");
        publishDocument("master&group=OTHER", "labels.yml", "from: another group");
        assertThat(getSpringConfig("master/labels-default.properties").body()).isEqualTo("from: public");

        publishDocument("master", "labels.yml", "from: master");
        publishDocument("a,b", "labels.yml", "from: comma");

        assertThat(getSpringConfig("master/labels-default.properties").body()).isEqualTo("from: master");
        assertThat(getSpringConfig("master,main/labels-default.properties").body())
                .isEqualTo("from: public");
        assertThat(getSpringConfig("a,b/labels-default.properties").body()).isEqualTo("from: comma");
        assertThat(getSpringConfig("labels/default/feature").status()).isEqualTo(404);
    }

    @Test
    void empty_namespace_is_a_valid_label() {
        assertThat(http.send("POST", "/nacos/v1/console/namespaces?customNamespaceId=new&namespaceName=new")
                        .status())
                .isEqualTo(200);

        assertThat(fetchPropertySources("/spring/orders/default/new")).isEmpty();
    }

    @Test
    void legacy_spring_profiles_condition_applies_with_a_warning() {
        publishDocument(
                "legacy", "orders.yml", "spring.profiles: dev\ndb: dev\n---\nspring.profiles: prod\ndb: prod\n");

        HttpResult response = getSpringConfig("orders/dev/legacy");

        assertThat(response.status()).isEqualTo(200);
        assertThat(response.json().findValuesAsText("db")).containsExactly("dev");
        assertThat(response.headers().firstValue("warning").orElseThrow())
                .contains("legacy/orders.yml (document #1)", "spring.config.activate.on-profile");
    }

    @Test
    void change_of_an_imported_document_is_served_at_once() {
        publishDocument("imports", "orders.yml", "spring.config.import: db.yml\ndb: own");
        assertThat(getSpringConfig("imports/orders-default.properties").body()).endsWith("db: own");

        publishDocument("imports", "db.yml", "db: first\nspring.profiles.include: eu");
        assertThat(getSpringConfig("imports/orders-default.properties").body()).contains("db: first");

        publishDocument("imports", "db-eu.yml", "db: second");
        assertThat(getSpringConfig("imports/orders-default.properties").body()).contains("db: second");
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            include-prod; spring.profiles.include: more; has no effect in the document of a profile
            active-prod; spring.profiles.active: prod; has no effect in the document of a profile
            part; spring: {config.activate.on-profile: prod, profiles.include: more}; a part without conditions
            mixed; spring.config.activate.on-profile: prod | a & b; malformed profile expression
            twice; db: first; duplicate key 'db'
            wildcard; spring.config.import: a*/db.yml; wildcards are not supported
            vault; spring.config.import: vault://secret; cannot import
            moon; spring.main.cloud-platform: moon; unknown cloud platform
            cycle; PORT: ${PORT:80}; refers to itself
            """)
    void document_that_config_server_refuses_is_served_with_a_warning(String name, String line, String warning) {
        String application = name.replace("-prod", "");
        publishDocument("lenient&validate=false", name + ".yml", line + "\ndb: own");
        publishDocument("lenient", application + "-more.yml", "db: included");

        for (String origin : List.of("rendered", "cached")) {
            HttpResult response = getSpringConfig("lenient/" + application + "-prod.json");
            assertThat(response.json().path("db").asText()).as(response.body()).isEqualTo("own");
            assertThat(response.headers().firstValue("warning").orElse(""))
                    .as(origin)
                    .contains(warning);
        }
    }

    @Test
    void plain_file_gets_the_values_of_its_placeholders() {
        publishDocument("plain", "orders.yml", "host: db");
        publishDocument("plain", "conf%2Fnginx-prod.conf", "server ${host}:${port:80} ${other};");

        assertThat(getSpringConfig("orders/prod/plain/conf/nginx.conf").body()).isEqualTo("server db:80 ${other};");
        assertThat(getSpringConfig("orders/dev/plain/conf/nginx.conf").status()).isEqualTo(404);
    }

    @Test
    void special_characters_in_values_are_escaped_in_merged_files() throws IOException {
        publishDocument("quoting", "orders.properties", "a=\\ \"x\": #y\\nz=C:\\\\dir\nb=${a}\npin=${none:0123}");
        String value = " \"x\": #y\nz=C:\\dir";
        Map<String, String> expected = Map.of("a", value, "b", value, "pin", "0123");
        Properties properties = new Properties();

        properties.load(new StringReader(
                getSpringConfig("quoting/orders-default.properties").body()));

        assertThat(properties).isEqualTo(expected);
        assertThat(new Yaml()
                        .<Object>load(
                                getSpringConfig("quoting/orders-default.yml").body()))
                .isEqualTo(expected);
        assertThat(getSpringConfig("quoting/orders-default.json")
                        .json()
                        .get("b")
                        .asText())
                .isEqualTo(value);
    }

    @Test
    void placeholders_that_expand_too_far_are_rejected() {
        publishDocument(
                "doubling",
                "orders.properties",
                IntStream.range(0, 40)
                        .mapToObj(i -> "a%d=${a%d}${a%d}\n".formatted(i, i + 1, i + 1))
                        .collect(Collectors.joining("", "", "a40=" + "x".repeat(1_000))));

        assertThat(getSpringConfig("doubling/orders-default.json").body()).contains("spring_characters");
    }

    @Test
    void properties_without_a_type_are_read_by_their_extension() {
        publishDocument("untyped&type=text", "orders.properties", "a=b");

        assertThat(fetchPropertySources("/spring/orders/default/untyped"))
                .containsExactly("untyped/orders.properties {\"a\":\"b\"}");
    }

    @Test
    void unparsable_document_is_named_in_the_error() {
        publishDocument("broken", "orders.yml", "a: !secret x\n");

        HttpResult response = http.send("GET", "/spring/orders/default/broken");

        assertThat(response.status()).isEqualTo(500);
        assertThat(response.body()).contains("cannot parse orders.yml as Spring properties", "!secret");
    }
}
