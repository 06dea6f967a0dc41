package io.fairlead.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.fairlead.kv.maintenance.DurableFiles;
import io.fairlead.kv.proto.Member;
import io.fairlead.server.HttpTester;
import io.fairlead.server.Server;
import io.fairlead.server.Settings;
import io.fairlead.server.TestFlags;
import io.fairlead.server.embedded.process.FreePort;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests members that are configured as the Helm chart does it. */
class ClusterScalerTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    Path directory;

    private final List<Integer> ports =
            Stream.generate(FreePort::next).limit(10).toList();
    private final Map<Integer, Server> running = new HashMap<>();

    @AfterEach
    void stopAll() {
        running.values().forEach(Server::kill);
    }

    private void setSize(String size) throws IOException {
        DurableFiles.write(directory.resolve("size"), size);
    }

    private String url(int port) {
        return "http://127.0.0.1:" + ports.get(port);
    }

    private void start(int... members) throws IOException {
        DurableFiles.write(directory.resolve("password"), "secret");
        for (int member : members) {
            running.put(
                    member,
                    Server.start(Settings.parse(
                            TestFlags.STABLE_LEADER,
                            "--name=n" + member,
                            "--data-dir=" + directory.resolve("n" + member),
                            "--listen-client-urls=" + url(member),
                            "--listen-peer-urls=" + url(5 + member),
                            "--initial-cluster="
                                    + IntStream.range(0, 5)
                                            .mapToObj(i -> "n" + i + "=" + url(5 + i))
                                            .collect(Collectors.joining(",")),
                            "--cluster-size-file=" + directory.resolve("size"),
                            "--initial-root-password-file=" + directory.resolve("password"),
                            "--config-max-staleness=1h")));
        }
    }

    private void stop(int... members) {
        IntStream.of(members)
                .forEach(
                        member -> Objects.requireNonNull(running.remove(member)).close());
    }

    private int status(int member, String path) {
        return new HttpTester(ports.get(member)).send("GET", path).status();
    }

    private List<Long> ids(Server server) {
        return server.replica().members(Caller.SERVER, Replica.Freshness.LOCAL).toCompletableFuture().join().stream()
                .map(Member::getID)
                .toList();
    }

    private List<Long> awaitMembers(int count) {
        Server first = Objects.requireNonNull(running.get(0));
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(() -> running.forEach((member, server) -> {
                    assertThat(status(member, "/readyz")).isEqualTo(200);
                    assertThat(ids(server)).hasSize(count).isEqualTo(ids(first));
                }));
        return ids(first);
    }

    @Test
    @Tag("extended")
    void membership_follows_the_size_and_nothing_else() throws IOException {
        setSize("\uFEFF1\r\n");
        start(0);
        List<Long> one = awaitMembers(1);
        stop(0);
        setSize("3");
        start(1, 2);
        assertThat(status(1, "/readyz?stale")).as("no second cluster").isEqualTo(503);
        start(0);
        List<Long> three = awaitMembers(3);
        assertThat(three).containsAll(one);
        setSize("5");
        start(3, 4);
        awaitMembers(5);

        setSize("3");
        stop(3, 4);
        assertThat(awaitMembers(3)).isEqualTo(three);

        stop(2);
        DurableFiles.deleteTree(directory.resolve("n2"));
        setSize("5");
        start(3, 4, 2);
        List<Long> five = awaitMembers(5);
        assertThat(five).containsAll(three);
        assertThat(directory).isDirectoryContaining("glob:**/n3.removed-*");

        stop(1, 2, 3, 4);
        setSize("1");
        await().atMost(TIMEOUT).until(() -> status(0, "/readyz") == 503 && status(0, "/readyz?stale") == 200);
        stop(0);
        start(0);
        await().atMost(TIMEOUT).until(() -> status(0, "/readyz?stale") == 200);
        setSize("5");
        start(1, 2);
        assertThat(awaitMembers(5)).isEqualTo(five);
    }

    @Test
    void invalid_size_and_member_beyond_the_size_are_rejected() throws IOException {
        assertThatThrownBy(() -> start(0)).hasMessageContaining("--cluster-size-file cannot be read");
        for (String size : List.of("", "0", "6", "three")) {
            setSize(size);
            assertThatThrownBy(() -> start(0)).hasMessageContaining("a number from 1 to 5");
        }
        setSize("3");
        assertThatThrownBy(() -> start(3)).hasMessageContaining("'n3' is not among the first 3");
    }
}
