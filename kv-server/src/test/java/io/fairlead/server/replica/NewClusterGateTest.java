package io.fairlead.server.replica;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.kv.FeatureLevel;
import io.fairlead.kv.KvCommand;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.proto.AtomicWriteRequest;
import io.fairlead.kv.proto.LeaseGrantRequest;
import io.fairlead.server.HttpTester;
import io.fairlead.server.Server;
import io.fairlead.server.Settings;
import io.fairlead.server.auth.SaslSecrets;
import io.fairlead.server.embedded.process.FreePort;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests requests that arrive before a new cluster has raised its feature level. */
@Tag("extended")
class NewClusterGateTest {
    @TempDir
    Path directory;

    private final List<Integer> clientPorts = List.of(FreePort.next(), FreePort.next());
    private final List<Integer> peerPorts = List.of(FreePort.next(), FreePort.next());
    private final HttpTester http = new HttpTester(clientPorts.get(0));

    private Server startMember(int member, int electionTimeoutMillis) {
        String cluster = IntStream.range(0, 2)
                .mapToObj(i -> "n" + i + "=http://127.0.0.1:" + peerPorts.get(i))
                .collect(Collectors.joining(","));
        return Server.start(Settings.parse(
                "--name=n" + member,
                "--data-dir=" + directory.resolve("n" + member),
                "--listen-client-urls=http://127.0.0.1:" + clientPorts.get(member),
                "--advertise-client-urls=http://127.0.0.1:" + clientPorts.get(member),
                "--listen-peer-urls=http://127.0.0.1:" + peerPorts.get(member),
                "--initial-advertise-peer-urls=http://127.0.0.1:" + peerPorts.get(member),
                "--initial-cluster=" + cluster,
                "--zookeeper-port=" + FreePort.next(),
                "--bcrypt-cost=4",
                "--heartbeat-interval=100",
                "--election-timeout=" + electionTimeoutMillis));
    }

    private CompletableFuture<HttpTester.HttpResult> postAsync(String path, String body) {
        return CompletableFuture.supplyAsync(() -> http.send("POST", path, body), task -> new Thread(task).start());
    }

    @Test
    void requests_before_the_first_election_get_all_features() {
        // Requests wait for four election timeouts, which leaves the second member time to start and campaign.
        try (Server first = startMember(0, 6000)) {
            var user = postAsync("/v3/auth/user/add", "{\"name\":\"root\",\"password\":\"secret\"}");
            var token = postAsync("/auth/v1/tokens", "{\"name\":\"deploy\",\"role\":\"root\"}");
            try (Server second = startMember(1, 1000)) {
                assertThat(user.join().status()).isEqualTo(200);
                assertThat(token.join().status()).as(token.join().body()).isBetween(200, 201);
                assertThat(SaslSecrets.of(
                                requireNonNull(first.replica().accounts().user("root"))))
                        .isPresent();
                assertThat(second.firstLeader()).succeedsWithin(Duration.ofSeconds(60));
            }
        }
    }

    @Test
    void request_without_a_leader_fails_with_a_no_leader_error() {
        try (Server first = startMember(0, 500)) {
            assertThat(http.send("PUT", "/v1/kv/a", "1").body()).contains("No cluster leader");
            assertThat(first.replica().featureLevel()).isEqualTo(FeatureLevel.INITIAL);
        }
    }

    @Test
    void write_that_needs_a_higher_feature_level_reports_no_leader_before_the_first_election() {
        try (Server first = startMember(0, 500)) {
            assertThat(first.replica()
                            .write(Caller.SERVER, KvCommand.Kind.ATOMIC_WRITE, AtomicWriteRequest.getDefaultInstance()))
                    .failsWithin(Duration.ofSeconds(60))
                    .withThrowableOfType(ExecutionException.class)
                    .havingCause()
                    .isInstanceOfSatisfying(
                            ReplicaException.class,
                            failure -> assertThat(failure.reason()).isEqualTo(ReplicaException.Reason.NO_LEADER));
        }
    }

    @Test
    void writes_and_linearizable_reads_before_the_election_wait_for_the_feature_level() {
        try (Server first = startMember(0, 6000)) {
            Replica replica = first.replica();
            var written =
                    replica.write(Caller.SERVER, KvCommand.Kind.ATOMIC_WRITE, AtomicWriteRequest.getDefaultInstance());
            // A ZooKeeper session starts with a lease grant, and a Nacos registration with a linearizable read.
            var levelAtWrite = replica.write(
                            Caller.SERVER,
                            KvCommand.Kind.LEASE_GRANT,
                            LeaseGrantRequest.newBuilder().setID(1).setTTL(60).build())
                    .thenApply(result -> replica.featureLevel());
            var levelAtRead = replica.read(
                    Caller.SERVER,
                    Need.NOTHING,
                    Replica.Freshness.LINEARIZABLE,
                    Replica.Length.SHORT,
                    KvStore::featureLevel);
            try (Server second = startMember(1, 1000)) {
                assertThat(written.toCompletableFuture().join().isError()).isFalse();
                assertThat(levelAtWrite.toCompletableFuture().join()).isEqualTo(FeatureLevel.SUPPORTED);
                assertThat(levelAtRead.toCompletableFuture().join()).isEqualTo(FeatureLevel.SUPPORTED);
                assertThat(second.firstLeader()).succeedsWithin(Duration.ofSeconds(60));
            }
        }
    }
}
