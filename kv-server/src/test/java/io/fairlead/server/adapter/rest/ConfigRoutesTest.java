package io.fairlead.server.adapter.rest;

import static io.fairlead.server.AdapterSupport.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.PutRequest;
import io.fairlead.server.HttpTester;
import io.fairlead.server.HttpTester.HttpResult;
import io.fairlead.server.TestMember;
import java.io.IOException;
import java.nio.charset.Charset;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the HTTP API of the config center. Each test uses its own documents. */
class ConfigRoutesTest {
    private static final String DOCUMENTS = "/config/v1/documents/";

    private static TestMember member;
    private static HttpTester http;

    @BeforeAll
    static void startMember() throws IOException {
        member = new TestMember();
        http = new HttpTester(member.port());
    }

    @AfterAll
    static void stopMember() throws IOException {
        member.close();
    }

    private static JsonNode sendExpectingOk(String method, String path, String body) {
        HttpResult response = http.send(method, DOCUMENTS + path, body);
        assertThat(response.status()).as(response.body()).isEqualTo(200);
        return response.json();
    }

    private static HttpResult getDocument(String path, String... headers) {
        return http.send("GET", DOCUMENTS + path, "", headers);
    }

    private static void putConfigKey(String key, String value) {
        var unused = member.kvStub()
                .put(PutRequest.newBuilder()
                        .setKey(TestMember.utf8("@sys/config/" + key))
                        .setValue(TestMember.utf8(value))
                        .build());
    }

    @Test
    void upper_case_file_extension_gets_a_note_about_spring_clients() {
        assertThat(sendExpectingOk("PUT", "upper.YML", "a: 1").path("note").asText())
                .contains("lower case");
        assertThat(sendExpectingOk("PUT", "lower.yml", "a: 1").has("note")).isFalse();
    }

    @Test
    void malformed_records_affect_only_themselves() {
        sendExpectingOk("PUT", "good?namespace=bad", "1");
        putConfigKey(
                "bad/doc/DEFAULT_GROUP/no-action", "{\"current\":{\"number\":1,\"type\":\"text\",\"content\":\"\"}}");
        putConfigKey("bad/doc/DEFAULT_GROUP/garbage", "null");
        putConfigKey("bad/doc/no-group", "{}");
        putConfigKey("bad/history/DEFAULT_GROUP/good/" + Long.MAX_VALUE, "{}");
        putConfigKey("bad%z/doc/g/d", "{}");
        putConfigKey("b", "{}");

        assertThat(http.send("GET", "/config/v1/documents?namespace=bad").json().findValuesAsText("document"))
                .containsExactly("good");
        assertThat(http.send("GET", "/config/v1/namespaces").body())
                .contains("\"bad\"")
                .doesNotContain("%z", "\"b\"");
        assertThat(sendExpectingOk("PUT", "good?namespace=bad", "2")
                        .get("version")
                        .asLong())
                .isEqualTo(2);
        assertThat(getDocument("good/history?namespace=bad").json().get("versions"))
                .hasSize(2);
        assertThat(getDocument("garbage?namespace=bad").body()).contains("malformed");
        sendExpectingOk("DELETE", "garbage?namespace=bad", "");
        sendExpectingOk("PUT", "no-action?namespace=bad", "repaired");
        assertThat(getDocument("no-action?namespace=bad").body()).isEqualTo("repaired");
    }

    @Test
    void list_of_several_pages_is_complete() {
        for (String name : List.of("a", "b", "c")) {
            sendExpectingOk("PUT", name + "?namespace=pages", "x".repeat(140_000));
        }

        assertThat(http.send("GET", "/config/v1/documents?namespace=pages")
                        .json()
                        .findValuesAsText("document"))
                .containsExactly("a", "b", "c");
    }

    @Test
    void published_document_is_readable_with_its_address_time_and_comment() {
        JsonNode published = sendExpectingOk("PUT", "orders.yml?comment=first%20try", "port: 80\n");

        assertThat(published.get("version").asInt()).isEqualTo(1);
        HttpResult read = getDocument("orders.yml");
        assertThat(read.body()).isEqualTo("port: 80\n");
        assertThat(read.headers().firstValue("content-type")).contains("application/yaml; charset=utf-8");
        assertThat(read.headers().firstValue("etag")).contains("\"1\"");
        JsonNode version =
                getDocument("orders.yml/history").json().get("versions").get(0);
        assertThat(version.get("comment").asText()).isEqualTo("first try");
        assertThat(version.get("address").asText()).isEqualTo("127.0.0.1");
        assertThat(version.get("time").asText()).startsWith("20").endsWith("Z");
        assertThat(version.get("type").asText()).isEqualTo("yaml");
    }

    @Test
    void namespaces_and_groups_isolate_documents_with_the_same_name() {
        sendExpectingOk("PUT", "same.json?namespace=apart", "{\"of\":\"namespace\"}");
        sendExpectingOk("PUT", "same.json?namespace=apart&group=b", "{\"of\":\"group\"}");

        assertThat(getDocument("same.json?namespace=apart").body()).contains("namespace");
        assertThat(getDocument("same.json?namespace=apart&group=b").body()).contains("group");
        assertThat(getDocument("same.json").status()).isEqualTo(404);
        assertThat(http.send("GET", "/config/v1/documents?namespace=apart")
                        .json()
                        .findValuesAsText("group"))
                .containsExactly("DEFAULT_GROUP", "b");
        assertThat(http.send("GET", "/config/v1/documents?namespace=apart&group=b")
                        .json()
                        .findValuesAsText("document"))
                .containsExactly("same.json");
        assertThat(http.send("GET", "/config/v1/namespaces").json().get("namespaces"))
                .extracting(JsonNode::asText)
                .contains("apart");
    }

    @Test
    void versions_can_be_diffed_and_rolled_back() {
        sendExpectingOk("PUT", "changed.yml", "a: 1\nb: 2\n");
        sendExpectingOk("PUT", "changed.yml", "a: 1\nb: 3\n");

        assertThat(getDocument("changed.yml/diff").body()).contains("-b: 2\n+b: 3\n");
        assertThat(sendExpectingOk("POST", "changed.yml/rollback?to=1", "")
                        .get("comment")
                        .asText())
                .isEqualTo("rolled back to version 1");
        assertThat(getDocument("changed.yml").body()).isEqualTo("a: 1\nb: 2\n");
        assertThat(getDocument("changed.yml/diff?from=1&to=3").body()).isEmpty();
    }

    @Test
    void history_outlives_deletion_and_compaction() {
        sendExpectingOk("PUT", "lost.toml", "a = 1\n");
        long revision = sendExpectingOk("DELETE", "lost.toml?comment=oops", "")
                .get("revision")
                .asLong();
        member.kvStub()
                .compact(CompactionRequest.newBuilder().setRevision(revision).build());

        assertThat(getDocument("lost.toml").status()).isEqualTo(404);
        assertThat(getDocument("lost.toml/history").json().findValuesAsText("action"))
                .containsExactly("deleted", "published");
        assertThat(getDocument("lost.toml/history/1").body()).isEqualTo("a = 1\n");
        assertThat(sendExpectingOk("POST", "lost.toml/rollback?to=1", "")
                        .get("version")
                        .asInt())
                .isEqualTo(3);
        assertThat(getDocument("lost.toml").body()).isEqualTo("a = 1\n");
    }

    @Test
    @Tag("extended")
    void last_hundred_versions_are_kept() {
        IntStream.rangeClosed(1, 102).forEach(i -> sendExpectingOk("PUT", "busy.txt", "text " + i));

        List<String> versions = getDocument("busy.txt/history").json().findValuesAsText("version");
        assertThat(versions).hasSize(100).startsWith("102").endsWith("3");
        assertThat(getDocument("busy.txt/history/2").body())
                .contains("version 2 of busy.txt not found", "the last 100");
    }

    @Test
    void publication_based_on_an_outdated_version_gets_409() {
        sendExpectingOk("PUT", "edited.yml?known=0", "a: 1\n");

        assertThat(http.send("PUT", DOCUMENTS + "edited.yml?known=0", "a: 2\n").status())
                .isEqualTo(409);
        sendExpectingOk("PUT", "edited.yml?known=1", "a: first\n");
        HttpResult second = http.send("PUT", DOCUMENTS + "edited.yml", "a: second\n", "if-match", "\"1\"");
        assertThat(second.status()).isEqualTo(409);
        assertThat(second.body()).contains("edited.yml is now at version 2");
        assertThat(getDocument("edited.yml").body()).isEqualTo("a: first\n");
    }

    @Test
    void canary_update_based_on_an_outdated_version_gets_409() {
        sendExpectingOk("PUT", "tried.yml", "a: 1\n");
        sendExpectingOk("PUT", "tried.yml/gray?label=x&known=0", "a: 2\n");
        sendExpectingOk("PUT", "tried.yml/gray?label=x&known=2", "a: 3\n");

        for (String path : List.of("tried.yml/gray?label=x&known=2", "tried.yml/gray?label=x&known=0")) {
            assertThat(http.send("PUT", DOCUMENTS + path, "a: 4\n").body()).contains("tried.yml is now at version 3");
        }
        assertThat(http.send("POST", DOCUMENTS + "tried.yml/gray/promote?known=2")
                        .status())
                .isEqualTo(409);
        assertThat(getDocument("tried.yml?label=x").body()).isEqualTo("a: 3\n");
        sendExpectingOk("PUT", "tried.yml?known=1", "a: 5\n");
    }

    @Test
    void exactly_one_concurrent_conditional_publication_succeeds() {
        List<Integer> statuses = IntStream.range(0, 8)
                .mapToObj(i -> CompletableFuture.supplyAsync(
                        () -> http.send("PUT", DOCUMENTS + "raced.txt?known=0", "text " + i)
                                .status()))
                .toList()
                .stream()
                .map(CompletableFuture::join)
                .toList();

        assertThat(statuses).containsOnlyOnce(200).containsOnly(200, 409);
        assertThat(getDocument("raced.txt/history").json().get("versions")).hasSize(1);
    }

    @Test
    void canary_release_reaches_only_clients_that_match_its_rule() {
        sendExpectingOk("PUT", "gray.yml", "a: all\n");
        sendExpectingOk("PUT", "gray.yml/gray?label=canary&address=10.1.0.0/16", "a: some\n");

        assertThat(getDocument("gray.yml").body()).isEqualTo("a: all\n");
        assertThat(getDocument("gray.yml?label=canary").body()).isEqualTo("a: some\n");
        assertThat(getDocument("gray.yml", "x-config-labels", "blue, canary").body())
                .isEqualTo("a: some\n");

        sendExpectingOk("PUT", "gray.yml/gray?address=127.0.0.0/8", "a: near\n");
        assertThat(getDocument("gray.yml").body()).isEqualTo("a: near\n");

        sendExpectingOk("DELETE", "gray.yml/gray", "");
        assertThat(getDocument("gray.yml?label=canary").body()).isEqualTo("a: all\n");
    }

    @Test
    void percentage_canary_reaches_some_clients_and_all_after_promotion() {
        sendExpectingOk("PUT", "share.yml", "a: all\n");
        sendExpectingOk("PUT", "share.yml/gray?percent=50", "a: some\n");
        long canaryClients = IntStream.range(0, 100)
                .filter(i -> getDocument("share.yml?client=orders-" + i).body().equals("a: some\n"))
                .count();
        assertThat(canaryClients).isBetween(25L, 75L);

        assertThat(sendExpectingOk("POST", "share.yml/gray/promote", "")
                        .get("comment")
                        .asText())
                .isEqualTo("promoted version 2");
        assertThat(getDocument("share.yml?client=anybody").body()).isEqualTo("a: some\n");
        assertThat(http.send("POST", DOCUMENTS + "share.yml/gray/promote").body())
                .contains("share.yml has no canary (gray) release");
    }

    @Test
    void long_poll_returns_when_a_new_version_is_published() {
        sendExpectingOk("PUT", "polled.yml", "a: 1\n");
        assertThat(getDocument("polled.yml?known=1&wait=10ms").status()).isEqualTo(304);
        awaitWatcherCount("polled.yml", 0);

        CompletableFuture<HttpResult> waiting =
                CompletableFuture.supplyAsync(() -> getDocument("polled.yml?wait=5m", "if-none-match", "\"1\""));
        awaitWatcherCount("polled.yml", 1);
        assertThat(waiting).isNotDone();
        sendExpectingOk("PUT", "polled.yml", "a: 2\n");

        assertThat(waiting.join().body()).isEqualTo("a: 2\n");
        awaitWatcherCount("polled.yml", 0);
    }

    private static void awaitWatcherCount(String document, int count) {
        eventually(() -> assertThat(getDocument(document + "/readers").json().get("watchers"))
                .hasSize(count));
    }

    @Test
    void event_stream_delivers_every_change_and_resumes_without_gaps() throws Exception {
        long begin = sendExpectingOk("PUT", "first.yml?namespace=heard", "a: 1\n")
                .get("revision")
                .asLong();
        String last;
        try (EventStreamReader listener =
                new EventStreamReader(member.port(), "/config/v1/events?namespace=heard&after=" + begin)) {
            assertThat(listener.next().name()).isEqualTo("ready");
            sendExpectingOk("PUT", "first.yml?namespace=heard", "a: 2\n");
            assertThat(listener.next().json().get("version").asInt()).isEqualTo(2);
            sendExpectingOk("DELETE", "first.yml?namespace=heard", "");
            EventStreamReader.Event deleted = listener.next();
            assertThat(deleted.json().get("deleted").asBoolean()).isTrue();
            last = deleted.id();
        }
        sendExpectingOk("PUT", "second.yml?namespace=heard&group=g", "b: 1\n");

        try (EventStreamReader resumed = new EventStreamReader(
                member.port(), "/config/v1/events?namespace=heard&after=" + begin, "last-event-id", last)) {
            assertThat(resumed.next().name()).isEqualTo("ready");
            assertThat(resumed.next().json().get("document").asText()).isEqualTo("second.yml");
        }
    }

    @ParameterizedTest(name = "after revision {0}")
    @ValueSource(longs = {1, Long.MAX_VALUE})
    void event_stream_sends_reset_for_a_compacted_or_future_revision(long known) throws Exception {
        long now = sendExpectingOk("PUT", "late.yml?namespace=late", "a: 1\n")
                .get("revision")
                .asLong();
        member.kvStub().compact(CompactionRequest.newBuilder().setRevision(now).build());

        try (EventStreamReader listener = new EventStreamReader(
                member.port(), "/config/v1/documents/late.yml/events?namespace=late&after=" + known)) {
            assertThat(listener.next().name()).isEqualTo("ready");
            assertThat(listener.next().name()).isEqualTo("reset");
            sendExpectingOk("PUT", "late.yml?namespace=late", "a: 2\n");
            assertThat(listener.next().json().get("action").asText()).isEqualTo("published");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "a.yml        | a: 1\\nb: [1      | invalid yaml: line 2, column",
                "a.json       | {\\n \"a\": 1,}   | invalid json: line 2, column 9",
                "a.toml       | a = 1\\nb = \\n   | invalid toml: line 2, column",
                "a.properties | a=1\\nb=C:\\users | invalid properties: line 2, column 5",
                "a?type=json  | a: 1              | invalid json: line 1, column 1"
            })
    void syntax_error_is_rejected_with_its_line_and_column(String path, String text, String problem) {
        HttpResult response = http.send("PUT", DOCUMENTS + path, text.replace("\\n", "\n"));

        assertThat(response.status()).isEqualTo(400);
        assertThat(response.json().get("error").asText()).startsWith(problem);
    }

    @ParameterizedTest
    @CsvSource({"UTF-8, EFBBBF", "UTF-16LE, FFFE", "UTF-16BE, FEFF", "UTF-16LE, ''", "GBK, ''"})
    void uploaded_file_is_decoded_in_its_detected_charset(String charset, String mark) {
        String text = "# 订单服务\r\nname: 张三\r\n";
        byte[] saved = text.getBytes(Charset.forName(charset));
        byte[] begin = java.util.HexFormat.of().parseHex(mark);
        byte[] file = java.util.Arrays.copyOf(begin, begin.length + saved.length);
        System.arraycopy(saved, 0, file, begin.length, saved.length);

        HttpResult response = http.send("PUT", DOCUMENTS + "saved.yml", file);

        assertThat(response.status()).as(response.body()).isEqualTo(200);
        assertThat(getDocument("saved.yml").body()).isEqualTo(text);
    }

    @Test
    void special_characters_in_names_are_preserved() {
        String name = "a%2Fb%22%3Cscript%3Ealert(1)%3C%2Fscript%3E%25";
        sendExpectingOk("PUT", name + "?namespace=n%2Fs&group=g%22&type=text", "<script>alert(2)</script>");

        HttpResult read = getDocument(name + "?namespace=n%2Fs&group=g%22");
        assertThat(read.body()).isEqualTo("<script>alert(2)</script>");
        assertThat(read.headers().firstValue("content-type")).contains("text/plain; charset=utf-8");
        assertThat(read.headers().firstValue("x-content-type-options")).contains("nosniff");
        JsonNode listed =
                http.send("GET", "/config/v1/documents?namespace=n%2Fs").json();
        assertThat(listed.findValuesAsText("document")).containsExactly("a/b\"<script>alert(1)</script>%");
    }

    @Test
    void text_that_is_too_long_is_refused_and_changes_nothing() {
        HttpResult response = http.send("PUT", DOCUMENTS + "long.txt", "x".repeat(3 << 20));

        assertThat(response.status()).isEqualTo(413);
        assertThat(getDocument("long.txt").status()).isEqualTo(404);
        assertThat(response.body()).contains("document too large", "2621440 bytes");
    }

    @Test
    void invalid_requests_get_descriptive_errors() {
        assertThat(getDocument("nothing.yml").body())
                .contains("document nothing.yml not found in group DEFAULT_GROUP of namespace public");
        assertThat(getDocument("nothing.yml/history").status()).isEqualTo(404);
        assertThat(http.send("DELETE", DOCUMENTS + "nothing.yml").status()).isEqualTo(404);
        assertThat(http.send("POST", DOCUMENTS + "nothing.yml/rollback").body()).contains("for example to=7");
        assertThat(http.send("PUT", DOCUMENTS + "nothing.yml/gray?label=a", "a: 1")
                        .status())
                .isEqualTo(404);
        assertThat(http.send("PUT", DOCUMENTS + "nothing.yml/gray", "a: 1").body())
                .contains("must select clients");
        assertThat(http.send("PUT", DOCUMENTS + "nothing.yml?type=word", "a: 1").body())
                .contains("unknown document type 'word'");
        assertThat(getDocument("nothing.yml?wait=soon").body()).contains("wait must be a duration of at most 10m");
        assertThat(getDocument("nothing.yml?format=xml").body()).contains("format must be json or text");
    }
}
