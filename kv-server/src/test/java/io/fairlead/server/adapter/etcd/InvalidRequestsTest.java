package io.fairlead.server.adapter.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.fairlead.server.AdapterSupport;
import io.fairlead.server.TestMember;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that invalid requests fail with exactly etcd's status codes and messages, because clients compare them. */
class InvalidRequestsTest {
    private static final int MAX_REQUEST_BYTES = 64 * 1024;

    /** The metrics that etcd's dashboard and alerts use. */
    private static final List<String> ETCD_SERIES = List.of(
            "\netcd_server_leader_changes_seen_total ",
            "\netcd_server_proposals_committed_total ",
            "\netcd_server_proposals_applied_total ",
            "\netcd_server_proposals_failed_total ",
            "\netcd_disk_wal_fsync_duration_seconds_bucket{",
            "\netcd_disk_backend_commit_duration_seconds_bucket{",
            "\netcd_mvcc_db_total_size_in_bytes ",
            "\netcd_mvcc_db_total_size_in_use_in_bytes ",
            "\netcd_server_quota_backend_bytes ",
            "\netcd_network_client_grpc_received_bytes_total ",
            "\netcd_network_client_grpc_sent_bytes_total ",
            "\nprocess_resident_memory_bytes ",
            "\ngrpc_server_started_total{grpc_method=\"Watch\",grpc_service=\"etcdserverpb.Watch\",grpc_type=\"bidi_stream\"}",
            "\ngrpc_server_handled_total{grpc_code=\"DeadlineExceeded\",grpc_method=\"Put\"");

    private static int port;
    private static TestMember member;
    private static ManagedChannel channel;
    private KVGrpc.KVBlockingStub kv;

    @BeforeAll
    static void start() throws IOException {
        member = new TestMember("--max-request-bytes=" + MAX_REQUEST_BYTES, "--max-txn-ops=3");
        port = member.port();
        AdapterSupport.awaitReady(port);
        channel = Grpc.newChannelBuilderForAddress("127.0.0.1", port, InsecureChannelCredentials.create())
                .build();
    }

    /** Each test gets its own stub, because the deadline starts when a stub is created. */
    @BeforeEach
    void createStub() {
        kv = member.kvStub();
    }

    @AfterAll
    static void stop() throws IOException {
        channel.shutdownNow();
        member.close();
    }

    private static void assertFails(Runnable call, Status.Code code, String description) {
        assertThatThrownBy(call::run).isInstanceOfSatisfying(StatusRuntimeException.class, failure -> {
            assertThat(failure.getStatus().getCode()).isEqualTo(code);
            assertThat(failure.getStatus().getDescription()).isEqualTo(description);
        });
    }

    private static PutRequest putRequest(String key, String value) {
        return PutRequest.newBuilder().setKey(utf8(key)).setValue(utf8(value)).build();
    }

    private static RequestOp putOp(String key) {
        return RequestOp.newBuilder().setRequestPut(putRequest(key, "v")).build();
    }

    private static ByteString utf8(String text) {
        return ByteString.copyFromUtf8(text);
    }

    @Test
    void request_without_a_key_is_refused() {
        assertFails(() -> kv.put(putRequest("", "v")), Status.Code.INVALID_ARGUMENT, "etcdserver: key is not provided");
        assertFails(
                () -> kv.range(RangeRequest.getDefaultInstance()),
                Status.Code.INVALID_ARGUMENT,
                "etcdserver: key is not provided");
    }

    @Test
    void put_with_conflicting_options_or_an_unknown_lease_is_rejected() {
        assertFails(
                () -> kv.put(
                        putRequest("k", "v").toBuilder().setIgnoreValue(true).build()),
                Status.Code.INVALID_ARGUMENT,
                "etcdserver: value is provided");
        assertFails(
                () -> kv.put(putRequest("k", "v").toBuilder()
                        .setIgnoreLease(true)
                        .setLease(7)
                        .build()),
                Status.Code.INVALID_ARGUMENT,
                "etcdserver: lease is provided");
        assertFails(
                () -> kv.put(PutRequest.newBuilder()
                        .setKey(utf8("nobody has put this"))
                        .setIgnoreValue(true)
                        .build()),
                Status.Code.INVALID_ARGUMENT,
                "etcdserver: key not found");
        assertFails(
                () -> kv.put(putRequest("k", "v").toBuilder().setLease(7).build()),
                Status.Code.NOT_FOUND,
                "etcdserver: requested lease not found");
    }

    @Test
    void invalid_transaction_is_rejected_before_any_operation_runs() {
        assertFails(
                () -> kv.txn(TxnRequest.newBuilder()
                        .addSuccess(putOp("twice"))
                        .addSuccess(putOp("twice"))
                        .build()),
                Status.Code.INVALID_ARGUMENT,
                "etcdserver: duplicate key given in txn request");
        assertFails(
                () -> kv.txn(TxnRequest.newBuilder()
                        .addSuccess(putOp("a"))
                        .addSuccess(putOp("b"))
                        .addSuccess(putOp("c"))
                        .addSuccess(putOp("d"))
                        .build()),
                Status.Code.INVALID_ARGUMENT,
                "etcdserver: too many operations in txn request");
        assertThat(kv.range(RangeRequest.newBuilder().setKey(utf8("twice")).build())
                        .getCount())
                .isZero();
    }

    @Test
    void compacted_and_future_revisions_are_out_of_range() {
        long first = kv.put(putRequest("history", "1")).getHeader().getRevision();
        kv.put(putRequest("history", "2"));
        kv.compact(CompactionRequest.newBuilder().setRevision(first + 1).build());

        assertFails(
                () -> kv.range(RangeRequest.newBuilder()
                        .setKey(utf8("history"))
                        .setRevision(first)
                        .build()),
                Status.Code.OUT_OF_RANGE,
                "etcdserver: mvcc: required revision has been compacted");
        assertFails(
                () -> kv.compact(
                        CompactionRequest.newBuilder().setRevision(first).build()),
                Status.Code.OUT_OF_RANGE,
                "etcdserver: mvcc: required revision has been compacted");
        assertFails(
                () -> kv.range(RangeRequest.newBuilder()
                        .setKey(utf8("history"))
                        .setRevision(1L << 40)
                        .build()),
                Status.Code.OUT_OF_RANGE,
                "etcdserver: mvcc: required revision is a future revision");
    }

    @Test
    void oversized_requests_are_rejected() {
        assertFails(
                () -> kv.put(putRequest("large", "x".repeat(MAX_REQUEST_BYTES))),
                Status.Code.INVALID_ARGUMENT,
                "etcdserver: request is too large");
        assertThatThrownBy(() -> kv.put(putRequest("larger", "x".repeat(MAX_REQUEST_BYTES + (1 << 20)))))
                .isInstanceOfSatisfying(
                        StatusRuntimeException.class,
                        failure -> assertThat(failure.getStatus().getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED));
        kv.put(putRequest("small", "x"));
    }

    @Test
    void call_that_requires_a_leader_succeeds_when_a_leader_exists() {
        Metadata metadata = new Metadata();
        metadata.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");

        KVGrpc.newBlockingStub(
                        ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(metadata)))
                .put(putRequest("led", "v"));
    }

    @Test
    void unary_call_without_a_request_fails_with_an_internal_error() throws Exception {
        CompletableFuture<Status> closed = new CompletableFuture<>();
        ClientCall<PutRequest, ?> call = channel.newCall(KVGrpc.getPutMethod(), CallOptions.DEFAULT);
        startCall(call, closed);
        call.halfClose();

        assertThat(closed.get(60, TimeUnit.SECONDS).getCode()).isEqualTo(Status.Code.INTERNAL);
    }

    @Test
    void unary_call_with_two_requests_executes_only_the_first() throws Exception {
        CompletableFuture<Status> closed = new CompletableFuture<>();
        ClientCall<PutRequest, ?> call = channel.newCall(
                KVGrpc.getPutMethod().toBuilder()
                        .setType(io.grpc.MethodDescriptor.MethodType.CLIENT_STREAMING)
                        .build(),
                CallOptions.DEFAULT);
        startCall(call, closed);
        call.sendMessage(putRequest("one of two", "1"));
        call.sendMessage(putRequest("one of two", "2"));
        call.halfClose();

        closed.get(60, TimeUnit.SECONDS);
        assertThat(kv.range(RangeRequest.newBuilder().setKey(utf8("one of two")).build())
                        .getKvs(0)
                        .getValue()
                        .toStringUtf8())
                .isEqualTo("1");
    }

    private static <A> void startCall(ClientCall<?, A> call, CompletableFuture<Status> closed) {
        call.start(
                new ClientCall.Listener<A>() {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        closed.complete(status);
                    }
                },
                new Metadata());
        call.request(2);
    }

    @Test
    void garbage_closes_its_own_connection_only() throws Exception {
        Random random = new Random(1);
        for (int i = 0; i < 50; i++) {
            byte[] garbage = new byte[1 + random.nextInt(2000)];
            random.nextBytes(garbage);
            try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
                if (i % 2 == 0) {
                    socket.getOutputStream()
                            .write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
                }
                socket.getOutputStream().write(garbage);
                socket.shutdownOutput();
                readToEnd(socket);
            }
        }

        kv.put(putRequest("still", "here"));
    }

    private static void readToEnd(Socket socket) {
        try (InputStream in = socket.getInputStream()) {
            in.readAllBytes();
        } catch (IOException e) {
            // A connection reset also counts as closed.
        }
    }

    @Test
    void health_version_and_metrics_endpoints_match_etcd() throws Exception {
        HttpClient http = HttpClient.newHttpClient();
        // The member also makes proposals in the background.
        AdapterSupport.eventually(
                () -> assertThat(httpGet(http, "/metrics").body()).contains("etcd_server_proposals_pending 0"));

        assertThat(httpGet(http, "/health").body()).isEqualTo("{\"health\":\"true\",\"reason\":\"\"}");
        assertThat(httpGet(http, "/health?serializable=true").statusCode()).isEqualTo(200);
        assertThat(httpGet(http, "/livez").body()).isEqualTo("ok\n");
        assertThat(httpGet(http, "/readyz").body()).isEqualTo("ok\n");
        assertThat(httpGet(http, "/version").body()).contains("\"etcdserver\":\"3.6.14\",\"etcdcluster\":\"3.6.0\"");
        assertThat(httpGet(http, "/metrics").body())
                .contains("etcd_server_has_leader 1", "fairlead_raft_is_leader 1")
                .contains("fairlead_stage_seconds_bucket{stage=\"log-write\"", "fairlead_raft_log_bytes_total")
                .contains("fairlead_stage_seconds_bucket{stage=\"quorum\"", "stage=\"network\"");
        assertThat(httpGet(http, "/metrics").body()).contains(ETCD_SERIES);
        assertThat(httpGet(http, "/nowhere").statusCode()).isEqualTo(404);
        assertThat(http.send(
                                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/health"))
                                        .DELETE()
                                        .build(),
                                HttpResponse.BodyHandlers.ofString())
                        .statusCode())
                .isEqualTo(405);
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.getOutputStream()
                    .write("GET * HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n"
                            .getBytes(StandardCharsets.US_ASCII));
            assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII))
                    .startsWith("HTTP/1.1 404");
        }
    }

    /** Single sign-on systems and proxies add kilobytes of headers. HTTP/1.1 must accept as much as HTTP/2. */
    @Test
    void long_headers_and_urls_are_accepted_over_http_1() throws Exception {
        HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        String megabyte = "x".repeat(1 << 20);

        assertThat(http.send(
                                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/health?" + megabyte))
                                        .header("cookie", megabyte)
                                        .build(),
                                HttpResponse.BodyHandlers.ofString())
                        .statusCode())
                .isEqualTo(200);
    }

    private static HttpResponse<String> httpGet(HttpClient http, String path) throws IOException, InterruptedException {
        return http.send(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }
}
