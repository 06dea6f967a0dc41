package io.fairlead.server.adapter.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import io.fairlead.server.GrpcTestClient;
import io.fairlead.server.InProcessMember;
import io.fairlead.server.api.proto.health.HealthCheckRequest;
import io.fairlead.server.api.proto.health.HealthCheckResponse;
import io.fairlead.server.api.proto.health.HealthCheckResponse.ServingStatus;
import io.fairlead.server.api.proto.health.HealthListRequest;
import io.fairlead.server.api.proto.health.HealthListResponse;
import io.fairlead.server.api.proto.reflection.v1.ServerReflectionRequest;
import io.fairlead.server.api.proto.reflection.v1.ServerReflectionResponse;
import io.fairlead.server.api.proto.reflection.v1.ServiceResponse;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the gRPC health and reflection services, which grpc-health-probe, Kubernetes and grpcurl use. */
class GrpcServicesTest {
    private static InProcessMember member;
    private static GrpcTestClient calls;

    @BeforeAll
    static void startMember(@TempDir Path directory) throws IOException {
        member = new InProcessMember(directory);
        calls = new GrpcTestClient(member.port());
    }

    @AfterAll
    static void stopMember() {
        calls.close();
        member.close();
    }

    private static HealthCheckRequest newHealthRequest(String service) {
        return HealthCheckRequest.newBuilder().setService(service).build();
    }

    private static Iterator<HealthCheckResponse> watchHealth(GrpcTestClient calls, String service) {
        return calls.callServerStreaming(
                "grpc.health.v1.Health/Watch", newHealthRequest(service), HealthCheckResponse.getDefaultInstance());
    }

    @Test
    void health_is_serving_when_there_is_a_leader() {
        for (String service : List.of("", "etcdserverpb.KV", "readonly")) {
            assertThat(calls.call(
                                    "grpc.health.v1.Health/Check",
                                    newHealthRequest(service),
                                    HealthCheckResponse.getDefaultInstance())
                            .getStatus())
                    .as(service)
                    .isEqualTo(ServingStatus.SERVING);
        }
        assertThat(calls.call(
                                "grpc.health.v1.Health/List",
                                HealthListRequest.getDefaultInstance(),
                                HealthListResponse.getDefaultInstance())
                        .getStatusesMap())
                .containsOnlyKeys("", "etcdserverpb.KV", "readonly");
    }

    @Test
    void health_check_of_an_unknown_service_returns_not_found() {
        assertThatThrownBy(() -> calls.call(
                        "grpc.health.v1.Health/Check",
                        newHealthRequest("nobody"),
                        HealthCheckResponse.getDefaultInstance()))
                .isInstanceOfSatisfying(StatusRuntimeException.class, failure -> {
                    assertThat(failure.getStatus().getCode()).isEqualTo(Status.Code.NOT_FOUND);
                    assertThat(failure.getStatus().getDescription()).isEqualTo("unknown service");
                });
        assertThat(watchHealth(calls, "nobody").next().getStatus()).isEqualTo(ServingStatus.SERVICE_UNKNOWN);
    }

    @Test
    void health_watch_reports_not_serving_on_shutdown(@TempDir Path directory) throws IOException {
        InProcessMember other = new InProcessMember(directory);
        try (GrpcTestClient toOther = new GrpcTestClient(other.port())) {
            Iterator<HealthCheckResponse> statuses = watchHealth(toOther, "");
            assertThat(statuses.next().getStatus()).isEqualTo(ServingStatus.SERVING);

            other.close();

            assertThat(statuses.next().getStatus()).isEqualTo(ServingStatus.NOT_SERVING);
        }
    }

    private static ServerReflectionResponse sendReflectionRequest(String version, ServerReflectionRequest request)
            throws Exception {
        CompletableFuture<ServerReflectionResponse> response = new CompletableFuture<>();
        StreamObserver<ServerReflectionRequest> requests = calls.openWithObserver(
                "grpc.reflection." + version + ".ServerReflection/ServerReflectionInfo",
                request,
                ServerReflectionResponse.getDefaultInstance(),
                new StreamObserver<>() {
                    @Override
                    public void onNext(ServerReflectionResponse value) {
                        response.complete(value);
                    }

                    @Override
                    public void onError(Throwable failure) {
                        response.completeExceptionally(failure);
                    }

                    @Override
                    public void onCompleted() {
                        response.completeExceptionally(new AssertionError("no response"));
                    }
                });
        requests.onNext(request);
        requests.onCompleted();
        return response.get(60, TimeUnit.SECONDS);
    }

    /** Builds a file descriptor from the reflection response alone, as grpcurl does. */
    private static FileDescriptor buildDescriptor(ServerReflectionResponse response)
            throws InvalidProtocolBufferException, DescriptorValidationException {
        Map<String, FileDescriptorProto> files = new HashMap<>();
        List<ByteString> sent = response.getFileDescriptorResponse().getFileDescriptorProtoList();
        for (ByteString file : sent) {
            FileDescriptorProto proto = FileDescriptorProto.parseFrom(file);
            files.put(proto.getName(), proto);
        }
        return buildDescriptor(FileDescriptorProto.parseFrom(sent.get(0)), files);
    }

    private static FileDescriptor buildDescriptor(FileDescriptorProto file, Map<String, FileDescriptorProto> files)
            throws DescriptorValidationException {
        FileDescriptor[] imports = new FileDescriptor[file.getDependencyCount()];
        for (int i = 0; i < imports.length; i++) {
            imports[i] = buildDescriptor(Objects.requireNonNull(files.get(file.getDependency(i))), files);
        }
        return FileDescriptor.buildFrom(file, imports);
    }

    @Test
    void reflection_lists_and_describes_all_services() throws Exception {
        for (String version : List.of("v1", "v1alpha")) {
            List<String> services = sendReflectionRequest(
                            version,
                            ServerReflectionRequest.newBuilder()
                                    .setListServices("*")
                                    .build())
                    .getListServicesResponse()
                    .getServiceList()
                    .stream()
                    .map(ServiceResponse::getName)
                    .toList();
            assertThat(services)
                    .contains("etcdserverpb.KV", "grpc.health.v1.Health", "grpc.reflection.v1alpha.ServerReflection");
            for (String service : services) {
                FileDescriptor file = buildDescriptor(sendReflectionRequest(
                        version,
                        ServerReflectionRequest.newBuilder()
                                .setFileContainingSymbol(service)
                                .build()));
                assertThat(file.findServiceByName(service.substring(service.lastIndexOf('.') + 1)))
                        .as(service)
                        .isNotNull();
            }
        }
    }

    @Test
    void reflection_uses_the_same_proto_file_names_as_etcd() throws Exception {
        FileDescriptor file = buildDescriptor(sendReflectionRequest(
                "v1",
                ServerReflectionRequest.newBuilder()
                        .setFileByFilename("etcd/api/etcdserverpb/rpc.proto")
                        .build()));

        assertThat(file.getName()).isEqualTo("etcd/api/etcdserverpb/rpc.proto");
        assertThat(file.getDependencies())
                .extracting(FileDescriptor::getName)
                .contains("etcd/api/mvccpb/kv.proto", "etcd/api/authpb/auth.proto");
        Descriptor range = file.findMessageTypeByName("RangeRequest");
        assertThat(range.findFieldByName("range_end").getNumber()).isEqualTo(2);
    }

    @Test
    void reflection_of_an_unknown_symbol_returns_not_found() throws Exception {
        assertThat(sendReflectionRequest(
                                "v1",
                                ServerReflectionRequest.newBuilder()
                                        .setFileContainingSymbol("no.such.Symbol")
                                        .build())
                        .getErrorResponse()
                        .getErrorCode())
                .isEqualTo(5);
    }
}
