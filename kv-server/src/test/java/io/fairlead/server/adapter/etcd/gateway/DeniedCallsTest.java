package io.fairlead.server.adapter.etcd.gateway;

import static io.fairlead.server.TestMember.utf8;
import static java.util.Map.entry;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.fairlead.kv.proto.AddRequest;
import io.fairlead.kv.proto.AlarmRequest;
import io.fairlead.kv.proto.AuthEnableRequest;
import io.fairlead.kv.proto.AuthEnableResponse;
import io.fairlead.kv.proto.AuthUserAddRequest;
import io.fairlead.kv.proto.AuthUserAddResponse;
import io.fairlead.kv.proto.AuthUserGrantRoleRequest;
import io.fairlead.kv.proto.AuthUserGrantRoleResponse;
import io.fairlead.kv.proto.AuthenticateRequest;
import io.fairlead.kv.proto.AuthenticateResponse;
import io.fairlead.kv.proto.LeaderKey;
import io.fairlead.kv.proto.LeaderRequest;
import io.fairlead.kv.proto.LeaseGrantRequest;
import io.fairlead.kv.proto.LeaseGrantResponse;
import io.fairlead.kv.proto.LockRequest;
import io.fairlead.kv.proto.ProclaimRequest;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.PutResponse;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.ResignRequest;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.proto.WatchCreateRequest;
import io.fairlead.kv.proto.WatchRequest;
import io.fairlead.kv.remote.StoreRead;
import io.fairlead.kv.remote.StoreRenewal;
import io.fairlead.kv.remote.StoreWrite;
import io.fairlead.kv.remote.StreamRequest;
import io.fairlead.server.AdapterSupport;
import io.fairlead.server.GrpcTestClient;
import io.fairlead.server.HttpTester;
import io.fairlead.server.TestMember;
import io.fairlead.server.api.proto.health.HealthCheckRequest;
import io.fairlead.server.api.proto.reflection.v1.ServerReflectionRequest;
import io.fairlead.server.api.proto.reflection.v1.ServerReflectionResponse;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Calls every gRPC method and gateway path without sufficient credentials. A new method must either reject such calls,
 * or be listed here with the reason why it is open.
 */
class DeniedCallsTest {
    private static final long LEASE = 77;
    private static final String USER_NAME_EMPTY = "etcdserver: user name is empty";
    private static final String DENIED = "etcdserver: permission denied";
    private static final String INVALID_TOKEN = "etcdserver: invalid auth token";

    /** The methods that need no authentication, each with the reason. */
    private static final Map<String, String> OPEN_TO_ALL = Map.of(
            "etcdserverpb.Auth/Authenticate", "clients obtain their token with this method",
            "etcdserverpb.Auth/AuthStatus", "clients check whether they must authenticate",
            "grpc.health.v1.Health/", "balancers and Kubernetes have no password",
            "grpc.reflection.v1.ServerReflection/", "the API definition is public",
            "grpc.reflection.v1alpha.ServerReflection/", "the same under its old name");

    /** The methods that any authenticated user may call, each with the reason. */
    private static final Map<String, String> OPEN_TO_USERS = Map.of(
            "etcdserverpb.Lease/LeaseGrant", "a lease gives no access to keys",
            "etcdserverpb.Lease/LeaseTimeToLive", "attached keys require read permission",
            "etcdserverpb.Maintenance/Status", "clients look for the leader",
            "etcdserverpb.Maintenance/Alarm", "any user may list alarms, but only root may change them",
            "etcdserverpb.Cluster/MemberList", "clients look for all members");

    private static final LeaderKey LEADER =
            LeaderKey.newBuilder().setName(utf8("x")).setKey(utf8("x")).build();

    /**
     * Valid requests for specific methods. Other requests are generated, with "x" in every string field and an existing
     * lease as the ID.
     */
    private static final Map<String, Message> REQUESTS = Map.ofEntries(
            entry(
                    "etcdserverpb.KV/Txn",
                    TxnRequest.newBuilder()
                            .addSuccess(RequestOp.newBuilder()
                                    .setRequestRange(RangeRequest.newBuilder().setKey(utf8("x"))))
                            .build()),
            entry(
                    "etcdserverpb.Watch/Watch",
                    WatchRequest.newBuilder()
                            .setCreateRequest(WatchCreateRequest.newBuilder().setKey(utf8("x")))
                            .build()),
            entry(
                    "v3electionpb.Election/Proclaim",
                    ProclaimRequest.newBuilder().setLeader(LEADER).build()),
            entry(
                    "v3electionpb.Election/Resign",
                    ResignRequest.newBuilder().setLeader(LEADER).build()),
            entry(
                    "fairlead.store.Store/Read",
                    StoreRead.newBuilder().setKey(utf8("x")).build()),
            entry(
                    "fairlead.store.Store/Renew",
                    StoreRenewal.newBuilder().setLease(LEASE).build()),
            Map.entry(
                    "fairlead.store.Store/Session",
                    StreamRequest.newBuilder()
                            .setRenewal(StoreRenewal.newBuilder().setLease(LEASE))
                            .build()),
            entry(
                    "fairlead.store.Store/Write",
                    StoreWrite.newBuilder()
                            .setAdd(AddRequest.newBuilder().setKey(utf8("x")))
                            .build()),
            entry("etcdserverpb.Maintenance/Alarm", AlarmRequest.getDefaultInstance()),
            entry(
                    "etcdserverpb.Lease/LeaseGrant",
                    LeaseGrantRequest.newBuilder().setTTL(60).build()));

    private static TestMember member;
    private static GrpcTestClient calls;
    private static GrpcTestClient root;
    private static String unprivilegedToken;
    private static Map<String, MethodDescriptor> methods;

    @BeforeAll
    static void startWithAuth() throws Exception {
        member = new TestMember();
        calls = new GrpcTestClient("127.0.0.1:" + member.port());
        methods = listMethods();
        callAsUser(
                calls,
                "Lease/LeaseGrant",
                LeaseGrantRequest.newBuilder().setID(LEASE).setTTL(600).build(),
                LeaseGrantResponse.getDefaultInstance());
        callAsUser(
                calls,
                "KV/Put",
                PutRequest.newBuilder().setKey(utf8("x")).setLease(LEASE).build(),
                PutResponse.getDefaultInstance());
        for (String name : new String[] {"root", "small"}) {
            callAsUser(
                    calls,
                    "Auth/UserAdd",
                    AuthUserAddRequest.newBuilder()
                            .setName(name)
                            .setPassword(name)
                            .build(),
                    AuthUserAddResponse.getDefaultInstance());
        }
        callAsUser(
                calls,
                "Auth/UserGrantRole",
                AuthUserGrantRoleRequest.newBuilder()
                        .setUser("root")
                        .setRole("root")
                        .build(),
                AuthUserGrantRoleResponse.getDefaultInstance());
        callAsUser(
                calls,
                "Auth/AuthEnable",
                AuthEnableRequest.getDefaultInstance(),
                AuthEnableResponse.getDefaultInstance());
        root = calls.withToken(fetchAuthToken("root"));
        unprivilegedToken = fetchAuthToken("small");
    }

    @AfterAll
    static void stop() throws IOException {
        calls.close();
        member.close();
    }

    private static <Q extends Message, A extends Message> A callAsUser(
            GrpcTestClient user, String method, Q request, A response) {
        return user.call("etcdserverpb." + method, request, response);
    }

    private static String fetchAuthToken(String name) {
        return callAsUser(
                        calls,
                        "Auth/Authenticate",
                        AuthenticateRequest.newBuilder()
                                .setName(name)
                                .setPassword(name)
                                .build(),
                        AuthenticateResponse.getDefaultInstance())
                .getToken();
    }

    /** Returns the methods of all services that the server lists through gRPC reflection. */
    private static Map<String, MethodDescriptor> listMethods() throws Exception {
        Map<String, ServiceDescriptor> known = new HashMap<>();
        for (Message message : new Message[] {
            RangeRequest.getDefaultInstance(),
            LockRequest.getDefaultInstance(),
            LeaderRequest.getDefaultInstance(),
            StoreRead.getDefaultInstance(),
            HealthCheckRequest.getDefaultInstance(),
            ServerReflectionRequest.getDefaultInstance()
        }) {
            message.getDescriptorForType()
                    .getFile()
                    .getServices()
                    .forEach(service -> known.put(service.getFullName(), service));
        }
        FileDescriptor reflection = ServerReflectionRequest.getDescriptor().getFile();
        FileDescriptorProto old = FileDescriptorProto.parseFrom(
                        reflection.toProto().toByteString())
                .toBuilder()
                .setPackage("grpc.reflection.v1alpha")
                .build();
        Map<String, MethodDescriptor> found = new TreeMap<>();
        try (TestMember.Stream<ServerReflectionRequest, ServerReflectionResponse> stream = calls.openBidiStream(
                "grpc.reflection.v1.ServerReflection/ServerReflectionInfo",
                ServerReflectionRequest.getDefaultInstance(),
                ServerReflectionResponse.getDefaultInstance())) {
            stream.send(ServerReflectionRequest.newBuilder().setListServices("").build());
            stream.next().getListServicesResponse().getServiceList().forEach(service -> {
                if (service.getName().startsWith(old.getPackage())) {
                    return; // The v1alpha reflection service is public and identical to v1.
                }
                ServiceDescriptor descriptor = known.get(service.getName());
                assertThat(descriptor).as("add %s here", service.getName()).isNotNull();
                if (descriptor != null) {
                    descriptor
                            .getMethods()
                            .forEach(method -> found.put(service.getName() + "/" + method.getName(), method));
                }
            });
        }
        return found;
    }

    private static Message sampleRequest(String name, MethodDescriptor method) {
        Message known = REQUESTS.get(name);
        if (known != null) {
            return known;
        }
        DynamicMessage.Builder request = DynamicMessage.newBuilder(method.getInputType());
        for (FieldDescriptor field : method.getInputType().getFields()) {
            if (field.isRepeated() || field.getContainingOneof() != null) {
                continue;
            }
            if (field.getType() == FieldDescriptor.Type.BYTES
                    && !field.getName().equals("range_end")) {
                request.setField(field, utf8("x"));
            } else if (field.getType() == FieldDescriptor.Type.STRING) {
                request.setField(field, "x");
            } else if (field.getName().equals("ID")) {
                request.setField(field, LEASE);
            }
        }
        return request.build();
    }

    private static boolean isListed(Map<String, String> list, String method) {
        return list.keySet().stream().anyMatch(method::startsWith);
    }

    /** Calls a method, and returns its first response or its error as text. */
    private static String callAndDescribe(GrpcTestClient user, String name, MethodDescriptor method) {
        Message request = sampleRequest(name, method);
        Message response = DynamicMessage.getDefaultInstance(method.getOutputType());
        try {
            if (method.isClientStreaming()) {
                try (TestMember.Stream<Message, Message> stream = user.openBidiStream(name, request, response)) {
                    stream.send(request);
                    stream.halfClose();
                    return String.valueOf(stream.awaitFirstResponseOrStatus());
                }
            }
            if (method.isServerStreaming()) {
                Iterator<Message> responses = user.callServerStreaming(name, request, response);
                return String.valueOf(responses.next());
            }
            return String.valueOf(user.call(name, request, response));
        } catch (StatusRuntimeException e) {
            return describeStatus(e.getStatus());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    private static String describeStatus(Status status) {
        return String.valueOf(status.getDescription());
    }

    /** Calls every method, and returns the names of those that do not fail with the expected error. */
    private static Set<String> findMethodsNotRejected(GrpcTestClient user, String expectedError) {
        Set<String> open = new TreeSet<>();
        methods.forEach((name, method) -> {
            if (!callAndDescribe(user, name, method).contains(expectedError)) {
                open.add(name);
            }
        });
        return open;
    }

    private static Set<String> methodsListedIn(Map<String, String> list, Map<String, String> other) {
        Set<String> names = new TreeSet<>();
        methods.keySet().stream()
                .filter(name -> isListed(list, name) || isListed(other, name))
                .forEach(names::add);
        return names;
    }

    @Test
    void non_public_methods_reject_unauthenticated_calls() {
        assertThat(findMethodsNotRejected(calls, USER_NAME_EMPTY)).isEqualTo(methodsListedIn(OPEN_TO_ALL, Map.of()));
    }

    @Test
    void non_public_methods_reject_a_truncated_token() {
        GrpcTestClient forger = calls.withToken(unprivilegedToken.substring(0, unprivilegedToken.length() / 2));

        assertThat(findMethodsNotRejected(forger, INVALID_TOKEN)).isEqualTo(methodsListedIn(OPEN_TO_ALL, Map.of()));
    }

    @Test
    @Tag("extended")
    void non_public_methods_and_gateway_paths_reject_an_expired_token() throws Exception {
        try (TestMember shortTtlMember = new TestMember("--auth-token-ttl=1");
                GrpcTestClient anonymous = new GrpcTestClient("127.0.0.1:" + shortTtlMember.port())) {
            HttpTester http = new HttpTester(shortTtlMember.port());
            AdapterSupport.enableAuthentication(http);
            String token = AdapterSupport.awaitExpiredRootToken(http);
            assertThat(findMethodsNotRejected(anonymous.withToken(token), INVALID_TOKEN))
                    .isEqualTo(methodsListedIn(OPEN_TO_ALL, Map.of()));
            for (Map.Entry<String, String> route : GatewayRoutes.all().entrySet()) {
                String body = JsonFormat.printer()
                        .print(sampleRequest(route.getValue(), requireNonNull(methods.get(route.getValue()))));
                assertThat(postToGateway(shortTtlMember, route.getKey(), body, token)
                                .contains(INVALID_TOKEN))
                        .as(route.getKey())
                        .isNotEqualTo(isListed(OPEN_TO_ALL, route.getValue()));
            }
        }
    }

    @Test
    void restricted_methods_reject_a_user_without_roles() {
        assertThat(findMethodsNotRejected(calls.withToken(unprivilegedToken), DENIED))
                .isEqualTo(methodsListedIn(OPEN_TO_ALL, OPEN_TO_USERS));
    }

    @Test
    @Tag("extended")
    void gateway_paths_enforce_the_same_authorization_as_grpc() throws Exception {
        Set<String> open = new HashSet<>();
        for (Map.Entry<String, String> route : GatewayRoutes.all().entrySet()) {
            MethodDescriptor method = methods.get(route.getValue());
            assertThat(method).as(route.getKey()).isNotNull();
            if (method != null) {
                String body = JsonFormat.printer().print(sampleRequest(route.getValue(), method));
                if (!postToGateway(member, route.getKey(), body, null).contains(USER_NAME_EMPTY)
                        || !postToGateway(member, route.getKey(), body, unprivilegedToken + "x")
                                .contains(INVALID_TOKEN)
                        || !postToGateway(member, route.getKey(), body, unprivilegedToken)
                                .contains(DENIED)) {
                    open.add(route.getValue());
                }
            }
        }

        assertThat(open)
                .isSubsetOf(methodsListedIn(OPEN_TO_ALL, OPEN_TO_USERS))
                .doesNotContain("etcdserverpb.KV/Range", "etcdserverpb.Watch/Watch");
        assertThat(callAndDescribe(root, "etcdserverpb.KV/Range", requireNonNull(methods.get("etcdserverpb.KV/Range"))))
                .as("nothing was changed by all this")
                .contains("kvs");
    }

    /** Browsers cannot set WebSocket headers, so they send the token as a subprotocol. */
    @Test
    void web_socket_authenticates_with_a_token_in_the_subprotocol() throws Exception {
        assertThat(watchOverWebSocket(fetchAuthToken("root")))
                .contains("\"created\":true")
                .doesNotContain("canceled");
        assertThat(watchOverWebSocket(unprivilegedToken)).contains("canceled").contains(DENIED);
    }

    private static String watchOverWebSocket(String token) throws Exception {
        CompletableFuture<String> first = new CompletableFuture<>();
        WebSocket socket = HttpClient.newHttpClient()
                .newWebSocketBuilder()
                .subprotocols("Bearer", token)
                .buildAsync(URI.create("ws://127.0.0.1:" + member.port() + "/v3/watch"), new WebSocket.Listener() {
                    @Override
                    public @Nullable CompletionStage<?> onText(WebSocket from, CharSequence text, boolean isLast) {
                        first.complete(text.toString());
                        return null;
                    }
                })
                .get(60, TimeUnit.SECONDS);
        socket.sendText("{\"create_request\":{\"key\":\"eA==\"}}", true).get(60, TimeUnit.SECONDS);
        String response = first.get(60, TimeUnit.SECONDS);
        socket.abort();
        return response;
    }

    private static String postToGateway(TestMember member, String path, String body, @Nullable String token)
            throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + member.port() + "/v3/" + path))
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .timeout(Duration.ofSeconds(60));
        if (token != null) {
            request.header("Authorization", token);
        }
        try (Stream<String> lines = HttpClient.newHttpClient()
                .send(request.build(), HttpResponse.BodyHandlers.ofLines())
                .body()) {
            return lines.findFirst().orElse(""); // Read only one line, because some streams never end.
        }
    }
}
