package io.fairlead.server.service.webhook;

import static io.fairlead.server.AdapterSupport.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.google.protobuf.ByteString;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.keys.SystemKeys;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.server.AuthFixture;
import io.fairlead.server.HttpTester;
import io.fairlead.server.HttpTester.HttpResult;
import io.fairlead.server.TestMember;
import io.fairlead.server.common.Hashes;
import io.fairlead.server.common.Json;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.ServerReads;
import io.fairlead.server.replica.StoreOps;
import io.fairlead.server.tls.Certificates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests webhooks on one member with authentication. Each test has its own namespace and receiver. */
class WebhooksTest {
    private static final String HOOK = "/config/v1/webhooks/hook";
    private static final String HOSTS = "/config/v1/webhook-hosts/";
    private static final AtomicInteger NAMESPACES = new AtomicInteger();

    private static Path directory;
    private static TestMember member;
    private static HttpTester http;
    private static AuthFixture auth;

    private final String namespace = "team" + NAMESPACES.incrementAndGet();
    private final WebhookId id = new WebhookId(namespace, "hook");
    private final Receiver receiver;

    WebhooksTest() throws IOException {
        receiver = new Receiver();
    }

    @BeforeAll
    static void start(@TempDir Path shared) throws IOException {
        directory = shared;
        member = new TestMember(
                "--audit-log-path=" + directory.resolve("audit"), "--webhook-console-url=https://console.test/ui/");
        http = new HttpTester(member.port());
        auth = AuthFixture.enableAuth(http);
    }

    @AfterAll
    static void stop() throws IOException {
        member.close();
    }

    @BeforeEach
    void addAdministratorAndHost() {
        auth.addUser(namespace, "admin namespace " + namespace);
        auth.sendAsRoot("PUT", HOSTS + receiver.host(), "");
    }

    @AfterEach
    void removeWebhook() {
        send("root", "DELETE", HOOK, "");
        receiver.close();
        assertThat(WebhooksTest.<Long>read(store -> WebhookRecords.count(store, id.statePrefix())))
                .isZero();
    }

    private HttpResult send(String user, String method, String path, String body) {
        return http.send(
                method,
                path + (path.contains("?") ? "&" : "?") + "namespace=" + namespace,
                body.replace('\'', '"'),
                AuthFixture.basicAuthHeader(user));
    }

    private JsonNode call(String method, String path, String body) {
        HttpResult result = send(namespace, method, path, body);
        assertThat(result.status()).as(result.body()).isBetween(200, 204);
        return result.json();
    }

    private JsonNode create(String moreFields) {
        return call("PUT", HOOK, "{'url':'" + receiver.url() + "'" + moreFields + "}");
    }

    private void publish(String name) {
        call(
                "PUT",
                "/config/v1/documents/" + name + "?comment=private",
                "private " + member.replica().revision());
    }

    private void register(String service, int instance) {
        call(
                "PUT",
                "/registry/v1/services/" + service + "/instances/" + instance,
                "{'host':'127.0.0.1','ttlSeconds':0}");
    }

    private void deregister(String service, int instance) {
        call("DELETE", "/registry/v1/services/" + service + "/instances/" + instance, "");
    }

    private void awaitField(String field, String value) {
        eventually(() -> assertThat(call("GET", "/config/v1/webhooks", "")
                        .at("/webhooks/0/" + field)
                        .asText())
                .isEqualTo(value));
    }

    private String testError() {
        return call("POST", HOOK + "/test", "").path("error").asText();
    }

    private static void compact() {
        auth.sendAsRoot(
                "POST", "/v3/kv/compaction", "{\"revision\":" + member.replica().revision() + "}");
    }

    private static <T> T read(Function<KvStore, T> read) {
        return ServerReads.localLong(member.replica(), read)
                .toCompletableFuture()
                .join();
    }

    @Test
    void review_is_announced_with_signatures_and_links_but_without_text() throws IOException {
        publish("earlier");
        send("root", "PUT", "/config/v1/protection", "");
        String secret = create("").path("secret").asText();
        String draft =
                "{\"namespace\":\"%s\",\"comment\":\"private\",\"changes\":[{\"name\":\"a\",\"content\":\"private\"}]}"
                        .formatted(namespace);
        String[] author = AuthFixture.basicAuthHeader(namespace);
        long number = http.send("POST", "/config/v1/change-requests", draft, author)
                .json()
                .path("id")
                .asLong();
        http.send(
                "POST",
                "/config/v1/change-requests/" + number + "/approve",
                "{\"revision\":1}",
                AuthFixture.basicAuthHeader("root"));
        auth.sendAsRoot("POST", "/config/v1/change-requests/" + number + "/publish", "{\"revision\":1}");

        receiver.awaitEvents("request.waiting", "request.approved", "request.published", "document.changed a");
        assertThat(receiver.attempts.get(0).json().at("/data/link").asText())
                .isEqualTo("https://console.test/ui/#/requests/" + number + "?namespace=" + namespace);
        for (Receiver.Delivery one : receiver.attempts) {
            String signed = one.header("webhook-id") + "." + one.header("webhook-timestamp") + "." + one.body();
            byte[] mac = Hashes.hmacSha256(Base64.getDecoder().decode(secret.substring(6)))
                    .doFinal(signed.getBytes(UTF_8));
            assertThat(one.header("webhook-signature"))
                    .isEqualTo("v1," + Base64.getEncoder().encodeToString(mac));
            assertThat(one.body()).doesNotContain("private");
        }
        assertThat(testError()).isEmpty();
        eventually(() -> assertThat(Files.readAllLines(directory.resolve("audit")))
                .anyMatch(line -> line.contains(id.settingsKey()) && line.contains("/test")));
        assertThat(Files.readString(directory.resolve("audit"))
                        + call("GET", "/config/v1/webhooks", "")
                        + call("PUT", HOOK, "{}"))
                .doesNotContain(secret, Receiver.SECRET_PATH);
    }

    @Test
    @Tag("extended")
    void only_the_last_instance_and_its_return_are_announced_and_an_idle_webhook_writes_nothing() {
        create(",'events':['service']");
        register("a", 1);
        register("a", 2);
        deregister("a", 1);
        publish("not-chosen");
        call("PUT", HOOK, "{'events':['service','document']}");
        auth.sendAsRoot("PUT", "/config/v1/documents/in-another-namespace", "1");
        deregister("a", 2);
        register("a", 3);
        deregister("a", 3);
        receiver.awaitEvents("service.down a", "service.recovered a", "service.down a");
        awaitField("delivered", "3");

        long revision = member.replica().revision();
        register("b", 1);
        auth.sendAsRoot("PUT", "/config/v1/documents/in-another-namespace", "2");
        double seconds = lastRunSeconds();
        eventually(() -> assertThat(lastRunSeconds()).isGreaterThan(seconds + 1));
        long lastWrite = read(store -> store.lastChange(List.of(StoreOps.range(SystemKeys.WEBHOOKS_ROOT))));
        assertThat(lastWrite).isLessThanOrEqualTo(revision);
    }

    private static double lastRunSeconds() {
        return member.fetchMetric("fairlead_leader_job_last_success_timestamp_seconds{name=\"webhooks\"}");
    }

    @Test
    void compaction_loses_neither_queued_nor_unread_events() {
        register("a", 1);
        register("b", 1);
        receiver.status = 500;
        create("");
        deregister("a", 1);
        awaitField("state", "failing");
        // This limit keeps the leader from queueing more, so that the compaction overtakes it.
        String limit = SystemKeys.PREFIX_LIMITS + id.queuePrefix();
        write(StoreOps.put(limit, ByteString.copyFromUtf8("keys=1"), 0));
        publish("x");
        publish("x");
        deregister("b", 1);
        register("a", 1);
        compact();
        awaitField("pending", "1");
        write(StoreOps.delete(limit));
        receiver.recover();
        call("PUT", HOOK, "{}");
        receiver.awaitEvents(
                "service.down a", "document.changed x", "document.changed x", "service.down b", "service.recovered a");
    }

    private static void write(RequestOp... operations) {
        StoreOps.transact(
                        member.replica(), Caller.SERVER, TxnRequest.newBuilder().addAllSuccess(List.of(operations)))
                .toCompletableFuture()
                .join();
    }

    @Test
    @Tag("extended")
    void oldest_events_are_dropped_at_the_limits_but_none_expires_while_the_receiver_works() {
        receiver.status = 500;
        create("");
        publish("a");
        publish("b");
        awaitField("pending", "2");
        assertThat(List.of(droppedAfter(23, "failed"), droppedAfter(25, ""), droppedAfter(25, "failed")))
                .containsExactly(0L, 0L, 2L);

        WebhookEvent old =
                new WebhookEvent("old", "old", 0, System.currentTimeMillis(), "", Json.MAPPER.createObjectNode());
        write(IntStream.range(0, WebhookLimits.QUEUE.maxInt())
                .mapToObj(i -> WebhookRecords.put(id.queuePrefix(1) + i, old))
                .toArray(RequestOp[]::new));
        call("PUT", HOOK, "{}");
        awaitField("dropped", "2");
        awaitField("pending", "5000");
        eventually(() -> assertThat(member.fetchMetric("fairlead_webhook_failing_receivers"))
                .isOne());
    }

    private long droppedAfter(int hours, String error) {
        return read(store -> {
            EventQueue queue = new EventQueue(store, id);
            return queue.afterAttempt(
                            queue.head().orElseThrow(),
                            error,
                            System.currentTimeMillis() + TimeUnit.HOURS.toMillis(hours))
                    .status()
                    .dropped();
        });
    }

    @Test
    void disallowed_host_gets_nothing_until_it_is_allowed_again_and_a_deleted_namespace_is_announced() {
        create("");
        auth.sendAsRoot("DELETE", HOSTS + receiver.host(), "");
        publish("a");
        auth.sendAsRoot("DELETE", "/config/v1/namespaces/" + namespace + "?apply", "");
        awaitField("state", "blocked");
        eventually(
                () -> assertThat(read(store -> WebhookRecords.status(store, id)).error())
                        .contains("is not allowed"));
        assertThat(testError()).contains("is not allowed");
        assertThat(send("root", "PUT", HOOK, "{'url':'" + receiver.url() + "'}").status())
                .isEqualTo(400);
        assertThat(receiver.attempts).isEmpty();
        auth.sendAsRoot("PUT", HOSTS + receiver.host(), "");
        receiver.awaitEvents("document.changed a", "document.changed a");
    }

    @Test
    void port_of_a_member_is_blocked_by_address_and_by_name_although_its_host_is_allowed() {
        auth.sendAsRoot("PUT", HOSTS + "*:" + member.port(), "");
        assertThat(send("root", "PUT", HOOK, "{'url':'http://127.0.0.1:" + member.port() + "/'}")
                        .body())
                .contains("a port of a member");
        call("PUT", HOOK, "{'url':'http://localhost:" + member.port() + "/'}");
        assertThat(testError()).contains("a port of a member");
    }

    @Test
    void only_administrators_manage_webhooks_and_only_root_allows_hosts() {
        create("");
        auth.addUser("writer", "write namespace " + namespace).addUser("stranger", "admin namespace other");
        for (String user : List.of("writer", "stranger")) {
            assertThat(List.of(
                            send(user, "GET", "/config/v1/webhooks", ""),
                            send(user, "PUT", HOOK, "{}"),
                            send(user, "DELETE", HOOK, ""),
                            send(user, "POST", HOOK + "/test", ""),
                            send(user, "PUT", HOSTS + "a", "")))
                    .extracting(HttpResult::status)
                    .containsOnly(403);
        }
        assertThat(http.send("GET", "/config/v1/webhooks", "", AuthFixture.basicAuthHeader("stranger"))
                        .json()
                        .get("webhooks"))
                .isEmpty();
        auth.sendAsRoot(
                "POST",
                "/v3/auth/role/grant",
                "{\"name\":\"writer\",\"perm\":{\"permType\":\"READWRITE\",\"key\":\"AA==\",\"range_end\":\"AA==\"}}");
        String key = Base64.getEncoder().encodeToString(AllowedHosts.keyOf("a").getBytes(UTF_8));
        assertThat(http.send(
                                "POST",
                                "/v3/kv/put",
                                "{\"key\":\"" + key + "\"}",
                                AuthFixture.bearerHeader(auth.createToken("writer", "writer")))
                        .status())
                .isEqualTo(403);
    }

    @Test
    void invalid_settings_are_refused_with_their_cause() {
        assertThat(send("root", "PUT", HOOK, "{}").body()).contains("give a URL");
        create("");
        Map.of(
                        "'url':'ftp://private'",
                        "invalid URL",
                        "'events':[]",
                        "at least one event",
                        "'events':['x']",
                        "unknown event",
                        "'events':'request'",
                        "must be an array",
                        "'format':'irc'",
                        "unknown format",
                        "'secret':'private'",
                        "whsec_",
                        "'botSecret':'private'",
                        "only the formats",
                        "'ca':'x'",
                        "https",
                        "'known':0",
                        "exists already",
                        "'headers':1",
                        "unknown field")
                .forEach((field, cause) -> assertThat(
                                send("root", "PUT", HOOK, "{" + field + "}").body())
                        .contains(cause)
                        .doesNotContain("private"));
    }

    @Test
    void error_with_status_200_is_repeated() {
        receiver.response = "{\"errcode\":310000,\"errmsg\":\"sign not match\"}";
        create(",'format':'dingtalk','botSecret':'SEC1'");
        publish("a");
        awaitField("error", "dingtalk reported the error code 310000");
        receiver.response = "{\"errcode\":0}";
        awaitField("delivered", "1");
        assertThat(receiver.attempts).allMatch(one -> one.uri().matches(".*\\?timestamp=\\d{13}&sign=.+"));
    }

    @Test
    void receiver_with_a_private_ca_needs_that_ca_and_a_matching_name() throws Exception {
        Certificates ca = new Certificates(directory, "ca");
        String pem =
                TextNode.valueOf(Files.readString(ca.certificateFile("ca"))).toString();
        try (Receiver right = Receiver.withTls(ca.clientContext(ca.issueCertificate("right")));
                Receiver wrong = Receiver.withTls(ca.clientContext(
                        ca.issueCertificate("wrong", builder -> builder.addSanDnsName("other.test"))))) {
            Stream.of(right, wrong).forEach(one -> auth.sendAsRoot("PUT", HOSTS + one.host(), ""));
            call("PUT", HOOK, "{'url':'" + right.url().replace("://", "://user:pass@") + "'}");
            assertThat(testError()).contains("not signed by a trusted CA");
            call("PUT", HOOK, "{'ca':" + pem + "}");
            assertThat(testError()).isEmpty();
            assertThat(right.attempts.get(0).header("Authorization")).isEqualTo("Basic dXNlcjpwYXNz");
            call("PUT", HOOK, "{'url':'" + wrong.url() + "'}");
            assertThat(testError()).contains("subject alternative names");
        }
    }
}
