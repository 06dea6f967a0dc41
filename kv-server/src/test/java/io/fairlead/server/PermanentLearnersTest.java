package io.fairlead.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.etcd.jetcd.Client;
import io.etcd.jetcd.options.GetOption;
import io.fairlead.server.embedded.process.FreePort;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.xds.shaded.io.envoyproxy.envoy.config.endpoint.v3.ClusterLoadAssignment;
import io.grpc.xds.shaded.io.envoyproxy.envoy.service.discovery.v3.AggregatedDiscoveryServiceGrpc;
import io.grpc.xds.shaded.io.envoyproxy.envoy.service.discovery.v3.DiscoveryRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

/** Tests that permanent learners serve all client protocols, and that the voters do not depend on them. */
@Tag("extended")
class PermanentLearnersTest {
    private static final String INSTANCE = "/registry/v1/services/orders/instances/a";
    private static final String DOCUMENT = "/config/v1/documents/orders.txt";

    @TempDir
    Path directory;

    @Test
    void two_learners_serve_reads_and_forward_writes_but_do_not_probe_or_count_for_the_quorum() throws Exception {
        try (ProcessCluster cluster = new ProcessCluster(directory, 3);
                ServerSocket backend = new ServerSocket(0, 1000, InetAddress.getLoopbackAddress())) {
            cluster.setOptions("--max-learners=2", "--registry-check-allow=127.0.0.0/8");
            cluster.start(0, 0);
            cluster.awaitServing(0);
            HttpTester voter = new HttpTester(cluster.clientPort(0));
            addLearner(voter, cluster.peerUrl(1));
            cluster.startJoiningMember(1, 0, 1);
            cluster.awaitServing(1);
            int dnsPort = FreePort.next();
            cluster.setOptions("--max-learners=2", "--registry-check-allow=127.0.0.0/8", "--dns-port=" + dnsPort);
            addLearner(voter, cluster.peerUrl(2));
            cluster.startJoiningMember(2, 0, 1, 2);
            cluster.awaitServing(2);
            HttpTester writer = new HttpTester(cluster.clientPort(1));
            HttpTester reader = new HttpTester(cluster.clientPort(2));
            await().until(() -> writer.send("GET", INSTANCE).status() == 404
                    && reader.send("GET", INSTANCE).status() == 404);

            try (HttpTester.EventStream events = reader.openEventStream("/registry/v1/events?service=orders&from=1")) {
                String instance = "{\"host\":\"127.0.0.1\",\"ttlSeconds\":600,\"check\":{\"kind\":\"tcp\"},\"port\":"
                        + backend.getLocalPort() + "}";
                assertThat(writer.send("PUT", INSTANCE, instance).status()).isEqualTo(200);
                assertThat(events.next().json().path("kind").asText()).isEqualTo("registered");
            }
            assertThat(reader.send("POST", INSTANCE + "/heartbeat").status()).isEqualTo(204);
            assertThat(writer.send("PUT", DOCUMENT, "first").status()).isBetween(200, 201);
            assertThat(reader.send("GET", DOCUMENT).body()).contains("first");
            assertThat(reader.send("GET", "/readyz?exclude=non_learner").status())
                    .isEqualTo(200);
            await().until(() -> queryDns(dnsPort).contains("127.0.0.1"));
            assertThat(countXdsEndpoints(cluster.clientPort(2))).isEqualTo(1);
            await().until(() -> countProbers(cluster) > 0);
            assertThat(countProbers(cluster)).isEqualTo(1);

            cluster.kill(1);
            cluster.kill(2);
            assertThat(voter.send("DELETE", INSTANCE).status()).isEqualTo(204);
        }
    }

    private static void addLearner(HttpTester voter, String peerUrl) {
        String request = "{\"isLearner\":true,\"peerURLs\":[\"" + peerUrl + "\"]}";
        assertThat(voter.send("POST", "/v3/cluster/member/add", request).status())
                .isEqualTo(200);
    }

    private static String queryDns(int port) throws IOException {
        SimpleResolver resolver = new SimpleResolver(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        var question = org.xbill.DNS.Record.newRecord(Name.fromString("orders.public.fairlead."), Type.A, DClass.IN);
        return resolver.send(Message.newQuery(question)).sectionToString(Section.ANSWER);
    }

    private static int countXdsEndpoints(int port) throws Exception {
        ManagedChannel channel = ManagedChannelBuilder.forAddress("127.0.0.1", port)
                .usePlaintext()
                .build();
        try {
            var call = ClientCalls.blockingBidiStreamingCall(
                    channel, AggregatedDiscoveryServiceGrpc.getStreamAggregatedResourcesMethod(), CallOptions.DEFAULT);
            call.write(DiscoveryRequest.newBuilder()
                    .setTypeUrl("type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment")
                    .addResourceNames("orders.public.fairlead")
                    .build());
            return call.read(60, TimeUnit.SECONDS)
                    .getResources(0)
                    .unpack(ClusterLoadAssignment.class)
                    .getEndpointsCount();
        } finally {
            channel.shutdownNow();
        }
    }

    private static long countProbers(ProcessCluster cluster) throws Exception {
        try (Client client = cluster.newClient(0)) {
            return client.getKVClient()
                    .get(
                            ProcessCluster.bytes("@sys/registry/probers/"),
                            GetOption.builder().isPrefix(true).build())
                    .get()
                    .getCount();
        }
    }
}
