package io.fairlead.server.adapter;

import static io.fairlead.server.adapter.consul.ConsulCalls.runConcurrently;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.kv.FeatureLevel;
import io.fairlead.server.AdapterSupport;
import io.fairlead.server.HttpTester;
import io.fairlead.server.HttpTester.HttpResult;
import io.fairlead.server.TestMember;
import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.server.embedded.KvCluster;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that adapters which read before they write stay correct, and keep retrying, when clients write concurrently.
 */
@KvCluster(options = "--enable-v2")
class ConcurrentUpdatesTest {
    private static final String CONFIGS = "/nacos/v1/cs/configs?group=G&dataId=";

    private final HttpTester http;

    ConcurrentUpdatesTest(EmbeddedKv kv) {
        http = AdapterSupport.httpClientFor(kv.members().get(0));
    }

    @Test
    void etcd2_path_does_not_become_both_a_file_and_a_directory() {
        for (int round = 0; round < 30; round++) {
            String path = "/v2/keys/either/" + round;
            List<Integer> statuses = runConcurrently(
                    2,
                    i -> http.send("PUT", path + (i == 0 ? "" : "/child") + "?value=x")
                            .status());
            assertThat(statuses).containsOnlyOnce(201);
        }
    }

    @Test
    void etcd2_contended_sets_all_succeed_and_return_the_previous_value() {
        List<JsonNode> sets = runConcurrently(
                80, i -> http.send("PUT", "/v2/keys/hot?value=" + i).json());

        assertThat(sets).allMatch(set -> set.has("node"));
        assertThat(sets.stream().map(set -> set.at("/prevNode/value").asText()))
                .doesNotHaveDuplicates()
                .contains("");
        assertThat(sets.stream().map(set -> set.at("/node/createdIndex")).distinct())
                .hasSize(1);
    }

    @Test
    @Tag("extended")
    void etcd2_concurrent_appends_each_create_a_key() {
        runConcurrently(80, i -> http.send("POST", "/v2/keys/queue?value=" + i));

        assertThat(http.send("GET", "/v2/keys/queue").json().at("/node/nodes")).hasSize(80);
    }

    @Test
    @Tag("extended")
    void nacos_contended_publications_and_removals_all_succeed() {
        List<String> responses = runConcurrently(
                80,
                i -> http.send(i % 4 == 0 ? "DELETE" : "POST", CONFIGS + "hot&content=v" + i)
                        .body());

        assertThat(responses).containsOnly("true");
    }

    @Test
    void nacos_cas_publication_succeeds_for_exactly_one_client() {
        http.send("POST", CONFIGS + "cas&content=start");
        String md5 = http.send("GET", CONFIGS + "cas")
                .headers()
                .firstValue("Content-MD5")
                .orElseThrow();

        List<Integer> statuses = runConcurrently(
                8,
                i -> http.send("POST", CONFIGS + "cas&content=v" + i, "", "casMd5", md5)
                        .status());

        assertThat(statuses).containsOnlyOnce(200);
    }

    @Test
    void nacos_import_that_skips_does_not_overwrite_a_concurrent_publication() throws IOException {
        ByteArrayOutputStream form = new ByteArrayOutputStream();
        form.writeBytes(
                TestMember.utf8("--b\r\nContent-Disposition: form-data; name=\"file\"; filename=\"a.zip\"\r\n\r\n")
                        .toByteArray());
        try (ZipOutputStream zip = new ZipOutputStream(form)) {
            for (int i = 10; i < 40; i++) {
                zip.putNextEntry(new ZipEntry("G/imported" + i));
                zip.write('x');
            }
        }
        form.writeBytes(TestMember.utf8("\r\n--b--\r\n").toByteArray());

        runConcurrently(2, i -> {
            if (i == 0) {
                return http.send(
                        "POST",
                        "/nacos/v1/cs/configs?import=true&policy=SKIP",
                        form.toByteArray(),
                        "Content-Type",
                        "multipart/form-data; boundary=b");
            }
            AdapterSupport.eventually(
                    () -> assertThat(http.send("GET", CONFIGS + "imported10").status())
                            .isEqualTo(200));
            return http.send("POST", CONFIGS + "imported39&content=mine");
        });

        assertThat(http.send("GET", CONFIGS + "imported39").body()).isEqualTo("mine");
    }

    @Test
    void znode_is_created_although_its_parent_is_deleted_concurrently() {
        for (int round = 0; round < 30; round++) {
            String parent = "/znodes/v1/parent" + round;
            http.send("POST", parent, "");

            List<HttpResult> responses = runConcurrently(
                    2, i -> i == 0 ? http.send("DELETE", parent) : http.send("POST", parent + "/child", ""));

            assertThat(responses.get(1).status()).as(responses.get(1).body()).isEqualTo(201);
        }
    }

    @Test
    @Tag("extended")
    void writes_need_no_permission_on_keys_that_the_adapter_only_compares() {
        try (EmbeddedKv kv = EmbeddedKv.builder().options("--enable-v2").start()) {
            AdapterSupport.eventually(
                    () -> assertThat(kv.members().get(0).server().replica().featureLevel())
                            .isEqualTo(FeatureLevel.SUPPORTED));
            HttpTester client = AdapterSupport.httpClientFor(kv.members().get(0));
            AdapterSupport.enableAuthentication(client, "app/", "/teams/app/");
            String token = AdapterSupport.fetchAuthToken(client, "app");
            List<String> allowed = List.of(
                    "PUT /v1/kv/app/a?flags=1",
                    "DELETE /v1/kv/app/a",
                    "DELETE /v1/kv/app/?recurse",
                    "PUT /v2/keys/teams/app/a?value=1",
                    "DELETE /v2/keys/teams/app/a");
            List<String> denied =
                    List.of("PUT /v1/kv/other", "DELETE /v1/kv/app?recurse", "PUT /v2/keys/teams/other?value=1");

            for (String call : allowed) {
                assertThat(sendAndGetStatus(client, call, token)).as(call).isBetween(200, 201);
            }
            for (String call : denied) {
                assertThat(sendAndGetStatus(client, call, token)).as(call).isEqualTo(403);
            }
        }
    }

    private static int sendAndGetStatus(HttpTester http, String call, String token) {
        String[] parts = call.split(" ", 2);
        return http.send(parts[0], parts[1], "", "Authorization", token).status();
    }
}
