package io.fairlead.server.transport;

import static io.fairlead.server.transport.FrameClient.awaitResult;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.server.HttpTester;
import io.fairlead.server.TestMember;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.Http2Settings;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpVersion;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The client keeps the default connection window of 64 KiB, and its stalled streams leave most of it free. */
class StalledStreamsTest {
    private static final String VALUE = "v".repeat(300_000);

    @Test
    void stalled_streams_do_not_block_other_responses_and_can_resume() throws Exception {
        Vertx vertx = Vertx.vertx();
        try (TestMember member = new TestMember()) {
            String put = "{\"key\":\"aw==\",\"value\":\"" + Base64.getEncoder().encodeToString(VALUE.getBytes(UTF_8))
                    + "\"}";
            HttpTester http = new HttpTester(member.port());
            assertThat(http.send("POST", "/v3/kv/put", put).status()).isEqualTo(200);
            assertThat(http.send("PUT", "/v1/kv/k", VALUE).status()).isEqualTo(200);
            HttpClient client = vertx.createHttpClient(new HttpClientOptions()
                    .setProtocolVersion(HttpVersion.HTTP_2)
                    .setHttp2ClearTextUpgrade(false)
                    .setInitialSettings(new Http2Settings().setInitialWindowSize(4 << 10))
                    .setDefaultHost("127.0.0.1")
                    .setDefaultPort(member.port()));
            Buffer range = FrameClient.toGrpcFrame(RangeRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8("k"))
                    .build());
            List<HttpClientResponse> stalled = new ArrayList<>();

            stalled.add(stall(client, HttpMethod.GET, "/v1/kv/k?raw", "text/plain", Buffer.buffer()));
            assertOtherResponsesArrive(client);
            stalled.add(
                    stall(client, HttpMethod.POST, "/v3/kv/range", "text/plain", Buffer.buffer("{\"key\":\"aw==\"}")));
            stalled.add(stall(client, HttpMethod.POST, "/etcdserverpb.KV/Range", "application/grpc", range));
            assertOtherResponsesArrive(client);

            for (HttpClientResponse response : stalled) {
                Future<Buffer> body = response.body();
                response.resume();
                assertThat(awaitResult(body).length()).isGreaterThanOrEqualTo(VALUE.length());
                assertThat(response.request().connection())
                        .isSameAs(stalled.get(0).request().connection());
            }
            awaitResult(client.close());
        } finally {
            awaitResult(vertx.close());
        }
    }

    private static HttpClientResponse stall(HttpClient client, HttpMethod method, String uri, String type, Buffer body)
            throws Exception {
        return awaitResult(client.request(method, uri)
                .compose(request ->
                        request.putHeader("content-type", type).send(body).map(HttpClientResponse::pause)));
    }

    private static void assertOtherResponsesArrive(HttpClient client) throws Exception {
        assertThat(get(client, "/version")).contains("etcdserver");
        assertThat(get(client, "/v1/kv/k?raw")).isEqualTo(VALUE);
    }

    private static String get(HttpClient client, String uri) throws Exception {
        return awaitResult(client.request(HttpMethod.GET, uri)
                        .compose(request -> request.send().compose(HttpClientResponse::body)))
                .toString();
    }
}
