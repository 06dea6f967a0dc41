package io.fairlead.cli.kvctl.bridge.connector;

import static io.fairlead.cli.kvctl.client.HttpApiClient.urlEncode;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.fairlead.cli.kvctl.bridge.RejectedException;
import io.fairlead.cli.kvctl.client.ClusterClient;
import io.fairlead.cli.kvctl.client.Endpoint;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.server.common.Json;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;

/**
 * Calls one of several HTTP servers, and stays with it until it fails. It uses {@code HttpURLConnection}, whose timeout
 * also covers a link that fails in the middle of a response. <b>Threads:</b> any.
 */
final class HttpPeer {
    private static final int MAX_ERROR_LENGTH = 300;

    /** A response of any status. {@code index} and {@code isFiltered} are Consul's. */
    record Response(Endpoint endpoint, int status, ByteString body, String index, boolean isFiltered) {
        /** Throws unless the request has succeeded. */
        Response checked() {
            if (status / 100 != 2) {
                // Without the time in Nacos' errors, one that repeats is logged once.
                String text = body.substring(0, Math.min(body.size(), MAX_ERROR_LENGTH))
                        .toStringUtf8()
                        .replaceFirst("\"timestamp\":\"[^\"]*\",", "");
                throw new RejectedException("HTTP status " + status + " from " + endpoint + ": " + text.strip());
            }
            return this;
        }

        boolean isTrue() {
            return checked().body.toStringUtf8().strip().equals("true");
        }

        /** The body, which must be a JSON object. */
        JsonNode json() {
            try {
                if (Json.MAPPER.readTree(checked().body.newInput()) instanceof ObjectNode object) {
                    return object;
                }
            } catch (IOException e) {
                // Reported below.
            }
            throw unexpected();
        }

        /** Parses one element at a time of the body, which must be a JSON array. */
        void forEach(Consumer<JsonNode> action) {
            try (JsonParser parser = Json.MAPPER.createParser(checked().body.newInput())) {
                if (parser.nextToken() != JsonToken.START_ARRAY) {
                    throw unexpected();
                }
                ObjectReader reader = Json.MAPPER.reader().without(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);
                while (parser.nextToken() != JsonToken.END_ARRAY) {
                    action.accept(reader.readTree(parser));
                }
            } catch (IOException e) {
                throw unexpected();
            }
        }

        private RejectedException unexpected() {
            return new RejectedException(
                    "the response from " + endpoint + " is not the expected JSON: check the address");
        }
    }

    private final ClusterClient.Config config;
    private final boolean sendsCredentials;
    private final Map<Endpoint, SSLSocketFactory> tls = new ConcurrentHashMap<>();
    private final AtomicInteger preferred = new AtomicInteger();

    HttpPeer(ClusterClient.Config config, boolean sendsCredentials) {
        this.config = config;
        this.sendsCredentials = sendsCredentials;
        config.endpoints().stream().filter(config.tls()::usesTls).forEach(this::loadTls);
    }

    private void loadTls(Endpoint endpoint) {
        tls.put(endpoint, config.tls().jdkContext(endpoint).getSocketFactory());
    }

    /** A connection may have failed because the certificates were renewed. */
    private void reloadTls(Endpoint endpoint) {
        try {
            if (tls.containsKey(endpoint)) {
                loadTls(endpoint);
            }
        } catch (CommandException e) {
            config.debugLog().accept("keeping the previous TLS settings: " + e.getMessage());
        }
    }

    /** Sends the token or the password in {@code Authorization}, which Fairlead and Consul accept. */
    static HttpPeer withCredentials(ClusterClient.Config config) {
        return new HttpPeer(config, true);
    }

    /** Encodes alternating names and values as a query or a form. */
    static String form(Object... pairs) {
        StringJoiner form = new StringJoiner("&");
        for (int i = 0; i < pairs.length; i += 2) {
            form.add(pairs[i] + "=" + urlEncode(pairs[i + 1].toString()));
        }
        return form.toString();
    }

    static String encodePath(String path) {
        return urlEncode(path).replace("%2F", "/");
    }

    List<Endpoint> endpoints() {
        return config.endpoints();
    }

    Response get(String path) {
        return send("GET", path, ByteString.EMPTY, Map.of());
    }

    Response send(String method, String path, ByteString body, Map<String, String> headers) {
        for (int attempt = 1; ; attempt++) {
            int index = preferred.get();
            try {
                return sendTo(endpoints().get(index), method, path, body, headers);
            } catch (UncheckedIOException e) {
                preferred.compareAndSet(index, (index + 1) % endpoints().size());
                // A single address may be a load balancer.
                if (attempt
                        == Math.max(method.equals("GET") ? 2 : 1, endpoints().size())) {
                    throw e;
                }
            }
        }
    }

    /** Throws an {@code UncheckedIOException} if the server is unavailable. */
    Response sendTo(Endpoint endpoint, String method, String path, ByteString body, Map<String, String> headers) {
        config.debugLog().accept(method + " " + path.split("\\?", 2)[0] + " at " + endpoint);
        try {
            HttpURLConnection call = open(endpoint, path);
            call.setRequestMethod(method);
            headers.forEach(call::setRequestProperty);
            if (method.equals("PUT") || method.equals("POST")) {
                call.setDoOutput(true);
                body.writeTo(call.getOutputStream());
            }
            int status = call.getResponseCode();
            try (InputStream in = status >= 400 ? call.getErrorStream() : call.getInputStream()) {
                ByteString received = in == null ? ByteString.EMPTY : ByteString.readFrom(in);
                Response response = new Response(
                        endpoint,
                        status,
                        received,
                        Objects.requireNonNullElse(call.getHeaderField("X-Consul-Index"), ""),
                        "true".equals(call.getHeaderField("X-Consul-Results-Filtered-By-ACLs")));
                // Consul and Nacos also use status 500 to refuse a single write.
                return (status >= 502 && status <= 504) || (status == 500 && method.equals("GET"))
                        ? response.checked()
                        : response;
            }
        } catch (RejectedException e) {
            throw new UncheckedIOException(e.getMessage(), new IOException(e));
        } catch (IOException e) {
            reloadTls(endpoint);
            throw new UncheckedIOException(
                    "no response from " + endpoint + ": "
                            + (e instanceof UnknownHostException ? "unknown host" : e.getMessage()),
                    e);
        }
    }

    private HttpURLConnection open(Endpoint endpoint, String path) throws IOException {
        URI uri = URI.create(
                (tls.containsKey(endpoint) ? "https://" : "http://") + endpoint.host() + ":" + endpoint.port() + path);
        HttpURLConnection call = (HttpURLConnection) uri.toURL().openConnection();
        if (call instanceof HttpsURLConnection secure) {
            secure.setSSLSocketFactory(tls.get(endpoint));
        }
        call.setInstanceFollowRedirects(false);
        call.setConnectTimeout((int) config.dialTimeout().toMillis());
        call.setReadTimeout((int) config.timeout().toMillis());
        call.setRequestProperty("Accept", "application/json, */*");
        call.setRequestProperty("Content-Type", "text/plain; charset=UTF-8");
        if (sendsCredentials) {
            config.authorization().ifPresent(value -> call.setRequestProperty("Authorization", value));
        }
        return call;
    }
}
