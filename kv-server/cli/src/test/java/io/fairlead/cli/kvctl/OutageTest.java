package io.fairlead.cli.kvctl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fairlead.kv.proto.AuthenticateRequest;
import io.fairlead.server.TestFlags;
import io.fairlead.server.auth.DiagnosticLogin;
import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.server.embedded.EmbeddedMember;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Tests kvctl with all endpoints and a password, as in a generated kvctl.env, while members are cut off. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class OutageTest {
    private static final String ROOT = " --user=root:secret";

    private EmbeddedKv kv;
    private EmbeddedMember first;
    private Path directory;

    @BeforeAll
    void start(@TempDir Path temporary) throws IOException {
        directory = temporary;
        Path password = Files.writeString(directory.resolve("password"), "secret");
        kv = TestFlags.cluster(3, "--initial-root-password-file=" + password)
                .directory(directory)
                .start();
        first = kv.members().get(0);
    }

    @AfterEach
    void heal() {
        kv.heal();
    }

    @AfterAll
    void stop() {
        kv.close();
    }

    @Test
    void commands_pass_a_member_that_is_cut_off() {
        cutOffFirst();
        await().atMost(Duration.ofMinutes(1)).until(() -> kv.leader().isPresent());

        succeed("login" + ROOT);
        for (String credentials : new String[] {ROOT, ""}) {
            succeed("put greeting hello" + credentials);
            assertThat(succeed("get greeting" + credentials)).contains("hello");
            assertThat(succeed("history greeting" + credentials)).contains("hello");
            succeed("service list" + credentials);
        }
        succeed("logout");
        assertThat(kvctl("explain" + ROOT).out())
                .contains(first.name() + " has no leader, but other members do")
                .doesNotContain("force-new-cluster");
        assertThat(succeed("endpoint status --cluster" + ROOT)).hasLineCount(3);

        Path backup = directory.resolve("backup.db");
        succeed("snapshot save " + backup + ROOT);
        assertThat(backup).content(StandardCharsets.ISO_8859_1).contains("greeting");
    }

    @Test
    @Tag("extended")
    void password_gives_a_diagnosis_but_no_data_without_a_quorum() throws Exception {
        cutOffFirst();
        kv.members().subList(1, 3).forEach(EmbeddedMember::kill);

        assertThat(kvctl("explain" + ROOT).out())
                .contains(kv.members().get(1).name() + " is unreachable", "1 of 3 voting members");
        CommandRun top = kvctl("top" + ROOT);
        assertThat(top.exitCode()).isZero();
        assertThat(top.out()).contains("follower", "DOWN");
        assertThat(top.err()).contains(kv.members().get(0).name() + " has no leader");
        assertThat(kvctl("endpoint status --cluster" + ROOT).out())
                .hasLineCount(1)
                .contains("no leader");
        assertThat(kvctl("explain --user=root:wrong").err()).contains("authentication failed");
        assertThat(kvctl("explain --user=nobody:secret").err()).contains("authentication failed");
        assertThat(kvctl("explain").err()).contains("user name is empty");

        assertThat(statusWithDiagnosticLogin("maintenance/status", "{}")).isEqualTo(200);
        assertThat(statusWithDiagnosticLogin("kv/range", "{\"key\":\"YQ==\",\"serializable\":true}"))
                .isEqualTo(401);
    }

    @Test
    @Order(Integer.MAX_VALUE) // The repair can outlast the test.
    @Tag("extended")
    void member_from_a_disk_snapshot_repairs_itself() throws Exception {
        Path data = directory.resolve(first.name());
        Path snapshot = directory.resolve("snapshot");
        String atFirst = " --endpoints=" + first.endpoint() + ROOT;
        first.stop();
        assertThat(CommandRun.runProgram(Map.of(), "", List.of("cp", "-a", data.toString(), snapshot.toString()))
                        .err())
                .isEmpty();
        first.start();
        succeed("put later value" + atFirst);
        first.stop();
        Files.move(data, directory.resolve("lost"));
        Files.move(snapshot, data);

        first.start();

        await().atMost(Duration.ofMinutes(1))
                .until(() -> kvctl("get later" + atFirst).out().contains("value"));
    }

    private int statusWithDiagnosticLogin(String path, String body) throws Exception {
        String login = DiagnosticLogin.encode(AuthenticateRequest.newBuilder()
                .setName("root")
                .setPassword("secret")
                .build());
        HttpRequest request = HttpRequest.newBuilder(URI.create(first.endpoint() + "/v3/" + path))
                .version(HttpClient.Version.HTTP_1_1)
                .header("authorization", login)
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }

    private void cutOffFirst() {
        succeed("get greeting --endpoints=" + first.endpoint() + ROOT); // It has the users now.
        kv.partition(first);
        await().atMost(Duration.ofMinutes(1))
                .until(() -> !first.server().replica().raftStatus().hasLeader());
    }

    private CommandRun kvctl(String words) {
        String endpoints = kv.endpoints().stream().map(URI::toString).collect(Collectors.joining(","));
        return CommandRun.runKvctl(
                Map.of("KVCTL_ENDPOINTS", endpoints, "HOME", directory.toString()), "", words.split(" ", -1));
    }

    private String succeed(String words) {
        CommandRun run = kvctl(words);
        assertThat(run.exitCode()).as(words + ": " + run.err()).isZero();
        return run.out();
    }
}
