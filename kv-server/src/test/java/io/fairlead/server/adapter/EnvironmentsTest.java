package io.fairlead.server.adapter;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.server.AuthFixture;
import io.fairlead.server.HttpTester;
import io.fairlead.server.HttpTester.HttpResult;
import io.fairlead.server.TestMember;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.net.URLConnection;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Tests document export, import, clone, comparison, search and namespaces, through the native and Nacos APIs. */
@Tag("extended")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class EnvironmentsTest {
    private static final String API = "/config/v1/";
    private static final String NACOS = "/nacos/v1/cs/configs?";

    private TestMember member;
    private HttpTester http;
    private AuthFixture teams;
    private String[] root;

    @BeforeAll
    void startMemberWithAuth() throws IOException {
        member = new TestMember();
        http = new HttpTester(member.port(), Duration.ofMinutes(2));
        teams = AuthFixture.enableAuth(http);
        root = AuthFixture.bearerHeader(teams.createToken("tests", "root"));
    }

    @AfterAll
    void stopMember() throws IOException {
        member.close();
    }

    private HttpResult sendAsRoot(String method, String path) {
        return http.send(method, path.startsWith("/") ? path : API + path, "", root);
    }

    private void publishDocument(String document, String content) {
        HttpResult response = http.send("PUT", API + "documents/" + document, content, root);
        assertThat(response.status()).as(response.body()).isEqualTo(200);
    }

    private JsonNode importArchive(String query, byte[] archive) {
        return http.send("POST", API + "import?" + query, archive, root).json();
    }

    private byte[] downloadAsRoot(String path) throws IOException {
        URLConnection connection =
                URI.create("http://127.0.0.1:" + member.port() + path).toURL().openConnection(Proxy.NO_PROXY);
        connection.setRequestProperty(root[0], root[1]);
        try (InputStream in = connection.getInputStream()) {
            return in.readAllBytes();
        }
    }

    private static Map<String, String> unzip(byte[] archive) throws IOException {
        Map<String, String> files = new TreeMap<>();
        try (ZipInputStream zip = new ZipInputStream(new ByteArrayInputStream(archive))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                files.put(entry.getName(), new String(zip.readAllBytes(), UTF_8));
            }
        }
        return files;
    }

    @Test
    void clone_is_previewed_follows_its_policy_and_keeps_the_history() {
        publishDocument("a.yml?namespace=dev&description=new", "a: dev");
        publishDocument("b.yml?namespace=dev", "b: 1");
        publishDocument("a.yml?namespace=prod", "a: prod");
        publishDocument("c.yml?namespace=prod", "c: 1");
        String scopes = "?namespace=dev&toNamespace=prod";
        long revision = member.replica().revision();

        assertThat(sendAsRoot("GET", "compare" + scopes).json().findValuesAsText("state"))
                .containsExactly("different", "only-source", "only-target");
        assertThat(sendAsRoot("GET", "documents/a.yml/compare" + scopes).body()).contains("-a: prod\n+a: dev");
        assertThat(sendAsRoot("POST", "clone" + scopes).json().findValuesAsText("outcome"))
                .containsExactly("conflict", "new");
        assertThat(sendAsRoot("POST", "clone" + scopes + "&apply").status()).isEqualTo(409);
        assertThat(sendAsRoot("POST", "clone" + scopes + "&apply&grop=G").body())
                .contains("unknown parameter 'grop'");
        assertThat(member.replica().revision()).isEqualTo(revision);

        assertThat(sendAsRoot("POST", "clone" + scopes + "&apply&policy=skip")
                        .json()
                        .findValuesAsText("outcome"))
                .containsExactly("skipped", "new");
        String overwrite = "clone" + scopes + "&policy=overwrite";
        String plan = sendAsRoot("POST", overwrite).json().path("plan").asText();
        publishDocument("a.yml?namespace=prod", "a: hotfix");
        assertThat(sendAsRoot("POST", overwrite + "&apply&plan=" + plan).body()).contains("changed since the preview");
        plan = sendAsRoot("POST", overwrite).json().path("plan").asText();
        assertThat(sendAsRoot("POST", overwrite + "&apply&plan=" + plan).status())
                .isEqualTo(200);

        assertThat(sendAsRoot("GET", "documents/a.yml/history?namespace=prod")
                        .json()
                        .findValuesAsText("comment"))
                .containsExactly("cloned from namespace dev", "", "");
        assertThat(sendAsRoot("GET", "compare" + scopes).json().path("same").asInt())
                .isEqualTo(2);
    }

    @Test
    void export_and_import_preserve_unusual_names_and_metadata() throws IOException {
        publishDocument(
                "a%2Fb%25%5C.yml?namespace=odd&group=..&description=%20x%0A%C2%85%01%27%0A%0A&tags=1,null", "a: 1\r\n");
        publishDocument(".metadata.yml?namespace=odd&application=true", "");
        publishDocument("large?namespace=odd&description=a%0A%0A", "\"\n".repeat(1_000_000));
        sendAsRoot("POST", NACOS + "tenant=odd&dataId=log&type=xml&content=x");
        sendAsRoot("POST", NACOS + "tenant=odd&dataId=broken.yml&content=%5B");

        byte[] archive = downloadAsRoot(API + "export?namespace=odd");
        JsonNode report = importArchive("namespace=odd2&apply", archive);

        assertThat(unzip(archive).keySet()).noneMatch(name -> name.contains(".."));
        assertThat(report.at("/counts/new").asInt()).as(report.toString()).isEqualTo(5);
        assertThat(report.findValue("notes").toString()).contains("fails the syntax check");
        assertThat(sendAsRoot("GET", "compare?namespace=odd&toNamespace=odd2").body())
                .isEqualTo("{\"same\":5,\"documents\":[]}\n");
        assertThat(sendAsRoot("GET", NACOS + "tenant=odd2&dataId=log").headers().firstValue("Config-Type"))
                .contains("xml");
        assertThat(sendAsRoot("GET", "export?namespace=odd&format=v1").body()).contains("cannot hold the name");
        assertThat(sendAsRoot("GET", "export?namespace=typo").status()).isEqualTo(404);
    }

    @Test
    void two_thousand_documents_are_imported_and_exported() throws IOException {
        ByteArrayOutputStream archive = new ByteArrayOutputStream();
        try (ZipOutputStream zip = new ZipOutputStream(archive)) {
            for (int i = 0; i < 2000; i++) {
                zip.putNextEntry(new ZipEntry("G/" + i));
                zip.write(("text " + i).getBytes(UTF_8));
            }
        }

        assertThat(importArchive("namespace=many&apply", archive.toByteArray())
                        .at("/counts/new")
                        .asInt())
                .isEqualTo(2000);

        byte[] exported = downloadAsRoot(API + "export?namespace=many");
        assertThat(unzip(exported)).hasSize(2001).containsEntry("G/1999", "text 1999");
        assertThat(importArchive("namespace=many", exported)
                        .at("/counts/unchanged")
                        .asInt())
                .isEqualTo(2000);
    }

    @Test
    void rate_limit_does_not_stop_a_clone_halfway() {
        for (int i = 0; i < 20; i++) {
            publishDocument(i + "?namespace=slow", "x".repeat(130_000));
        }
        teams.addUser("slow", "write namespace slow", "write namespace slow2");
        String[] slow = AuthFixture.bearerHeader(teams.createToken("slow", "slow"));
        Base64.Encoder base64 = Base64.getEncoder();
        teams.sendAsRoot(
                "POST",
                "/v3/kv/put",
                "{\"key\":\"%s\",\"value\":\"%s\"}"
                        .formatted(
                                base64.encodeToString("@sys/limits/user/slow".getBytes(UTF_8)),
                                base64.encodeToString("requests=4".getBytes(UTF_8))));

        assertThat(http.send("POST", API + "clone?namespace=slow&toNamespace=slow2&apply", "", slow)
                        .body())
                .contains("\"applied\":true");
    }

    @Test
    void description_and_tags_are_kept_unless_a_publication_sets_them() {
        String document = "documents/d?namespace=details";
        publishDocument("d?namespace=details&description=Orders&tags=a&tags=b", "1");
        publishDocument("d?namespace=details", "2");
        publishDocument("d/gray?namespace=details&percent=5", "3");
        sendAsRoot("POST", "documents/d/gray/promote?namespace=details");
        sendAsRoot("DELETE", document);
        sendAsRoot("POST", "documents/d/rollback?namespace=details&to=4");
        assertThat(sendAsRoot("GET", document + "&format=json").body())
                .contains("\"description\":\"Orders\",\"tags\":[\"a\",\"b\"]");

        publishDocument("d?namespace=details&tags=", "3");

        assertThat(sendAsRoot("GET", document + "&format=json").body())
                .contains("Orders")
                .doesNotContain("tags");
    }

    @Test
    void search_finds_lines_also_in_a_canary_release() {
        publishDocument("s?namespace=search&tags=db", "a\nurl=DB-Old.internal\n");
        publishDocument("t?namespace=search", "x");
        publishDocument("t/gray?namespace=search&percent=5", "db-old");

        JsonNode found = sendAsRoot("GET", "search?allNamespaces&text=db-old").json();

        assertThat(found.findValuesAsText("text")).containsExactly("url=DB-Old.internal", "db-old");
        assertThat(found.findValuesAsText("line")).containsExactly("2", "1");
        assertThat(sendAsRoot("GET", "search?namespace=search&tags=db").json().findValuesAsText("document"))
                .containsExactly("s");
    }

    @Test
    void nacos_searches_clones_exports_and_deletes_by_id() throws IOException {
        sendAsRoot(
                "POST",
                NACOS + "tenant=n&group=G&dataId=a.yml&content=a:%20redis&desc=Cache&appName=shop&config_tags=x,y");
        sendAsRoot("POST", NACOS + "tenant=n&group=G&dataId=b.json&content=1");
        for (String filter : List.of("appName=shop", "config_tags=y,z", "types=yaml", "config_detail=*redis*")) {
            assertThat(sendAsRoot("GET", "/nacos/v2/cs/config/searchDetail?tenant=n&" + filter)
                            .json()
                            .findValuesAsText("dataId"))
                    .as(filter)
                    .containsExactly("a.yml");
        }
        String id = sendAsRoot("GET", NACOS + "search=blur&tenant=n")
                .json()
                .at("/pageItems/0/id")
                .asText();

        HttpResult cloned = http.send(
                "POST",
                NACOS + "clone=true&tenant=n2",
                "[{\"cfgId\":\"" + id + "\",\"dataId\":\"c.yml\",\"group\":\"\"}]",
                root[0],
                root[1],
                "content-type",
                "application/json");

        assertThat(cloned.json().at("/data/succCount").asInt())
                .as(cloned.body())
                .isEqualTo(1);
        assertThat(unzip(downloadAsRoot(NACOS + "exportV2=true&tenant=n2&group=&dataId=&ids=")))
                .containsEntry("G/c.yml", "a: redis")
                .containsEntry(
                        ".metadata.yml",
                        "metadata:\n- appName: shop\n  configTags: x,y\n  dataId: c.yml\n  desc: Cache\n  group: G\n  type: yaml\n");
        assertThat(unzip(downloadAsRoot(NACOS + "export=true&ids=" + id)))
                .isEqualTo(Map.of("G/a.yml", "a: redis", ".meta.yml", "G.a~yml.app=shop\r\n"));
        sendAsRoot("DELETE", NACOS + "delType=ids&ids=" + id);
        assertThat(sendAsRoot("GET", NACOS + "search=blur&tenant=n").json().findValuesAsText("dataId"))
                .containsExactly("b.json");
    }

    @Test
    void namespace_is_shared_by_native_and_nacos_apis_and_deleted_with_its_documents() {
        String nacos = "/nacos/v1/console/namespaces?";
        assertThat(sendAsRoot("POST", nacos + "customNamespaceId=gone&namespaceName=Gone")
                        .body())
                .isEqualTo("true");
        assertThat(sendAsRoot("POST", nacos + "customNamespaceId=gone&namespaceName=Other")
                        .body())
                .isEqualTo("false");
        publishDocument("a?namespace=gone", "1");
        assertThat(sendAsRoot("PUT", "namespaces/gone?description=Old").body())
                .contains("\"displayName\":\"Gone\",\"description\":\"Old\",\"documents\":1");
        assertThat(sendAsRoot("GET", nacos + "show=all&namespaceId=gone").body())
                .contains("Old", "\"configCount\":1");
        assertThat(sendAsRoot("DELETE", "namespaces/gone").json().findValuesAsText("document"))
                .containsExactly("a");
        assertThat(sendAsRoot("GET", "documents/a?namespace=gone").status()).isEqualTo(200);

        sendAsRoot("DELETE", "namespaces/gone?apply");

        assertThat(sendAsRoot("GET", "namespaces").body()).doesNotContain("gone");
        assertThat(sendAsRoot("GET", nacos + "checkNamespaceIdExist=true&customNamespaceId=gone")
                        .body())
                .isEqualTo("false");
        assertThat(sendAsRoot("GET", "documents/a?namespace=gone").status()).isEqualTo(404);
        sendAsRoot("POST", "documents/a/rollback?namespace=gone&to=1");
        assertThat(sendAsRoot("GET", "namespaces").body()).contains("gone");
        assertThat(sendAsRoot("GET", nacos).body()).contains("gone");
    }

    @Test
    void team_can_access_only_its_own_documents() {
        publishDocument("mine?namespace=t1", "shared");
        publishDocument("theirs?namespace=t1", "shared");
        teams.addUser("team", "read document mine t1", "write namespace t2", "read namespace t3");
        String[] team = AuthFixture.bearerHeader(teams.createToken("team", "team"));
        String theirs = sendAsRoot("GET", NACOS + "show=all&tenant=t1&dataId=theirs")
                .json()
                .path("id")
                .asText();

        for (String route : List.of(
                "GET search?allNamespaces&text=shared",
                "GET compare?namespace=t1&toNamespace=t2",
                "POST clone?namespace=t1&toNamespace=t3",
                "POST clone?namespace=t1&toNamespace=t2&apply")) {
            String[] parts = route.split(" ", 2);
            assertThat(http.send(parts[0], API + parts[1], "", team).body())
                    .as(route)
                    .contains("mine")
                    .doesNotContain("theirs");
        }
        for (String route : List.of(
                "POST clone?namespace=t1&toNamespace=t3&apply",
                "POST clone?namespace=t2&toNamespace=other",
                "GET documents/theirs/compare?namespace=t1&toNamespace=t2",
                "PUT namespaces/t3?description=x",
                "DELETE namespaces/t1")) {
            String[] parts = route.split(" ", 2);
            assertThat(http.send(parts[0], API + parts[1], "", team).status())
                    .as(route)
                    .isEqualTo(403);
        }
        assertThat(http.send("GET", NACOS + "export=true&ids=" + theirs, "", team)
                        .body())
                .doesNotContain("theirs");
        assertThat(http.send("GET", API + "namespaces/t1", "", team)
                        .json()
                        .path("documents")
                        .asInt())
                .isEqualTo(1);
        assertThat(http.send("DELETE", API + "namespaces/t2?apply", "", team).status())
                .isEqualTo(200);
    }
}
