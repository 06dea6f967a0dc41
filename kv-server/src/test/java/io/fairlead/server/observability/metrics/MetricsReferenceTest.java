package io.fairlead.server.observability.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.etcd.jetcd.api.DeleteRangeRequest;
import io.fairlead.server.HttpTester;
import io.fairlead.server.TestMember;
import io.fairlead.server.embedded.process.FreePort;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Generates the metrics reference from a member's {@code /metrics}, and checks that the manual contains the same page.
 *
 * <p>A member exports every metric from its start, except those of the health checks and of the v2 API, which need a
 * request. So the page does not depend on timing. Further tests check the values of the metrics that have etcd's names.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class MetricsReferenceTest {
    private static final List<TestMember> MEMBERS = new ArrayList<>();
    private static final Path PAGE = Path.of("../docs/reference/metrics.md");
    private static final Path EXPECTED = Path.of("target/metrics.md");
    private static final Pattern DESCRIPTION = Pattern.compile("# HELP (\\S+) (.*)\n# TYPE \\1 (\\w+)\n([^#]*)");
    private static final Pattern LABEL = Pattern.compile("[{,](\\w+)=\"");

    private static final String INTRODUCTION = """
            # Metrics reference

            <!-- Generated from the server's metrics by MetricsReferenceTest. Do not edit this page. -->

            This page lists the Prometheus metrics that each member serves at `/metrics`. For the dashboard and the \
            alerts, see [Monitoring and alerts](../operations/monitoring.md).

            - A histogram is exported as the series `NAME_bucket`, `NAME_count` and `NAME_sum`.
            - `fairlead_backup_*` exists only on members with `--backup-dir`, and `fairlead_certificate_*` only with TLS.
            - `etcd_http_*` exists only with `--enable-v2`. These and `etcd_server_healthcheck*` appear with the \
            first request. Metrics about other members appear when the cluster has any.
            - `etcd_server_proposals_committed_total` and `etcd_server_proposals_applied_total` are gauges in etcd. \
            Queries return the same for both types.
            - `fairlead_registry_held_instances` is meaningful only on the leader. During self-preservation, \
            `fairlead_registry_namespace_held_instances` has the same number for each affected `namespace`.
            - The standard `jvm_*` and `process_*` metrics of the Prometheus Java client are also exported. They \
            cover memory, garbage collection, threads, CPU time and file descriptors, and depend on the JVM and the \
            operating system.
            """;

    private static final String WITHOUT_COUNTERPART = """

            ## etcd's metrics without a counterpart

            etcd's dashboard and alert rules use none of these.

            | Name | Reason |
            |---|---|
            | `go_*`, `etcd_server_go_version`, `promhttp_*` | They describe the Go runtime and its libraries. Use \
            `jvm_*`. |
            | `etcd_mvcc_db_open_read_transactions`, `etcd_debugging_disk_backend_commit_*`, \
            `etcd_debugging_mvcc_db_compaction_*`, `etcd_debugging_mvcc_index_compaction_*` | They describe bbolt and \
            etcd's key index. The store is RocksDB. |
            | `etcd_snap_fsync_duration_seconds`, `etcd_snap_db_fsync_duration_seconds`, \
            `etcd_debugging_snap_save_marshalling_duration_seconds` | There are no `.snap` files. A snapshot is a \
            RocksDB checkpoint. |
            | `etcd_network_snapshot_send_*`, `etcd_network_snapshot_receive_failures`, \
            `etcd_network_snapshot_receive_inflights_total`, `etcd_network_server_stream_failures_total` | A member \
            fetches a snapshot in chunks and resumes after a failure, and a failed stream is counted in \
            `grpc_server_handled_total`. See also `etcd_server_snapshot_apply_in_progress_total`. |
            | `etcd_server_apply_duration_seconds` | Writes are applied in batches. Use \
            `etcd_disk_backend_commit_duration_seconds`. |
            | `etcd_server_heartbeat_send_failures_total` | It counts heartbeats that a slow disk delayed. Here \
            heartbeats do not wait for the disk. Use `fairlead_raft_disk_delay_seconds`. |
            | `etcd_server_learner_promote_failures`, `etcd_server_request_duration_seconds` | Use \
            `grpc_server_handled_total` and `grpc_server_handling_seconds`. |
            | `etcd_server_feature_enabled`, `etcd_grpc_proxy_*`, `etcd_debugging_store_*` | There are no feature \
            gates, no gRPC proxy and no separate v2 store. |
            | Other `etcd_debugging_*` metrics | etcd does not declare them stable. |
            """;

    private enum Section {
        ETCD("Metrics with etcd's names"),
        SERVER("Server metrics"),
        RAFT("Raft metrics");

        private final String title;

        Section(String title) {
            this.title = title;
        }

        static Section of(String metric) {
            if (metric.startsWith("fairlead_raft_")) {
                return RAFT;
            }
            return metric.startsWith("fairlead_") ? SERVER : ETCD;
        }
    }

    @BeforeAll
    static void startCluster(@TempDir Path backups) throws IOException {
        List<String> peers = Stream.generate(() -> "https://127.0.0.1:" + FreePort.next())
                .limit(3)
                .toList();
        for (int i = 0; i < peers.size(); i++) {
            MEMBERS.add(new TestMember(
                    "--name=m" + i,
                    "--listen-peer-urls=" + peers.get(i),
                    "--initial-advertise-peer-urls=" + peers.get(i),
                    "--initial-cluster=m0=%s,m1=%s,m2=%s".formatted(peers.toArray()),
                    "--election-timeout=1000",
                    "--peer-auto-tls",
                    "--enable-v2",
                    "--backup-dir=" + backups.resolve("m" + i)));
        }
        await().until(() -> MEMBERS.stream()
                .allMatch(member -> member.replica().raftStatus().hasLeader()));
    }

    @AfterAll
    static void stopCluster() throws IOException {
        for (TestMember member : MEMBERS) {
            member.close();
        }
    }

    @Test
    @Order(1)
    void store_metrics_count_operations_on_every_member() {
        TestMember member = MEMBERS.get(0);
        member.put("a", 0);
        member.put("a", 0);
        member.put("b", 0);
        member.kvStub()
                .deleteRange(DeleteRangeRequest.newBuilder()
                        .setKey(TestMember.utf8("b"))
                        .build());

        for (TestMember each : MEMBERS) {
            each.readKeysWithPrefix("a");
            assertThat(scrapeMetrics(each))
                    .contains(
                            "\netcd_mvcc_put_total 3.0\n",
                            "\netcd_mvcc_delete_total 1.0\n",
                            "\netcd_debugging_mvcc_keys_total 1.0\n",
                            "\netcd_server_is_learner 0.0\n",
                            "\netcd_cluster_version{cluster_version=\"3.6\"} 1.0\n",
                            "\netcd_server_range_duration_seconds_count{success=\"true\"} 1\n");
        }
        assertThat(member.fetchMetric("grpc_server_handling_seconds_count{grpc_method=\"Put\","
                        + "grpc_service=\"etcdserverpb.KV\",grpc_type=\"unary\"}"))
                .isEqualTo(3);
    }

    @Test
    @Order(3)
    void peer_metrics_show_a_stopped_member_and_writes_without_a_quorum_count_as_failed() throws IOException {
        TestMember leader = await().until(
                        () -> MEMBERS.stream()
                                .filter(member -> member.replica().leaderTerm() != 0)
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
        List<TestMember> followers =
                MEMBERS.stream().filter(member -> member != leader).toList();
        String to = "{To=\"" + hexMemberId(followers.get(0)) + "\"}";
        String link = "{Local=\"" + hexMemberId(leader) + "\",Remote=\"" + hexMemberId(followers.get(0)) + "\"}";
        await().until(() -> leader.fetchMetric("etcd_network_peer_round_trip_time_seconds_count" + to) > 0);
        assertThat(leader.fetchMetric("etcd_network_peer_sent_bytes_total" + to))
                .isPositive();
        assertThat(leader.fetchMetric("etcd_network_peer_received_bytes_total" + to.replace("To", "From")))
                .isPositive();
        assertThat(leader.fetchMetric("etcd_network_active_peers" + link)).isOne();
        double dropped = leader.fetchMetric("etcd_network_peer_sent_failures_total" + to);
        double failed = leader.fetchMetric("etcd_server_proposals_failed_total");

        for (TestMember follower : followers) {
            MEMBERS.remove(follower);
            follower.close();
        }

        assertThatThrownBy(() -> leader.put("c", 0)).isInstanceOf(StatusRuntimeException.class);
        assertThat(leader.fetchMetric("etcd_server_proposals_failed_total")).isGreaterThan(failed);
        assertThat(leader.fetchMetric("etcd_network_active_peers" + link)).isZero();
        assertThat(leader.fetchMetric("etcd_network_disconnected_peers_total" + link))
                .isPositive();
        assertThat(leader.fetchMetric("etcd_network_peer_sent_failures_total" + to))
                .isGreaterThan(dropped);
    }

    private static String hexMemberId(TestMember member) {
        return Long.toHexString(member.replica().memberId());
    }

    private static String scrapeMetrics(TestMember member) {
        return new HttpTester(member.port()).send("GET", "/metrics").body();
    }

    @Test
    @Order(2)
    void metrics_page_lists_every_exported_metric() throws IOException {
        HttpTester http = new HttpTester(MEMBERS.get(0).port());
        List.of("/readyz", "/v2/keys/", "/v2/keys/missing").forEach(path -> http.send("GET", path));
        http.send("PUT", "/registry/v1/services/a/instances/1", "{\"host\":\"127.0.0.1\"}");
        http.send("PUT", "/config/v1/quotas/public", "{\"documents\":100}");
        String expected = renderPage(renderRows(scrapeMetrics(MEMBERS.get(0))));
        Files.writeString(EXPECTED, expected);

        assertThat(PAGE)
                .as("the page is out of date; copy kv-server/%s to docs/reference", EXPECTED)
                .hasContent(expected);
    }

    /** Returns the table row of each metric, sorted by name. */
    private static Map<String, String> renderRows(String scraped) {
        Map<String, String> rows = new TreeMap<>();
        Matcher metric = DESCRIPTION.matcher(scraped);
        while (metric.find()) {
            String name = metric.group(1);
            if (!name.startsWith("jvm_") && !name.startsWith("process_")) {
                String help = metric.group(2).replace("|", "\\|");
                String labels = formatLabelNames(metric.group(4));
                rows.put(name, "| `%s` | %s | %s | %s |".formatted(name, metric.group(3), labels, help));
            }
        }
        assertThat(scraped.lines().filter(line -> line.matches("# TYPE (?!jvm_|process_).*")))
                .as("every metric has a help text")
                .hasSize(rows.size());
        return rows;
    }

    private static String formatLabelNames(String samples) {
        Set<String> names = new TreeSet<>();
        LABEL.matcher(samples).results().forEach(label -> names.add(label.group(1)));
        names.remove("le"); // The bucket boundary of a histogram.
        return names.stream().map(name -> "`" + name + "`").collect(Collectors.joining(", "));
    }

    private static String renderPage(Map<String, String> rows) {
        StringBuilder page = new StringBuilder(INTRODUCTION);
        for (Section section : Section.values()) {
            page.append("\n## ").append(section.title).append("\n\n");
            page.append("| Name | Type | Labels | Description |\n|---|---|---|---|\n");
            rows.forEach((name, row) -> {
                if (Section.of(name) == section) {
                    page.append(row).append('\n');
                }
            });
        }
        return page.append(WITHOUT_COUNTERPART).toString();
    }
}
