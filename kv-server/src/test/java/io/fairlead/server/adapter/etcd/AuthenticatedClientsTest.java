package io.fairlead.server.adapter.etcd;

import static io.fairlead.server.ProcessCluster.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.etcd.jetcd.Auth;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.auth.Permission;
import io.etcd.jetcd.options.WatchOption;
import io.fairlead.server.ProcessCluster;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests jetcd with password authentication against a cluster of three processes. */
@Tag("extended")
class AuthenticatedClientsTest {
    private static final String SHORT_TOKEN_TTL = "--auth-token-ttl=2";

    @TempDir
    private static Path directory;

    private static ProcessCluster cluster;

    @BeforeAll
    static void start() throws Exception {
        cluster = new ProcessCluster(directory, 3);
        cluster.setOptions(SHORT_TOKEN_TTL);
        cluster.startAll();
        try (Client client = cluster.newClient()) {
            Auth auth = client.getAuthClient();
            for (String name : new String[] {"root", "ann"}) {
                awaitResult(auth.userAdd(bytes(name), bytes(name)));
                awaitResult(auth.roleAdd(bytes(name)));
                awaitResult(auth.userGrantRole(bytes(name), bytes(name)));
            }
            awaitResult(
                    auth.roleGrantPermission(bytes("ann"), bytes("ann/"), bytes("ann0"), Permission.Type.READWRITE));
            awaitResult(auth.authEnable());
        }
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static <T> T awaitResult(CompletableFuture<T> response) throws Exception {
        return response.get(60, TimeUnit.SECONDS);
    }

    @Test
    void client_keeps_working_through_token_expiry_and_a_rolling_restart() throws Exception {
        BlockingQueue<String> seen = new LinkedBlockingQueue<>();
        try (Client ann = cluster.newClient("ann")) {
            long before = awaitResult(ann.getKVClient().get(bytes("ann/")))
                    .getHeader()
                    .getRevision();
            WatchOption all = WatchOption.builder()
                    .isPrefix(true)
                    .withRevision(before + 1) // jetcd creates the watch asynchronously.
                    .build();
            ann.getWatchClient()
                    .watch(
                            bytes("ann/"),
                            all,
                            response ->
                                    response.getEvents().forEach(event -> seen.add(keyAsString(event.getKeyValue()))));
            awaitResult(ann.getKVClient().put(bytes("ann/0"), bytes("0")));
            assertThat(seen.poll(60, TimeUnit.SECONDS)).isEqualTo("ann/0");

            for (int member = 0; member < cluster.size(); member++) {
                cluster.kill(member);
                cluster.start(member);
                cluster.awaitServing(member); // The restart takes longer than the token TTL.
                awaitResult(ann.getKVClient().put(bytes("ann/" + (member + 1)), bytes("x")));
                assertThat(seen.poll(60, TimeUnit.SECONDS)).isEqualTo("ann/" + (member + 1));
            }
        }
    }

    private static String keyAsString(KeyValue pair) {
        ByteSequence key = pair.getKey();
        return key.toString(StandardCharsets.UTF_8);
    }

    @Test
    void client_receives_permission_and_authentication_errors() {
        try (Client ann = cluster.newClient("ann");
                Client unknownUser = cluster.newClient("bob")) {
            assertThatThrownBy(() -> awaitResult(ann.getKVClient().put(bytes("bob/1"), bytes("x"))))
                    .hasMessageContaining("permission denied");
            assertThatThrownBy(() -> awaitResult(unknownUser.getKVClient().get(bytes("ann/1"))))
                    .hasMessageContaining("UNAUTHENTICATED");
        }
    }

    @Test
    void exceeded_limit_is_named_in_the_error_and_other_users_are_unaffected() throws Exception {
        try (Client root = cluster.newClient("root");
                Client ann = cluster.newClient("ann")) {
            setLimit(root, "user/ann", "watches=1 leases=1");
            setLimit(root, "prefix/ann/few/", "keys=1 bytes=100");
            awaitResult(ann.getLeaseClient().grant(60));
            assertThatThrownBy(() -> awaitResult(ann.getLeaseClient().grant(60)))
                    .hasMessageContaining("limit exceeded: 1 leases of user ann");

            awaitResult(ann.getKVClient().put(bytes("ann/few/1"), bytes("x")));
            assertThatThrownBy(() -> awaitResult(ann.getKVClient().put(bytes("ann/few/2"), bytes("x"))))
                    .hasMessageContaining("limit exceeded: 1 keys below ann/few/");

            setLimit(root, "prefix/ann/slow/", "requests=0");
            // Each member enforces the limit only after it has applied the write.
            Awaitility.await()
                    .atMost(Duration.ofSeconds(60))
                    .untilAsserted(() -> assertThatThrownBy(
                                    () -> awaitResult(ann.getKVClient().get(bytes("ann/slow/1"))))
                            .hasMessageContaining("limit exceeded: 0 requests per second below ann/slow/"));
            awaitResult(ann.getKVClient().get(bytes("ann/1")));
            awaitResult(root.getLeaseClient().grant(60));
        }
    }

    @Test
    void denied_requests_do_not_consume_the_rate_limit_of_a_prefix() throws Exception {
        try (Client root = cluster.newClient("root");
                Client ann = cluster.newClient("ann")) {
            setLimit(root, "prefix/theirs/", "requests=1");
            awaitResult(root.getKVClient().get(bytes("elsewhere")));
            for (int i = 0; i < 20; i++) {
                assertThatThrownBy(() -> awaitResult(ann.getKVClient().get(bytes("theirs/1"))))
                        .hasMessageContaining("permission denied");
                assertThatThrownBy(() -> awaitResult(ann.getKVClient().put(bytes("theirs/1"), bytes("x"))))
                        .hasMessageContaining("permission denied");
            }
        }
    }

    private static void setLimit(Client root, String target, String limit) throws Exception {
        awaitResult(root.getKVClient().put(bytes("@sys/limits/" + target), bytes(limit)));
    }
}
