package io.fairlead.chaos.real;

import static io.fairlead.chaos.real.Requests.login;
import static io.fairlead.chaos.real.Requests.sendAndParseJson;
import static io.fairlead.chaos.real.Requests.sendUntilSuccess;
import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.net.PemTrustOptions;
import java.util.concurrent.TimeUnit;

/** A gRPC client that requests a backup and reads none of it, while another one writes more than the quota. */
final class StalledDownload {
    /** A small storage quota, because the default would take minutes to fill. */
    static final int QUOTA_BYTES = 16 << 20;

    private static final int VALUE_BYTES = 256 << 10;

    private StalledDownload() {}

    static void assertWritesContinue(Member member, Tls tls) throws Exception {
        overwriteLargeValue(member, QUOTA_BYTES / 3); // Makes the backup larger than the connection's buffers.
        Vertx vertx = Vertx.vertx();
        try {
            HttpClient client = vertx.createHttpClient(new HttpClientOptions()
                    .setProtocolVersion(HttpVersion.HTTP_2)
                    .setUseAlpn(true)
                    .setSsl(true)
                    .setTrustOptions(
                            new PemTrustOptions().addCertPath(tls.certificate().toString())));
            HttpClientResponse response = client.request(new RequestOptions()
                            .setMethod(HttpMethod.POST)
                            .setAbsoluteURI(member.clientUrl() + "/etcdserverpb.Maintenance/Snapshot")
                            .putHeader("content-type", "application/grpc")
                            .putHeader("token", login(member, Cluster.ROOT)))
                    .compose(request -> request.send(Buffer.buffer(new byte[5])).map(HttpClientResponse::pause))
                    .await(Requests.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            assertThat(response.statusCode()).isEqualTo(200);
            assertThat(response.getHeader("grpc-message")).isNull();
            overwriteLargeValue(member, QUOTA_BYTES + QUOTA_BYTES / 2);
            client.close().await();
        } finally {
            vertx.close().await();
        }
        // Compact the large values, which would slow down later steps.
        sendUntilSuccess(member, "DELETE /v1/kv/large");
        var revision =
                sendAndParseJson(member, "POST /v3/kv/put {'key':'eA=='}").requiredAt("/header/revision");
        sendUntilSuccess(member, "POST /v3/kv/compaction {'revision':" + revision + "}");
    }

    private static void overwriteLargeValue(Member member, int bytes) throws Exception {
        for (int written = 0; written < bytes; written += VALUE_BYTES) {
            sendUntilSuccess(member, "PUT /v1/kv/large " + written + "x".repeat(VALUE_BYTES));
        }
    }
}
