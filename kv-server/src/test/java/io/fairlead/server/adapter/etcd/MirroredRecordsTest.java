package io.fairlead.server.adapter.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fairlead.server.AuthFixture;
import io.fairlead.server.EtcdProcess;
import io.fairlead.server.HttpTester;
import io.fairlead.server.TestMember;
import io.fairlead.server.embedded.process.FreePort;
import java.io.IOException;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a mirror of all keys from a cluster with change requests and webhooks. */
class MirroredRecordsTest {
    private static final String PROTECTION = "/config/v1/protection?namespace=prod";
    private static final String DOCUMENT = "/config/v1/documents/a?namespace=prod";
    private static final String REQUESTS = "/config/v1/change-requests";

    @Test
    @Tag("extended")
    void etcdctl_mirrors_all_keys_and_the_copied_records_have_no_effect() throws Exception {
        assumeTrue(EtcdProcess.isInstalled(), "etcdctl is not installed");
        try (TestMember source = new TestMember();
                TestMember destination = new TestMember()) {
            AuthFixture from = AuthFixture.enableAuth(new HttpTester(source.port()));
            HttpTester to = new HttpTester(destination.port());
            change(from, "PUT", DOCUMENT, "one");
            change(from, "PUT", PROTECTION, "");
            change(from, "POST", REQUESTS, "{'namespace':'prod','changes':[{'name':'a','content':'two'}]}");
            change(from, "PUT", "/config/v1/webhook-hosts/127.0.0.1", "");
            change(
                    from,
                    "PUT",
                    "/config/v1/webhooks/w?namespace=idle",
                    "{'url':'http://127.0.0.1:" + FreePort.next() + "/'}");
            change(from, "PUT", "/v1/kv/first", "x");

            Process mirror = new ProcessBuilder(
                            "etcdctl",
                            "--endpoints=127.0.0.1:" + source.port(),
                            "--user=root:root",
                            "--dial-timeout=60s",
                            "--keepalive-timeout=60s",
                            "make-mirror",
                            "127.0.0.1:" + destination.port())
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start();
            try {
                awaitKey(destination, "first", mirror);
                assertThat(to.send("GET", PROTECTION).body()).contains("\"protected\":false");
                assertThat(destination
                                .readKeysWithPrefix("@sys/mirrored/review/protected/")
                                .getCount())
                        .isOne();

                change(from, "POST", REQUESTS + "/1/publish", "{'revision':1,'override':'urgent'}");
                change(from, "DELETE", PROTECTION, "");
                change(from, "PUT", "/v1/kv/last", "x");
                awaitKey(destination, "last", mirror);
            } finally {
                mirror.destroyForcibly();
            }

            assertThat(to.send("GET", DOCUMENT).body()).isEqualTo("two");
            for (String prefix : List.of("@sys/review/", "@sys/webhooks/", "@sys/mirrored/review/protected/")) {
                assertThat(destination.readKeysWithPrefix(prefix).getKvsList()).isEmpty();
            }
        }
    }

    @Test
    void mirrored_put_and_deletion_leave_the_own_protection_in_place() throws IOException {
        try (TestMember member = new TestMember()) {
            HttpTester http = new HttpTester(member.port());
            AuthFixture auth = AuthFixture.enableAuth(http).addUser("ann", "write namespace prod");
            change(auth, "PUT", PROTECTION, "");
            String key = "{\"key\":\""
                    + Base64.getEncoder().encodeToString("@sys/review/protected/prod".getBytes(UTF_8)) + "\"}";
            String deletion = "{\"success\":[{\"request_delete_range\":" + key + "}]}";

            assertThat(http.send("POST", "/v3/kv/put", key, "Authorization", auth.createToken("t", "ann"))
                            .status())
                    .isEqualTo(403);
            change(auth, "POST", "/v3/kv/put", key);
            change(auth, "POST", "/v3/kv/txn", deletion);

            assertThat(http.send("POST", "/v3/kv/txn", deletion, auth.rootHeader())
                            .body())
                    .contains("can be changed only");
            assertThat(http.send("PUT", DOCUMENT, "one", auth.rootHeader()).body())
                    .contains("is protected");
        }
    }

    private static void change(AuthFixture auth, String method, String path, String body) {
        HttpTester.HttpResult result = auth.sendAsRoot(method, path, body.replace('\'', '"'));
        assertThat(result.status()).as(result.body()).isLessThan(300);
    }

    private static void awaitKey(TestMember member, String key, Process mirror) {
        Awaitility.await()
                .atMost(Duration.ofMinutes(2))
                .failFast("etcdctl has exited", () -> !mirror.isAlive())
                .until(() -> member.readKeysWithPrefix(key).getCount() == 1);
    }
}
