package io.fairlead.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.PutResponse;
import io.fairlead.server.ClusterMember;
import io.fairlead.server.GrpcTestClient;
import io.fairlead.server.InProcessMember;
import io.fairlead.server.ServerConfig;
import io.fairlead.server.Settings;
import io.fairlead.server.StartException;
import io.fairlead.server.embedded.process.FreePort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests bootstrapping with etcd's v3 discovery protocol. */
class ClusterDiscoveryTest {
    private static InProcessMember service;

    @TempDir
    Path directory;

    @BeforeAll
    static void startDiscoveryService(@TempDir Path data) throws IOException {
        service = new InProcessMember(data);
    }

    @AfterAll
    static void stopDiscoveryService() {
        service.close();
    }

    private static void setClusterSize(String token, String size) {
        try (GrpcTestClient calls = new GrpcTestClient(service.port())) {
            calls.call(
                    "etcdserverpb.KV/Put",
                    PutRequest.newBuilder()
                            .setKey(ByteString.copyFromUtf8("/_etcd/registry/" + token + "/_config/size"))
                            .setValue(ByteString.copyFromUtf8(size))
                            .build(),
                    PutResponse.getDefaultInstance());
        }
    }

    /** Runs discovery for a member and returns its configuration, without starting the member. */
    private ServerConfig runDiscoveryForMember(String token, int member, String... options) {
        return Settings.parse(Stream.concat(
                        Stream.of(
                                "--name=n" + member,
                                "--data-dir=" + directory.resolve("n" + member),
                                "--listen-peer-urls=http://127.0.0." + member + ":2380",
                                "--discovery-token=" + token,
                                "--discovery-endpoints=" + service.url()),
                        Stream.of(options))
                .toArray(String[]::new));
    }

    @Test
    void first_members_to_register_form_the_cluster_and_restart_without_the_service() throws Exception {
        setClusterSize("two", "2");
        String unreachable = "--discovery-endpoints=127.0.0.1:" + FreePort.next();

        CompletableFuture<ServerConfig> first = CompletableFuture.supplyAsync(
                () -> runDiscoveryForMember("two", 1, unreachable + "," + service.url(), "--discovery-user=unused"));
        ServerConfig second = runDiscoveryForMember("two", 2);

        assertThat(second.members()).extracting(ClusterMember::name).containsExactlyInAnyOrder("n1", "n2");
        assertThat(first.get(60, TimeUnit.SECONDS).clusterId()).isEqualTo(second.clusterId());
        assertThatThrownBy(() -> runDiscoveryForMember("two", 3)).hasMessageContaining("cluster is full");

        Files.createFile(directory.resolve("n2/member"));
        assertThat(runDiscoveryForMember("two", 2, unreachable).members()).isEqualTo(second.members());
    }

    @Test
    void used_data_directory_without_the_discovered_members_does_not_bootstrap() throws IOException {
        Files.createFile(Files.createDirectory(directory.resolve("n1")).resolve("member"));

        assertThat(runDiscoveryForMember("unused", 1).joining()).isTrue();
    }

    @Test
    void missing_or_invalid_size_and_contradicting_options_are_rejected() {
        setClusterSize("bad", "0");

        assertThatThrownBy(() -> runDiscoveryForMember("missing", 1))
                .isInstanceOf(StartException.class)
                .hasMessageContaining("size key not found");
        assertThatThrownBy(() -> runDiscoveryForMember("bad", 1)).hasMessageContaining("size key is bad");
        assertThatThrownBy(() -> runDiscoveryForMember("", 1)).hasMessageContaining("both --discovery-token and");
        assertThatThrownBy(() -> runDiscoveryForMember("bad", 1, "--initial-cluster=n1=http://127.0.0.1:2380"))
                .hasMessageContaining("are both set");
        assertThatThrownBy(() -> runDiscoveryForMember("bad", 1, "--initial-cluster-state=existing"))
                .hasMessageContaining("only bootstraps a new cluster");
    }
}
