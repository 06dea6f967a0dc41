package io.fairlead.chaos.clients;

import static io.fairlead.chaos.clients.Deployment.HANG_GUARD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fairlead.store.ClientBuilder;
import io.fairlead.store.Codec;
import io.fairlead.store.FairleadStore;
import io.fairlead.store.FencedLock;
import io.fairlead.store.Lifetime;
import io.fairlead.store.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What an operator does while the lock and counter workloads run on three servers. */
@Tag("exhaustive")
class LockOperationsTest {
    private static final Duration TTL = Duration.ofSeconds(5);

    @TempDir
    static Path files;

    private static Deployment servers;

    private final LockWorkload workload = new LockWorkload();
    private final List<FairleadStore> stores = new ArrayList<>();
    private FairleadStore first;
    private FairleadStore second;

    @BeforeAll
    static void start() throws Exception {
        servers = new Deployment(files, 3);
    }

    @AfterAll
    static void stop() {
        servers.close();
    }

    @BeforeEach
    void startWorkload() throws IOException {
        Path token = Files.writeString(files.resolve("token"), servers.createToken("app"));
        first = open(servers.connect().tokenFile(token));
        second = open(servers.connect().tokenFile(token));
        first.counter("count").set(0);
        stores.forEach(workload::start);
        workload.awaitProgress();
    }

    @AfterEach
    void stopWorkload() {
        try {
            workload.close();
        } finally {
            stores.parallelStream().forEach(FairleadStore::close);
        }
    }

    private FairleadStore open(ClientBuilder builder) {
        FairleadStore store = builder.open();
        stores.add(store);
        return store;
    }

    private CompletableFuture<FencedLock> request(FairleadStore store, String name) {
        return store.lockAsync(name).thenApply(lock -> workload.check(name, lock));
    }

    private void assertEachWriteHadOneOutcome() {
        workload.awaitProgress();
        workload.close();
        assertThat(workload.unknownOutcomes).hasValue(0);
        assertThat(first.counter("count").get()).isEqualTo(workload.increments.get());
    }

    @Test
    void lock_runs_out_its_time_after_its_holder_has_lost_access() {
        List<CompletableFuture<FencedLock>> waiters = new ArrayList<>();
        List<String> endings = List.of(
                "token revoke NAME",
                "role delete NAME",
                "user delete user-NAME",
                "role revoke-permission NAME orders/ --prefix",
                "");
        for (String ending : endings) {
            String name = "team" + waiters.size();
            servers.kvctl("role add " + name);
            servers.kvctl("role grant-permission " + name + " readwrite orders/ --prefix");
            servers.kvctl("user add --no-password user-" + name);
            servers.kvctl("user grant-role user-" + name + " " + name);
            String token = servers.kvctl(
                    "token create " + name + (ending.startsWith("user") ? " --for-user user-" : " --role ") + name
                            + (ending.isEmpty() ? " --ttl 10s" : ""));
            FairleadStore holder = open(servers.connect().token(token).leaseTtl(TTL));
            request(holder, name).join();
            workload.start(holder);
            waiters.add(request(second, name));
            if (!ending.isEmpty()) {
                servers.kvctl(ending.replace("NAME", name));
            }
        }

        waiters.forEach(waiter -> assertThat(waiter).succeedsWithin(HANG_GUARD));

        assertEachWriteHadOneOutcome();
    }

    @Test
    void ended_token_loses_its_entries_at_once_and_keeps_its_store_and_etcd_locks() {
        String token = servers.createToken("ending", "app");
        FairleadStore holder = open(servers.connect().token(token).leaseTtl(Duration.ofHours(1)));
        holder.map("members", Codec.STRING).withLifetime(Lifetime.MEMBER).put("a", "");
        request(holder, "kept").join();
        String lease = Long.toHexString(Long.parseLong(
                servers.kvctl("--token " + token + " lease grant 3600").split(" ", -1)[1], 16));
        servers.kvctl("--token " + token + " put orders/mutex/" + lease + " held --lease " + lease);
        servers.kvctl("--token " + token + " put orders/maps/members/b x --lease " + lease);

        servers.kvctl("token revoke ending");

        await().atMost(HANG_GUARD)
                .until(() -> first.map("members", Codec.STRING).size() == 0);
        assertThat(second.tryLock("kept", Duration.ZERO)).isEmpty();
        assertThat(servers.kvctl("get orders/mutex/ --prefix")).endsWith("held");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "rollback orders/locks/job --to REVISION --yes",
                "recover keys FILE orders/locks/job --prefix --leased --prune --yes",
                "import orders/locks/ FILE",
                "put KEY as-a-mirror-does"
            })
    void operation_neither_revives_nor_removes_a_lock(String command, @TempDir Path directory) {
        Path saved = directory.resolve("saved.jsonl");
        FencedLock released = request(first, "job-a").join();
        long revision = first.status().revision();
        String key = servers.kvctl("get orders/locks/job-a/ --prefix --keys-only");
        servers.kvctl(
                command.startsWith("import") ? "export orders/locks/ FILE --leased" : "snapshot save FILE", saved);
        released.close();
        FencedLock held = request(first, "job-b").join();

        servers.kvctl(command.replace("REVISION", Long.toString(revision)).replace("KEY", key), saved);

        assertThat(second.tryLock("job-a", Duration.ZERO)).isPresent();
        assertThat(second.tryLock("job-b", Duration.ZERO)).isEmpty();
        assertThat(held.isHeld()).isTrue();
        assertEachWriteHadOneOutcome();
    }

    @Test
    void rotation_of_the_ca_and_the_token_with_a_rolling_restart_fails_no_write() throws Exception {
        servers.replaceCertificates();
        for (int i = 0; i < 3; i++) {
            Files.writeString(files.resolve("token"), servers.createToken("app"));
            servers.restart(i);
            workload.awaitProgress();
        }
        assertEachWriteHadOneOutcome();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void new_history_waits_for_a_holder_that_is_cut_off_and_has_higher_tokens(
            boolean isRestore, @TempDir Path directory) throws Exception {
        Path backup = directory.resolve("backup");
        try (Balancer balancer = new Balancer("127.0.0.1", servers.ports);
                FairleadStore cutOff = Deployment.connect(files, "127.0.0.1:" + balancer.port())
                        .tokenFile(files.resolve("token"))
                        .open()) {
            FencedLock released = request(first, "released").join();
            servers.kvctl("snapshot save FILE", backup);
            released.close();
            request(cutOff, "held").join();
            balancer.hungConnections.set(Integer.MAX_VALUE);

            if (isRestore) {
                servers.restore(backup);
            } else {
                servers.wipe();
            }
            Files.writeString(files.resolve("token"), servers.createToken("app"));
            await().atMost(HANG_GUARD)
                    .ignoreException(StoreException.class)
                    .until(() -> second.counter("unused").get() == 0);

            assertThat(request(second, "held")).succeedsWithin(HANG_GUARD);
            assertThat(request(second, "released")).succeedsWithin(HANG_GUARD);
            workload.awaitProgress();
        }
    }
}
