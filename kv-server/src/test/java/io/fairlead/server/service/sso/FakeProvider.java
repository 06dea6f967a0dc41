package io.fairlead.server.service.sso;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.oauth2.sdk.util.URLUtils;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.fairlead.server.common.Json;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/** An OpenID provider on loopback with a fault for each person. A device code is the person's name. Refresh tokens rotate. */
final class FakeProvider implements AutoCloseable {
    enum Fault {
        NONE,
        REMOVED,
        SERVER_ERROR,
        NO_REFRESH_TOKEN,
        NO_ID_TOKEN,
        NO_GROUPS_CLAIM,
        EMPTY_GROUPS,
        OVERAGE
    }

    final Map<String, Fault> faults = new ConcurrentHashMap<>();
    private final Map<String, Integer> requests = new ConcurrentHashMap<>();
    private final ECKey key;
    private final HttpServer server;

    FakeProvider() throws IOException, JOSEException {
        key = new ECKeyGenerator(Curve.P_256).generate();
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        Map<String, Object> metadata = Map.of(
                "issuer",
                issuer(),
                "token_endpoint",
                issuer() + "/token",
                "jwks_uri",
                issuer() + "/keys",
                "userinfo_endpoint",
                issuer() + "/userinfo",
                "subject_types_supported",
                List.of("public"),
                "id_token_signing_alg_values_supported",
                List.of("ES256"));
        server.createContext("/.well-known", exchange -> respond(exchange, 200, metadata));
        server.createContext("/keys", exchange -> respond(exchange, 200, new JWKSet(key).toJSONObject()));
        server.createContext("/userinfo", exchange -> {
            String header = String.valueOf(exchange.getRequestHeaders().getFirst("Authorization"));
            respond(exchange, 200, Map.of("sub", header.replace("Bearer ", "")));
        });
        server.createContext("/token", this::issueTokens);
        server.start();
    }

    String issuer() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    int tokenRequests(String person) {
        return requests.getOrDefault(person, 0);
    }

    private void issueTokens(HttpExchange exchange) throws IOException {
        var form = URLUtils.parseParameters(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
        String person = form.getOrDefault("device_code", form.getOrDefault("refresh_token", List.of("")))
                .get(0)
                .replaceFirst("/.*", "");
        requests.merge(person, 1, Integer::sum);
        Fault fault = faults.getOrDefault(person, Fault.NONE);
        if (fault == Fault.REMOVED || fault == Fault.SERVER_ERROR) {
            respond(exchange, fault == Fault.REMOVED ? 400 : 500, Map.of("error", "invalid_grant"));
            return;
        }
        Map<String, Object> tokens = new HashMap<>(Map.of("token_type", "Bearer", "access_token", person));
        if (fault != Fault.NO_REFRESH_TOKEN) {
            tokens.put("refresh_token", person + "/" + UUID.randomUUID());
        }
        if (fault != Fault.NO_ID_TOKEN) {
            tokens.put("id_token", idToken(person, fault));
        }
        respond(exchange, 200, tokens);
    }

    private String idToken(String person, Fault fault) throws IOException {
        long now = Instant.now().getEpochSecond();
        Map<String, Object> claims =
                new HashMap<>(Map.of("iss", issuer(), "aud", "fairlead", "sub", person, "iat", now, "exp", now + 3600));
        if (fault == Fault.OVERAGE) {
            claims.put("_claim_names", Map.of("groups", "src1"));
        } else if (fault != Fault.NO_GROUPS_CLAIM) {
            claims.put("groups", fault == Fault.EMPTY_GROUPS ? List.of() : List.of("developers", "chess"));
        }
        JWSObject token = new JWSObject(new JWSHeader(JWSAlgorithm.ES256), new Payload(claims));
        try {
            token.sign(new ECDSASigner(key));
        } catch (JOSEException e) {
            throw new IOException(e);
        }
        return token.serialize();
    }

    private static void respond(HttpExchange exchange, int status, Map<String, ?> json) throws IOException {
        try (exchange) {
            byte[] body = Json.MAPPER.writeValueAsBytes(json);
            exchange.getResponseHeaders().set("Content-Type", "application/json");
            exchange.getResponseHeaders().set("Connection", "close");
            exchange.sendResponseHeaders(status, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
