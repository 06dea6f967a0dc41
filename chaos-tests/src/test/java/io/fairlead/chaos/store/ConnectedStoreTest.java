package io.fairlead.chaos.store;

import static io.fairlead.server.embedded.SecureServers.base64;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.server.embedded.EmbeddedMember;
import io.fairlead.server.embedded.SecureServers;
import io.fairlead.store.Change;
import io.fairlead.store.ClientBuilder;
import io.fairlead.store.Codec;
import io.fairlead.store.FairleadStore;
import io.fairlead.store.FencedLock;
import io.fairlead.store.Lifetime;
import io.fairlead.store.StoreException;
import io.fairlead.store.StoreException.Reason;
import io.fairlead.store.StoreMap;
import io.fairlead.store.StoreStatus;
import io.fairlead.store.Watch;
import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.RocksDB;

/** The contract on clients of three servers with TLS and authentication, and what only clients meet. */
@Tag("extended")
class ConnectedStoreTest extends StoreContract {
    private SecureServers servers;
    private String token;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        servers = new SecureServers(directory);
        token = servers.createToken("app");
        first = client().instanceName("first").leaseTtl(HANG_GUARD).open();
        second = client().instanceName("second").open();
    }

    @AfterAll
    void stop() {
        first.close();
        second.close();
        servers.close();
    }

    private ClientBuilder client() {
        return anonymous().token(token);
    }

    private ClientBuilder anonymous() {
        return FairleadStore.connect(servers.endpoints())
                .tls(servers.tls.certificate())
                .keyPrefix("orders")
                .requestTimeout(HANG_GUARD);
    }

    @Override
    void reopenSecond() {
        second.close();
        second = client().instanceName("second").open();
    }

    @Override
    void stopMember() {
        // The last server must have what the client has seen, or it could not serve a local read.
        long seen = first.status().revision();
        await(() -> servers.members.get(2).server().replica().revision() >= seen);
        servers.members.stream()
                .filter(EmbeddedMember::isRunning)
                .findFirst()
                .orElseThrow()
                .stop();
    }

    @Override
    void startMembers() {
        servers.heal();
        Stream.of(first, second)
                .forEach(store -> assertThat(store.counter("unused").get()).isZero());
    }

    @Test
    void data_is_readable_below_the_prefix_and_leaves_no_leases_behind() throws Exception {
        StoreMap<String> expiring = first.map("sessions", Codec.STRING).withLifetime(Lifetime.of(Duration.ofHours(1)));
        expiring.put("ann", "1");
        JsonNode stored = servers.post("/v3/kv/range", "{'key':'" + base64("orders/maps/sessions/ann") + "'}")
                .path("kvs")
                .path(0);
        String lease = "{'ID':'" + stored.path("lease").asText() + "'}";
        assertThat(stored.path("value").asText()).isEqualTo(base64("1"));

        assertThat(first.map("sessions", Codec.STRING).compareAndSet("ann", "1", "2"))
                .isTrue();
        assertThat(servers.post("/v3/lease/timetolive", lease).path("TTL").asLong())
                .isPositive();
        expiring.put("ann", "3");
        await(() -> servers.post("/v3/lease/timetolive", lease).path("TTL").asLong() == -1);
    }

    @Test
    void lease_that_an_etcd_client_shares_between_keys_stays() throws Exception {
        servers.post("/v3/lease/grant", "{'ID':'-7','TTL':600}");
        for (String key : List.of("orders/maps/shared/a", "other")) {
            servers.post("/v3/kv/put", "{'key':'" + base64(key) + "','lease':'-7'}");
        }
        assertThat(first.map("shared", Codec.STRING).remove("a")).isTrue();
        assertThat(servers.post("/v3/lease/timetolive", "{'ID':'-7','keys':true}")
                        .path("keys"))
                .hasSize(1);
    }

    @Test
    void wrong_settings_are_named() {
        Map<String, FairleadStore> denied = Map.of(
                "set an API token",
                anonymous().open(),
                "wrong, expired or revoked",
                anonymous().token("wrong").open(),
                "key prefix billing/",
                client().keyPrefix("billing").open());
        String endpoint = servers.endpoints().get(0);
        Map<String, FairleadStore> unreachable = Map.of(
                "trusted CA",
                FairleadStore.connect(endpoint).open(),
                "https://",
                FairleadStore.connect(endpoint.replace("https", "http")).open(),
                "match the host",
                FairleadStore.connect(endpoint.replace("127.0.0.1", "localhost"))
                        .tls(servers.tls.clientSslContext())
                        .open());
        try {
            denied.forEach((message, store) -> {
                assertFails(Reason.DENIED, message, () -> store.awaitReady(HANG_GUARD));
                assertFails(Reason.DENIED, message, () -> store.lock("a"));
            });
            unreachable.forEach((message, store) ->
                    await(() -> store.status().problem().orElse("").contains(message)));
        } finally {
            Stream.concat(denied.values().stream(), unreachable.values().stream())
                    .map(store -> CompletableFuture.runAsync(store::close, task -> new Thread(task).start()))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
        assertThatThrownBy(() -> FairleadStore.connect("a:1/v3").open()).hasMessageContaining("is not an endpoint");
        assertThatThrownBy(() -> FairleadStore.connect("https://a, http://b").open())
                .hasMessageContaining("needs https://");
        assertThatThrownBy(() -> client().keyPrefix("@sys")).hasMessageContaining("@sys/");
        assertFails(Reason.UNSUPPORTED, "kvctl snapshot save", () -> first.backup(Path.of("backup")));
        assertFails(Reason.UNSUPPORTED, "close()", first::leave);
    }

    @Test
    void revoked_token_ends_locks_and_watches_but_not_entries_and_a_new_one_is_read(@TempDir Path directory)
            throws Exception {
        Path file = Files.writeString(directory.resolve("token"), "\uFEFF" + servers.createToken("old") + "\r\n");
        try (FairleadStore store = anonymous().tokenFile(file).open()) {
            StoreMap<String> own = store.map(name, Codec.STRING);
            Recorder listener = new Recorder();
            own.watch("", own.list("").revision(), listener);
            own.withLifetime(Lifetime.of(Duration.ofHours(1))).put("a", "1");
            assertThat(listener.next()).isInstanceOf(Change.class);
            FencedLock held = store.lock(name);

            servers.send("DELETE", "/auth/v1/tokens/old", "");

            first.lock(name).close();
            assertThat(held.isHeld())
                    .as("the previous holder still trusts the lock")
                    .isFalse();
            assertThat(held.lost()).succeedsWithin(HANG_GUARD);
            assertThat(((StoreException) listener.next()).reason()).isEqualTo(Reason.DENIED);
            await(() -> store.status().problem().orElse("").contains("revoked"));
            Files.writeString(file, servers.createToken("new"));
            await(() -> store.status().state() == StoreStatus.State.READY);
            assertThat(own.get("a")).contains("1");
        }
    }

    /** Each server has the fault in turn, until the client has had to move. */
    @ParameterizedTest
    @ValueSource(strings = {"stop", "kill", "pause", "isolate"})
    void lock_and_watch_outlast_a_fault_of_the_server(String fault) throws Exception {
        Recorder listener = new Recorder();
        Number changes = first.metrics().get("store.server_changes");
        try (FencedLock held = first.lock(name);
                Watch watch = map.watch("", map.list("").revision(), listener)) {
            for (int i = 0; i < 3 && Objects.equals(first.metrics().get("store.server_changes"), changes); i++) {
                EmbeddedMember member = servers.members.get(i);
                try {
                    switch (fault) {
                        case "stop" -> member.stop();
                        case "kill" -> member.kill();
                        case "pause" -> member.pause();
                        default -> servers.isolate(member);
                    }
                    assertThat(map.size()).isEqualTo(i);
                    assertThat(first.transaction()
                                    .ifHeld(held)
                                    .put(map, "k" + i, "")
                                    .commit())
                            .isTrue();
                    assertThat(((Change<?>) listener.next()).key()).isEqualTo("k" + i);
                } finally {
                    startMembers();
                }
            }
            assertThat(first.metrics().get("store.server_changes")).isNotEqualTo(changes);
            assertThat(held.isHeld() && watch.isOpen()).isTrue();
        }
    }

    @Test
    void lock_request_does_not_wait_for_a_server_that_hangs() {
        List<EmbeddedMember> members = servers.members;
        members.get(1).stop();
        try (FairleadStore store = FairleadStore.connect(servers.endpoints().subList(0, 2))
                .tls(servers.tls.certificate())
                .token(token)
                .keyPrefix("orders")
                .leaseTtl(Duration.ofHours(1))
                .requestTimeout(Duration.ofHours(1))
                .open()) {
            FencedLock held = store.lock(name);
            startMembers();
            members.get(0).pause();
            var unused = held.closeAsync();
            assertThat(store.lockAsync(name)).succeedsWithin(HANG_GUARD);
        } finally {
            startMembers();
        }
    }

    @Test
    void client_works_without_rocksdb_and_a_member_names_what_is_missing(@TempDir Path directory) throws Exception {
        List<URL> path = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            if (!entry.contains("rocksdbjni")) {
                path.add(Path.of(entry).toUri().toURL());
            }
        }
        try (URLClassLoader loader =
                new URLClassLoader(path.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            Object result = loader.loadClass(Application.class.getName())
                    .getMethod("run", List.class, Path.class, String.class, Path.class)
                    .invoke(null, servers.endpoints(), servers.tls.certificate(), token, directory);
            assertThat(result.toString()).contains("rocksdbjni " + RocksDB.rocksdbVersion(), "not on the class path");
        }
    }

    public static final class Application {
        private Application() {}

        public static String run(List<String> endpoints, Path ca, String token, Path directory) {
            try (FairleadStore store = FairleadStore.connect(endpoints)
                            .tls(ca)
                            .token(token)
                            .keyPrefix("orders/plain")
                            .requestTimeout(Duration.ofMinutes(1))
                            .open();
                    FencedLock lock = store.lock("a")) {
                store.transaction()
                        .ifHeld(lock)
                        .put(store.map("a", Codec.STRING), "a", store.status() + " " + store.metrics() + store.locks())
                        .commit();
                return FairleadStore.builder(directory).open().status().toString();
            } catch (StoreException e) {
                return e.toString();
            }
        }
    }
}
