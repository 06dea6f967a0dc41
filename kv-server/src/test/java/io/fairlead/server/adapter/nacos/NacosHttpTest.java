package io.fairlead.server.adapter.nacos;

import static io.fairlead.server.AdapterSupport.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.server.AdapterSupport;
import io.fairlead.server.HttpTester;
import io.fairlead.server.HttpTester.HttpResult;
import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.server.embedded.KvCluster;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.util.concurrent.CompletableFuture;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the Nacos HTTP API that scripts and 1.x clients use. */
@KvCluster(options = "--trusted-proxies=127.0.0.1")
class NacosHttpTest {
    private final HttpTester http;

    NacosHttpTest(EmbeddedKv kv) {
        http = AdapterSupport.httpClientFor(kv.members().get(0));
    }

    private HttpResult sendNacosRequest(String method, String path, String form, String... headers) {
        return http.send(method, "/nacos/v1/" + path, form, headers);
    }

    private JsonNode listInstances(String query) {
        return sendNacosRequest("GET", "ns/instance/list?serviceName=" + query, "")
                .json();
    }

    @Test
    @Tag("extended")
    void instance_without_heartbeats_turns_unhealthy_expires_and_is_restored_by_a_full_heartbeat() {
        String instance = "serviceName=G%40%40silent&ip=192.0.2.1&port=80";
        assertThat(sendNacosRequest(
                                "POST",
                                "ns/instance",
                                instance
                                        + "&metadata=preserved.heart.beat.timeout=1000,preserved.ip.delete.timeout=600000")
                        .body())
                .isEqualTo("ok");
        eventually(() -> assertThat(listInstances("silent&groupName=G").findValuesAsText("healthy"))
                .containsExactly("false"));
        sendNacosRequest(
                "POST",
                "ns/instance",
                instance + "&metadata=preserved.heart.beat.timeout=1000,preserved.ip.delete.timeout=3000");
        eventually(() -> assertThat(listInstances("G@@silent").path("hosts")).isEmpty());

        assertThat(sendNacosRequest("PUT", "ns/instance/beat?" + instance, "")
                        .json()
                        .path("code")
                        .asInt())
                .isEqualTo(20404);
        assertThat(sendNacosRequest(
                                "PUT",
                                "ns/instance/beat?serviceName=G@@silent",
                                "beat={\"ip\":\"192.0.2.1\",\"port\":80,\"weight\":2}&")
                        .json()
                        .path("code")
                        .asInt())
                .isEqualTo(10200);
        assertThat(listInstances("G@@silent").at("/hosts/0/weight").asInt()).isEqualTo(2);
    }

    @Test
    void all_instances_are_reported_healthy_below_the_protect_threshold() {
        sendNacosRequest("POST", "ns/service", "serviceName=weak");
        String unprobed = "serviceName=weak&checkPort=80&useInstancePort4Check=true&healthChecker={\"type\":\"NONE\"}";
        sendNacosRequest("PUT", "ns/cluster", unprobed + "&clusterName=EAST");
        sendNacosRequest("PUT", "ns/cluster", unprobed + "&clusterName=DEFAULT");
        sendNacosRequest(
                "POST", "ns/instance", "serviceName=weak&ip=127.0.0.1&port=80&ephemeral=false&clusterName=EAST");
        sendNacosRequest(
                "POST", "ns/instance", "serviceName=weak&ip=127.0.0.2&port=80&ephemeral=false&namespaceId=public");
        sendNacosRequest("PUT", "ns/health/instance", "serviceName=weak&ip=127.0.0.2&port=80&healthy=false");
        assertThat(listInstances("weak&healthyOnly=true").findValuesAsText("ip"))
                .containsExactly("127.0.0.1");
        assertThat(listInstances("weak&clusters=DEFAULT").findValuesAsText("ip"))
                .containsExactly("127.0.0.2");

        sendNacosRequest("PUT", "ns/service", "serviceName=weak&protectThreshold=0.5");

        assertThat(listInstances("weak&healthyOnly=true").findValuesAsText("healthy"))
                .containsExactly("true", "true");
        assertThat(sendNacosRequest("POST", "ns/instance", "serviceName=weak&ip=127.0.0.3")
                        .body())
                .isEqualTo("Param 'port' is required.");
    }

    @Test
    void query_with_a_udp_port_subscribes_to_pushes() throws IOException {
        try (DatagramSocket socket = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            socket.setSoTimeout(60_000);
            listInstances("pushed&udpPort=" + socket.getLocalPort());
            DatagramPacket packet = new DatagramPacket(new byte[2000], 2000);
            socket.receive(packet);
            AdapterSupport.registerInstance(http, "pushed", "a", "'host':'192.0.2.7'");
            socket.receive(packet);
            assertThat(new String(packet.getData(), UTF_8)).contains("192.0.2.7");
            assertThat(sendNacosRequest("GET", "ns/service/subscribers?serviceName=pushed", "")
                            .json()
                            .path("count")
                            .asInt())
                    .isEqualTo(1);
        }
    }

    @Test
    void long_poll_returns_on_md5_change_and_echoes_the_requested_key() {
        sendNacosRequest("POST", "cs/configs", "dataId=heard&group=G&content=1");
        String md5 = sendNacosRequest("GET", "cs/configs?dataId=heard&group=G", "")
                .headers()
                .firstValue("Content-MD5")
                .orElseThrow();
        String listenerForm = "Listening-Configs=heard%02G%02" + md5 + "%02public%01&";
        assertThat(sendNacosRequest("POST", "cs/configs/listener", listenerForm, "Long-Pulling-Timeout", "600")
                        .body())
                .isEmpty();
        CompletableFuture<HttpResult> poll = CompletableFuture.supplyAsync(
                () -> sendNacosRequest("POST", "cs/configs/listener", listenerForm, "Long-Pulling-Timeout", "50000"));

        assertThat(sendNacosRequest("POST", "cs/configs", "dataId=heard&group=G&content=2", "casMd5", "another")
                        .body())
                .startsWith("Cas publish fail");
        assertThat(sendNacosRequest("POST", "cs/configs", "dataId=heard&group=G&content=2", "casMd5", md5)
                        .body())
                .isEqualTo("true");

        assertThat(poll.join().body()).isEqualTo("heard%02G%02public%01\n");
        assertThat(sendNacosRequest("GET", "cs/history?search=accurate&dataId=heard&group=G", "")
                        .json()
                        .findValuesAsText("opType"))
                .containsExactly("U", "I");
        assertThat(sendNacosRequest("GET", "cs/history?nid=1&dataId=heard&group=G", "")
                        .json()
                        .path("content")
                        .asText())
                .isEqualTo("1");
        assertThat(sendNacosRequest("GET", "cs/configs?search=blur&dataId=he*d", "")
                        .json()
                        .findValuesAsText("content"))
                .containsExactly("2");
    }

    @Test
    void beta_and_tag_releases_reach_only_matching_clients() {
        String document = "cs/configs?dataId=gray&group=G";
        sendNacosRequest("POST", document, "content=all");
        sendNacosRequest("POST", document, "content=beta", "betaIps", "192.0.2.1");
        assertThat(sendNacosRequest("GET", document, "", "X-Real-IP", "192.0.2.1")
                        .body())
                .isEqualTo("beta");
        assertThat(sendNacosRequest("GET", document, "").body()).isEqualTo("all");
        sendNacosRequest("DELETE", document + "&beta=true", "");
        assertThat(sendNacosRequest("GET", document, "", "X-Real-IP", "192.0.2.1")
                        .body())
                .isEqualTo("all");

        sendNacosRequest("POST", document, "content=blue&tag=blue");
        assertThat(sendNacosRequest("GET", document + "&tag=blue", "").body()).isEqualTo("blue");
        assertThat(sendNacosRequest("GET", document + "&tag=red", "").status()).isEqualTo(404);
        sendNacosRequest("DELETE", document + "&tag=blue", "");
        assertThat(sendNacosRequest("GET", document, "", "Vipserver-Tag", "blue")
                        .body())
                .isEqualTo("all");
    }

    private static byte[] buildZipArchive(String... namesAndTexts) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ZipOutputStream zip = new ZipOutputStream(bytes)) {
            for (int i = 0; i < namesAndTexts.length; i += 2) {
                zip.putNextEntry(new ZipEntry(namesAndTexts[i]));
                zip.write(namesAndTexts[i + 1].getBytes(UTF_8));
            }
        }
        return bytes.toByteArray();
    }

    @Test
    void import_only_previews_unless_apply_is_set() throws IOException {
        byte[] export = buildZipArchive(
                "G/app",
                "名: 1\r\n",
                "G/old",
                "2",
                "__MACOSX/G/._app",
                "x",
                ".metadata.yml",
                "metadata:\n- {dataId: app, group: G, type: yaml}\n");
        String app = "cs/configs?tenant=moved&group=G&dataId=app";
        sendNacosRequest("POST", "cs/configs", "tenant=moved&group=G&dataId=old&content=1");

        assertThat(http.send("POST", "/nacos/import?namespace=moved", export).body())
                .startsWith("new      G/app\nchanged  G/old\n1 new, 1 changed");
        assertThat(sendNacosRequest("GET", app, "").status()).isEqualTo(404);
        http.send("POST", "/nacos/import?namespace=moved&apply", export);

        assertThat(sendNacosRequest("GET", app, "").body()).isEqualTo("名: 1\r\n");
        assertThat(sendNacosRequest("GET", app, "").headers().firstValue("Config-Type"))
                .contains("yaml");
        assertThat(http.send("POST", "/nacos/import?namespace=moved", export).body())
                .startsWith("0 new, 0 changed, 2 unchanged");
        assertThat(http.send("POST", "/nacos/import", "a: 1").body()).startsWith("invalid Nacos export");
        assertThat(http.send("POST", "/nacos/import", buildZipArchive("G/huge", "0".repeat(33 << 20)))
                        .status())
                .isEqualTo(413);
    }
}
