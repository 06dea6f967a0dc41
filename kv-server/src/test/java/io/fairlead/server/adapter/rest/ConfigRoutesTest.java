package io.fairlead.server.adapter.rest;

import static io.fairlead.server.AdapterSupport.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.PutRequest;
import io.fairlead.server.HttpTester;
import io.fairlead.server.HttpTester.Answer;
import io.fairlead.server.TestMember;
import java.io.IOException;
import java.nio.charset.Charset;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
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
    static void start() throws IOException {
        member = new TestMember();
        http = new HttpTester(member.port());
    }

    @AfterAll
    static void stop() throws IOException {
        member.close();
    }

    private static JsonNode done(String method, String path, String body) {
        Answer answer = http.send(method, DOCUMENTS + path, body);
        assertThat(answer.status()).as(answer.body()).isEqualTo(200);
        return answer.json();
    }

    private static Answer get(String path, String... headers) {
        return http.send("GET", DOCUMENTS + path, "", headers);
    }

    private static void store(String key, String value) {
        var unused = member.kv()
                .put(PutRequest.newBuilder()
                        .setKey(TestMember.utf8("@sys/config/" + key))
                        .setValue(TestMember.utf8(value))
                        .build());
    }

    @Test
    void a_name_that_spring_clients_will_not_find_is_noted() {
        assertThat(done("PUT", "upper.YML", "a: 1").path("note").asText()).contains("lower case");
        assertThat(done("PUT", "lower.yml", "a: 1").has("note")).isFalse();
    }

    @Test
    void malformed_records_affect_only_themselves() {
        done("PUT", "good?namespace=bad", "1");
        store("bad/doc/DEFAULT_GROUP/no-action", "{\"current\":{\"number\":1,\"type\":\"text\",\"content\":\"\"}}");
        store("bad/doc/DEFAULT_GROUP/garbage", "null");
        store("bad/doc/no-group", "{}");
        store("bad/history/DEFAULT_GROUP/good/" + Long.MAX_VALUE, "{}");
        store("bad%z/doc/g/d", "{}");
        store("b", "{}");

        assertThat(http.send("GET", "/config/v1/documents?namespace=bad").json().findValuesAsText("document"))
                .containsExactly("good");
        assertThat(http.send("GET", "/config/v1/namespaces").body())
                .contains("\"bad\"")
                .doesNotContain("%z", "\"b\"");
        assertThat(done("PUT", "good?namespace=bad", "2").get("version").asLong())
                .isEqualTo(2);
        assertThat(get("good/history?namespace=bad").json().get("versions")).hasSize(2);
        assertThat(get("garbage?namespace=bad").body()).contains("malformed");
        done("DELETE", "garbage?namespace=bad", "");
        done("PUT", "no-action?namespace=bad", "repaired");
        assertThat(get("no-action?namespace=bad").body()).isEqualTo("repaired");
    }

    @Test
    void a_list_of_several_pages_is_complete() {
        for (String name : List.of("a", "b", "c")) {
            done("PUT", name + "?namespace=pages", "x".repeat(140_000));
        }

        assertThat(http.send("GET", "/config/v1/documents?namespace=pages")
                        .json()
                        .findValuesAsText("document"))
                .containsExactly("a", "b", "c");
    }

    @Test
    void what_is_published_is_read_with_who_when_and_why() {
        JsonNode published = done("PUT", "orders.yml?comment=first%20try", "port: 80\n");

        assertThat(published.get("version").asInt()).isEqualTo(1);
        Answer read = get("orders.yml");
        assertThat(read.body()).isEqualTo("port: 80\n");
        assertThat(read.headers().firstValue("content-type")).contains("application/yaml; charset=utf-8");
        assertThat(read.headers().firstValue("etag")).contains("\"1\"");
        JsonNode version = get("orders.yml/history").json().get("versions").get(0);
        assertThat(version.get("comment").asText()).isEqualTo("first try");
        assertThat(version.get("address").asText()).isEqualTo("127.0.0.1");
        assertThat(version.get("time").asText()).startsWith("20").endsWith("Z");
        assertThat(version.get("type").asText()).isEqualTo("yaml");
    }

    @Test
    void namespaces_and_groups_keep_documents_apart() {
        done("PUT", "same.json?namespace=apart", "{\"of\":\"namespace\"}");
        done("PUT", "same.json?namespace=apart&group=b", "{\"of\":\"group\"}");

        assertThat(get("same.json?namespace=apart").body()).contains("namespace");
        assertThat(get("same.json?namespace=apart&group=b").body()).contains("group");
        assertThat(get("same.json").status()).isEqualTo(404);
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
    void versions_are_compared_and_gone_back_to() {
        done("PUT", "changed.yml", "a: 1\nb: 2\n");
        done("PUT", "changed.yml", "a: 1\nb: 3\n");

        assertThat(get("changed.yml/diff").body()).contains("-b: 2\n+b: 3\n");
        assertThat(done("POST", "changed.yml/rollback?to=1", "").get("comment").asText())
                .isEqualTo("rolled back to version 1");
        assertThat(get("changed.yml").body()).isEqualTo("a: 1\nb: 2\n");
        assertThat(get("changed.yml/diff?from=1&to=3").body()).isEmpty();
    }

    @Test
    void history_outlives_deletion_and_compaction() {
        done("PUT", "lost.toml", "a = 1\n");
        long revision =
                done("DELETE", "lost.toml?comment=oops", "").get("revision").asLong();
        member.kv().compact(CompactionRequest.newBuilder().setRevision(revision).build());

        assertThat(get("lost.toml").status()).isEqualTo(404);
        assertThat(get("lost.toml/history").json().findValuesAsText("action")).containsExactly("deleted", "published");
        assertThat(get("lost.toml/history/1").body()).isEqualTo("a = 1\n");
        assertThat(done("POST", "lost.toml/rollback?to=1", "").get("version").asInt())
                .isEqualTo(3);
        assertThat(get("lost.toml").body()).isEqualTo("a = 1\n");
    }

    @Test
    void the_last_hundred_versions_are_kept() {
        IntStream.rangeClosed(1, 102).forEach(i -> done("PUT", "busy.txt", "text " + i));

        List<String> versions = get("busy.txt/history").json().findValuesAsText("version");
        assertThat(versions).hasSize(100).startsWith("102").endsWith("3");
        assertThat(get("busy.txt/history/2").body()).contains("version 2 of busy.txt not found", "the last 100");
    }

    @Test
    void of_two_editors_the_second_is_told() {
        done("PUT", "edited.yml?known=0", "a: 1\n");

        assertThat(http.send("PUT", DOCUMENTS + "edited.yml?known=0", "a: 2\n").status())
                .isEqualTo(409);
        done("PUT", "edited.yml?known=1", "a: first\n");
        Answer second = http.send("PUT", DOCUMENTS + "edited.yml", "a: second\n", "if-match", "\"1\"");
        assertThat(second.status()).isEqualTo(409);
        assertThat(second.body()).contains("edited.yml is now at version 2");
        assertThat(get("edited.yml").body()).isEqualTo("a: first\n");
    }

    @Test
    void of_two_who_edit_a_gray_release_the_second_is_told() {
        done("PUT", "tried.yml", "a: 1\n");
        done("PUT", "tried.yml/gray?label=x&known=0", "a: 2\n");
        done("PUT", "tried.yml/gray?label=x&known=2", "a: 3\n");

        for (String path : List.of("tried.yml/gray?label=x&known=2", "tried.yml/gray?label=x&known=0")) {
            assertThat(http.send("PUT", DOCUMENTS + path, "a: 4\n").body()).contains("tried.yml is now at version 3");
        }
        assertThat(http.send("POST", DOCUMENTS + "tried.yml/gray/promote?known=2")
                        .status())
                .isEqualTo(409);
        assertThat(get("tried.yml?label=x").body()).isEqualTo("a: 3\n");
        done("PUT", "tried.yml?known=1", "a: 5\n");
    }

    @Test
    void of_many_who_publish_at_once_none_is_lost() {
        List<Integer> statuses = IntStream.range(0, 8)
                .mapToObj(i -> CompletableFuture.supplyAsync(
                        () -> http.send("PUT", DOCUMENTS + "raced.txt?known=0", "text " + i)
                                .status()))
                .toList()
                .stream()
                .map(CompletableFuture::join)
                .toList();

        assertThat(statuses).containsOnlyOnce(200).containsOnly(200, 409);
        assertThat(get("raced.txt/history").json().get("versions")).hasSize(1);
    }

    @Test
    void a_gray_release_is_for_those_whom_its_rule_names() {
        done("PUT", "gray.yml", "a: all\n");
        done("PUT", "gray.yml/gray?label=canary&address=10.1.0.0/16", "a: some\n");

        assertThat(get("gray.yml").body()).isEqualTo("a: all\n");
        assertThat(get("gray.yml?label=canary").body()).isEqualTo("a: some\n");
        assertThat(get("gray.yml", "x-config-labels", "blue, canary").body()).isEqualTo("a: some\n");

        done("PUT", "gray.yml/gray?address=127.0.0.0/8", "a: near\n");
        assertThat(get("gray.yml").body()).isEqualTo("a: near\n");

        done("DELETE", "gray.yml/gray", "");
        assertThat(get("gray.yml?label=canary").body()).isEqualTo("a: all\n");
    }

    @Test
    void a_share_of_clients_gets_a_gray_release_until_all_do() {
        done("PUT", "share.yml", "a: all\n");
        done("PUT", "share.yml/gray?percent=50", "a: some\n");
        long some = IntStream.range(0, 100)
                .filter(i -> get("share.yml?client=orders-" + i).body().equals("a: some\n"))
                .count();
        assertThat(some).isBetween(25L, 75L);

        assertThat(done("POST", "share.yml/gray/promote", "").get("comment").asText())
                .isEqualTo("promoted version 2");
        assertThat(get("share.yml?client=anybody").body()).isEqualTo("a: some\n");
        assertThat(http.send("POST", DOCUMENTS + "share.yml/gray/promote").body())
                .contains("share.yml has no canary (gray) release");
    }

    @Test
    void who_waits_is_answered_when_something_else_is_published() {
        done("PUT", "polled.yml", "a: 1\n");
        assertThat(get("polled.yml?known=1&wait=10ms").status()).isEqualTo(304);
        awaitWatchers("polled.yml", 0);

        CompletableFuture<Answer> waiting =
                CompletableFuture.supplyAsync(() -> get("polled.yml?wait=5m", "if-none-match", "\"1\""));
        awaitWatchers("polled.yml", 1);
        assertThat(waiting).isNotDone();
        done("PUT", "polled.yml", "a: 2\n");

        assertThat(waiting.join().body()).isEqualTo("a: 2\n");
        awaitWatchers("polled.yml", 0);
    }

    private static void awaitWatchers(String document, int count) {
        eventually(() ->
                assertThat(get(document + "/readers").json().get("watchers")).hasSize(count));
    }

    @Test
    void who_listens_is_told_of_each_change_and_misses_none_when_coming_back() throws Exception {
        long begin = done("PUT", "first.yml?namespace=heard", "a: 1\n")
                .get("revision")
                .asLong();
        String last;
        try (Listener listener = new Listener(member.port(), "/config/v1/events?namespace=heard&after=" + begin)) {
            assertThat(listener.next().name()).isEqualTo("ready");
            done("PUT", "first.yml?namespace=heard", "a: 2\n");
            assertThat(listener.next().json().get("version").asInt()).isEqualTo(2);
            done("DELETE", "first.yml?namespace=heard", "");
            Listener.Event deleted = listener.next();
            assertThat(deleted.json().get("deleted").asBoolean()).isTrue();
            last = deleted.id();
        }
        done("PUT", "second.yml?namespace=heard&group=g", "b: 1\n");

        try (Listener back = new Listener(
                member.port(), "/config/v1/events?namespace=heard&after=" + begin, "last-event-id", last)) {
            assertThat(back.next().name()).isEqualTo("ready");
            assertThat(back.next().json().get("document").asText()).isEqualTo("second.yml");
        }
    }

    @ParameterizedTest(name = "after revision {0}")
    @ValueSource(longs = {1, Long.MAX_VALUE})
    void who_has_missed_changes_that_are_not_kept_is_told_so(long known) throws Exception {
        long now =
                done("PUT", "late.yml?namespace=late", "a: 1\n").get("revision").asLong();
        member.kv().compact(CompactionRequest.newBuilder().setRevision(now).build());

        try (Listener listener =
                new Listener(member.port(), "/config/v1/documents/late.yml/events?namespace=late&after=" + known)) {
            assertThat(listener.next().name()).isEqualTo("ready");
            assertThat(listener.next().name()).isEqualTo("reset");
            done("PUT", "late.yml?namespace=late", "a: 2\n");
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
    void a_text_that_is_not_what_its_name_says_is_refused_with_its_place(String path, String text, String problem) {
        Answer answer = http.send("PUT", DOCUMENTS + path, text.replace("\\n", "\n"));

        assertThat(answer.status()).isEqualTo(400);
        assertThat(answer.json().get("error").asText()).startsWith(problem);
    }

    @ParameterizedTest
    @CsvSource({"UTF-8, EFBBBF", "UTF-16LE, FFFE", "UTF-16BE, FEFF", "UTF-16LE, ''", "GBK, ''"})
    void files_are_the_text_that_was_saved(String charset, String mark) {
        String text = "# 订单服务\r\nname: 张三\r\n";
        byte[] saved = text.getBytes(Charset.forName(charset));
        byte[] begin = java.util.HexFormat.of().parseHex(mark);
        byte[] file = java.util.Arrays.copyOf(begin, begin.length + saved.length);
        System.arraycopy(saved, 0, file, begin.length, saved.length);

        Answer answer = http.send("PUT", DOCUMENTS + "saved.yml", file);

        assertThat(answer.status()).as(answer.body()).isEqualTo(200);
        assertThat(get("saved.yml").body()).isEqualTo(text);
    }

    @Test
    void names_are_data_whatever_is_in_them() {
        String name = "a%2Fb%22%3Cscript%3Ealert(1)%3C%2Fscript%3E%25";
        done("PUT", name + "?namespace=n%2Fs&group=g%22&type=text", "<script>alert(2)</script>");

        Answer read = get(name + "?namespace=n%2Fs&group=g%22");
        assertThat(read.body()).isEqualTo("<script>alert(2)</script>");
        assertThat(read.headers().firstValue("content-type")).contains("text/plain; charset=utf-8");
        assertThat(read.headers().firstValue("x-content-type-options")).contains("nosniff");
        JsonNode listed =
                http.send("GET", "/config/v1/documents?namespace=n%2Fs").json();
        assertThat(listed.findValuesAsText("document")).containsExactly("a/b\"<script>alert(1)</script>%");
    }

    @Test
    void a_text_that_is_too_long_is_refused_and_changes_nothing() {
        Answer answer = http.send("PUT", DOCUMENTS + "long.txt", "x".repeat(3 << 20));

        assertThat(answer.status()).isEqualTo(413);
        assertThat(get("long.txt").status()).isEqualTo(404);
        assertThat(answer.body()).contains("document too large", "2621440 bytes");
    }

    @Test
    void what_is_wrong_is_said() {
        assertThat(get("nothing.yml").body())
                .contains("document nothing.yml not found in group DEFAULT_GROUP of namespace public");
        assertThat(get("nothing.yml/history").status()).isEqualTo(404);
        assertThat(http.send("DELETE", DOCUMENTS + "nothing.yml").status()).isEqualTo(404);
        assertThat(http.send("POST", DOCUMENTS + "nothing.yml/rollback").body()).contains("for example to=7");
        assertThat(http.send("PUT", DOCUMENTS + "nothing.yml/gray?label=a", "a: 1")
                        .status())
                .isEqualTo(404);
        assertThat(http.send("PUT", DOCUMENTS + "nothing.yml/gray", "a: 1").body())
                .contains("must select clients");
        assertThat(http.send("PUT", DOCUMENTS + "nothing.yml?type=word", "a: 1").body())
                .contains("unknown document type 'word'");
        assertThat(get("nothing.yml?wait=soon").body()).contains("wait must be a duration of at most 10m");
        assertThat(get("nothing.yml?format=xml").body()).contains("format must be json or text");
    }
}
