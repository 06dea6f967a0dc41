package io.fairlead.server.adapter.rest;

import static io.fairlead.server.AdapterSupport.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.server.HttpTester;
import io.fairlead.server.TestMember;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests self-preservation: when many instances miss heartbeats at once, the registry assumes a network failure and
 * suspends expiry.
 */
@Tag("extended")
class SelfPreservationRoutesTest {
    private static final String SERVICE = "/registry/v1/services/fleet";

    @Test
    void mass_expiry_is_suspended_until_an_operator_ends_self_preservation() throws IOException {
        try (TestMember member = new TestMember()) {
            HttpTester http = new HttpTester(member.port());
            // Use distinct hosts, because slow registrations from one address would look like a crash loop.
            for (int i = 0; i < 10; i++) {
                http.send("PUT", SERVICE + "/instances/" + i, "{\"host\":\"10.0.0." + (i + 1) + "\",\"ttlSeconds\":2}");
            }

            Awaitility.await()
                    .atMost(Duration.ofSeconds(60))
                    .until(() -> http.send("GET", "/registry/v1/brake")
                                    .json()
                                    .get("held")
                                    .asInt()
                            > 0);
            List<String> remaining = http.send("GET", SERVICE).json().findValuesAsText("id");
            // Up to three instances may expire before self-preservation starts.
            assertThat(remaining).hasSizeGreaterThanOrEqualTo(7);
            eventually(() -> assertThat(member.fetchMetric("fairlead_registry_held_instances"))
                    .isGreaterThan(0));
            assertThat(http.send("POST", SERVICE + "/instances/" + remaining.get(0) + "/heartbeat")
                            .status())
                    .isEqualTo(204);

            assertThat(http.send("DELETE", "/registry/v1/brake").status()).isEqualTo(204);
            member.awaitKeyDeleted("@sys/registry/instances/");
            assertThat(http.send("GET", "/registry/v1/brake").json().get("held").asInt())
                    .isZero();
        }
    }
}
