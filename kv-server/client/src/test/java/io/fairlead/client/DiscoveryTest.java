package io.fairlead.client;

import static io.fairlead.client.Cluster.assertFails;
import static io.fairlead.client.Cluster.eventually;
import static io.fairlead.client.Cluster.ids;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.client.FairleadException.Reason;
import io.fairlead.server.HttpTester;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Registration, discovery and documents on a healthy member. */
class DiscoveryTest {
    private final Cluster cluster = new Cluster(1);

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void instance_is_found_drained_and_removed() throws Exception {
        FairleadClient caller = cluster.client();
        BlockingQueue<List<Instance>> seen = new LinkedBlockingQueue<>();
        caller.watchService("Orders", seen::add);
        assertThat(seen.take()).isEmpty();

        Registration registration = cluster.client(cluster.builder().zone("east"))
                .instance("orders", 8080)
                .weight(2.5)
                .metadata("note", "a \"b\"\n\u4e2d\ud83d\ude00")
                .drainTime(Duration.ofMillis(300))
                .register();

        assertThat(seen.take()).singleElement().satisfies(instance -> {
            assertThat(instance.id()).isEqualTo("127.0.0.1:8080");
            assertThat(instance.uri()).hasToString("http://127.0.0.1:8080");
            assertThat(instance.weight()).isEqualTo(2.5);
            assertThat(instance.zone()).isEqualTo("east");
            assertThat(instance.metadata()).isEqualTo(Map.of("note", "a \"b\"\n\u4e2d\ud83d\ude00"));
        });
        assertThat(caller.serviceNames()).containsExactly("orders");

        long start = System.nanoTime();
        registration.drain();
        assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThanOrEqualTo(Duration.ofMillis(290));
        assertThat(seen.take()).isEmpty();
        assertThat(caller.snapshot().allInstances(caller.name("orders")))
                .extracting(Instance::status)
                .containsExactly("DRAINING");

        Thread.currentThread().interrupt();
        registration.close();
        assertThat(Thread.interrupted()).isTrue();
        eventually(() -> assertThat(caller.snapshot().allInstances(caller.name("orders")))
                .isEmpty());
    }

    @Test
    void heartbeats_continue_and_an_unknown_instance_registers_again() {
        AtomicInteger heartbeats = new AtomicInteger();
        FairleadClient client = cluster.client(cluster.builder().metrics(new ClientMetrics() {
            @Override
            public void onRequest(String operation, boolean isSuccess, Duration duration) {
                heartbeats.addAndGet(operation.equals("heartbeat") && isSuccess ? 1 : 0);
            }
        }));
        client.instance("orders", 80)
                .id("1")
                .ttl(Duration.ofSeconds(2))
                .drainTime(Duration.ZERO)
                .register();
        eventually(() -> assertThat(heartbeats).hasValueGreaterThan(1));
        long revision = client.instances("orders").get(0).revision();

        cluster.send("DELETE", "/registry/v1/services/orders/instances/1", "");

        eventually(() -> assertThat(client.instances("orders")).anyMatch(one -> one.revision() > revision));
    }

    @Test
    void names_can_have_any_characters_and_namespaces_stay_apart() {
        FairleadClient odd =
                cluster.client(cluster.builder().namespace("a/b &c").group("100% +?"));
        odd.instance("x/y #\u4e2d", 80)
                .id("i/1?+")
                .host("::1")
                .drainTime(Duration.ZERO)
                .register();
        FairleadClient plain = cluster.client();

        assertThat(plain.instances("x/y #\u4e2d")).isEmpty();
        assertThat(plain.instances(new Name("a/b &c", "100% +?", "X/Y #\u4e2d")))
                .extracting(one -> one.id() + " " + one.uri())
                .containsExactly("i/1?+ http://[::1]:80");
    }

    @Test
    void name_that_the_cluster_rejects_does_not_end_other_updates() {
        FairleadClient client = cluster.client();
        assertThat(client.instances("orders")).isEmpty();

        assertFails(Reason.INVALID, () -> client.instances("x".repeat(5000))).hasMessageContaining("too long");

        cluster.register("orders", "1");
        eventually(() -> assertThat(ids(client.instances("orders"))).containsExactly("1"));
    }

    @Test
    void document_is_followed_through_a_canary_release_and_its_deletion() throws Exception {
        cluster.publish("a.yml", "v: 1");
        FairleadClient canary = cluster.client(cluster.builder().labels("beta"));
        FairleadClient other = cluster.client();
        BlockingQueue<String> seen = new LinkedBlockingQueue<>();
        other.watchDocument(
                "a.yml", document -> seen.add(document.map(Document::content).orElse("deleted")));
        assertThat(seen.take()).isEqualTo("v: 1");
        assertThat(canary.document("a.yml").isCanary()).isFalse();

        cluster.publish("a.yml/gray?label=beta", "v: 2");
        eventually(() -> assertThat(canary.document("a.yml").content()).isEqualTo("v: 2"));
        assertThat(canary.document("a.yml").isCanary()).isTrue();

        cluster.send("DELETE", "/config/v1/documents/a.yml", "");
        assertThat(seen.take()).isEqualTo("deleted");
        assertFails(Reason.NOT_FOUND, () -> other.document("a.yml"))
                .hasMessage("the document 'a.yml' in namespace 'public' and group 'DEFAULT_GROUP' is not published");
    }

    @Test
    @Tag("extended")
    void large_document_arrives_whole_and_survives_a_new_subscription() {
        String content = "\u4e2d\\ \u2028\t\ud83d\ude00\r\n".repeat(100_000);
        FairleadClient client = cluster.client();
        assertThat(client.findDocument("big.txt")).isEmpty();
        cluster.publish("big.txt", content);
        eventually(() -> assertThat(client.findDocument("big.txt")).isPresent());

        assertThat(client.instances("another")).isEmpty();

        assertThat(client.document("big.txt").content().equals(content)).isTrue();
        assertThat(cluster.client().document("big.txt").content().equals(content))
                .isTrue();
    }

    @Test
    @Tag("extended")
    void no_snapshot_has_a_part_of_a_release() throws Exception {
        cluster.register("a", "1");
        cluster.register("b", "1");
        cluster.publish("weight", "1");
        List<Snapshot> seen = new CopyOnWriteArrayList<>();
        CompletableFuture<FairleadClient> own = new CompletableFuture<>();
        FairleadClient client = cluster.client(cluster.builder().metrics(new ClientMetrics() {
            @Override
            public void onUpdate() {
                seen.add(own.join().snapshot());
            }
        }));
        own.complete(client);
        client.follow(List.of(client.name("a"), client.name("b")), List.of(client.name("weight")));

        CompletableFuture<Void> releases = CompletableFuture.runAsync(() -> {
            HttpTester http = cluster.http();
            for (int i = 2; i <= 150; i++) {
                String release =
                        "{'instances':[{'service':'a','id':'1','weight':N},{'service':'b','id':'1','weight':N}],"
                                + "'documents':[{'name':'weight','content':'N'}]}";
                http.send(
                        "POST",
                        "/registry/v1/releases",
                        release.replace("N", "" + i).replace('\'', '"'));
            }
        });
        for (int i = 0; i < 100; i++) {
            assertThat(client.instances("other" + i))
                    .as("each opens a new stream")
                    .isEmpty();
        }
        releases.get();

        eventually(() -> assertThat(client.document("weight").content()).isEqualTo("150"));
        assertThat(seen)
                .isSortedAccordingTo(Comparator.comparingLong(Snapshot::revision))
                .allSatisfy(snapshot -> {
                    double weight = Double.parseDouble(
                            snapshot.document(client.name("weight")).content());
                    assertThat(snapshot.instances(client.name("a")).get(0).weight())
                            .isEqualTo(weight);
                    assertThat(snapshot.instances(client.name("b")).get(0).weight())
                            .isEqualTo(weight);
                });
    }

    @Test
    void blocked_or_failing_listener_does_not_delay_the_view() throws Exception {
        FairleadClient client = cluster.client();
        CompletableFuture<Void> unblocked = new CompletableFuture<>();
        BlockingQueue<List<Instance>> seen = new LinkedBlockingQueue<>();
        client.watchService("orders", instances -> {
            unblocked.join();
            throw new IllegalStateException("expected by the test");
        });
        client.watchService("orders", seen::add);

        cluster.register("orders", "1");

        eventually(() -> assertThat(client.instances("orders")).hasSize(1));
        unblocked.complete(null);
        eventually(() -> assertThat(seen).last().isEqualTo(client.instances("orders")));
    }

    @Test
    void source_policies_choose_as_the_server_does() {
        IntStream.range(0, 5).forEach(i -> cluster.register("orders", "i" + i));
        LoadBalancer balancer =
                cluster.client().loadBalancer("orders").policy(Policy.SOURCE_IP).build();

        for (int i = 0; i < 20; i++) {
            String source = "10.0.0." + i + ":4711";
            assertThat(balancer.choose(source).id())
                    .isEqualTo(cluster.send(
                                    "GET", "/registry/v1/services/orders/resolve?policy=source-ip&source=" + source, "")
                            .json()
                            .at("/instances/0/id")
                            .asText());
        }
    }

    @Test
    void close_leaves_no_thread(@TempDir Path cache) {
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        FairleadClient client = cluster.builder().cacheDirectory(cache).build();
        client.instance("orders", 80).drainTime(Duration.ZERO).register();
        client.watchService("orders", instances -> {});
        Supplier<List<String>> own = () -> Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> !before.contains(thread))
                .map(Thread::getName)
                .filter(name -> name.matches("fairlead-client.*|HttpClient.*|Thread-.*|ForkJoinPool.*"))
                .toList();
        eventually(() -> assertThat(own.get()).hasSize(5));

        client.close();

        assertThat(own.get()).isEmpty();
        assertThat(client.instances("orders"))
                .as("the last view is still served")
                .isNotNull();
        assertThat(client.status().problem()).isEqualTo("the client is closed");
    }
}
