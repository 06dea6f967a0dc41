package io.fairlead.server.service.registry;

import static io.fairlead.server.ProcessCluster.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.options.LeaseOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchResponse;
import io.fairlead.server.HttpTester;
import io.fairlead.server.HttpTester.EventStream;
import io.fairlead.server.HttpTester.HttpResult;
import io.fairlead.server.ProcessCluster;
import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import javax.xml.parsers.DocumentBuilderFactory;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.w3c.dom.Document;
import org.xml.sax.InputSource;

/**
 * Tests the registry on three processes with member failures. Instances that send heartbeats must stay listed on every
 * reachable member, and the others must expire.
 */
@Tag("extended")
@Tag("alone")
class RegistryFaultsTest {
    private static final String REST = "/registry/v1/services/";
    private static final String APPS = "/eureka/apps/";

    /** How long a dead instance may stay listed beyond its TTL. */
    private static final Duration GRACE = Duration.ofSeconds(2);

    @TempDir
    private static Path directory;

    private static ProcessCluster cluster;
    private static RegistryFleet fleet;

    /** A failure to inject into the cluster. */
    private interface Fault {
        void inject() throws Exception;
    }

    @BeforeAll
    static void startClusterAndFleet() throws IOException {
        cluster = new ProcessCluster(directory, 3);
        cluster.useServerDefaults(); // The time until an expiry depends on the election timeout.
        cluster.startAll();
        fleet = new RegistryFleet(cluster, "orders", 30);
        awaitAllInstancesListed();
        fleet.startPolling();
    }

    @AfterAll
    static void stopClusterAndFleet() {
        fleet.close();
        cluster.close();
    }

    @BeforeEach
    void restartKilledMembers() throws IOException {
        cluster.restartKilled();
    }

    private static void awaitAllInstancesListed() {
        Awaitility.await("every member lists all instances")
                .atMost(Duration.ofSeconds(30))
                .ignoreException(UncheckedIOException.class)
                .until(() -> {
                    boolean isListed = true;
                    for (int member = 0; member < cluster.size(); member++) {
                        isListed &= fleet.instancesListedBy(member).containsAll(fleet.liveInstances());
                    }
                    return isListed;
                });
    }

    private static HttpTester httpClientFor(int member) {
        return new HttpTester(cluster.clientPort(member));
    }

    @Test
    void only_dead_instances_expire_when_the_leader_is_killed() throws Exception {
        int leader = cluster.findLeader();

        assertOnlyDeadInstanceExpires("killed", (leader + 1) % 3, () -> cluster.kill(leader));
    }

    @Test
    void only_dead_instances_expire_when_the_leader_is_paused() throws Exception {
        int leader = cluster.findLeader();

        try {
            assertOnlyDeadInstanceExpires("cut-off", (leader + 1) % 3, () -> cluster.pause(leader));
        } finally {
            cluster.resume(leader);
        }

        cluster.awaitServing(leader);
        awaitAllInstancesListed();
        assertThat(fleet.instancesListedBy(leader)).doesNotContain("cut-off");
        assertThat(fleet.violations()).isEmpty();
    }

    @Test
    void only_dead_instances_expire_during_a_rolling_restart() throws Exception {
        assertOnlyDeadInstanceExpires("restarted", 0, () -> {
            for (int member = 0; member < cluster.size(); member++) {
                cluster.stop(member);
                cluster.start(member);
                cluster.awaitServing(member);
            }
        });
    }

    @Test
    void resumed_member_accepts_heartbeats_for_an_instance_reregistered_during_its_pause() throws Exception {
        int leader = cluster.findLeader();
        int paused = (leader + 1) % 3;
        String instance = REST + "moved/instances/a";
        assertThat(httpClientFor(paused)
                        .send("PUT", instance, "{\"host\":\"h1\",\"ttlSeconds\":20}")
                        .status())
                .isEqualTo(200);
        cluster.pause(paused);
        try {
            assertThat(httpClientFor(leader)
                            .send("PUT", instance, "{\"host\":\"h1\",\"ttlSeconds\":30}")
                            .status())
                    .isEqualTo(200);
        } finally {
            cluster.resume(paused);
        }

        assertThat(httpClientFor(paused).send("POST", instance + "/heartbeat").status())
                .isEqualTo(204);
    }

    /**
     * Stops one instance's heartbeats, injects a fault 2 s later, and asserts that only that instance expires. A new
     * leader may restart its TTL once.
     */
    private static void assertOnlyDeadInstanceExpires(String dying, int survivor, Fault fault) throws Exception {
        fleet.registerAndStartHeartbeats(dying);
        fleet.stopHeartbeats(dying);

        awaitSecondsSinceHeartbeat(2, dying, survivor);

        CompletableFuture<Long> expiredNanos = CompletableFuture.supplyAsync(() -> {
            Awaitility.await(dying + " expires")
                    .atMost(Duration.ofSeconds(30))
                    .pollInterval(Duration.ofMillis(50))
                    .until(() -> fleet.isMissingOnAnyMember(dying));
            return System.nanoTime();
        });
        fault.inject();

        cluster.awaitServing(survivor);
        long recovered = System.nanoTime();
        assertThat(Duration.ofNanos(expiredNanos.get() - recovered)).isLessThan(RegistryFleet.TTL.plus(GRACE));
        assertThat(fleet.violations()).isEmpty();
    }

    private static void awaitSecondsSinceHeartbeat(long seconds, String instance, int member) throws Exception {
        try (Client client = cluster.newClient(member)) {
            long lease = client.getKVClient()
                    .get(bytes("@sys/registry/instances/public/DEFAULT_GROUP/orders/" + instance))
                    .get()
                    .getKvs()
                    .get(0)
                    .getLease();
            Awaitility.await()
                    .until(() -> client.getLeaseClient()
                                    .timeToLive(lease, LeaseOption.DEFAULT)
                                    .get()
                                    .getTTL()
                            < RegistryFleet.TTL.toSeconds() - seconds);
        }
    }

    @Test
    void eureka_registration_has_the_same_revision_in_etcd_watches_and_the_native_api() throws Exception {
        BlockingQueue<WatchResponse> seen = new LinkedBlockingQueue<>();
        try (Client client = cluster.newClient(0);
                EventStream events = httpClientFor(1).openEventStream("/registry/v1/events?service=billing")) {
            client.getWatchClient()
                    .watch(
                            bytes("@sys/registry/instances/public/DEFAULT_GROUP/billing/"),
                            // From the first revision: the watch may be created after the registration.
                            WatchOption.builder().isPrefix(true).withRevision(1).build(),
                            seen::add);
            registerThroughEureka(1, "billing", "b1");

            WatchResponse change =
                    Objects.requireNonNull(seen.poll(30, TimeUnit.SECONDS), "the watch received no event");
            long revision = change.getEvents().get(0).getKeyValue().getModRevision();
            assertThat(httpClientFor(2)
                            .send("GET", REST + "billing/instances/b1?consistent")
                            .json()
                            .get("revision")
                            .asLong())
                    .isEqualTo(revision);
            assertThat(events.next().id()).isEqualTo(Long.toString(revision));
        }
    }

    @Test
    void special_characters_in_names_are_preserved_in_every_protocol() throws Exception {
        String name = "a/b\"<script>alert(1)</script>&%";
        String path = URLEncoder.encode(name, StandardCharsets.UTF_8);
        try (EventStream events = httpClientFor(1).openEventStream("/registry/v1/events?service=" + path)) {
            registerThroughEureka(0, name, name);

            JsonNode instance = events.next().json().get("instance");
            assertThat(instance.get("service").asText()).isEqualTo(name);
            assertThat(instance.get("id").asText()).isEqualTo(name);
        }
        JsonNode found =
                httpClientFor(2).send("GET", REST + path + "?consistent").json();
        assertThat(found.get("instances").get(0).get("id").asText()).isEqualTo(name);
        JsonNode application = httpClientFor(2)
                .send("GET", APPS + path, "", "accept", "application/json")
                .json()
                .get("application");
        assertThat(application.get("name").asText()).isEqualTo(name.toUpperCase(Locale.ROOT));
        assertThat(application.at("/instance/0/instanceId").asText()).isEqualTo(name);
        Document xml = parseXml(httpClientFor(2).send("GET", APPS + path).body());
        assertThat(xml.getElementsByTagName("name").item(0).getTextContent()).isEqualTo(name.toUpperCase(Locale.ROOT));
        assertThat(xml.getElementsByTagName("instanceId").item(0).getTextContent())
                .isEqualTo(name);
        assertThat(httpClientFor(2).send("GET", "/metrics").body()).contains("a/b\\\"<script>");
        assertThat(httpClientFor(2)
                        .send("DELETE", REST + path + "/instances/" + path)
                        .status())
                .isEqualTo(204);
    }

    private static Document parseXml(String text) throws Exception {
        return DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(new InputSource(new StringReader(text)));
    }

    private static void registerThroughEureka(int member, String app, String id) {
        ObjectNode body = JsonNodeFactory.instance.objectNode();
        body.putObject("instance")
                .put("app", app)
                .put("instanceId", id)
                .put("hostName", "h1")
                .put("ipAddr", "10.1.0.7")
                .put("status", "UP")
                .putObject("dataCenterInfo")
                .put("name", "MyOwn");
        HttpResult response = httpClientFor(member)
                .send(
                        "POST",
                        APPS + URLEncoder.encode(app, StandardCharsets.UTF_8),
                        body.toString(),
                        "content-type",
                        "application/json");
        assertThat(response.status()).as(response.body()).isEqualTo(204);
    }
}
