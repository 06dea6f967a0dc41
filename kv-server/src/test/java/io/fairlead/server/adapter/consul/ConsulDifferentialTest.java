package io.fairlead.server.adapter.consul;

import static io.fairlead.server.adapter.consul.RandomConsulRequests.HOSTS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.server.adapter.consul.IntendedDifference.Mismatch;
import io.fairlead.server.adapter.consul.RandomConsulRequests.Request;
import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.server.embedded.EmbeddedMember;
import io.fairlead.server.embedded.KvCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends the same random requests from three hosts to a real Consul and to Fairlead, and accepts only the {@link
 * IntendedDifference}s. {@code -Dconsul.seeds=100} runs more sequences, and {@code -Dconsul.seed=N} sets the first.
 */
@Tag("extended")
@KvCluster(options = "--consul-datacenter=dc1")
class ConsulDifferentialTest {
    private static final int FIRST_SEED = Integer.getInteger("consul.seed", 1);
    private static final int SEEDS = Integer.getInteger("consul.seeds", 5);
    private static final int REQUESTS = 300;

    /** The first example of each kind of mismatch. */
    private final Map<String, String> findings = new LinkedHashMap<>();

    @Test
    void responses_differ_from_those_of_consul_only_as_intended(EmbeddedKv kv, @TempDir Path directory)
            throws IOException {
        assumeTrue(RealConsul.isInstalled(), "consul is not on the PATH");
        EmbeddedMember member = kv.members().get(0);
        try (RealConsul real = new RealConsul()) {
            for (String host : HOSTS) {
                real.startAgent(directory, host, host.equals(HOSTS.get(0)) ? member.name() : host);
            }
            ComparedServer consul = new ComparedServer(real::agentAddressOf);
            ComparedServer fairlead = new ComparedServer(any -> new InetSocketAddress(
                    InetAddress.getLoopbackAddress(), member.endpoint().getPort()));
            List<ComparedServer> both = List.of(consul, fairlead);
            both.forEach(ConsulDifferentialTest::registerHostsAndAwaitListing);
            for (int seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
                compareRandomRequests(seed, new RandomConsulRequests(seed, member.name()), consul, fairlead);
                both.forEach(server -> {
                    RandomConsulRequests.buildCleanupRequests().forEach(server::sendAndNormalize);
                    server.resetSessionsAndIndexes(HOSTS.get(0));
                });
            }
        }
        assertThat(String.join("\n", findings.values())).isEmpty();
    }

    /**
     * Registers a permanent service on each host and waits until all are listed. Fairlead has no agents, so it only
     * knows hosts that have a service.
     */
    private static void registerHostsAndAwaitListing(ComparedServer server) {
        Awaitility.await().atMost(Duration.ofSeconds(90)).ignoreExceptions().untilAsserted(() -> {
            HOSTS.forEach(host -> server.sendAndNormalize(
                    new Request(host, "PUT", "agent/service/register", "{\"Name\":\"anchor\"}")));
            JsonNode entries = server.sendAndNormalize(new Request(HOSTS.get(0), "GET", "health/service/anchor", ""))
                    .path("body");
            assertThat(entries)
                    .hasSameSizeAs(HOSTS)
                    .allMatch(entry -> entry.path("Checks").size() == 1
                            && entry.at("/Node/TaggedAddresses").has("lan"));
        });
    }

    private void compareRandomRequests(
            int seed, RandomConsulRequests requests, ComparedServer consul, ComparedServer fairlead) {
        Map<Request, JsonNode> lastBodies = new HashMap<>();
        for (int step = 0; step < REQUESTS; step++) {
            Request request = requests.nextRequest();
            JsonNode expected = consul.sendAndNormalize(request);
            JsonNode actual = fairlead.sendAndNormalize(request);
            String line = request.method() + " " + request.path();
            Stream<Mismatch> mismatches = expected.path("status").equals(actual.path("status"))
                    ? findMismatches(line, "", expected, actual)
                    : Stream.of(
                            new Mismatch(line, "/status", formatStatusAndBody(expected), formatStatusAndBody(actual)));
            JsonNode before = lastBodies.put(request, actual.path("body"));
            boolean mustRise = before != null
                    && !before.equals(actual.path("body"))
                    && actual.has("index")
                    && !request.path().contains("<session");
            // Consul's own index can miss a change, such as the deletion of a shorter prefix.
            List<Mismatch> unintended = mismatches
                    .filter(found -> !mustRise || !found.where().equals("/index"))
                    .filter(found ->
                            IntendedDifference.ALL.stream().noneMatch(intended -> intended.matchesMismatch(found)))
                    .toList();
            String context = "seed " + seed + ", request " + step + ": " + request;
            for (Mismatch found : unintended) {
                String kind = line.replaceAll("^(\\w+ (kv|\\w+/[a-z-]+|txn)).*", "$1")
                        + found.where().replaceAll("/(\\d+|(service:)?(web|db)[^/]*)", "/*");
                findings.putIfAbsent(
                        kind,
                        "%s\n    %s: Consul %.300s, Fairlead %.300s"
                                .formatted(context, found.where(), found.consul(), found.fairlead()));
            }
            if (!unintended.isEmpty()
                    && !request.method().equals("GET")
                    && formatStatusAndBody(expected).startsWith("200")
                            != formatStatusAndBody(actual).startsWith("200")) {
                return; // The servers now have different data, so further comparisons are meaningless.
            }
            if (mustRise && !actual.path("index").asText().equals("higher")) {
                findings.putIfAbsent(line, context + "\n    the result changed, but its index did not rise");
            }
        }
    }

    private static String formatStatusAndBody(JsonNode response) {
        return response.path("status").asText() + " " + formatJsonValue(response.path("body"));
    }

    private static String formatJsonValue(JsonNode value) {
        return value.isMissingNode()
                ? IntendedDifference.ABSENT
                : value.isTextual() ? value.asText() : value.toString();
    }

    private static Stream<Mismatch> findMismatches(String request, String where, JsonNode consul, JsonNode fairlead) {
        if (consul.isObject() && fairlead.isObject()) {
            return Stream.concat(consul.propertyStream(), fairlead.propertyStream())
                    .map(Map.Entry::getKey)
                    .distinct()
                    .flatMap(name ->
                            findMismatches(request, where + "/" + name, consul.path(name), fairlead.path(name)));
        }
        if (consul.isArray() && fairlead.isArray() && consul.size() == fairlead.size()) {
            return IntStream.range(0, consul.size())
                    .boxed()
                    .flatMap(i -> findMismatches(request, where + "/" + i, consul.get(i), fairlead.get(i)));
        }
        return consul.equals(fairlead)
                ? Stream.empty()
                : Stream.of(new Mismatch(request, where, formatJsonValue(consul), formatJsonValue(fairlead)));
    }
}
