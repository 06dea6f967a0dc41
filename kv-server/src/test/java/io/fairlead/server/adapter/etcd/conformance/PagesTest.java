package io.fairlead.server.adapter.etcd.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the HTTP endpoints for version, health and metrics. */
class PagesTest extends ConformanceTest {
    private final Web web;

    PagesTest(Endpoint etcd) {
        super(etcd);
        web = new Web(etcd.address());
    }

    @Test
    void the_version_is_that_of_the_status() throws Exception {
        Web.Answer answer = web.get("/version");

        assertThat(answer.status()).isEqualTo(200);
        assertThat(answer.type()).isEqualTo("application/json");
        assertThat(answer.json().get("etcdserver").getAsString())
                .isEqualTo(etcd.status().getVersion());
        assertThat(answer.json().get("etcdcluster").getAsString()).matches("3\\.\\d+\\.0");
    }

    @Test
    void a_member_that_is_well_says_so() throws Exception {
        Web.Answer answer = web.get("/health");

        assertThat(answer.status()).isEqualTo(200);
        assertThat(answer.json().get("health").getAsString()).isEqualTo("true");
        if (etcd.release().has("3.5.0")) {
            assertThat(answer.body()).isEqualTo("{\"health\":\"true\",\"reason\":\"\"}");
        }
    }

    @Test
    void health_can_only_be_read() throws Exception {
        Web.Answer answer = web.post("/health", "");

        assertThat(answer.status()).isEqualTo(405);
        assertThat(answer.allow()).isEqualTo("GET");
    }

    @Test
    void whether_it_lives_and_is_ready_are_two_questions() throws Exception {
        assumeTrue(etcd.release().has("3.6.0", "3.5.11", "3.4.29"), "older etcd versions lack these endpoints");

        for (String path : List.of("/livez", "/readyz", "/livez/serializable_read", "/readyz/data_corruption")) {
            assertThat(web.get(path).status()).as(path).isEqualTo(200);
            assertThat(web.get(path).body()).as(path).isEqualTo("ok\n");
        }
        assertThat(web.get("/readyz?verbose").body()).contains("[+]serializable_read ok");
    }

    @Test
    void metrics_have_the_names_that_dashboards_know() throws Exception {
        String page = web.get("/metrics").body();

        assertThat(page).containsPattern("\netcd_server_has_leader 1(\\.0)?\n");
        assertThat(page)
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
    void other_pages_are_not_found() throws Exception {
        Web.Answer answer = web.get("/no/such/page");

        assertThat(answer.status()).isEqualTo(404);
        assertThat(answer.body()).isEqualTo("404 page not found\n");
    }

    @Test
    void pages_of_other_sites_may_ask_what_they_may() throws Exception {
        Web.Answer answer = web.options("/v3/kv/range");

        assertThat(answer.status()).isEqualTo(200);
        assertThat(answer.body()).isEmpty();
    }
}
