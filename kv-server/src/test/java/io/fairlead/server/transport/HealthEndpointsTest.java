package io.fairlead.server.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.server.AdapterSupport;
import io.fairlead.server.FreePort;
import io.fairlead.server.OneMember;
import io.fairlead.server.common.HealthProbe;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the health endpoints of a healthy member and of a member without a quorum. */
class HealthEndpointsTest {
    private static OneMember member;
    private static OneMember alone;
    private static ServerSocket silent;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        member = new OneMember(directory.resolve("well"));
        silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        alone = new OneMember(
                directory.resolve("alone"),
                "--name=a",
                "--initial-cluster=a=PEER,b=http://127.0.0.1:" + silent.getLocalPort());
        AdapterSupport.awaitReady(member.port());
        AdapterSupport.eventually(() -> assertAnswers(alone, "/readyz/indexes_loaded", 200, "ok\n"));
    }

    @AfterAll
    static void stop() throws IOException {
        member.close();
        alone.close();
        silent.close();
    }

    private static void assertAnswers(OneMember asked, String path, int status, String body) throws Exception {
        HttpResponse<String> response = asked.get(path);
        assertThat(response.body()).as(path).isEqualTo(body);
        assertThat(response.statusCode()).as(path).isEqualTo(status);
    }

    @Test
    void a_member_that_is_well_says_so() throws Exception {
        assertAnswers(member, "/livez", 200, "ok\n");
        assertAnswers(member, "/livez?verbose", 200, "[+]serializable_read ok\nok\n");
        assertAnswers(member, "/readyz", 200, "ok\n");
        assertAnswers(
                member,
                "/readyz?verbose&exclude=linearizable_read&exclude=unheard_of",
                200,
                "[+]data_corruption ok\n[+]serializable_read ok\n[+]non_learner ok\n[+]indexes_loaded ok\nok\n");
        assertAnswers(member, "/readyz/non_learner", 200, "ok\n");
        assertAnswers(member, "/readyz/unheard_of", 404, "404 page not found\n");
        assertAnswers(member, "/health", 200, "{\"health\":\"true\",\"reason\":\"\"}");
    }

    @Test
    void a_member_without_a_quorum_is_live_and_not_ready() throws Exception {
        assertAnswers(alone, "/livez", 200, "ok\n");
        assertAnswers(alone, "/health?serializable=true", 200, "{\"health\":\"true\",\"reason\":\"\"}");
        assertAnswers(alone, "/readyz/serializable_read", 200, "ok\n");
        assertAnswers(alone, "/readyz?exclude=linearizable_read", 200, "ok\n");
        assertAnswers(alone, "/health", 503, "{\"health\":\"false\",\"reason\":\"RAFT NO LEADER\"}");
        assertThat(alone.get("/readyz").statusCode()).isEqualTo(503);
        assertThat(alone.get("/readyz").body()).contains("[+]serializable_read ok\n[-]linearizable_read failed: ");
    }

    @Test
    void versions_are_numbers_before_there_is_a_leader() throws Exception {
        assertThat(alone.get("/version").body())
                .matches("\\{\"etcdserver\":\"\\d+\\.\\d+\\.\\d+\",\"etcdcluster\":\"\\d+\\.\\d+\\.\\d+\",.*}");
    }

    @Test
    void debug_vars_reports_the_raft_status_without_the_command_line() throws Exception {
        assertThat(alone.get("/debug/vars").body())
                .startsWith("{\"file_descriptor_limit\":")
                .contains("\"raft.status\":{\"id\":\"", "\"lead\":\"0\",\"raftState\":\"StateFollower\"")
                .doesNotContain("cmdline");
    }

    @Test
    void other_methods_are_told_what_is_allowed() throws Exception {
        HttpResponse<String> response = member.post("/health", "");

        assertThat(response.statusCode()).isEqualTo(405);
        assertThat(response.headers().firstValue("allow")).hasValue("GET");
    }

    @Test
    void a_container_without_a_shell_asks_with_a_program_of_ours() throws Exception {
        // Retry, because the probe's own timeout can expire on an overloaded machine.
        AdapterSupport.eventually(
                () -> assertThat(exitCodeOfProbe(member.url() + "/readyz")).isZero());
        AdapterSupport.eventually(
                () -> assertThat(exitCodeOfProbe(alone.url() + "/livez")).isZero());
        assertThat(exitCodeOfProbe(alone.url() + "/readyz")).isOne();
        assertThat(exitCodeOfProbe("http://127.0.0.1:" + FreePort.next() + "/livez"))
                .as("no server listens on the port")
                .isOne();
    }

    private static int exitCodeOfProbe(String page) throws IOException, InterruptedException {
        return new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        HealthProbe.class.getName(),
                        page)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start()
                .waitFor();
    }
}
