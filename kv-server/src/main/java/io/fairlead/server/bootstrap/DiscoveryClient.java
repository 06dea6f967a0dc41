package io.fairlead.server.bootstrap;

import static io.fairlead.server.settings.Setting.DISCOVERY_CACERT;
import static io.fairlead.server.settings.Setting.DISCOVERY_CERT;
import static io.fairlead.server.settings.Setting.DISCOVERY_DIAL_TIMEOUT;
import static io.fairlead.server.settings.Setting.DISCOVERY_ENDPOINTS;
import static io.fairlead.server.settings.Setting.DISCOVERY_INSECURE_SKIP_TLS_VERIFY;
import static io.fairlead.server.settings.Setting.DISCOVERY_INSECURE_TRANSPORT;
import static io.fairlead.server.settings.Setting.DISCOVERY_KEY;
import static io.fairlead.server.settings.Setting.DISCOVERY_PASSWORD;
import static io.fairlead.server.settings.Setting.DISCOVERY_REQUEST_TIMEOUT;
import static io.fairlead.server.settings.Setting.DISCOVERY_USER;

import com.google.protobuf.MessageLite;
import io.fairlead.kv.proto.AuthenticateRequest;
import io.fairlead.kv.proto.AuthenticateResponse;
import io.fairlead.server.HostPort;
import io.fairlead.server.StartException;
import io.fairlead.server.common.Failures;
import io.fairlead.server.settings.Setting;
import io.fairlead.server.settings.SettingValues;
import io.fairlead.server.tls.OptionFile;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.PemTrustOptions;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Sends unary gRPC calls to the etcd or Fairlead cluster that serves as the discovery service.
 *
 * <p><b>Threads:</b> one; calls block.
 */
final class DiscoveryClient implements AutoCloseable {
    private static final int PREFIX_BYTES = 5;
    /** INVALID_ARGUMENT and PERMISSION_DENIED: wrong or missing credentials, which a retry does not fix. */
    private static final Set<String> PERMANENT_STATUSES = Set.of("3", "7");

    private static final String AUTH_DISABLED = "etcdserver: authentication is not enabled";

    private final SettingValues values;
    private final List<HostPort> endpoints;
    private final Vertx vertx;
    private final HttpClient client;
    private int current;
    private boolean isAuthenticated;
    private String token = "";

    private record Response(String status, String message, Buffer body) {}

    /** Checks the endpoints and reads the TLS files. Does not connect yet. */
    DiscoveryClient(SettingValues values) {
        this.values = values;
        endpoints = endpoints(values);
        HttpClientOptions options = options(values);
        vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));
        client = vertx.createHttpClient(options);
    }

    /** As in etcd, an endpoint without a scheme uses TLS if any TLS option is set. */
    private static List<HostPort> endpoints(SettingValues values) {
        boolean usesTls = values.isSet(DISCOVERY_CACERT)
                || values.isSet(DISCOVERY_CERT)
                || values.isOn(DISCOVERY_INSECURE_SKIP_TLS_VERIFY)
                || !values.isOn(DISCOVERY_INSECURE_TRANSPORT);
        List<String> urls = values.list(DISCOVERY_ENDPOINTS).stream()
                .map(url -> url.contains("://") ? url : (usesTls ? "https://" : "http://") + url)
                .toList();
        List<String> problems = new ArrayList<>();
        if (urls.stream().anyMatch(url -> url.startsWith("unix"))) {
            problems.add("--discovery-endpoints does not support Unix sockets: use http:// or https://");
        }
        if (values.isSet(DISCOVERY_CERT) != values.isSet(DISCOVERY_KEY)) {
            problems.add("--discovery-cert and --discovery-key must be set together");
        }
        List<HostPort> endpoints = HostPort.parseAll(DISCOVERY_ENDPOINTS.label(), urls, problems);
        if (!problems.isEmpty()) {
            throw new StartException(String.join("; ", problems));
        }
        return endpoints;
    }

    private static HttpClientOptions options(SettingValues values) {
        boolean verifies = !values.isOn(DISCOVERY_INSECURE_SKIP_TLS_VERIFY);
        HttpClientOptions options = new HttpClientOptions()
                .setProtocolVersion(HttpVersion.HTTP_2)
                .setHttp2ClearTextUpgrade(false)
                .setUseAlpn(true)
                .setVerifyHost(verifies)
                .setTrustAll(!verifies);
        if (verifies && values.isSet(DISCOVERY_CACERT)) {
            options.setTrustOptions(new PemTrustOptions().addCertValue(read(values, DISCOVERY_CACERT)));
        }
        if (values.isSet(DISCOVERY_CERT)) {
            options.setKeyCertOptions(new PemKeyCertOptions()
                    .setCertValue(read(values, DISCOVERY_CERT))
                    .setKeyValue(read(values, DISCOVERY_KEY)));
        }
        return options;
    }

    private static Buffer read(SettingValues values, Setting file) {
        return Buffer.buffer(new OptionFile(file.label(), values.text(file)).read());
    }

    /**
     * Calls a method and returns the response message. After a failure, the next call goes to the next endpoint.
     *
     * @throws IOException if a retry may succeed
     * @throws StartException if the service rejects the credentials
     */
    byte[] call(String method, MessageLite request) throws IOException, InterruptedException {
        HostPort endpoint = endpoints.get(current);
        try {
            if (!isAuthenticated && values.isSet(DISCOVERY_USER)) {
                authenticate(endpoint);
            }
            return messageOf(send(endpoint, method, request));
        } catch (IOException e) {
            current = (current + 1) % endpoints.size();
            isAuthenticated = false; // The token may have expired, or be valid only at that member.
            throw new IOException(endpoint.url() + ": " + e.getMessage(), e);
        }
    }

    private void authenticate(HostPort endpoint) throws IOException, InterruptedException {
        token = "";
        Response response = send(
                endpoint,
                "etcdserverpb.Auth/Authenticate",
                AuthenticateRequest.newBuilder()
                        .setName(values.text(DISCOVERY_USER))
                        .setPassword(values.text(DISCOVERY_PASSWORD))
                        .build());
        if (!response.message().equals(AUTH_DISABLED)) {
            token = AuthenticateResponse.parseFrom(messageOf(response)).getToken();
        }
        isAuthenticated = true;
    }

    private static byte[] messageOf(Response response) throws IOException {
        if (PERMANENT_STATUSES.contains(response.status())) {
            throw new StartException("the discovery service rejected a request: " + response.message()
                    + "; check --discovery-user, --discovery-password and the user's permissions");
        }
        if (!response.status().equals("0") || response.body().length() < PREFIX_BYTES) {
            throw new IOException(response.message());
        }
        return response.body().getBytes(PREFIX_BYTES, response.body().length());
    }

    private Response send(HostPort endpoint, String method, MessageLite request)
            throws IOException, InterruptedException {
        Duration dialTimeout = values.duration(DISCOVERY_DIAL_TIMEOUT);
        Duration requestTimeout = values.duration(DISCOVERY_REQUEST_TIMEOUT);
        RequestOptions options = new RequestOptions()
                .setMethod(HttpMethod.POST)
                .setHost(endpoint.host())
                .setPort(endpoint.port())
                .setSsl(endpoint.isSecure())
                .setURI("/" + method)
                .setConnectTimeout(dialTimeout.toMillis())
                .setIdleTimeout(requestTimeout.toMillis())
                .putHeader("content-type", "application/grpc")
                .putHeader("te", "trailers");
        if (!token.isEmpty()) {
            options.putHeader("token", token);
        }
        byte[] message = request.toByteArray();
        Buffer body =
                Buffer.buffer().appendByte((byte) 0).appendInt(message.length).appendBytes(message);
        Future<Response> response = client.request(options)
                .compose(call -> call.send(body)
                        .compose(head -> head.body()
                                .map(received -> new Response(
                                        trailer(head, "grpc-status", ""),
                                        trailer(
                                                head,
                                                "grpc-message",
                                                "HTTP status " + head.statusCode() + " without a message"),
                                        received))));
        try {
            return response.toCompletionStage()
                    .toCompletableFuture()
                    .get(dialTimeout.plus(requestTimeout).toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw new IOException(String.valueOf(Failures.unwrap(e).getMessage()), e);
        } catch (TimeoutException e) {
            throw new IOException("no response within --discovery-request-timeout", e);
        }
    }

    /** A call that fails at once has its trailers in the headers. */
    private static String trailer(HttpClientResponse response, String name, String absent) {
        String value = response.getTrailer(name);
        return value != null ? value : Objects.requireNonNullElse(response.getHeader(name), absent);
    }

    @Override
    public void close() {
        vertx.close().await();
    }
}
