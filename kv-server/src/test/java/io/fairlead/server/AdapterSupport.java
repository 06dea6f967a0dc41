package io.fairlead.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.kv.KeyRange;
import io.fairlead.server.HttpTester.HttpResult;
import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.server.embedded.EmbeddedMember;
import io.fairlead.server.replica.StoreOps;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;

/** Helpers shared by the tests of all protocol adapters. */
public final class AdapterSupport {
    private AdapterSupport() {}

    /** Retries an assertion until it passes, for up to 90 seconds. */
    public static void eventually(ThrowingRunnable assertion) {
        Awaitility.await()
                .atMost(Duration.ofSeconds(90))
                .pollInterval(Duration.ofMillis(50))
                .pollInSameThread()
                .ignoreExceptions()
                .dontCatchUncaughtExceptions()
                .untilAsserted(assertion);
    }

    /** Waits until the member on the given port passes all readiness checks. */
    public static void awaitReady(int port) {
        HttpTester http = new HttpTester(port);
        eventually(() -> assertThat(http.send("GET", "/readyz").body()).isEqualTo("ok\n"));
    }

    /** Returns an HTTP client for the member. */
    public static HttpTester httpClientFor(EmbeddedMember member) {
        return new HttpTester(member.endpoint().getPort());
    }

    /** Waits until the cluster has a leader, and returns it. */
    public static EmbeddedMember awaitLeader(EmbeddedKv kv) {
        return Awaitility.await()
                .atMost(Duration.ofSeconds(90))
                .until(kv::leader, Optional::isPresent)
                .orElseThrow();
    }

    /** Kills the leader. If an election has made {@code survivor} the leader, another member takes over first. */
    public static void killLeaderOtherThan(EmbeddedKv kv, EmbeddedMember survivor) {
        EmbeddedMember leader = awaitLeader(kv);
        if (leader == survivor) {
            survivor.pause();
            leader = Awaitility.await()
                    .atMost(Duration.ofSeconds(90))
                    .until(() -> awaitLeader(kv), member -> member != survivor);
            survivor.resume();
        }
        leader.kill();
    }

    /** Returns a running member other than the given one. */
    public static EmbeddedMember otherRunningMember(EmbeddedKv kv, EmbeddedMember excluded) {
        return kv.members().stream()
                .filter(member -> member != excluded && member.isRunning())
                .findFirst()
                .orElseThrow();
    }

    /** Registers an instance that needs no heartbeats, through the native registry API. */
    public static void registerInstance(HttpTester http, String service, String id, String fields) {
        HttpResult response = http.send(
                "PUT",
                "/registry/v1/services/" + service + "/instances/" + id,
                "{\"ttlSeconds\":0," + fields.replace('\'', '"') + "}");
        assertThat(response.status()).as(response.body()).isEqualTo(200);
    }

    /** Returns the hosts of a service's instances, read through the native registry API. */
    public static List<String> fetchInstanceHosts(HttpTester http, String service) {
        return http.send("GET", "/registry/v1/services/" + service).json().findValuesAsText("host");
    }

    /**
     * Enables authentication with the users "root" and "app", whose passwords equal their names. The user "app" may
     * read and write keys with the given prefixes.
     */
    public static void enableAuthentication(HttpTester http, String... prefixes) {
        http.send("POST", "/v3/auth/role/add", "{\"name\":\"app\"}");
        for (String name : List.of("root", "app")) {
            http.send("POST", "/v3/auth/user/add", "{\"name\":\"%s\",\"password\":\"%s\"}".formatted(name, name));
            http.send("POST", "/v3/auth/user/grant", "{\"user\":\"%s\",\"role\":\"%s\"}".formatted(name, name));
        }
        for (String prefix : prefixes) {
            KeyRange range = StoreOps.range(prefix);
            http.send(
                    "POST",
                    "/v3/auth/role/grant",
                    "{\"name\":\"app\",\"perm\":{\"permType\":\"READWRITE\",\"key\":\"%s\",\"range_end\":\"%s\"}}"
                            .formatted(
                                    Base64.getEncoder().encodeToString(range.from()),
                                    Base64.getEncoder().encodeToString(range.to())));
        }
        assertThat(http.send("POST", "/v3/auth/enable", "{}").status()).isEqualTo(200);
    }

    /** Authenticates a user whose password equals the user name, and returns the token. */
    public static String fetchAuthToken(HttpTester http, String user) {
        return http.send("POST", "/v3/auth/authenticate", "{\"name\":\"%s\",\"password\":\"%s\"}".formatted(user, user))
                .json()
                .path("token")
                .asText();
    }

    /** Returns an expired token of the root user. The member's tokens must expire one second after their last use. */
    public static String awaitExpiredRootToken(HttpTester http) {
        String token = fetchAuthToken(http, "root");
        // Each use extends the token, so the poll interval must exceed its TTL. A slow machine only lengthens it.
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .pollInterval(Duration.ofMillis(2500))
                .until(() -> http.send("GET", "/v1/status/peers", "", "Authorization", token)
                                .status()
                        == 401);
        return token;
    }
}
