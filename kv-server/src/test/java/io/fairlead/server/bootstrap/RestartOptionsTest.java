package io.fairlead.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.raft.Survivor;
import io.fairlead.server.Server;
import io.fairlead.server.Settings;
import io.fairlead.server.members.JoinInfo;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests members on Unix sockets that are restarted with different options. */
class RestartOptionsTest {
    @TempDir
    Path directory;

    private String unixSocketUrl(String socket) {
        return "unix://" + directory.resolve(socket);
    }

    private Server startMember(String name, String... options) {
        Stream<String> common = Stream.of(
                "--name=" + name,
                "--data-dir=" + directory.resolve(name),
                "--listen-client-urls=http://127.0.0.1:0," + unixSocketUrl(name + ".clients"),
                "--listen-peer-urls=" + unixSocketUrl(name + "1") + "," + unixSocketUrl(name + "2"));
        return Server.start(
                Settings.parse(Stream.concat(common, Stream.of(options)).toArray(String[]::new)));
    }

    private JoinInfo fetchJoinInfo() throws IOException {
        JoinInfo listed = JoinInfo.fetchFrom(unixSocketUrl("a2"), Optional.empty());
        return new JoinInfo(listed.clusterId(), listed.peerUrls(), Map.of()); // Names are published later.
    }

    private String httpGetOverUnixSocket(String path) throws IOException {
        try (SocketChannel socket = SocketChannel.open(UnixDomainSocketAddress.of(directory.resolve("a.clients")))) {
            Channels.newOutputStream(socket)
                    .write(("GET " + path + " HTTP/1.0\r\n\r\n").getBytes(StandardCharsets.UTF_8));
            return new String(Channels.newInputStream(socket).readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void initial_options_apply_once_and_a_forced_recovery_removes_the_other_members() throws IOException {
        // Member b does not listen on its first URL, so its peer has to try the second.
        String cluster = "--initial-cluster=a=%s,a=%s,b=%s,b=%s"
                .formatted(unixSocketUrl("a1"), unixSocketUrl("a2"), unixSocketUrl("b0"), unixSocketUrl("b2"));
        JoinInfo first;
        try (Server a = startMember("a", cluster, "--initial-cluster-token=first");
                Server b = startMember("b", cluster, "--initial-cluster-token=first")) {
            a.firstLeader().join();
            b.firstLeader().join();
            first = fetchJoinInfo();
            assertThat(first.peerUrls().values())
                    .containsExactlyInAnyOrder(
                            List.of(unixSocketUrl("a1"), unixSocketUrl("a2")),
                            List.of(unixSocketUrl("b0"), unixSocketUrl("b2")));
            assertThat(httpGetOverUnixSocket("//health?serializable=true"))
                    .contains(" 301 ", "location: /health?serializable=true");
            assertThatThrownBy(() -> startMember("c", "--listen-client-urls=" + unixSocketUrl("a1")))
                    .hasMessageContaining("in use");
        }
        try (Server a =
                startMember("a", "--initial-cluster=other", "--initial-cluster-state=old", "--discovery-srv=x")) {
            assertThat(a.firstLeader()).isNotDone();
            assertThat(fetchJoinInfo()).isEqualTo(first);
        }

        ForcedRecovery.removeOtherMembers(directory.resolve("a"));
        JoinInfo forced;
        try (Server a = startMember("a", cluster)) {
            a.firstLeader().join();
            forced = fetchJoinInfo();
        }
        assertThat(forced.clusterId()).isNotEqualTo(first.clusterId());
        assertThat(forced.peerUrls())
                .containsOnlyKeys(first.memberAt(List.of(unixSocketUrl("a1"))).orElseThrow());

        ForcedRecovery.removeOtherMembers(directory.resolve("a"));
        assertThat(Survivor.read(directory.resolve("a")).clusterId()).isEqualTo(forced.clusterId());
    }

    @Test
    void file_is_not_replaced_by_a_socket() throws IOException {
        Files.writeString(directory.resolve("a1"), "kept");

        assertThatThrownBy(() -> startMember("a")).hasMessageContaining("is not a socket");
        assertThat(directory.resolve("a1")).hasContent("kept");
    }
}
