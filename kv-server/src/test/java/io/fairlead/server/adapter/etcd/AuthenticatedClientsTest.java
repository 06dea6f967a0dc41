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
    private static final String ENDS_SOON = "--auth-token-ttl=2";

    @TempDir
    private static Path directory;

    private static ProcessCluster cluster;

    @BeforeAll
    static void start() throws Exception {
        cluster = new ProcessCluster(directory, 3);
        cluster.setOptions(ENDS_SOON);
        cluster.startAll();
        try (Client client = cluster.client()) {
            Auth auth = client.getAuthClient();
            for (String name : new String[] {"root", "ann"}) {
                get(auth.userAdd(bytes(name), bytes(name)));
                get(auth.roleAdd(bytes(name)));
                get(auth.userGrantRole(bytes(name), bytes(name)));
            }
            get(auth.roleGrantPermission(bytes("ann"), bytes("ann/"), bytes("ann0"), Permission.Type.READWRITE));
            get(auth.authEnable());
        }
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static <T> T get(CompletableFuture<T> answer) throws Exception {
        return answer.get(60, TimeUnit.SECONDS);
    }

    @Test
    void a_client_goes_on_while_its_tokens_expire_and_all_members_are_restarted() throws Exception {
        BlockingQueue<String> seen = new LinkedBlockingQueue<>();
        try (Client ann = cluster.client("ann")) {
            long before = get(ann.getKVClient().get(bytes("ann/"))).getHeader().getRevision();
            WatchOption all = WatchOption.builder()
                    .isPrefix(true)
                    .withRevision(before + 1) // jetcd creates the watch asynchronously.
                    .build();
            ann.getWatchClient()
                    .watch(
                            bytes("ann/"),
                            all,
                            response -> response.getEvents().forEach(event -> seen.add(text(event.getKeyValue()))));
            get(ann.getKVClient().put(bytes("ann/0"), bytes("0")));
            assertThat(seen.poll(60, TimeUnit.SECONDS)).isEqualTo("ann/0");

            for (int member = 0; member < cluster.size(); member++) {
                cluster.kill(member);
                cluster.start(member);
                cluster.awaitServing(member); // The restart takes longer than the token TTL.
                get(ann.getKVClient().put(bytes("ann/" + (member + 1)), bytes("x")));
                assertThat(seen.poll(60, TimeUnit.SECONDS)).isEqualTo("ann/" + (member + 1));
            }
        }
    }

    private static String text(KeyValue pair) {
        ByteSequence key = pair.getKey();
        return key.toString(StandardCharsets.UTF_8);
    }

    @Test
    void a_client_is_told_what_it_may_not_do() {
        try (Client ann = cluster.client("ann");
                Client stranger = cluster.client("bob")) {
            assertThatThrownBy(() -> get(ann.getKVClient().put(bytes("bob/1"), bytes("x"))))
                    .hasMessageContaining("permission denied");
            assertThatThrownBy(() -> get(stranger.getKVClient().get(bytes("ann/1"))))
                    .hasMessageContaining("UNAUTHENTICATED");
        }
    }

    @Test
    void a_user_beyond_its_limits_is_told_which_and_others_go_on() throws Exception {
        try (Client root = cluster.client("root");
                Client ann = cluster.client("ann")) {
            limit(root, "user/ann", "watches=1 leases=1");
            limit(root, "prefix/ann/few/", "keys=1 bytes=100");
            get(ann.getLeaseClient().grant(60));
            assertThatThrownBy(() -> get(ann.getLeaseClient().grant(60)))
                    .hasMessageContaining("limit exceeded: 1 leases of user ann");

            get(ann.getKVClient().put(bytes("ann/few/1"), bytes("x")));
            assertThatThrownBy(() -> get(ann.getKVClient().put(bytes("ann/few/2"), bytes("x"))))
                    .hasMessageContaining("limit exceeded: 1 keys below ann/few/");

            limit(root, "prefix/ann/slow/", "requests=0");
            // Each member enforces the limit only after it has applied the write.
            Awaitility.await()
                    .atMost(Duration.ofSeconds(60))
                    .untilAsserted(() -> assertThatThrownBy(
                                    () -> get(ann.getKVClient().get(bytes("ann/slow/1"))))
                            .hasMessageContaining("limit exceeded: 0 requests per second below ann/slow/"));
            get(ann.getKVClient().get(bytes("ann/1")));
            get(root.getLeaseClient().grant(60));
        }
    }

    @Test
    void who_may_not_read_a_prefix_uses_up_none_of_its_requests() throws Exception {
        try (Client root = cluster.client("root");
                Client ann = cluster.client("ann")) {
            limit(root, "prefix/theirs/", "requests=1");
            get(root.getKVClient().get(bytes("elsewhere")));
            for (int i = 0; i < 20; i++) {
                assertThatThrownBy(() -> get(ann.getKVClient().get(bytes("theirs/1"))))
                        .hasMessageContaining("permission denied");
                assertThatThrownBy(() -> get(ann.getKVClient().put(bytes("theirs/1"), bytes("x"))))
                        .hasMessageContaining("permission denied");
            }
        }
    }

    private static void limit(Client root, String of, String limit) throws Exception {
        get(root.getKVClient().put(bytes("@sys/limits/" + of), bytes(limit)));
    }
}
