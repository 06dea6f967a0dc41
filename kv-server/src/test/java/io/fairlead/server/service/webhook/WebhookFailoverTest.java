package io.fairlead.server.service.webhook;

import static io.fairlead.server.AdapterSupport.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.etcd.jetcd.Client;
import io.fairlead.kv.KvRestore;
import io.fairlead.server.AdapterSupport;
import io.fairlead.server.AuthFixture;
import io.fairlead.server.HttpTester;
import io.fairlead.server.RestoredCluster;
import io.fairlead.server.TestFlags;
import io.fairlead.server.TestMember;
import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.server.embedded.EmbeddedMember;
import io.fairlead.server.embedded.process.FreePort;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests deliveries across the loss of the leader, and of the whole cluster. */
@Tag("extended")
class WebhookFailoverTest {
    private static final String WEBHOOKS = "/config/v1/webhooks";
    private static final String INSTANCE = "/registry/v1/services/orders/instances/1";
    private static final String PERSISTENT = "{\"host\":\"127.0.0.1\",\"ttlSeconds\":0}";

    @Test
    void receivers_that_fail_stall_and_redirect_get_all_events_in_order_across_a_leader_kill() throws IOException {
        try (EmbeddedKv kv = TestFlags.cluster(3).start();
                Receiver healthy = new Receiver();
                Receiver failing = new Receiver();
                Receiver stalling = new Receiver();
                Receiver redirecting = new Receiver()) {
            EmbeddedMember survivor = AdapterSupport.otherRunningMember(kv, AdapterSupport.awaitLeader(kv));
            AuthFixture auth = AuthFixture.enableAuth(AdapterSupport.httpClientFor(survivor));
            failing.status = 500;
            stalling.status = Receiver.STALL;
            redirecting.status = 307;
            List<Receiver> all = List.of(failing, stalling, redirecting, healthy);
            put(auth, "/config/v1/webhook-hosts/127.0.0.1", "");
            all.forEach(one -> put(auth, WEBHOOKS + "/" + all.indexOf(one), "{\"url\":\"" + one.url() + "\"}"));

            put(auth, INSTANCE, PERSISTENT);
            put(auth, "/config/v1/documents/a", "1");
            put(auth, INSTANCE + "/status?value=DOWN", "");
            healthy.awaitEvents("document.changed a", "service.down orders");
            eventually(() -> assertThat(all).noneMatch(one -> one.attempts.isEmpty()));
            put(auth, "/config/v1/documents/b", "1");
            AdapterSupport.killLeaderOtherThan(kv, survivor);
            put(auth, INSTANCE + "/status?value=UP", "");
            put(auth, "/config/v1/documents/c", "1");

            String[] expected = {
                "document.changed a",
                "service.down orders",
                "document.changed b",
                "service.recovered orders",
                "document.changed c"
            };
            healthy.awaitEvents(expected);
            eventually(() -> assertThat(column(auth, "error"))
                    .containsExactly(
                            "HTTP status 500", "timed out", "HTTP status 307; redirects are not followed", ""));
            eventually(() -> assertThat(column(auth, "pending")).containsExactly("5", "5", "5", "0"));
            for (Receiver one : all.subList(0, 3)) {
                assertThat(one.attempts.stream().map(Receiver.Delivery::body).distinct())
                        .hasSize(1);
                one.recover();
                put(auth, WEBHOOKS + "/" + all.indexOf(one), "{}"); // Ends the pause.
            }
            all.forEach(one -> one.awaitEvents(expected));
            assertThat(redirecting.attempts).extracting(Receiver.Delivery::uri).containsOnly(Receiver.SECRET_PATH);
            eventually(() -> assertThat(column(auth, "delivered")).containsOnly("5"));
        }
    }

    @Test
    void restored_cluster_sends_the_pending_events_and_new_ones(@TempDir Path directory) throws Exception {
        Path backup = directory.resolve("backup.db");
        try (Receiver receiver = new Receiver()) {
            receiver.status = 500;
            try (TestMember member = new TestMember();
                    Client client = Client.builder()
                            .endpoints("http://127.0.0.1:" + member.port())
                            .build();
                    OutputStream out = Files.newOutputStream(backup)) {
                HttpTester http = new HttpTester(member.port());
                http.send("PUT", "/config/v1/webhook-hosts/127.0.0.1");
                http.send("PUT", WEBHOOKS + "/a", "{\"url\":\"" + receiver.url() + "\"}");
                http.send("PUT", INSTANCE, PERSISTENT);
                http.send("PUT", "/config/v1/documents/a", "1");
                eventually(() -> assertThat(receiver.attempts).isNotEmpty());
                client.getMaintenanceClient().snapshot(out).get(60, TimeUnit.SECONDS);
            }
            receiver.recover();
            String peer = "http://127.0.0.1:" + FreePort.next();
            Path data = RestoredCluster.restore(
                            backup,
                            new KvRestore.Terms(0, 1_000, true, true),
                            "a=" + peer,
                            "token",
                            directory.resolve("restored"))
                    .get(0);
            try (TestMember member = new TestMember(
                    "--name=a",
                    "--data-dir=" + data,
                    "--listen-peer-urls=" + peer,
                    "--initial-advertise-peer-urls=" + peer,
                    "--initial-cluster=a=" + peer)) {
                receiver.awaitEvents("document.changed a");
                new HttpTester(member.port()).send("DELETE", INSTANCE);
                receiver.awaitEvents("document.changed a", "service.down orders");
            }
        }
    }

    /** Repeating these writes changes nothing, so they can wait for a leader. */
    private static void put(AuthFixture auth, String path, String body) {
        eventually(() -> auth.sendAsRoot("PUT", path, body));
    }

    private static List<String> column(AuthFixture auth, String field) {
        return auth.sendAsRoot("GET", WEBHOOKS, "").json().findValuesAsText(field);
    }
}
