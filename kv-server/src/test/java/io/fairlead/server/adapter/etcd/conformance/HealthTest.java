package io.fairlead.server.adapter.etcd.conformance;

import static io.fairlead.server.TestMember.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.server.api.proto.health.HealthCheckRequest;
import io.fairlead.server.api.proto.health.HealthCheckResponse;
import io.fairlead.server.api.proto.health.HealthCheckResponse.ServingStatus;
import io.grpc.Status;
import org.junit.jupiter.api.Test;

/** Tests the standard gRPC health service, and the errors for unknown methods. */
class HealthTest extends ConformanceTest {
    HealthTest(Endpoint etcd) {
        super(etcd);
    }

    private HealthCheckResponse callHealthCheck(String service) {
        return etcd.grpcClient()
                .call(
                        "grpc.health.v1.Health/Check",
                        HealthCheckRequest.newBuilder().setService(service).build(),
                        HealthCheckResponse.getDefaultInstance());
    }

    @Test
    void healthy_server_reports_serving() {
        assertThat(callHealthCheck("").getStatus()).isEqualTo(ServingStatus.SERVING);
    }

    @Test
    void health_check_of_an_unknown_service_returns_not_found() {
        assertFails(() -> callHealthCheck("nobody"), Status.Code.NOT_FOUND, "unknown service");
    }

    @Test
    void unknown_method_returns_unimplemented_with_its_name() {
        assertFails(
                () -> callGrpcMethod("etcdserverpb.KV/Juggle"),
                Status.Code.UNIMPLEMENTED,
                "unknown method Juggle for service etcdserverpb.KV");
        assertFails(
                () -> callGrpcMethod("circus.Ring/Juggle"), Status.Code.UNIMPLEMENTED, "unknown service circus.Ring");
    }

    private void callGrpcMethod(String method) {
        etcd.grpcClient()
                .call(method, HealthCheckRequest.getDefaultInstance(), HealthCheckResponse.getDefaultInstance());
    }
}
