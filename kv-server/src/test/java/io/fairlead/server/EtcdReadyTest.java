package io.fairlead.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.server.embedded.process.FreePort;
import io.fairlead.server.embedded.process.MemberProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that the readiness line is logged only when the member has a leader. Test harnesses and systemd rely on that
 * behavior of etcd.
 */
@Tag("extended")
class EtcdReadyTest {
    private static final String READY = "ready to serve client requests";

    private final String[] peers = {"http://127.0.0.1:" + FreePort.next(), "http://127.0.0.1:" + FreePort.next()};

    @TempDir
    Path directory;

    private Process startMemberProcess(int member) throws IOException {
        return member(member, Etcd.class).start();
    }

    private ProcessBuilder member(int member, Class<?> program) {
        String clients = "http://127.0.0.1:" + FreePort.next();
        List<String> command = new ArrayList<>(MemberProcess.javaCommandOfThisBuild());
        command.addAll(List.of(
                "-Dlogback.configurationFile="
                        + Path.of("dist/src/dist/conf/logback-example.xml").toAbsolutePath(),
                program.getName(),
                "--name=m" + member,
                "--data-dir=" + directory.resolve("m" + member),
                "--listen-client-urls=" + clients,
                "--advertise-client-urls=" + clients,
                "--listen-peer-urls=" + peers[member],
                "--initial-advertise-peer-urls=" + peers[member],
                "--initial-cluster=m0=" + peers[0] + ",m1=" + peers[1]));
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(logFile(member).toFile());
    }

    private Path logFile(int member) {
        return directory.resolve("log" + member);
    }

    private void awaitLogLine(int member, String line) {
        Awaitility.await(line)
                .atMost(Duration.ofSeconds(60))
                .until(() -> Files.readString(logFile(member)).contains(line));
    }

    @Test
    void member_is_ready_when_it_has_a_leader_and_not_before() throws Exception {
        Process first = startMemberProcess(0);
        Process second = null;
        try {
            awaitLogLine(0, "waiting for peers to bootstrap the group");
            assertThat(logFile(0)).content().doesNotContain(READY);
            second = startMemberProcess(1);
            awaitLogLine(0, "enabled capabilities for version");
            awaitLogLine(1, "enabled capabilities for version");
            assertThat(logFile(0)).content().contains(READY);
        } finally {
            first.destroy();
            if (second != null) {
                second.destroy();
                second.onExit().join();
            }
            first.onExit().join();
        }
    }

    @Test
    void refused_data_directory_ends_the_process_with_the_status_that_systemd_does_not_restart() throws Exception {
        Files.createDirectories(directory.resolve("m0/raft/1"));
        Process process = member(0, Main.class).start();
        try {
            assertThat(process.waitFor()).isEqualTo(2);
            assertThat(logFile(0))
                    .content()
                    .contains("move the whole directory aside")
                    .doesNotContain("\tat ");
        } finally {
            process.destroyForcibly().waitFor();
        }
    }

    @Test
    void member_that_awaits_creation_is_not_logged_as_ready() throws Exception {
        ProcessBuilder builder = member(0, Main.class);
        builder.command()
                .add("--initial-root-password-file=" + Files.writeString(directory.resolve("password"), "secret"));
        builder.environment().put("NOTIFY_SOCKET", directory.resolve("missing").toString());
        Process process = builder.start();
        try {
            awaitLogLine(0, "waiting to create or join the cluster");
            awaitLogLine(0, "systemd"); // The attempt to notify it does not wait for the peer.
            assertThat(logFile(0)).content().doesNotContain(READY);
        } finally {
            process.destroyForcibly().waitFor();
        }
    }
}
