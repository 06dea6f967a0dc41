package io.fairlead.server.adapter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Message;
import io.fairlead.kv.proto.AddRequest;
import io.fairlead.kv.remote.StoreResult;
import io.fairlead.kv.remote.StoreWrite;
import io.fairlead.server.AdapterSupport;
import io.fairlead.server.GrpcTestClient;
import io.fairlead.server.HttpTester;
import io.fairlead.server.TestMember;
import io.fairlead.server.adapter.nacos.proto.Payload;
import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.server.rpc.Rpc;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Calls every gRPC method of the adapters without sufficient credentials. etcd's methods and gRPC's standard services
 * are excluded, as are those of the store: {@code DeniedCallsTest} has them.
 */
class DeniedRpcsTest {
    private static final String NACOS = "Request/request";

    /** This stream needs no credentials: it only delivers pushes for subscriptions that were already authorized. */
    private static final String NACOS_STREAM = "BiRequestStream/requestBiStream";

    private static final List<String> NACOS_TYPES = List.of(
            "Instance",
            "PersistentInstance",
            "BatchInstance",
            "SubscribeService",
            "ServiceQuery",
            "ServiceList",
            "ConfigQuery",
            "ConfigPublish",
            "ConfigRemove",
            "ConfigBatchListen");

    @Test
    void store_update_cannot_change_system_keys_or_grant_unused_leases() throws Exception {
        try (EmbeddedKv kv = EmbeddedKv.start();
                GrpcTestClient calls = new GrpcTestClient(kv.endpoints().get(0).getAuthority())) {
            StoreWrite.Builder system =
                    StoreWrite.newBuilder().setAdd(AddRequest.newBuilder().setKey(TestMember.utf8("@sys/x")));
            StoreWrite.Builder grant = StoreWrite.newBuilder();
            grant.getUpdateBuilder().addGrantsBuilder().setID(-1).setTTL(60);
            StoreWrite.Builder addition = StoreWrite.newBuilder();
            addition.getUpdateBuilder().addAdditions(0);
            Map.of("outside @sys/", system, "a put", grant, "malformed", addition)
                    .forEach((message, write) -> assertThatThrownBy(() -> calls.call(
                                    "fairlead.store.Store/Write", write.build(), StoreResult.getDefaultInstance()))
                            .hasMessageContaining(message));
        }
    }

    private static Payload buildNacosPayload(String type) {
        Payload.Builder payload = Payload.newBuilder();
        payload.getMetadataBuilder().setType(type + "Request");
        payload.getBodyBuilder()
                .setValue(TestMember.utf8(
                        ("{'abilityTable':{},'serviceName':'x','dataId':'x','content':'x','instance':{'ip':'x'},"
                                        + "'instances':[{'ip':'x'}],'configListenContexts':[{'dataId':'x'}]}")
                                .replace('\'', '"')));
        return payload.build();
    }

    @ParameterizedTest
    @CsvSource({"anonymous,user name is empty", "limited,permission denied", "expired,invalid auth token"})
    @Tag("extended")
    void every_adapter_rpc_rejects_unauthorized_callers(String callerKind, String rejection) throws Exception {
        try (EmbeddedKv kv = EmbeddedKv.builder()
                        .options("--auth-token-ttl=" + (callerKind.equals("expired") ? 1 : 300))
                        .start();
                GrpcTestClient calls = new GrpcTestClient(kv.endpoints().get(0).getAuthority())) {
            HttpTester http = AdapterSupport.httpClientFor(kv.members().get(0));
            AdapterSupport.enableAuthentication(http);
            GrpcTestClient user = callerKind.equals("anonymous")
                    ? calls
                    : calls.withToken(
                            callerKind.equals("limited")
                                    ? AdapterSupport.fetchAuthToken(http, "app")
                                    : AdapterSupport.awaitExpiredRootToken(http));
            for (Rpc rpc : kv.members().get(0).server().rpcs().all()) {
                // For a user with limited permissions, xDS filters the resources instead of rejecting the call. See
                // DiscoveryTeamsTest.
                boolean isFiltered = callerKind.equals("limited") && rpc.name().startsWith("envoy.");
                if (!isFiltered
                        && !rpc.name()
                                .matches("(etcdserverpb|v3lockpb|v3electionpb|fairlead|grpc)\\..*|" + NACOS + "|"
                                        + NACOS_STREAM)) {
                    try (TestMember.Stream<Message, Message> stream =
                            user.openBidiStream(rpc.name(), rpc.request(), rpc.response())) {
                        stream.send(rpc.request());
                        assertThat(stream.awaitFirstResponseOrStatus().toString())
                                .as(rpc.name())
                                .contains(rejection);
                    }
                }
            }
            try (var stream =
                    user.openBidiStream(NACOS_STREAM, Payload.getDefaultInstance(), Payload.getDefaultInstance())) {
                stream.send(buildNacosPayload("ConnectionSetup"));
                stream.next();
                for (String type : NACOS_TYPES) {
                    assertThat(user.call(NACOS, buildNacosPayload(type), Payload.getDefaultInstance())
                                    .getBody()
                                    .getValue()
                                    .toStringUtf8())
                            .as(type)
                            .contains(
                                    callerKind.equals("limited") && type.equals("ServiceList")
                                            ? List.of("\"serviceNames\":[]") // Lists are filtered, not rejected.
                                            : List.of("\"errorCode\":403", rejection));
                }
            }
        }
    }
}
