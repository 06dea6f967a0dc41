package io.fairlead.server.observability.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fairlead.server.HttpTester;
import io.fairlead.server.TestMember;
import io.fairlead.server.embedded.process.FreePort;
import io.fairlead.server.tls.Certificates;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Alarms and expiry dates are visible to Prometheus. */
class OutageMetricsTest {

    private static final String NEXT_TOKEN = "fairlead_api_token_next_expiry_timestamp_seconds";

    private static double certificateExpiryMetric(TestMember member, String name, String usage) {
        return member.fetchMetric(
                "fairlead_certificate_expiry_timestamp_seconds{port=\"client\",subject=\"CN=%s\",usage=\"%s\"}"
                        .formatted(name, usage));
    }

    @Test
    void certificate_expiry_follows_a_reload_without_a_handshake(@TempDir Path directory) throws Exception {
        Certificates certificates = new Certificates(directory, "authority");
        certificates.issueCertificate("server");
        try (TestMember member = new TestMember(
                "--listen-metrics-urls=https://127.0.0.1:" + FreePort.next(),
                "--cert-file=" + certificates.certificateFile("server"),
                "--key-file=" + certificates.keyFile("server"),
                "--trusted-ca-file=" + certificates.certificateFile("authority"))) {
            assertThat(certificateExpiryMetric(member, "authority", "ca"))
                    .isGreaterThan((double) Instant.now().getEpochSecond());

            Instant end = Instant.now().plus(Duration.ofHours(3));
            certificates.issueCertificate("server", builder -> builder.notAfter(end));

            assertThat(certificateExpiryMetric(member, "server", "server")).isEqualTo((double) end.getEpochSecond());
        }
    }

    @Test
    @Tag("extended")
    void expired_tokens_are_counted_and_do_not_hide_the_next_expiry() throws Exception {
        try (TestMember member = new TestMember()) {
            HttpTester http = new HttpTester(member.port());
            assertThat(member.fetchMetric(NEXT_TOKEN)).isInfinite();
            http.send("POST", "/v3/auth/role/add", "{\"name\":\"r\"}");
            for (String ttl : List.of("1s", "2h")) {
                http.send(
                        "POST",
                        "/auth/v1/tokens",
                        "{\"name\":\"t%s\",\"role\":\"r\",\"ttl\":\"%s\"}".formatted(ttl, ttl));
            }

            await().until(() -> member.fetchMetric("fairlead_api_tokens_expired") == 1);
            assertThat(member.fetchMetric(NEXT_TOKEN) - (double) Instant.now().getEpochSecond())
                    .isBetween(3_600.0, 7_201.0);
        }
    }

    @Test
    void each_alarm_has_its_own_series() throws Exception {
        try (TestMember member = new TestMember()) {
            new HttpTester(member.port())
                    .send("POST", "/v3/maintenance/alarm", "{\"action\":\"ACTIVATE\",\"alarm\":\"CORRUPT\"}");

            assertThat(member.fetchMetric("fairlead_alarm_active{alarm=\"CORRUPT\"}"))
                    .isOne();
            assertThat(member.fetchMetric("fairlead_alarm_active{alarm=\"NOSPACE\"}"))
                    .isZero();
        }
    }
}
