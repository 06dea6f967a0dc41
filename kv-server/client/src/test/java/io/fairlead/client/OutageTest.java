package io.fairlead.client;

import static io.fairlead.client.Cluster.assertFails;
import static io.fairlead.client.Cluster.eventually;
import static io.fairlead.client.Cluster.ids;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.client.FairleadException.Reason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The application continues when members fail. */
class OutageTest {
    @TempDir
    Path cache;

    @Test
    @Tag("extended")
    void view_resumes_on_another_member_after_a_kill_or_a_partition() {
        try (Cluster cluster = new Cluster(3)) {
            cluster.register("orders", "0");
            FairleadClient client = cluster.client();
            List<List<Instance>> seen = new CopyOnWriteArrayList<>();
            client.watchService("orders", seen::add);

            cluster.memberOf(client).kill();
            eventually(() -> cluster.register("orders", "1"));
            eventually(() -> assertThat(ids(client.instances("orders"))).containsExactly("0", "1"));
            cluster.kv.heal();

            cluster.kv.partition(cluster.memberOf(client));
            eventually(() -> cluster.register("orders", "2"));
            cluster.send("DELETE", "/registry/v1/services/orders/instances/0", "");
            eventually(() -> assertThat(ids(client.instances("orders"))).containsExactly("1", "2"));
            assertThat(seen).noneMatch(List::isEmpty);
        }
    }

    @Test
    @Tag("extended")
    void member_that_stops_responding_is_left() {
        try (Cluster cluster = new Cluster(3)) {
            FairleadClient client = cluster.client();
            assertThat(client.instances("orders")).isEmpty();

            cluster.memberOf(client).pause();
            client.instance("orders", 80).id("1").drainTime(Duration.ZERO).register();

            eventually(() -> assertThat(ids(client.instances("orders"))).containsExactly("1"));
        }
    }

    @Test
    @Tag("extended")
    void application_starts_from_its_cache_and_registers_when_the_cluster_is_back() throws IOException {
        try (Cluster cluster = new Cluster(1)) {
            cluster.register("billing", "1");
            cluster.publish("a.yml", "v: 1");
            ClientBuilder builder =
                    cluster.builder().cacheDirectory(cache.resolve("new")).timeout(Duration.ofSeconds(5));
            try (FairleadClient first = builder.build()) {
                first.follow(List.of(first.name("billing")), List.of(first.name("a.yml"), first.name("absent.yml")));
                cluster.kv.members().get(0).kill();
                eventually(() -> assertThat(first.status().problem()).contains("connection refused"));
                assertThat(ids(first.instances("billing"))).containsExactly("1");
            }
            assertThat(Files.getPosixFilePermissions(cache.resolve("new")))
                    .isEqualTo(PosixFilePermissions.fromString("rwx------"));
            assertThat(Files.getPosixFilePermissions(fileIn(cache.resolve("new"))))
                    .isEqualTo(PosixFilePermissions.fromString("rw-------"));

            FairleadClient second = cluster.client(builder);
            Registration registration =
                    second.instance("orders", 80).drainTime(Duration.ZERO).register();

            assertThat(ids(second.instances("billing"))).containsExactly("1");
            assertThat(second.document("a.yml").content()).isEqualTo("v: 1");
            assertThat(second.findDocument("absent.yml")).isEmpty();
            assertThat(second.serviceNames()).containsExactly("billing");
            assertThat(second.status().isStale()).isTrue();
            assertThat(registration.isRegistered()).isFalse();
            assertFails(Reason.UNAVAILABLE, () -> second.instances("never-seen"))
                    .hasMessageContainingAll(
                            "'never-seen'", cluster.kv.endpoints().get(0) + " (connection refused)");

            cluster.kv.heal();
            cluster.publish("a.yml", "v: 2");
            eventually(() -> {
                assertThat(registration.isRegistered()).isTrue();
                assertThat(second.document("a.yml").content()).isEqualTo("v: 2");
                assertThat(second.status().isStale()).isFalse();
            });
        }
    }

    @Test
    void run_that_does_not_need_a_service_keeps_it_current_in_the_cache() {
        try (Cluster cluster = new Cluster(1)) {
            ClientBuilder builder = cluster.builder().cacheDirectory(cache);
            try (FairleadClient first = builder.build()) {
                assertThat(first.instances("rare")).isEmpty();
            }
            cluster.register("rare", "1");
            try (FairleadClient second = builder.build()) {
                assertThat(second.instances("other")).isEmpty();
            }
            cluster.kv.members().get(0).kill();

            assertThat(ids(cluster.client(builder).instances("rare"))).containsExactly("1");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"truncated", "writable by all"})
    void cache_that_cannot_be_trusted_is_not_used(String fault) throws IOException {
        try (Cluster cluster = new Cluster(1)) {
            ClientBuilder builder = cluster.builder().cacheDirectory(cache);
            try (FairleadClient first = builder.build()) {
                assertThat(first.instances("billing")).isEmpty();
            }
            Path file = fileIn(cache);
            if (fault.equals("truncated")) {
                Files.writeString(file, Files.readString(file).substring(0, 90));
            } else {
                Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-rw-rw-"));
            }

            assertThat(cluster.client(builder).snapshot().revision()).isZero();
        }
    }

    @Test
    void prefetched_service_and_the_service_list_are_served_in_an_outage() {
        try (Cluster cluster = new Cluster(1)) {
            cluster.register("billing", "1");
            cluster.register("other", "1");
            FairleadClient client = cluster.client();
            assertThat(client.hasNamespace("public")).isTrue();
            assertThat(client.hasNamespace("mistyped")).isFalse();
            client.prefetch(List.of(client.name("billing")));
            eventually(() -> assertThat(client.knownServiceNames()).hasSize(2));
            eventually(() -> assertThat(client.snapshot().revision()).isPositive());
            cluster.kv.members().get(0).kill();

            assertThat(ids(client.instances("billing"))).containsExactly("1");
            assertThat(client.knownServiceNames()).containsExactly("billing", "other");
        }
    }

    @Test
    @Tag("extended")
    void heartbeat_repairs_an_overwritten_registration_and_keeps_overrides() {
        try (Cluster cluster = new Cluster(1)) {
            FairleadClient client = cluster.client();
            client.instance("orders", 80)
                    .id("1")
                    .host("h")
                    .ttl(Duration.ofSeconds(4))
                    .drainTime(Duration.ZERO)
                    .register();
            String path = "/registry/v1/services/orders/instances/1";
            cluster.send("PATCH", path, "{'weight':7}");
            cluster.send("PUT", path + "/status", "{'status':'OUT_OF_SERVICE'}");
            cluster.send("PUT", path, "{'host':'h','port':80,'status':'DRAINING','ttlSeconds':600}");

            eventually(() -> assertThat(Json.parse(cluster.send("GET", path, "").body()))
                    .containsEntry("status", "UP")
                    .containsEntry("effectiveStatus", "OUT_OF_SERVICE"));
            cluster.send("DELETE", path + "/status", "");
            assertThat(client.instances("orders").get(0).weight()).isEqualTo(7);
        }
    }

    private static Path fileIn(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            List<Path> all = files.toList();
            assertThat(all).hasSize(1);
            return all.get(0);
        }
    }
}
