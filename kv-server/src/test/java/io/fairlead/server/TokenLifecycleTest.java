package io.fairlead.server;

import static io.fairlead.server.AdapterSupport.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.server.HttpTester.HttpResult;
import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.server.embedded.EmbeddedMember;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the last use of API tokens, and what ends when they are revoked or expire. */
@Tag("extended")
class TokenLifecycleTest {
    private static final String INSTANCES = "/registry/v1/services/orders/instances/";
    private static final String[] PASSWORD = AuthFixture.basicAuthHeader("orders");

    private static EmbeddedKv kv;
    private static EmbeddedMember member;
    private static HttpTester http;
    private static AuthFixture auth;

    @BeforeAll
    static void start() {
        kv = TestFlags.cluster(3, "--api-token-max-staleness=5s").start();
        member = AdapterSupport.otherRunningMember(kv, AdapterSupport.awaitLeader(kv));
        http = AdapterSupport.httpClientFor(member);
        auth = AuthFixture.enableAuth(http)
                .addUser("orders", "write service orders", "write consul-key orders/", "write document orders");
    }

    @AfterAll
    static void stop() {
        kv.close();
    }

    /** An etcd lease, an instance with a TTL, and two Consul locks: one session has a TTL, and the other has none. */
    private record Holdings(String name, String lease, String timedSession, String endlessSession) {
        static Holdings create(String name, String[] credentials) {
            send("PUT", INSTANCES + name, "{\"host\":\"10.0.0.1\",\"ttlSeconds\":600}", credentials);
            Holdings held = new Holdings(
                    name,
                    send("POST", "/v3/lease/grant", "{\"TTL\":600}", forGateway(credentials))
                            .json()
                            .get("ID")
                            .asText(),
                    send("PUT", "/v1/session/create", "{\"TTL\":\"600s\"}", credentials)
                            .json()
                            .get("ID")
                            .asText(),
                    send("PUT", "/v1/session/create", "{\"LockDelay\":\"1s\"}", credentials)
                            .json()
                            .get("ID")
                            .asText());
            assertThat(lock(name + "-timed", held.timedSession, credentials)).isTrue();
            assertThat(lock(name, held.endlessSession, credentials)).isTrue();
            return held;
        }

        void renew(String[] credentials) {
            send("POST", INSTANCES + name + "/heartbeat", "", credentials);
            send("POST", "/v3/lease/keepalive", "{\"ID\":" + lease + "}", forGateway(credentials));
            send("PUT", "/v1/session/renew/" + timedSession, "", credentials);
            assertThat(lock(name, endlessSession, credentials)).isTrue();
        }

        List<Boolean> exist() {
            String locks = send("GET", "/v1/kv/orders/?recurse", "", PASSWORD).body();
            return List.of(
                    http.send("GET", INSTANCES + name, "", PASSWORD).status() != 404,
                    auth.sendAsRoot("POST", "/v3/lease/leases", "{}").body().contains(lease),
                    locks.contains(timedSession),
                    locks.contains(endlessSession));
        }
    }

    @Test
    void revocation_ends_only_what_no_other_credential_holds() {
        String[] old = token("old");
        String[] next = token("next");
        String[] signIn = AuthFixture.bearerHeader(send(
                        "POST",
                        "/v3/auth/authenticate",
                        "{\"name\":\"orders\",\"password\":\"" + old[1].substring("Bearer ".length()) + "\"}")
                .json()
                .get("token")
                .asText());
        Holdings ofOld = Holdings.create("old", signIn);
        Holdings ofPassword = Holdings.create("password", PASSWORD);
        Holdings ofNext = Holdings.create("next", next);
        Holdings rotated = Holdings.create("rotated", old);
        Holdings movedToPassword = Holdings.create("moved", old);
        send("PUT", INSTANCES + "persistent", "{\"host\":\"10.0.0.1\",\"ttlSeconds\":0}", old);
        send(
                "PUT",
                "/v1/agent/service/register",
                "{\"ID\":\"checked\",\"Name\":\"orders\",\"Check\":{\"TTL\":\"600s\"}}",
                old);
        ofPassword.renew(old);
        ofNext.renew(old);
        movedToPassword.renew(PASSWORD);
        rotated.renew(next);

        long before = raftIndex();
        for (int i = 0; i < 20; i++) {
            rotated.renew(i % 2 == 0 ? old : next);
        }
        assertThat(raftIndex() - before).as("log entries for 80 renewals").isLessThan(15);

        restartAll();
        auth.sendAsRoot("DELETE", "/auth/v1/tokens/old", "");

        eventually(() -> assertThat(ofOld.exist()).containsOnly(false));
        assertThat(List.of(ofPassword, ofNext, rotated, movedToPassword))
                .allSatisfy(held -> assertThat(held.exist()).containsOnly(true));
        eventually(() ->
                assertThat(lock("old", ofPassword.endlessSession, PASSWORD)).isTrue());

        auth.sendAsRoot("DELETE", "/auth/v1/tokens/next", "");

        eventually(() -> assertThat(List.of(ofNext, rotated))
                .allSatisfy(held -> assertThat(held.exist()).containsOnly(false)));
        assertThat(movedToPassword.exist()).containsOnly(true);
        send("GET", INSTANCES + "persistent", "", PASSWORD);
        send("GET", INSTANCES + "checked", "", PASSWORD);
    }

    @Test
    void all_leases_of_a_sign_in_end_with_its_token() {
        String body = "{\"password\":\"" + auth.createToken("parent", "orders") + "\"}";
        String[] signIn = AuthFixture.bearerHeader(
                send("POST", "/auth/v1/session", body).json().get("token").asText());
        List<String> leases = Stream.generate(() -> send("POST", "/v3/lease/grant", "{\"TTL\":600}", signIn)
                        .json()
                        .get("ID")
                        .asText())
                .limit(70) // More than one batch.
                .toList();

        auth.sendAsRoot("DELETE", "/auth/v1/tokens/parent", "");

        eventually(() -> assertThat(
                        auth.sendAsRoot("POST", "/v3/lease/leases", "{}").body())
                .doesNotContain(leases));
    }

    @Test
    void expiry_ends_the_leases_of_a_token() {
        JsonNode created = auth.sendAsRoot(
                        "POST", "/auth/v1/tokens", "{\"name\":\"brief\",\"user\":\"orders\",\"ttl\":\"10s\"}")
                .json();
        String lease = send(
                        "POST",
                        "/v3/lease/grant",
                        "{\"TTL\":600}",
                        AuthFixture.bearerHeader(created.get("token").asText()))
                .json()
                .get("ID")
                .asText();

        assertThat(created.path("expiresSoon").asBoolean()).isTrue();
        eventually(() -> assertThat(
                        auth.sendAsRoot("POST", "/v3/lease/leases", "{}").body())
                .doesNotContain(lease));
    }

    @Test
    void last_use_reaches_other_members_and_survives_a_restart() {
        String[] used = token("used");
        assertThat(lastUse(http)).isEmpty();

        send("GET", "/registry/v1/services", "", used);

        String first = lastUse(http);
        assertThat(first).isNotEmpty();
        HttpTester other = AdapterSupport.httpClientFor(AdapterSupport.otherRunningMember(kv, member));
        eventually(() -> assertThat(lastUse(other)).isEqualTo(first));

        eventually(() -> {
            send("GET", "/registry/v1/services", "", used);
            assertThat(lastUse(http)).isGreaterThan(first);
        });
        String second = lastUse(http);
        member.stop();
        member.start();
        awaitCluster();
        assertThat(lastUse(http)).isEqualTo(second);
    }

    @Test
    void cut_off_member_refuses_stale_reads_with_tokens_after_the_limit() {
        String[] token = token("stale");
        send("PUT", "/v1/kv/orders/stale", "x", token);
        List<String> paths = List.of(
                "/config/v1/documents?stale",
                "/v1/kv/orders/stale?stale",
                "/v1/catalog/services?stale",
                "/registry/v1/services");
        paths.forEach(path -> send("GET", path, "", token));

        kv.partition(member);
        try {
            eventually(() ->
                    assertThat(http.send("GET", paths.get(0), "", token).body()).contains("--api-token-max-staleness"));
            assertThat(paths)
                    .allSatisfy(
                            path -> assertThat(http.send("GET", path, "", token).status())
                                    .isIn(500, 503));
            send("GET", paths.get(0), "", PASSWORD);
        } finally {
            kv.heal();
            awaitCluster();
        }
    }

    private static void restartAll() {
        kv.members().forEach(EmbeddedMember::kill);
        kv.members().forEach(EmbeddedMember::start);
        awaitCluster();
    }

    private static void awaitCluster() {
        eventually(() -> send("GET", "/registry/v1/services", "", token("probe-" + System.nanoTime())));
    }

    private static String lastUse(HttpTester through) {
        return through.send("GET", "/auth/v1/tokens", "", auth.rootHeader())
                .json()
                .get("tokens")
                .valueStream()
                .filter(token -> token.get("name").asText().equals("used"))
                .findFirst()
                .orElseThrow()
                .path("lastUsed")
                .asText();
    }

    private static long raftIndex() {
        return auth.sendAsRoot("POST", "/v3/maintenance/status", "{}")
                .json()
                .get("raftIndex")
                .asLong();
    }

    private static String[] token(String name) {
        return AuthFixture.bearerHeader(auth.createToken(name, "orders"));
    }

    private static String[] forGateway(String[] credentials) {
        return credentials[1].startsWith("Basic") ? auth.rootHeader() : credentials;
    }

    private static boolean lock(String key, String session, String[] credentials) {
        return send("PUT", "/v1/kv/orders/" + key + "?acquire=" + session, "x", credentials)
                .json()
                .asBoolean();
    }

    private static HttpResult send(String method, String path, String body, String... headers) {
        HttpResult result = http.send(method, path, body, headers);
        assertThat(result.status()).as("%s %s: %s", method, path, result.body()).isBetween(200, 299);
        return result;
    }
}
