package io.fairlead.server.adapter.rest;

import static io.fairlead.server.AdapterSupport.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.server.AuthFixture;
import io.fairlead.server.HttpTester;
import io.fairlead.server.HttpTester.EventStream;
import io.fairlead.server.HttpTester.HttpResult;
import io.fairlead.server.TestMember;
import io.fairlead.server.api.http.BasicAuthenticator;
import java.io.IOException;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests config center permissions with two teams, a read-only user and anonymous callers. */
@Tag("extended")
class ConfigTeamsTest {
    private static final String DOCUMENTS = "/config/v1/documents/";
    private static final Map<String, String> TOKENS = new HashMap<>();

    private static TestMember member;
    private static HttpTester http;
    private static AuthFixture teams;

    @BeforeAll
    static void startMemberWithTeams() throws IOException {
        member = new TestMember();
        http = new HttpTester(member.port());
        teams = AuthFixture.enableAuth(http);
        addUser("orders", "write document orders*");
        addUser("billing", "write document billing*");
        addUser("reader", "read document orders.yml");
        addUser("stranger");
        publishAsRoot("application.yml", "shared: 1");
        publishAsRoot("orders.yml", "pool: 1");
        publishAsRoot("billing.yml", "secret: 1");
        publishAsRoot("billing.yml?namespace=hidden", "secret: 2");
    }

    @AfterAll
    static void stopMember() throws IOException {
        member.close();
    }

    private static void addUser(String name, String... grants) {
        TOKENS.put(name, teams.addUser(name, grants).createToken(name, name));
    }

    private static String[] authorizationHeader(String user) {
        return AuthFixture.bearerHeader(requireNonNull(TOKENS.get(user)));
    }

    private static HttpResult sendAs(String user, String method, String path, String body) {
        return http.send(method, path, body, authorizationHeader(user));
    }

    private static HttpResult getAsUser(String user, String path) {
        return sendAs(user, "GET", path, "");
    }

    private static JsonNode publishAsRoot(String document, String content) {
        return teams.sendAsRoot("PUT", DOCUMENTS + document, content).json();
    }

    private static List<String> documentNames(HttpResult list) {
        assertThat(list.status()).as(list.body()).isEqualTo(200);
        return list.json().findValuesAsText("document");
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
    }

    private static String putRequestJson(String key, String value) {
        return "{\"key\":\"%s\",\"value\":\"%s\"}".formatted(base64(key), base64(value));
    }

    private static String readStoredValue(String key) {
        JsonNode found = teams.sendAsRoot("POST", "/v3/kv/range", "{\"key\":\"%s\"}".formatted(base64(key)))
                .json();
        return new String(Base64.getDecoder().decode(found.at("/kvs/0/value").asText()), UTF_8);
    }

    @Test
    void lists_contain_only_readable_documents_and_namespaces() {
        long revision =
                publishAsRoot("orders-listed.yml", "a: 1").get("revision").asLong();

        assertThat(documentNames(getAsUser("billing", "/config/v1/documents"))).containsExactly("billing.yml");
        assertThat(documentNames(getAsUser("reader", "/config/v1/documents"))).containsExactly("orders.yml");
        assertThat(documentNames(getAsUser("stranger", "/config/v1/documents"))).isEmpty();
        assertThat(documentNames(getAsUser("orders", "/config/v1/documents?revision=" + (revision - 1))))
                .contains("orders.yml")
                .doesNotContain("orders-listed.yml", "billing.yml");
        assertThat(getAsUser("billing", "/config/v1/namespaces").json().get("namespaces"))
                .hasToString("[\"public\"]");
        assertThat(getAsUser("stranger", "/config/v1/namespaces").json().get("namespaces"))
                .isEmpty();
    }

    @Test
    void list_of_several_pages_covers_every_grant() {
        addUser("paged", "read document a* pages", "read document c pages", "read document e* pages");
        for (String name : List.of("a1", "a2", "a3", "b", "c", "c2", "e1", "e2", "f")) {
            publishAsRoot(name + "?namespace=pages", "x".repeat(100_000));
        }

        assertThat(documentNames(getAsUser("paged", "/config/v1/documents?namespace=pages")))
                .containsExactly("a1", "a2", "a3", "c", "e1", "e2");
    }

    @Test
    void one_write_grant_on_a_document_allows_every_edit() {
        addUser("single", "write document single.txt");
        String path = DOCUMENTS + "single.txt";

        assertThat(List.of(
                        sendAs("single", "PUT", path, "1"),
                        sendAs("single", "PUT", path, "2"),
                        getAsUser("single", path + "/diff"),
                        sendAs("single", "POST", path + "/rollback?to=1", ""),
                        sendAs("single", "PUT", path + "/gray?percent=5", "3"),
                        sendAs("single", "DELETE", path + "/gray", ""),
                        sendAs("single", "PUT", path + "/gray?percent=5", "4"),
                        sendAs("single", "POST", path + "/gray/promote", ""),
                        sendAs(
                                "single",
                                "POST",
                                "/registry/v1/releases",
                                "{\"documents\":[{\"name\":\"single.txt\",\"content\":\"5\",\"type\":\"text\"}]}"),
                        sendAs("single", "DELETE", path + "?client=root", "")))
                .allSatisfy(response ->
                        assertThat(response.status()).as(response.body()).isEqualTo(200));
        assertThat(getAsUser("single", path + "/history").json().findValuesAsText("user"))
                .hasSize(9)
                .containsOnly("single");
    }

    @Test
    void permission_error_does_not_reveal_whether_the_document_exists() {
        for (String read : List.of("", "/history", "/history/1", "/readers")) {
            assertThat(getAsUser("reader", DOCUMENTS + "orders.yml" + read).status())
                    .as(read)
                    .isEqualTo(200);
        }
        for (String read : List.of("", "?known=1&wait=1m", "/events", "/history", "/history/1", "/diff", "/readers")) {
            HttpResult existing = getAsUser("orders", DOCUMENTS + "billing.yml" + read);
            assertThat(existing.status()).as(read).isEqualTo(403);
            assertThat(getAsUser("orders", DOCUMENTS + "billing-missing.yml" + read)
                            .body())
                    .isEqualTo(existing.body());
        }
        for (String user : List.of("reader", "billing")) {
            assertThat(List.of(
                            sendAs(user, "DELETE", DOCUMENTS + "orders.yml?known=99", ""),
                            sendAs(user, "DELETE", DOCUMENTS + "orders.yml/gray", ""),
                            sendAs(user, "POST", DOCUMENTS + "orders.yml/gray/promote", ""),
                            sendAs(user, "POST", DOCUMENTS + "orders.yml/rollback?to=99", "")))
                    .extracting(HttpResult::status)
                    .containsOnly(403);
        }
    }

    @Test
    void event_stream_follows_the_current_permissions() throws Exception {
        addUser("watcher", "read document a live");
        teams.addRole("second", "read document b live");
        String membership = "{\"name\":\"watcher\",\"role\":\"%s\"}";
        try (EventStream events =
                http.openEventStream("/config/v1/events?namespace=live", authorizationHeader("watcher"))) {
            assertThat(events.next().kind()).isEqualTo("ready");
            publishAsRoot("b?namespace=live", "1");
            publishAsRoot("a?namespace=live", "1");
            assertThat(events.next().json().get("document").asText()).isEqualTo("a");
            assertThat(teams.sendAsRoot("GET", DOCUMENTS + "a/readers?namespace=live", "")
                            .body())
                    .contains("\"watcher\"");
            assertThat(teams.sendAsRoot("GET", DOCUMENTS + "b/readers?namespace=live", "")
                            .body())
                    .doesNotContain("\"watcher\"");

            teams.sendAsRoot("POST", "/v3/auth/user/grant", "{\"user\":\"watcher\",\"role\":\"second\"}");
            teams.sendAsRoot("POST", "/v3/auth/user/revoke", membership.formatted("watcher"));
            publishAsRoot("a?namespace=live", "2");
            publishAsRoot("b?namespace=live", "2");
            assertThat(events.next().json().get("document").asText()).isEqualTo("b");

            teams.sendAsRoot("POST", "/v3/auth/user/revoke", membership.formatted("second"));
            assertThat(events.next().kind()).isEqualTo("end");
        }
    }

    @Test
    void long_poll_counts_as_a_watch_and_ends_with_its_token() throws Exception {
        addUser("poller", "read document polled");
        teams.sendAsRoot("POST", "/v3/kv/put", putRequestJson("@sys/limits/user/poller", "watches=1"));
        publishAsRoot("polled", "1");
        String poll = DOCUMENTS + "polled?known=1&wait=1m";
        CompletableFuture<HttpResult> waiting = CompletableFuture.supplyAsync(() -> getAsUser("poller", poll));
        eventually(() -> assertThat(teams.sendAsRoot("GET", DOCUMENTS + "polled/readers", "")
                        .body())
                .contains("\"poller\""));

        assertThat(getAsUser("poller", poll).status()).isEqualTo(429);

        teams.sendAsRoot("DELETE", "/auth/v1/tokens/poller", "");
        assertThat(waiting.get(1, TimeUnit.MINUTES).status()).isEqualTo(401);
    }

    @Test
    void event_streams_over_the_watch_limit_get_429_until_a_revoked_token_frees_its_slot() throws Exception {
        addUser("limited", "read document idle", "read service idle");
        teams.sendAsRoot("POST", "/v3/kv/put", putRequestJson("@sys/limits/user/limited", "watches=1"));
        String token = teams.createToken("limited-second", "limited");
        String[] headers = {"Authorization", "Bearer " + token, "Accept", "text/event-stream"};
        try (EventStream events = http.openEventStream(DOCUMENTS + "idle/events", authorizationHeader("limited"))) {
            for (String path : List.of(DOCUMENTS + "idle/events", "/config/v1/events", "/registry/v1/events")) {
                HttpResult rejected = http.send("GET", path, "", headers);
                assertThat(rejected.status()).as(path).isEqualTo(429);
                assertThat(rejected.body()).contains("limited", "watches");
            }

            teams.sendAsRoot("DELETE", "/auth/v1/tokens/limited", "");
            assertThat(events.next().kind()).isEqualTo("ready");
            assertThat(events.next().kind()).isEqualTo("end");
        }
        try (EventStream events = http.openEventStream("/config/v1/events", AuthFixture.bearerHeader(token))) {
            assertThat(events.next().kind()).isEqualTo("ready");
        }
    }

    @Test
    void stream_asks_for_credentials_when_its_anonymous_role_is_removed() throws Exception {
        teams.addRole("visitors", "read service idle").setAnonymousRole("http", "visitors");
        try (EventStream events = http.openEventStream("/registry/v1/events")) {
            teams.sendAsRoot("DELETE", "/auth/v1/anonymous/http", "");

            assertThat(events.next().data().strip())
                    .isEqualTo(http.send("GET", "/registry/v1/services").body().strip());
        }
    }

    @Test
    void spring_omits_unreadable_documents_but_requires_a_readable_application_document() {
        addUser("shared", "read document application*");
        assertThat(teams.sendAsRoot("GET", "/spring/orders,billing-default.properties", "")
                        .body())
                .contains("shared", "pool", "secret");

        assertThat(getAsUser("orders", "/spring/orders,billing-default.properties")
                        .body())
                .contains("pool")
                .doesNotContain("shared", "secret");
        assertThat(getAsUser("reader", "/spring/orders/prod").json().get("propertySources"))
                .hasSize(1);
        assertThat(getAsUser("shared", "/spring/application/default").body()).contains("shared");
        for (String path :
                List.of("billing/default", "missing/default", "billing,application/default", "billing-default.yml")) {
            assertThat(getAsUser("orders", "/spring/" + path).status()).as(path).isEqualTo(403);
            assertThat(getAsUser("shared", "/spring/" + path).status()).as(path).isEqualTo(403);
        }
    }

    @Test
    void spring_refuses_a_caller_whose_grant_covers_only_profiles_without_documents() {
        addUser("profiles", "read document orders-*", "read document absent-*", "read document application*");

        HttpResult rejected = getAsUser("profiles", "/spring/orders/default");
        assertThat(rejected.status()).isEqualTo(403);
        assertThat(getAsUser("profiles", "/spring/absent/default").body()).isEqualTo(rejected.body());
        assertThat(getAsUser("profiles", "/spring/orders-new/default").status()).isEqualTo(200);

        publishAsRoot("orders-eu.yml?namespace=profiles", "region: eu");
        teams.addGrant("profiles", "read document orders-* profiles");
        assertThat(getAsUser("profiles", "/spring/orders/eu/profiles").body()).contains("region");
        teams.sendAsRoot("DELETE", DOCUMENTS + "orders-eu.yml?namespace=profiles", "");
    }

    @Test
    void spring_labels_fall_back_but_imports_and_plain_files_need_permission() {
        publishAsRoot("orders.yml?namespace=imports", "spring.config.import: optional:other.yml");
        publishAsRoot("orders-eu.yml?namespace=imports", "spring.config.import: other.yml");
        publishAsRoot("other.yml?namespace=imports", "hidden: true");
        addUser("importer", "read document orders* imports");

        assertThat(getAsUser("orders", "/spring/orders/default/main").body()).contains("pool");
        assertThat(getAsUser("orders", "/spring/orders/default/feature").status())
                .isEqualTo(404);
        assertThat(getAsUser("orders", "/spring/orders/default/imports").status())
                .isEqualTo(403);
        assertThat(getAsUser("importer", "/spring/orders/default/imports")
                        .json()
                        .get("propertySources"))
                .hasSize(1);
        assertThat(getAsUser("importer", "/spring/orders/eu/imports").body())
                .contains("no read permission on other.yml");
        for (String file : List.of("other.yml", "missing.yml")) {
            assertThat(getAsUser("importer", "/spring/orders/default/imports/" + file)
                            .status())
                    .isEqualTo(403);
        }
        List.of("orders.yml", "orders-eu.yml", "other.yml")
                .forEach(name -> teams.sendAsRoot("DELETE", DOCUMENTS + name + "?namespace=imports", ""));
    }

    @Test
    void spring_accepts_a_token_as_password_and_in_its_own_header() {
        String path = "/spring/orders/default";
        String token = requireNonNull(TOKENS.get("orders"));

        assertThat(http.send("GET", path, "", "Authorization", BasicAuthenticator.basicHeader("any:" + token))
                        .body())
                .contains("pool");
        assertThat(http.send("GET", path, "", "X-Config-Token", token).body()).contains("pool");
    }

    @Test
    void anonymous_role_applies_only_to_its_protocol_and_without_credentials() {
        assertThat(http.send("GET", "/spring/orders/default").status()).isEqualTo(401);
        teams.setAnonymousRole("spring-config", "reader");

        assertThat(http.send("GET", "/spring/orders/default").body()).contains("pool");
        assertThat(http.send("GET", "/spring/billing/default").status()).isEqualTo(401);
        assertThat(http.send("GET", "/spring/orders/default", "", "X-Config-Token", "wrong")
                        .status())
                .isEqualTo(401);
        assertThat(http.send("GET", "/config/v1/documents").status()).isEqualTo(401);

        teams.setAnonymousRole("http", "reader");
        assertThat(documentNames(http.send("GET", "/config/v1/documents"))).containsExactly("orders.yml");
        assertThat(http.send("GET", "/config/v1/events?namespace=hidden").status())
                .isEqualTo(401);
        assertThat(http.send("DELETE", DOCUMENTS + "orders.yml").status()).isEqualTo(401);
    }

    @Test
    void etcd_api_cannot_forge_an_author_or_a_version() {
        String document = "@sys/config/public/doc/DEFAULT_GROUP/orders-direct";
        String history = "@sys/config/public/history/DEFAULT_GROUP/orders-direct/";
        publishAsRoot("orders-direct", "by root");
        String byRoot = readStoredValue(document);
        String own = byRoot.replace("\"user\":\"root\"", "\"user\":\"orders\"");
        String version = readStoredValue(history + "0000000001");

        assertThat(sendAs("orders", "POST", "/v3/kv/put", putRequestJson(history + "0000000001", version))
                        .body())
                .contains("only the root role may write the history");
        assertThat(sendAs("orders", "POST", "/v3/kv/put", putRequestJson(document, byRoot.replace("by root", "forged")))
                        .body())
                .contains("must name its writer");
        assertThat(sendAs("orders", "POST", "/v3/kv/put", putRequestJson(document, own))
                        .body())
                .contains("has a different version 1");
        teams.sendAsRoot("POST", "/v3/lease/grant", "{\"ID\":\"%d\",\"TTL\":600}".formatted(0x1000000000L));
        String campaign = "{\"name\":\"%s\",\"lease\":\"%d\",\"value\":\"%s\"}"
                .formatted(base64(history.substring(0, history.length() - 1)), 0x1000000000L, base64(version));
        assertThat(sendAs("orders", "POST", "/v3/election/campaign", campaign).body())
                .contains("permission denied");

        for (String range : List.of(
                "{\"key\":\"%s\"}".formatted(base64(history + "0000000001")),
                "{\"key\":\"%s\",\"range_end\":\"%s\"}".formatted(base64(history), base64(history + "z")))) {
            assertThat(sendAs("orders", "POST", "/v3/kv/deleterange", range).body())
                    .contains("deleting the history");
        }
        assertThat(sendAs(
                                "orders",
                                "POST",
                                "/v3/kv/deleterange",
                                "{\"key\":\"%s\"}".formatted(base64(document + "-other")))
                        .status())
                .isEqualTo(200);

        String next = own.replace("\"number\":1", "\"number\":2");
        assertThat(sendAs("orders", "POST", "/v3/kv/put", putRequestJson(document, next))
                        .status())
                .isEqualTo(200);
        assertThat(publishAsRoot("orders-direct", "by root again")
                        .get("version")
                        .asLong())
                .isEqualTo(3);
    }
}
