package io.fairlead.server.adapter.etcd.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the HTTP endpoints for version, health and metrics. */
class HttpEndpointsTest extends ConformanceTest {
    private final SimpleHttpClient web;

    HttpEndpointsTest(Endpoint etcd) {
        super(etcd);
        web = new SimpleHttpClient(etcd.address());
    }

    @Test
    void version_endpoint_matches_the_status_response() throws Exception {
        SimpleHttpClient.Response response = web.get("/version");

        assertThat(response.status()).isEqualTo(200);
        assertThat(response.type()).isEqualTo("application/json");
        assertThat(response.json().get("etcdserver").getAsString())
                .isEqualTo(etcd.fetchStatus().getVersion());
        assertThat(response.json().get("etcdcluster").getAsString()).matches("3\\.\\d+\\.0");
    }

    @Test
    void health_endpoint_reports_a_healthy_member() throws Exception {
        SimpleHttpClient.Response response = web.get("/health");

        assertThat(response.status()).isEqualTo(200);
        assertThat(response.json().get("health").getAsString()).isEqualTo("true");
        if (etcd.serverVersion().isAtLeast("3.5.0")) {
            assertThat(response.body()).isEqualTo("{\"health\":\"true\",\"reason\":\"\"}");
        }
    }

    @Test
    void health_endpoint_rejects_post() throws Exception {
        SimpleHttpClient.Response response = web.post("/health", "");

        assertThat(response.status()).isEqualTo(405);
        assertThat(response.allow()).isEqualTo("GET");
    }

    @Test
    void livez_and_readyz_report_ok() throws Exception {
        assumeTrue(
                etcd.serverVersion().isAtLeast("3.6.0", "3.5.11", "3.4.29"),
                "older etcd versions lack these endpoints");

        for (String path : List.of("/livez", "/readyz", "/livez/serializable_read", "/readyz/data_corruption")) {
            assertThat(web.get(path).status()).as(path).isEqualTo(200);
            assertThat(web.get(path).body()).as(path).isEqualTo("ok\n");
        }
        assertThat(web.get("/readyz?verbose").body()).contains("[+]serializable_read ok");
    }

    @Test
    void metrics_include_the_names_that_etcd_dashboards_use() throws Exception {
        String metrics = web.get("/metrics").body();

        assertThat(metrics).containsPattern("\netcd_server_has_leader 1(\\.0)?\n");
        assertThat(metrics)
                .contains(
                        "\netcd_server_leader_changes_seen_total ",
                        "\netcd_server_proposals_committed_total ",
                        "\netcd_server_proposals_pending ",
                        "\netcd_disk_wal_fsync_duration_seconds_bucket{le=",
                        "\netcd_disk_backend_commit_duration_seconds_bucket{le=",
                        "\netcd_mvcc_db_total_size_in_bytes ",
                        "\netcd_network_client_grpc_sent_bytes_total ",
                        "\ngrpc_server_handled_total{grpc_code=",
                        "\nprocess_resident_memory_bytes ");
    }

    @Test
    void unknown_path_returns_404() throws Exception {
        SimpleHttpClient.Response response = web.get("/no/such/page");

        assertThat(response.status()).isEqualTo(404);
        assertThat(response.body()).isEqualTo("404 page not found\n");
    }

    @Test
    void cors_preflight_request_succeeds() throws Exception {
        SimpleHttpClient.Response response = web.sendOptionsRequest("/v3/kv/range");

        assertThat(response.status()).isEqualTo(200);
        assertThat(response.body()).isEmpty();
    }
}
