package io.fairlead.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fairlead.server.HttpTester;
import io.fairlead.server.Server;
import io.fairlead.server.Settings;
import io.fairlead.server.TestFlags;
import io.fairlead.server.embedded.process.FreePort;
import io.fairlead.server.members.JoinInfo;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests members that restart at each other's peer addresses. */
@Tag("extended")
class ExchangedAddressesTest {
    @TempDir
    Path directory;

    private final List<Integer> ports = Stream.generate(FreePort::next).limit(6).toList();
    private final List<Server> running = new ArrayList<>();

    @AfterEach
    void stopAll() {
        running.forEach(Server::close);
        running.clear();
    }

    private String peerUrl(int position) {
        return "http://127.0.0.1:" + ports.get(3 + position % 3);
    }

    private void startAll(int shift) {
        String cluster = IntStream.range(0, 3)
                .mapToObj(i -> "n" + i + "=" + peerUrl(i + shift))
                .collect(Collectors.joining(","));
        for (int i = 0; i < 3; i++) {
            running.add(Server.start(Settings.parse(
                    TestFlags.STABLE_LEADER,
                    "--name=n" + i,
                    "--data-dir=" + directory.resolve("n" + i),
                    "--listen-client-urls=http://127.0.0.1:" + ports.get(i),
                    "--listen-peer-urls=" + peerUrl(i + shift),
                    "--initial-cluster=" + cluster)));
        }
        running.forEach(server -> server.firstLeader().join());
    }

    private Map<Long, List<String>> recordedUrls() throws IOException {
        return JoinInfo.fetchFrom(peerUrl(0), Optional.empty()).peerUrls();
    }

    private HttpTester.HttpResult update(long member, String url) {
        String body = "{\"ID\":\"" + Long.toUnsignedString(member) + "\",\"peerURLs\":[\"" + url + "\"]}";
        return new HttpTester(ports.get(0)).send("POST", "/v3/cluster/member/update", body);
    }

    @Test
    void membership_follows_the_exchange_and_real_duplicates_are_rejected() {
        startAll(0);
        List<Long> ids =
                running.stream().map(server -> server.replica().memberId()).toList();
        // A member that has moved recognizes its directory by the stored names.
        await().atMost(Duration.ofSeconds(60)).untilAsserted(() -> {
            for (int i = 0; i < 3; i++) {
                assertThat(Files.readString(directory.resolve("n" + i).resolve("cluster")))
                        .contains("n0", "n1", "n2");
            }
        });
        stopAll();

        startAll(1);

        await().atMost(Duration.ofSeconds(60))
                .untilAsserted(() -> assertThat(recordedUrls())
                        .isEqualTo(Map.of(
                                ids.get(0), List.of(peerUrl(1)),
                                ids.get(1), List.of(peerUrl(2)),
                                ids.get(2), List.of(peerUrl(0)))));
        assertThat(update(ids.get(0), peerUrl(1)).status()).isEqualTo(200);
        assertThat(update(ids.get(0), peerUrl(2)).body()).contains("Peer URLs already exists");
    }
}
