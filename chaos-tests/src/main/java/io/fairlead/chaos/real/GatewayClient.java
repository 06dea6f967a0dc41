package io.fairlead.chaos.real;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Optional;

/** A client for one member's JSON gateway and HTTP endpoints. Thread-safe. */
public final class GatewayClient {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int UNAUTHORIZED = 401;

    private final String url;
    private final HttpClient client;
    private volatile String user = "";
    private volatile String token = "";

    GatewayClient(String url, Optional<Tls> tls) {
        this.url = url;
        HttpClient.Builder builder =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(TIMEOUT);
        tls.ifPresent(trusted -> builder.sslContext(trusted.clientSslContext()));
        this.client = builder.build();
    }

    /** Returns an HTTP client that trusts the member's TLS certificate. */
    public HttpClient httpClient() {
        return client;
    }

    /** The user that clients log in as, whose password is the same as the name; empty for none. */
    public String user() {
        return user;
    }

    /**
     * Returns the login token of {@link #user}, logging in first if necessary. Returns an empty string if there is no
     * user.
     */
    public String getOrFetchToken() throws IOException, InterruptedException {
        if (!user.isEmpty() && token.isEmpty()) {
            String login = "{\"name\":\"" + user + "\",\"password\":\"" + user + "\"}";
            token = postWithoutLogin("/v3/auth/authenticate", login)
                    .path("token")
                    .asText();
        }
        return token;
    }

    /** Discards the login token if a response says that it has expired. */
    public void discardExpiredToken(HttpResponse<?> response) {
        if (response.statusCode() == UNAUTHORIZED) {
            token = "";
        }
    }

    /**
     * Authenticates later requests as the given user, whose password equals the name. An empty name sends no
     * credentials.
     */
    public void authenticateAs(String name) {
        user = name;
        token = "";
    }

    /**
     * Posts a JSON request.
     *
     * @param path the method's path, such as {@code /v3/kv/range}
     * @param body the JSON request body
     * @return the parsed response
     * @throws IOException if the response is an error or does not arrive within two seconds
     */
    public JsonNode post(String path, String body) throws IOException, InterruptedException {
        var unused = getOrFetchToken();
        return postWithoutLogin(path, body);
    }

    private JsonNode postWithoutLogin(String path, String body) throws IOException, InterruptedException {
        return sendAndParseJson(path, newRequest(path).POST(BodyPublishers.ofString(body)));
    }

    /**
     * Sends a GET request to an endpoint such as {@code /health}, with the same timeout and errors as {@link #post}.
     */
    public JsonNode get(String path) throws IOException, InterruptedException {
        return sendAndParseJson(path, newRequest(path));
    }

    private HttpRequest.Builder newRequest(String path) {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create(url + path)).timeout(TIMEOUT);
        return token.isEmpty() ? request : request.header("Authorization", token);
    }

    private JsonNode sendAndParseJson(String path, HttpRequest.Builder request)
            throws IOException, InterruptedException {
        HttpResponse<String> response = client.send(request.build(), BodyHandlers.ofString());
        discardExpiredToken(response);
        if (response.statusCode() / 100 != 2) {
            throw new IOException(path + " returned status " + response.statusCode() + ": " + response.body());
        }
        return JSON.readTree(response.body());
    }
}
