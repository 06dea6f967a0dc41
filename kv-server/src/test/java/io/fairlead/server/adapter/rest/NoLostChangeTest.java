package io.fairlead.server.adapter.rest;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.server.AuthFixture;
import io.fairlead.server.HttpTester;
import io.fairlead.server.HttpTester.HttpResult;
import io.fairlead.server.TestFlags;
import io.fairlead.server.common.Json;
import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.server.embedded.EmbeddedMember;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Several users edit, release canaries, promote, approve and publish at random while the leader fails. Each change turns
 * on a line of its own, so the final text shows whether an acknowledged change was lost or an unapproved one published.
 */
@Tag("extended")
class NoLostChangeTest {
    private static final long SEED = Long.getLong("review.seed", 1);
    private static final List<String> USERS = List.of("alice", "bob", "carol");
    private static final int STEPS = 120;
    private static final String DOCUMENT = "/config/v1/documents/a";
    private static final String REQUESTS = "/config/v1/change-requests";

    private final Map<String, Set<String>> acknowledged =
            Map.of("test", ConcurrentHashMap.newKeySet(), "prod", ConcurrentHashMap.newKeySet());
    private final Set<String> approved = ConcurrentHashMap.newKeySet();
    private final Map<String, String> authors = new ConcurrentHashMap<>();
    private final AtomicInteger nextLine = new AtomicInteger();
    private final CountDownLatch beforeFailover = new CountDownLatch(STEPS);

    @Test
    void acknowledged_changes_survive_and_unapproved_ones_stay_out() throws Exception {
        ExecutorService threads = Executors.newCachedThreadPool();
        try (EmbeddedKv kv = TestFlags.cluster(3).start()) {
            EmbeddedMember leader = kv.leader().orElseThrow();
            AuthFixture auth =
                    AuthFixture.enableAuth(new HttpTester(leader.endpoint().getPort()));
            String text = IntStream.range(0, STEPS * USERS.size())
                    .mapToObj(i -> "k" + i + "=off\n# " + i + "\n")
                    .collect(Collectors.joining());
            acknowledged
                    .keySet()
                    .forEach(namespace -> auth.sendAsRoot("PUT", DOCUMENT + "?namespace=" + namespace, text));
            auth.sendAsRoot("PUT", "/config/v1/protection?namespace=prod", "");
            List<HttpTester> followers = kv.members().stream()
                    .filter(one -> one != leader)
                    .map(one -> new HttpTester(one.endpoint().getPort()))
                    .toList();
            List<Future<?>> running = new ArrayList<>();
            for (String name : USERS) {
                String token = auth.addUser(name, "write document * *").createToken(name, name);
                running.add(threads.submit(new Editor(name, token, followers.get(running.size() % 2))::run));
            }
            boolean isUnderLoad = beforeFailover.await(60, TimeUnit.SECONDS);
            leader.kill();
            int before = requireNonNull(acknowledged.get("test")).size();
            for (Future<?> one : running) {
                one.get();
            }
            assertThat(isUnderLoad).isTrue();
            assertThat(acknowledged.get("test"))
                    .as("changes after the failover")
                    .hasSizeGreaterThan(before);
            HttpTester http = followers.get(0);
            http.send("DELETE", "/config/v1/protection?namespace=prod", "", auth.rootHeader());
            acknowledged.forEach((namespace, lines) -> {
                assertThat(http.send("POST", DOCUMENT + "/gray/promote?namespace=" + namespace, "", auth.rootHeader())
                                .status())
                        .isIn(200, 404);
                Set<String> published =
                        linesOn(http.send("GET", DOCUMENT + "?namespace=" + namespace, "", auth.rootHeader())
                                .body());

                assertThat(published).as(namespace).isNotEmpty().containsAll(lines);
                if (namespace.equals("prod")) {
                    assertThat(published).isSubsetOf(approved);
                }
            });
        } finally {
            threads.shutdownNow();
        }
    }

    private static Set<String> linesOn(String text) {
        return text.lines().filter(line -> line.endsWith("=on")).collect(Collectors.toSet());
    }

    /** Ends a step that was refused, or whose outcome is unknown. */
    private static final class NotAcknowledgedException extends Exception {
        private static final long serialVersionUID = 1L;
    }

    private final class Editor {
        private final String name;
        private final String token;
        private final HttpTester http;
        private final Random random;

        /** What the user last saw, by path. It is used again at random, as in a page that has stayed open. */
        private final Map<String, JsonNode> seen = new HashMap<>();

        Editor(String name, String token, HttpTester http) {
            this.name = name;
            this.token = token;
            this.http = http;
            this.random = new Random(SEED + name.hashCode());
        }

        void run() {
            for (int i = 0; i < STEPS; i++) {
                String namespace = random.nextBoolean() ? "test" : "prod";
                try {
                    switch (random.nextInt(namespace.equals("test") ? 6 : 24)) {
                        case 0 -> edit(namespace, false);
                        case 1 -> edit(namespace, true);
                        case 2 -> send("POST", DOCUMENT + "/gray/promote?namespace=" + namespace, "");
                        case 3 -> propose(namespace);
                        default -> advanceRequest(namespace);
                    }
                } catch (NotAcknowledgedException e) {
                    // Such a change may or may not be in the final text.
                }
                beforeFailover.countDown();
            }
        }

        private void edit(String namespace, boolean isCanary) throws NotAcknowledgedException {
            String query = "?namespace=" + namespace;
            JsonNode document = view(DOCUMENT + query + "&format=json");
            JsonNode from = isCanary && document.has("gray") ? document.get("gray") : document;
            String text = withNewLine(from);
            JsonNode merged = send(
                    "POST", DOCUMENT + "/merge" + query + "&canary=" + isCanary + "&from=" + from.get("version"), text);
            if (merged.get("clean").asBoolean()) {
                String target = isCanary
                        ? "/gray" + query + "&label=l&known=" + merged.get("canaryVersion") + "&base="
                        : query + "&known=";
                send(
                        "PUT",
                        DOCUMENT + target + merged.get("version"),
                        merged.get("content").asText());
                requireNonNull(acknowledged.get(namespace)).addAll(linesOn(text));
            }
        }

        private void propose(String namespace) throws NotAcknowledgedException {
            JsonNode document = view(DOCUMENT + "?format=json&namespace=" + namespace);
            ObjectNode body = Json.MAPPER.createObjectNode().put("namespace", namespace);
            ObjectNode change =
                    body.putArray("changes").addObject().put("name", "a").set("base", document.get("version"));
            if (random.nextBoolean()) {
                change.put("content", withNewLine(document));
            } else if (document.has("gray")) {
                change.put("action", "promote");
            } else {
                change.put("action", "canary")
                        .put("canary", 0)
                        .put("content", withNewLine(document))
                        .putObject("rule")
                        .putArray("labels")
                        .add("l");
            }
            send("POST", REQUESTS, body.toString());
        }

        private void advanceRequest(String namespace) throws NotAcknowledgedException {
            JsonNode open = send("GET", REQUESTS + "?limit=2&namespace=" + namespace, "")
                    .get("requests");
            if (open.isEmpty()) {
                propose(namespace);
                return;
            }
            String path = REQUESTS + "/" + open.get(random.nextInt(open.size())).get("id");
            JsonNode request = view(path);
            JsonNode change = request.at("/changes/0");
            Set<String> lines = linesOn(change.get("content").asText());
            ObjectNode body = Json.MAPPER.createObjectNode().set("revision", request.get("revision"));
            if (request.get("stale").asBoolean() && random.nextInt(4) > 0) {
                send("POST", path + (random.nextBoolean() ? "/rebase" : "/close"), body.toString());
            } else if (random.nextInt(8) == 0) {
                body.putArray("changes")
                        .addObject()
                        .put("name", "a")
                        .put("content", withNewLine(change))
                        .set("base", change.get("base"));
                send("PUT", path, body.toString());
            } else {
                if (!request.has("approval") && random.nextInt(4) > 0) {
                    lines.stream()
                            .filter(line -> !name.equals(authors.get(line)))
                            .forEach(approved::add);
                    send("POST", path + "/approve", body.toString());
                    if (random.nextInt(4) == 0) {
                        return; // Others may edit it before it is published.
                    }
                }
                send("POST", path + "/publish", body.toString());
                requireNonNull(acknowledged.get(namespace)).addAll(lines);
            }
        }

        private String withNewLine(JsonNode version) {
            String key = "k" + nextLine.getAndIncrement();
            authors.put(key + "=on", name);
            return version.get("content").asText().replace(key + "=off", key + "=on");
        }

        private JsonNode view(String path) throws NotAcknowledgedException {
            JsonNode old = seen.get(path);
            JsonNode json = old != null && random.nextInt(3) == 0 ? old : send("GET", path, "");
            seen.put(path, json);
            return json;
        }

        private JsonNode send(String method, String path, String body) throws NotAcknowledgedException {
            HttpResult result = http.send(method, path, body, AuthFixture.bearerHeader(token));
            if (result.status() < 300) {
                return result.json();
            }
            if (!result.body().contains("changes nothing")) {
                assertThat(result.status()).as("%s: %s", path, result.body()).isIn(403, 404, 409, 503);
            }
            throw new NotAcknowledgedException();
        }
    }
}
