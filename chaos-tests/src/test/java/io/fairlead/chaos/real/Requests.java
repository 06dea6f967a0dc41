package io.fairlead.chaos.real;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Base64;
import java.util.Locale;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/**
 * HTTP requests to a member, written as {@code METHOD PATH [BODY]}, with single quotes in JSON. Like a real client, this one
 * repeats a request while the member is unavailable. Any other error fails at once.
 */
final class Requests {
    static final String ANONYMOUS = "";
    static final Duration TIMEOUT = Duration.ofSeconds(Long.getLong("procedures.timeout", 120));

    private static final ObjectMapper JSON = new ObjectMapper();

    /** An HTTP response. A connection failure or timeout is represented as status 503. */
    private record Response(int status, String body) {}

    private Requests() {}

    static ConditionFactory await(String description) {
        return Awaitility.await(description)
                .atMost(TIMEOUT)
                .pollInSameThread()
                .dontCatchUncaughtExceptions()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(150));
    }

    /** Sends a request as root. */
    static String sendUntilSuccess(Member member, String request) throws IOException, InterruptedException {
        return sendUntilSuccess(
                member,
                request.contains(" /v3/") ? login(member, Cluster.ROOT) : basicAuthHeader(Cluster.ROOT),
                request);
    }

    static String sendUntilSuccess(Member member, String authorization, String request) throws InterruptedException {
        String description = request.substring(0, Math.min(request.length(), 120)) + " at " + member;
        Response response = sendOnce(member, authorization, request);
        if (response.status() >= 500) {
            response = await(description)
                    .failFast(member + " has exited", () -> !member.isRunning())
                    .until(() -> sendOnce(member, authorization, request), next -> next.status() < 500);
            if (response.body().toLowerCase(Locale.ROOT).contains("already exists")) {
                return response.body(); // An attempt with an unknown outcome took effect.
            }
        }
        assertThat(response.status()).as("%s: %s", description, response.body()).isLessThan(300);
        return response.body();
    }

    /** Sends a request as root, once. If it returns false, the request may still take effect. */
    static boolean isAcknowledged(Member member, String request) throws InterruptedException {
        return sendOnce(member, basicAuthHeader(Cluster.ROOT), request).status() == 200;
    }

    static JsonNode sendAndParseJson(Member member, String request) throws IOException, InterruptedException {
        return JSON.readTree(sendUntilSuccess(member, request));
    }

    /** Returns a login token. Each user's password is the user's name. */
    static String login(Member member, String user) throws IOException, InterruptedException {
        String request = "POST /v3/auth/authenticate {'name':'%s','password':'%s'}".formatted(user, user);
        return JSON.readTree(sendUntilSuccess(member, ANONYMOUS, request))
                .path("token")
                .asText();
    }

    static String basicAuthHeader(String user) {
        return "Basic " + base64(user + ":" + user);
    }

    static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
    }

    /** The value of a gauge, or 0 if the member does not have it. */
    static int readGauge(Member member, String name) throws InterruptedException {
        return sendUntilSuccess(member, ANONYMOUS, "GET /metrics")
                .lines()
                .filter(line -> line.startsWith(name + " "))
                .mapToInt(line -> (int) Double.parseDouble(line.substring(name.length())))
                .sum();
    }

    private static Response sendOnce(Member member, String authorization, String request) throws InterruptedException {
        String[] parts = request.split(" ", 3);
        String body = parts.length < 3 ? "" : parts[2].replace('\'', '"');
        HttpRequest.Builder builder = HttpRequest.newBuilder(URI.create(member.clientUrl() + parts[1]))
                .timeout(Duration.ofSeconds(30))
                .header("Accept", "application/json")
                .header("Content-Type", body.startsWith("{") ? "application/json" : "text/plain")
                .method(parts[0], HttpRequest.BodyPublishers.ofString(body));
        if (!authorization.isEmpty()) {
            builder.header("Authorization", authorization);
        }
        try {
            var response = member.gateway().httpClient().send(builder.build(), HttpResponse.BodyHandlers.ofString());
            return new Response(response.statusCode(), response.body());
        } catch (IOException e) {
            return new Response(503, e.toString());
        }
    }
}
