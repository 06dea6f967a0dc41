package io.fairlead.server.adapter.xds;

import static io.fairlead.server.AdapterSupport.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Any;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.RangeRequest;
import io.fairlead.server.AdapterSupport;
import io.fairlead.server.HttpTester;
import io.fairlead.server.TestFlags;
import io.fairlead.server.TestMember;
import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.server.embedded.EmbeddedMember;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.NameResolverRegistry;
import io.grpc.Status;
import io.grpc.xds.XdsNameResolverProvider;
import io.grpc.xds.shaded.io.envoyproxy.envoy.config.core.v3.Node;
import io.grpc.xds.shaded.io.envoyproxy.envoy.config.endpoint.v3.ClusterLoadAssignment;
import io.grpc.xds.shaded.io.envoyproxy.envoy.service.discovery.v3.AggregatedDiscoveryServiceGrpc;
import io.grpc.xds.shaded.io.envoyproxy.envoy.service.discovery.v3.DeltaDiscoveryRequest;
import io.grpc.xds.shaded.io.envoyproxy.envoy.service.discovery.v3.DeltaDiscoveryResponse;
import io.grpc.xds.shaded.io.envoyproxy.envoy.service.discovery.v3.DiscoveryRequest;
import io.grpc.xds.shaded.io.envoyproxy.envoy.service.discovery.v3.Resource;
import io.grpc.xds.shaded.io.envoyproxy.envoy.service.discovery.v3.ResourceError;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the xDS adapter with gRPC's xDS resolver and with Envoy's protobuf messages. */
class XdsAdapterTest {
    private static final String CLUSTERS = "type.googleapis.com/envoy.config.cluster.v3.Cluster";
    private static final String SECRETS = "type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.Secret";
    private static final String ENDPOINTS = "type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment";

    /**
     * The cluster's own members act as the service instances, because each of their responses identifies the member
     * that sent it.
     */
    @Test
    @Tag("extended")
    void grpc_client_balances_by_weight_and_avoids_a_draining_instance() {
        try (EmbeddedKv kv = TestFlags.cluster(3).start()) {
            EmbeddedMember leader = AdapterSupport.awaitLeader(kv);
            List<EmbeddedMember> others =
                    kv.members().stream().filter(member -> member != leader).toList();
            HttpTester http = AdapterSupport.httpClientFor(others.get(0));
            others.forEach(member -> eventually(() -> registerMemberAsInstance(http, member, "UP", 1)));
            XdsNameResolverProvider resolver = XdsNameResolverProvider.createForTest(
                    "fleet",
                    Map.of(
                            "node",
                            Map.of("id", "test"),
                            "xds_servers",
                            List.of(Map.of(
                                    "server_uri",
                                    others.get(0).endpoint().getAuthority(),
                                    "channel_creds",
                                    List.of(Map.of("type", "insecure"))))));
            NameResolverRegistry.getDefaultRegistry().register(resolver);
            ManagedChannel channel = Grpc.newChannelBuilder("fleet:///store", InsecureChannelCredentials.create())
                    .build();
            try {
                eventually(() -> assertThat(sampleRespondingMemberIds(channel)).hasSize(2));
                eventually(() -> registerMemberAsInstance(http, others.get(0), "UP", 9));
                long light = others.get(1).server().replica().memberId();
                // The instance with the lower weight should get about 20 of 200 requests, or 100 if weights were
                // ignored.
                eventually(() -> assertThat(sendRequestsAndStreamMemberIds(channel)
                                .limit(200)
                                .filter(id -> id == light))
                        .hasSizeBetween(5, 45));
                leader.kill();
                eventually(() -> registerMemberAsInstance(http, others.get(0), "DRAINING", 9));
                eventually(() -> assertThat(sampleRespondingMemberIds(channel))
                        .containsExactly(others.get(1).server().replica().memberId()));
            } finally {
                channel.shutdownNow();
                NameResolverRegistry.getDefaultRegistry().deregister(resolver);
            }
        }
    }

    private static void registerMemberAsInstance(HttpTester http, EmbeddedMember member, String status, int weight) {
        AdapterSupport.registerInstance(
                http,
                "store",
                member.name(),
                "'host':'127.0.0.1','port':" + member.endpoint().getPort() + ",'weight':" + weight + ",'status':'"
                        + status + "'");
    }

    private static Set<Long> sampleRespondingMemberIds(ManagedChannel channel) {
        return sendRequestsAndStreamMemberIds(channel).limit(20).collect(Collectors.toSet());
    }

    private static Stream<Long> sendRequestsAndStreamMemberIds(ManagedChannel channel) {
        RangeRequest any = RangeRequest.newBuilder()
                .setKey(TestMember.utf8("x"))
                .setSerializable(true)
                .build();
        return Stream.generate(() -> KVGrpc.newBlockingStub(channel)
                .withDeadlineAfter(60, TimeUnit.SECONDS)
                .range(any)
                .getHeader()
                .getMemberId());
    }

    @Test
    void endpoints_have_zones_weights_and_health_and_an_acknowledgement_is_not_answered() throws Exception {
        try (TestMember member = new TestMember();
                var stream = member.openStream(AggregatedDiscoveryServiceGrpc.getStreamAggregatedResourcesMethod())) {
            HttpTester http = new HttpTester(member.port());
            AdapterSupport.registerInstance(
                    http, "orders", "a", "'host':'192.0.2.1','port':80,'weight':3,'zone':'east'");
            AdapterSupport.registerInstance(http, "orders", "named", "'host':'example.org','port':80");
            DiscoveryRequest request = DiscoveryRequest.newBuilder()
                    .setTypeUrl(ENDPOINTS)
                    .addResourceNames("orders.public.fairlead")
                    .build();
            stream.send(request);
            var first = stream.next();
            assertThat(describeEndpoints(first.getResources(0))).containsExactly("east 192.0.2.1 3 HEALTHY");

            stream.send(request.toBuilder()
                    .setVersionInfo(first.getVersionInfo())
                    .setResponseNonce(first.getNonce())
                    .build());
            AdapterSupport.registerInstance(http, "others", "a", "'host':'192.0.2.9'");
            AdapterSupport.registerInstance(
                    http, "orders", "b", "'host':'192.0.2.2','port':80,'zone':'west','status':'DRAINING'");

            assertThat(describeEndpoints(stream.next().getResources(0)))
                    .containsExactly("east 192.0.2.1 3 HEALTHY", "west 192.0.2.2 1 DRAINING");

            stream.send(request.toBuilder().addResourceNames("unknown").build());
            assertThat(stream.next().getResourcesList()).hasSize(1);

            stream.send(request.toBuilder().addResourceNames("x".repeat(5_000)).build());
            assertThat(stream.awaitStatus().getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
        }
    }

    @Test
    void envoy_gets_one_locality_per_zone_and_grpc_one_per_zone_and_weight() throws Exception {
        try (TestMember member = new TestMember()) {
            HttpTester http = new HttpTester(member.port());
            AdapterSupport.registerInstance(http, "orders", "a", "'host':'192.0.2.1','weight':3,'zone':'east'");
            AdapterSupport.registerInstance(http, "orders", "b", "'host':'192.0.2.2','weight':3,'zone':'east'");
            AdapterSupport.registerInstance(http, "orders", "c", "'host':'192.0.2.3','zone':'east'");
            AdapterSupport.registerInstance(
                    http, "orders", "d", "'host':'192.0.2.4','weight':3,'zone':'east','status':'DOWN'");

            assertThat(fetchLocalities(member, "envoy")).containsExactly("east/ 7");
            assertThat(fetchLocalities(member, "gRPC Go")).containsExactly("east/ 1", "east/weight-3.0 6");
        }
    }

    private static List<String> fetchLocalities(TestMember member, String userAgent) throws Exception {
        try (var stream = member.openStream(AggregatedDiscoveryServiceGrpc.getStreamAggregatedResourcesMethod())) {
            stream.send(DiscoveryRequest.newBuilder()
                    .setNode(Node.newBuilder().setUserAgentName(userAgent))
                    .setTypeUrl(CLUSTERS)
                    .build());
            assertThat(stream.next().getResourcesList()).hasSize(1);
            stream.send(DiscoveryRequest.newBuilder()
                    .setTypeUrl(ENDPOINTS)
                    .addResourceNames("orders")
                    .build());
            return stream.next().getResources(0).unpack(ClusterLoadAssignment.class).getEndpointsList().stream()
                    .map(item -> item.getLocality().getZone() + "/"
                            + item.getLocality().getSubZone() + " "
                            + item.getLoadBalancingWeight().getValue())
                    .toList();
        }
    }

    private static List<String> describeEndpoints(Any resource) throws IOException {
        return resource.unpack(ClusterLoadAssignment.class).getEndpointsList().stream()
                .flatMap(zone -> zone.getLbEndpointsList().stream()
                        .map(item -> zone.getLocality().getZone() + " "
                                + item.getEndpoint()
                                        .getAddress()
                                        .getSocketAddress()
                                        .getAddress() + " "
                                + item.getLoadBalancingWeight().getValue() + " " + item.getHealthStatus()))
                .toList();
    }

    @Test
    void delta_stream_reports_added_and_removed_clusters_and_can_be_resumed() throws Exception {
        var method = AggregatedDiscoveryServiceGrpc.getDeltaAggregatedResourcesMethod();
        try (TestMember member = new TestMember();
                var first = member.openStream(method);
                var second = member.openStream(method)) {
            HttpTester http = new HttpTester(member.port());
            AdapterSupport.registerInstance(http, "stays", "a", "'host':'192.0.2.1'");
            AdapterSupport.registerInstance(http, "goes", "a", "'host':'192.0.2.1'");
            DeltaDiscoveryRequest.Builder all =
                    DeltaDiscoveryRequest.newBuilder().setTypeUrl(CLUSTERS);
            first.send(all.build());
            first.next()
                    .getResourcesList()
                    .forEach(item -> all.putInitialResourceVersions(item.getName(), item.getVersion()));
            AdapterSupport.registerInstance(http, "comes", "a", "'host':'192.0.2.1'");
            assertThat(first.next().getResourcesList())
                    .extracting(Resource::getName)
                    .containsExactly("comes");
            http.send("DELETE", "/registry/v1/services/goes/instances/a");

            second.send(all.build());

            DeltaDiscoveryResponse delta = second.next();
            assertThat(delta.getResourcesList()).extracting(Resource::getName).containsExactly("comes");
            assertThat(delta.getRemovedResourcesList()).containsExactly("goes");

            second.send(DeltaDiscoveryRequest.newBuilder()
                    .setTypeUrl(SECRETS)
                    .addResourceNamesSubscribe("cert")
                    .build());
            DeltaDiscoveryResponse rejection = second.next();
            assertUnimplemented(rejection.getResourceErrorsList());
            second.send(DeltaDiscoveryRequest.newBuilder()
                    .setTypeUrl(SECRETS)
                    .setResponseNonce(rejection.getNonce())
                    .build());
            AdapterSupport.registerInstance(http, "later", "a", "'host':'192.0.2.1'");
            assertThat(second.next().getTypeUrl())
                    .as("an acknowledgement gets no response")
                    .isEqualTo(CLUSTERS);
        }
    }

    @Test
    void request_for_an_unsupported_type_gets_a_resource_error() throws Exception {
        try (TestMember member = new TestMember();
                var stream = member.openStream(AggregatedDiscoveryServiceGrpc.getStreamAggregatedResourcesMethod())) {
            stream.send(DiscoveryRequest.newBuilder()
                    .setTypeUrl(SECRETS)
                    .addResourceNames("cert")
                    .build());
            assertUnimplemented(stream.next().getResourceErrorsList());
        }
    }

    private static void assertUnimplemented(List<ResourceError> errors) {
        assertThat(errors).hasSize(1);
        assertThat(errors.get(0).getResourceName().getName()).isEqualTo("cert");
        assertThat(errors.get(0).getErrorDetail().getCode()).isEqualTo(io.grpc.Status.Code.UNIMPLEMENTED.value());
    }
}
