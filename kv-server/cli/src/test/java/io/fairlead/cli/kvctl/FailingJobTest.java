package io.fairlead.cli.kvctl;

import static io.fairlead.server.AdapterSupport.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.fairlead.server.AdapterSupport;
import io.fairlead.server.AuthFixture;
import io.fairlead.server.CapturedLog;
import io.fairlead.server.HttpTester;
import io.fairlead.server.TestFlags;
import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.server.embedded.EmbeddedMember;
import io.fairlead.server.replica.LeaderJobs;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests what an operator sees while the leader cannot end the leases of a revoked token. */
@Tag("extended")
class FailingJobTest {
    private static final String JOB = "api-token-leases";
    private static final String STALLED = "fairlead_leader_job_stalled_seconds";
    private static final String LAST_SUCCESS = "fairlead_leader_job_last_success_timestamp_seconds";

    @RegisterExtension
    final CapturedLog log = new CapturedLog(LeaderJobs.class.getName(), Level.INFO);

    @Test
    void log_metrics_and_explain_report_the_job_until_it_recovers() {
        try (EmbeddedKv kv = TestFlags.cluster(3, "--election-timeout=3000").start()) {
            EmbeddedMember leader = AdapterSupport.awaitLeader(kv);
            EmbeddedMember follower = AdapterSupport.otherRunningMember(kv, leader);
            HttpTester http = AdapterSupport.httpClientFor(leader);
            AuthFixture auth = AuthFixture.enableAuth(http).addUser("orders");
            String root = auth.createToken("admin", "root");
            String user = auth.createToken("developer", "orders");
            String brief = auth.createToken("brief", "root");
            String lease = http.send("POST", "/v3/lease/grant", "{\"TTL\":600}", AuthFixture.bearerHeader(brief))
                    .json()
                    .get("ID")
                    .asText();

            // This alarm rejects the write that ends the lease.
            auth.sendAsRoot("POST", "/v3/maintenance/alarm", "{\"action\":\"ACTIVATE\",\"alarm\":\"CORRUPT\"}");
            http.send("DELETE", "/auth/v1/tokens/brief", "", AuthFixture.bearerHeader(root));

            eventually(() -> assertThat(lines())
                    .singleElement()
                    .asString()
                    .startsWith("[WARN] leader job keeps failing")
                    .contains("corrupt cluster"));
            eventually(() -> assertThat(explain(follower, root))
                    .containsPattern("The job " + JOB + " has been failing on " + leader.name()
                            + " for \\d+ s: .*corrupt cluster"));
            assertThat(explain(follower, user)).contains(JOB).doesNotContain("corrupt cluster");
            assertThat(metric(leader, STALLED)).isGreaterThanOrEqualTo(5);
            assertThat(metric(follower, STALLED)).isZero();
            double lastSuccess = metric(leader, LAST_SUCCESS);

            auth.sendAsRoot("POST", "/v3/maintenance/alarm", "{\"action\":\"DEACTIVATE\",\"alarm\":\"CORRUPT\"}");

            eventually(() -> assertThat(lines()).endsWith("[INFO] leader job has recovered: job=" + JOB));
            assertThat(auth.sendAsRoot("POST", "/v3/lease/leases", "{}").body()).doesNotContain(lease);
            assertThat(explain(follower, root)).doesNotContain(JOB);
            assertThat(metric(leader, STALLED)).isZero();
            assertThat(metric(leader, LAST_SUCCESS)).isGreaterThan(lastSuccess);
        }
    }

    private List<String> lines() {
        return log.linesWith("job=" + JOB);
    }

    private static String explain(EmbeddedMember member, String token) {
        return CommandRun.runKvctl(
                        Map.of("KVCTL_ENDPOINTS", member.endpoint().toString(), "KVCTL_TOKEN", token), "", "explain")
                .out();
    }

    private static double metric(EmbeddedMember member, String name) {
        String series = name + "{name=\"" + JOB + "\"} ";
        return AdapterSupport.httpClientFor(member)
                .send("GET", "/metrics")
                .body()
                .lines()
                .filter(line -> line.startsWith(series))
                .mapToDouble(line -> Double.parseDouble(line.substring(series.length())))
                .findFirst()
                .orElseThrow();
    }
}
