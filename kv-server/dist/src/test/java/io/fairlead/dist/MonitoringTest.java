package io.fairlead.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.fairlead.server.HttpTester;
import io.fairlead.server.TestMember;
import io.fairlead.server.embedded.process.FreePort;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the Grafana dashboard and Prometheus alerts in the distribution. */
@Tag("extended")
class MonitoringTest {
    private static final Path MONITORING = Path.of("src/dist/monitoring");
    private static final Path CASES = Path.of("src/test/resources/monitoring/alerts-test.yml");
    private static final Pattern METRIC = Pattern.compile("\\b(?:etcd|fairlead|grpc|process|jvm)_[a-z_]+\\b");
    private static final Pattern LABEL = Pattern.compile("grpc_(method|code|type|service)");

    @TempDir
    private Path directory;

    @Test
    void dashboard_and_alerts_use_only_exported_metrics() throws IOException {
        String dashboard = Files.readString(MONITORING.resolve("grafana.json"));
        assertThat(new ObjectMapper().readTree(dashboard).get("panels")).hasSizeGreaterThan(10);
        Set<String> expected = new TreeSet<>();
        Matcher metrics = METRIC.matcher(dashboard + Files.readString(MONITORING.resolve("alerts.yml")));
        while (metrics.find()) {
            if (!LABEL.matcher(metrics.group()).matches()) {
                expected.add(metrics.group());
            }
        }
        try (TestMember member = new TestMember(
                "--backup-dir=" + directory,
                "--auto-tls",
                "--listen-metrics-urls=https://127.0.0.1:" + FreePort.next())) {
            HttpTester http = new HttpTester(member.port());
            http.send("POST", "/v3/kv/put", "{\"key\":\"YQ==\"}");
            http.send("PUT", "/registry/v1/services/a/instances/1", "{\"host\":\"127.0.0.1\"}");
            http.send("PUT", "/config/v1/quotas/public", "{\"documents\":100}");
            String exported = http.send("GET", "/metrics").body();
            assertThat(expected)
                    .hasSizeGreaterThan(20)
                    .allSatisfy(name -> assertThat(exported).containsPattern("(?m)^" + name + "[ {]"));
        }
    }

    @Test
    void alert_rules_pass_their_promtool_tests() throws Exception {
        assumeTrue(
                Files.isExecutable(Path.of("/usr/bin/promtool")), "there is no promtool: apt-get install prometheus");
        Files.copy(MONITORING.resolve("alerts.yml"), directory.resolve("alerts.yml"));
        Files.copy(CASES, directory.resolve("alerts-test.yml"));

        Process promtool = new ProcessBuilder("/usr/bin/promtool", "test", "rules", "alerts-test.yml")
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(promtool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(promtool.waitFor()).as(output).isZero();
    }
}
