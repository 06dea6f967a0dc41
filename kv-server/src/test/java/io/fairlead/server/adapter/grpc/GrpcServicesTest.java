package io.fairlead.server.adapter.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import io.fairlead.server.Calls;
import io.fairlead.server.OneMember;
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
    private static OneMember member;
    private static Calls calls;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        member = new OneMember(directory);
        calls = new Calls(member.port());
    }

    @AfterAll
    static void stop() {
        calls.close();
        member.close();
    }

    private static HealthCheckRequest health(String service) {
        return HealthCheckRequest.newBuilder().setService(service).build();
    }

    private static Iterator<HealthCheckResponse> watch(Calls calls, String service) {
        return calls.stream("grpc.health.v1.Health/Watch", health(service), HealthCheckResponse.getDefaultInstance());
    }

    @Test
    void a_server_with_a_leader_serves() {
        for (String service : List.of("", "etcdserverpb.KV", "readonly")) {
            assertThat(calls.call(
                                    "grpc.health.v1.Health/Check",
                                    health(service),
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
    void a_service_that_there_is_not_is_unknown() {
        assertThatThrownBy(() -> calls.call(
                        "grpc.health.v1.Health/Check", health("nobody"), HealthCheckResponse.getDefaultInstance()))
                .isInstanceOfSatisfying(StatusRuntimeException.class, failure -> {
                    assertThat(failure.getStatus().getCode()).isEqualTo(Status.Code.NOT_FOUND);
                    assertThat(failure.getStatus().getDescription()).isEqualTo("unknown service");
                });
        assertThat(watch(calls, "nobody").next().getStatus()).isEqualTo(ServingStatus.SERVICE_UNKNOWN);
    }

    @Test
    void who_watches_hears_that_a_server_goes_down(@TempDir Path directory) throws IOException {
        OneMember other = new OneMember(directory);
        try (Calls toOther = new Calls(other.port())) {
            Iterator<HealthCheckResponse> statuses = watch(toOther, "");
            assertThat(statuses.next().getStatus()).isEqualTo(ServingStatus.SERVING);

            other.close();

            assertThat(statuses.next().getStatus()).isEqualTo(ServingStatus.NOT_SERVING);
        }
    }

    private static ServerReflectionResponse ask(String version, ServerReflectionRequest request) throws Exception {
        CompletableFuture<ServerReflectionResponse> answer = new CompletableFuture<>();
        StreamObserver<ServerReflectionRequest> requests = calls.talk(
                "grpc.reflection." + version + ".ServerReflection/ServerReflectionInfo",
                request,
                ServerReflectionResponse.getDefaultInstance(),
                new StreamObserver<>() {
                    @Override
                    public void onNext(ServerReflectionResponse value) {
                        answer.complete(value);
                    }

                    @Override
                    public void onError(Throwable failure) {
                        answer.completeExceptionally(failure);
                    }

                    @Override
                    public void onCompleted() {
                        answer.completeExceptionally(new AssertionError("no response"));
                    }
                });
        requests.onNext(request);
        requests.onCompleted();
        return answer.get(60, TimeUnit.SECONDS);
    }

    /** Builds a file descriptor from the reflection response alone, as grpcurl does. */
    private static FileDescriptor build(ServerReflectionResponse response)
            throws InvalidProtocolBufferException, DescriptorValidationException {
        Map<String, FileDescriptorProto> files = new HashMap<>();
        List<ByteString> sent = response.getFileDescriptorResponse().getFileDescriptorProtoList();
        for (ByteString file : sent) {
            FileDescriptorProto proto = FileDescriptorProto.parseFrom(file);
            files.put(proto.getName(), proto);
        }
        return build(FileDescriptorProto.parseFrom(sent.get(0)), files);
    }

    private static FileDescriptor build(FileDescriptorProto file, Map<String, FileDescriptorProto> files)
            throws DescriptorValidationException {
        FileDescriptor[] imports = new FileDescriptor[file.getDependencyCount()];
        for (int i = 0; i < imports.length; i++) {
            imports[i] = build(Objects.requireNonNull(files.get(file.getDependency(i))), files);
        }
        return FileDescriptor.buildFrom(file, imports);
    }

    @Test
    void a_tool_learns_what_can_be_called_and_how() throws Exception {
        for (String version : List.of("v1", "v1alpha")) {
            List<String> services = ask(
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
                FileDescriptor file = build(ask(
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
    void files_have_the_names_that_etcd_gives_them() throws Exception {
        FileDescriptor file = build(ask(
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
    void what_there_is_not_is_not_found() throws Exception {
        assertThat(ask(
                                "v1",
                                ServerReflectionRequest.newBuilder()
                                        .setFileContainingSymbol("no.such.Symbol")
                                        .build())
                        .getErrorResponse()
                        .getErrorCode())
                .isEqualTo(5);
    }
}
