package io.fairlead.cli.kvctl.bridge.connector;

import com.google.protobuf.ByteString;
import io.fairlead.cli.kvctl.client.ClusterClient;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Calls version 1 of Nacos' HTTP API, and logs in when necessary. <b>Threads:</b> any. */
final class NacosClient {
    private static final Map<String, String> FORM =
            Map.of("Content-Type", "application/x-www-form-urlencoded; charset=UTF-8");

    /** A missing permission looks like an expired token, and must not cause a login for each request. */
    private static final Duration MIN_TOKEN_AGE = Duration.ofSeconds(5);

    private final HttpPeer http;
    private final String base;
    private final ClusterClient.@Nullable Credentials user;
    private String token = "";
    private long loginNanos;

    NacosClient(HttpPeer http, String contextPath, ClusterClient.@Nullable Credentials user) {
        this.http = http;
        this.base = contextPath + "/v1";
        this.user = user;
    }

    HttpPeer.Response send(String method, String path, String form) {
        return send(method, path, form, Map.of());
    }

    HttpPeer.Response send(String method, String path, String form, Map<String, String> headers) {
        HttpPeer.Response response = sendWith(token(false), method, path, form, headers);
        return user != null && (response.status() == 401 || response.status() == 403)
                ? sendWith(token(true), method, path, form, headers)
                : response;
    }

    private HttpPeer.Response sendWith(
            String accessToken, String method, String path, String form, Map<String, String> headers) {
        Map<String, String> all = new HashMap<>(headers);
        all.putAll(FORM);
        if (!accessToken.isEmpty()) {
            all.put("Authorization", "Bearer " + accessToken);
        }
        return method.equals("POST")
                ? http.send(method, base + path, ByteString.copyFromUtf8(form), all)
                : http.send(method, base + path + "?" + form, ByteString.EMPTY, all);
    }

    private synchronized String token(boolean wasRefused) {
        if (user != null
                && (token.isEmpty() || (wasRefused && System.nanoTime() - loginNanos > MIN_TOKEN_AGE.toNanos()))) {
            token = sendWith(
                            "",
                            "POST",
                            "/auth/login",
                            HttpPeer.form("username", user.name(), "password", user.password()),
                            Map.of())
                    .json()
                    .required("accessToken")
                    .asText();
            loginNanos = System.nanoTime();
        }
        return token;
    }
}
