package io.fairlead.server.observability.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fairlead.server.HttpTester;
import io.fairlead.server.TestMember;
import io.grpc.Grpc;
import io.grpc.InsecureServerCredentials;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCalls;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the export of request traces to an OpenTelemetry collector. */
@Tag("extended")
class TracesTest {
    private static final String TRACE = "4bf92f3577b34da6a3ce929d0e0e4736";

    /**
     * A fake OpenTelemetry collector that keeps the raw export requests, so that tests can search them for span names.
     */
    private static final class Collector implements AutoCloseable {
        private final Queue<String> exports = new ConcurrentLinkedQueue<>();
        private final io.grpc.Server server;

        Collector() throws IOException {
            MethodDescriptor.Marshaller<byte[]> rawBytes = new MethodDescriptor.Marshaller<>() {
                @Override
                public InputStream stream(byte[] value) {
                    return new ByteArrayInputStream(value);
                }

                @Override
                public byte[] parse(InputStream stream) {
                    try {
                        return stream.readAllBytes();
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                }
            };
            MethodDescriptor<byte[], byte[]> export = MethodDescriptor.newBuilder(rawBytes, rawBytes)
                    .setType(MethodDescriptor.MethodType.UNARY)
                    .setFullMethodName("opentelemetry.proto.collector.trace.v1.TraceService/Export")
                    .build();
            server = Grpc.newServerBuilderForPort(0, InsecureServerCredentials.create())
                    .addService(ServerServiceDefinition.builder("opentelemetry.proto.collector.trace.v1.TraceService")
                            .addMethod(export, ServerCalls.asyncUnaryCall((request, response) -> {
                                exports.add(new String(request, StandardCharsets.ISO_8859_1));
                                response.onNext(new byte[0]);
                                response.onCompleted();
                            }))
                            .build())
                    .build()
                    .start();
        }

        String address() {
            return "localhost:" + server.getPort();
        }

        String receivedText() {
            return String.join("", exports);
        }

        @Override
        public void close() {
            server.shutdownNow();
        }
    }

    private static String decodeHexToLatin1(String hex) {
        StringBuilder bytes = new StringBuilder();
        for (int i = 0; i < hex.length(); i += 2) {
            bytes.append((char) Integer.parseInt(hex.substring(i, i + 2), 16));
        }
        return bytes.toString();
    }

    @Test
    void request_span_joins_the_clients_trace() throws Exception {
        try (Collector collector = new Collector();
                TestMember member = new TestMember(
                        "--enable-distributed-tracing",
                        "--distributed-tracing-address=" + collector.address(),
                        "--name=default")) {
            HttpTester http = new HttpTester(member.port());
            http.send("GET", "/registry/v1/services/nobody-traces-this");
            String parent = "00-" + TRACE + "-00f067aa0ba902b7-01";
            http.send("POST", "/v3/kv/put", "{\"key\":\"YQ==\"}", "traceparent", parent);
            http.send("GET", "/registry/v1/services", "", "traceparent", parent);

            await().atMost(Duration.ofSeconds(60))
                    .untilAsserted(() -> assertThat(collector.receivedText())
                            .contains(
                                    "etcdserverpb.KV/Put",
                                    "GET /registry/v1/services",
                                    "fairlead",
                                    decodeHexToLatin1(TRACE)));
            assertThat(collector.receivedText()).doesNotContain("{service}");
        }
    }

    @Test
    void full_sampling_rate_traces_requests_without_a_parent() throws Exception {
        try (Collector collector = new Collector();
                TestMember member = new TestMember(
                        "--enable-distributed-tracing",
                        "--distributed-tracing-sampling-rate=1000000",
                        "--distributed-tracing-address=" + collector.address())) {
            member.put("a", 0);

            await().atMost(Duration.ofSeconds(60))
                    .untilAsserted(() -> assertThat(collector.receivedText()).contains("etcdserverpb.KV/Put"));
        }
    }
}
