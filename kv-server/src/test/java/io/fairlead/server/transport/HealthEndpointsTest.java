package io.fairlead.server.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.server.AdapterSupport;
import io.fairlead.server.InProcessMember;
import io.fairlead.server.common.HealthProbe;
import io.fairlead.server.embedded.process.FreePort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the health endpoints of a healthy member and of a member without a quorum. */
class HealthEndpointsTest {
    private static InProcessMember member;
    private static InProcessMember withoutQuorum;
    private static ServerSocket unresponsivePeer;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        member = new InProcessMember(directory.resolve("well"));
        unresponsivePeer = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        withoutQuorum = new InProcessMember(
                directory.resolve("alone"),
                "--name=a",
                "--initial-cluster=a=PEER,b=http://127.0.0.1:" + unresponsivePeer.getLocalPort());
        AdapterSupport.awaitReady(member.port());
        AdapterSupport.eventually(() -> assertResponse(withoutQuorum, "/readyz/indexes_loaded", 200, "ok\n"));
    }

    @AfterAll
    static void stop() throws IOException {
        member.close();
        withoutQuorum.close();
        unresponsivePeer.close();
    }

    private static void assertResponse(InProcessMember target, String path, int status, String body) throws Exception {
        HttpResponse<String> response = target.get(path);
        assertThat(response.body()).as(path).isEqualTo(body);
        assertThat(response.statusCode()).as(path).isEqualTo(status);
    }

    @Test
    void healthy_member_passes_all_health_checks() throws Exception {
        assertResponse(member, "/livez", 200, "ok\n");
        assertResponse(member, "/livez?verbose", 200, "[+]serializable_read ok\nok\n");
        assertResponse(member, "/readyz", 200, "ok\n");
        assertResponse(
                member,
                "/readyz?verbose&exclude=linearizable_read&exclude=unheard_of",
                200,
                "[+]data_corruption ok\n[+]serializable_read ok\n[+]non_learner ok\n[+]indexes_loaded ok\nok\n");
        assertResponse(member, "/readyz/non_learner", 200, "ok\n");
        assertResponse(member, "/readyz/unheard_of", 404, "404 page not found\n");
        assertResponse(member, "/health", 200, "{\"health\":\"true\",\"reason\":\"\"}");
    }

    @Test
    void member_without_a_quorum_is_live_and_not_ready() throws Exception {
        assertResponse(withoutQuorum, "/livez", 200, "ok\n");
        assertResponse(withoutQuorum, "/health?serializable=true", 200, "{\"health\":\"true\",\"reason\":\"\"}");
        assertResponse(withoutQuorum, "/readyz/serializable_read", 200, "ok\n");
        assertResponse(withoutQuorum, "/readyz?exclude=linearizable_read", 200, "ok\n");
        assertResponse(withoutQuorum, "/health", 503, "{\"health\":\"false\",\"reason\":\"RAFT NO LEADER\"}");
        assertThat(withoutQuorum.get("/readyz").statusCode()).isEqualTo(503);
        assertThat(withoutQuorum.get("/readyz").body())
                .contains("[+]serializable_read ok\n[-]linearizable_read failed: ");
    }

    @Test
    void version_endpoint_reports_numeric_versions_without_a_leader() throws Exception {
        assertThat(withoutQuorum.get("/version").body())
                .matches("\\{\"etcdserver\":\"\\d+\\.\\d+\\.\\d+\",\"etcdcluster\":\"\\d+\\.\\d+\\.\\d+\",.*}");
    }

    @Test
    void debug_vars_reports_the_raft_status_without_the_command_line() throws Exception {
        assertThat(withoutQuorum.get("/debug/vars").body())
                .startsWith("{\"file_descriptor_limit\":")
                .contains("\"raft.status\":{\"id\":\"", "\"lead\":\"0\",\"raftState\":\"StateFollower\"")
                .doesNotContain("cmdline");
    }

    @Test
    void post_to_health_returns_405_with_an_allow_header() throws Exception {
        HttpResponse<String> response = member.post("/health", "");

        assertThat(response.statusCode()).isEqualTo(405);
        assertThat(response.headers().firstValue("allow")).hasValue("GET");
    }

    @Test
    @Tag("extended")
    void health_probe_exit_code_reflects_the_endpoint_status() throws Exception {
        // Retry, because the probe's own timeout can expire on an overloaded machine.
        AdapterSupport.eventually(
                () -> assertThat(exitCodeOfProbe(member.url() + "/readyz")).isZero());
        AdapterSupport.eventually(() ->
                assertThat(exitCodeOfProbe(withoutQuorum.url() + "/livez")).isZero());
        assertThat(exitCodeOfProbe(withoutQuorum.url() + "/readyz")).isOne();
        assertThat(exitCodeOfProbe("http://127.0.0.1:" + FreePort.next() + "/livez"))
                .as("no server listens on the port")
                .isOne();
    }

    private static int exitCodeOfProbe(String url) throws IOException, InterruptedException {
        return new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        HealthProbe.class.getName(),
                        url)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start()
                .waitFor();
    }
}
