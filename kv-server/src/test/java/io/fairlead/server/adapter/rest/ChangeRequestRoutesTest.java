package io.fairlead.server.adapter.rest;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.kv.proto.AtomicWriteRequest;
import io.fairlead.server.AuthFixture;
import io.fairlead.server.HttpTester;
import io.fairlead.server.HttpTester.HttpResult;
import io.fairlead.server.TestMember;
import io.fairlead.server.api.http.WebRoutes.Route;
import io.fairlead.server.common.Json;
import io.fairlead.server.embedded.process.FreePort;
import io.fairlead.server.replica.AtomicWrites;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.StoreOps;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests reviews in the protected namespace prod, where the document a is at version 3. */
class ChangeRequestRoutesTest {
    private static final String REQUESTS = "/config/v1/change-requests";
    private static final String PROTECTION = "/config/v1/protection?namespace=prod";
    private static final String REFUSAL = "requires an approved change request";
    private static final String[] ALICE = AuthFixture.basicAuthHeader("alice");
    private static final String[] BOB = AuthFixture.basicAuthHeader("bob");
    private static final String[] ROOT = AuthFixture.basicAuthHeader("root");

    private final Path audit;
    private final TestMember member;
    private final HttpTester http;
    private final AuthFixture auth;

    ChangeRequestRoutesTest(@TempDir Path directory) throws IOException {
        audit = directory.resolve("audit.log");
        member = new TestMember(
                "--enable-v2",
                "--consul-key-prefix=",
                "--zookeeper-port=" + FreePort.next(),
                "--audit-log-path=" + audit);
        http = new HttpTester(member.port());
        auth = AuthFixture.enableAuth(http)
                .addUser("alice", "write document * prod")
                .addUser("bob", "write document * prod");
        for (String text : List.of("one", "two", "x=1\n\npassword=old\n")) {
            send(200, "PUT", document("a"), text, ALICE);
        }
        send(200, "PUT", document("b"), "b", ALICE);
        send(200, "PUT", PROTECTION, "", ROOT);
    }

    @AfterEach
    void close() throws IOException {
        member.close();
    }

    @Test
    void only_a_second_person_approves_and_an_edit_voids_the_approval() {
        String changes =
                "{'name':'a','base':3,'content':'password=hunter2'},{'name':'b','action':'delete'},{'name':'c','base':0,'content':'c'}";
        assertThat(create(201, changes, ALICE).json().at("/changes/0/diff").asText())
                .contains("-x=1")
                .doesNotContain("hunter2");
        create(200, changes, ALICE);
        assertThat(step(403, "1/publish", 1, ALICE).body()).contains(REFUSAL);
        step(403, "1/approve", 1, ALICE);
        step(403, "1/approve", 1, AuthFixture.bearerHeader(auth.createToken("own", "alice")));
        step(
                403,
                "1/approve",
                1,
                AuthFixture.bearerHeader(send(201, "POST", "/auth/v1/tokens", "{'name':'ci','role':'alice'}", ROOT)
                        .json()
                        .get("token")
                        .asText()));
        step(200, "1/approve", 1, BOB);
        send(200, "PUT", REQUESTS + "/1", "{'revision':1,'changes':[" + changes.replace("hunter2", "new") + "]}", BOB);
        step(403, "1/publish", 2, ALICE);
        step(403, "1/approve", 2, BOB);
        step(409, "1/approve", 1, ROOT);
        step(200, "1/approve", 2, ROOT);

        long before = member.replica().revision();
        step(200, "1/publish", 2, ALICE);

        assertThat(member.replica().revision()).isEqualTo(before + 1);
        assertThat(send(200, "GET", document("a/content"), "", BOB).body())
                .contains("password=new", "change request 1 by alice, approved by root");
        send(404, "GET", document("b"), "", BOB);
        send(200, "GET", document("c"), "", BOB);
        step(409, "1/publish", 2, ALICE);
        send(200, "POST", document("b/rollback") + "&to=1", "", ALICE);
    }

    @Test
    void request_of_a_role_token_needs_two_approvals_unless_it_is_a_pipeline_token() throws IOException {
        assertThat(send(200, "GET", PROTECTION, "", ROOT).body()).doesNotContain("warnings");
        String[] application = AuthFixture.bearerHeader(token("{'name':'app','role':'alice'}", ROOT));
        assertThat(send(200, "GET", PROTECTION, "", ROOT).body()).contains("can write documents: app.");
        assertThat(send(200, "GET", PROTECTION, "", BOB).body()).doesNotContain("warnings");
        create(201, "{'name':'a','content':'x'}", application);
        step(403, "1/approve", 1, ROOT);
        assertThat(step(200, "1/approve", 1, BOB).json().get("state").asText()).isEqualTo("open");
        step(403, "1/publish", 1, BOB);
        storeAsApprovedByThePreviousRelease("@sys/review/requests/prod/1");
        step(403, "1/approve", 1, BOB);
        assertThat(step(403, "1/publish", 1, BOB).body()).contains("needs two approvals");
        step(200, "1/approve", 1, ALICE);
        step(200, "1/publish", 1, application);
        assertThat(send(200, "GET", document("a/history"), "", BOB).body()).contains("approved by bob and alice");

        send(400, "POST", "/auth/v1/tokens", "{'name':'ci','pipeline':true}", BOB);
        String[] pipeline = AuthFixture.bearerHeader(token("{'name':'ci','role':'alice','pipeline':true}", ROOT));
        create(201, "{'name':'a','content':'y'}", pipeline);
        step(403, "2/approve", 1, ROOT);
        step(200, "2/approve", 1, BOB);
        step(200, "2/publish", 1, pipeline);
    }

    private void storeAsApprovedByThePreviousRelease(String key) throws IOException {
        ObjectNode record = (ObjectNode) Json.MAPPER.readTree(
                send(200, "POST", "/v3/kv/range", "{'key':'" + base64(key) + "'}", auth.rootHeader())
                        .json()
                        .at("/kvs/0/value")
                        .binaryValue());
        record.set("approval", record.at("/approvals/0/signature"));
        record.remove(List.of("approvals", "source"))
                .withObjectProperty("draft")
                .remove(List.of("issuers", "approvalsNeeded"));
        AtomicWriteRequest.Builder write = AtomicWriteRequest.newBuilder();
        write.getTxnBuilder().addSuccess(StoreOps.put(key, TestMember.utf8(record.toString()), 0));
        AtomicWrites.executeReviewed(member.replica(), Caller.SERVER, write.build())
                .toCompletableFuture()
                .join();
    }

    @Test
    void token_for_another_user_does_not_let_its_creator_approve_in_any_form() {
        create(201, "{'name':'a','content':'x'}", ROOT);
        String token = token("{'name':'other','user':'bob'}", ROOT);
        step(403, "1/approve", 1, "Authorization", "Basic " + base64("bob:" + token));
        step(403, "1/approve", 1, AuthFixture.bearerHeader(token("{'name':'own'}", AuthFixture.bearerHeader(token))));
        for (String login : List.of("/v3/auth/authenticate", "/auth/v1/session")) {
            JsonNode session = http.send("POST", login, "{\"name\":\"bob\",\"password\":\"" + token + "\"}")
                    .json();
            step(
                    403,
                    "1/approve",
                    1,
                    AuthFixture.bearerHeader(session.get("token").asText()));
        }
        JsonNode nacos = send(200, "POST", "/nacos/v1/auth/login?username=bob&password=" + token, "")
                .json();
        step(
                403,
                "1/approve",
                1,
                AuthFixture.bearerHeader(nacos.get("accessToken").asText()));
        step(200, "1/approve", 1, AuthFixture.bearerHeader(token("{'name':'laptop'}", BOB)));
    }

    @Test
    void approve_grant_reserves_the_approval_of_its_documents() {
        auth.addUser("lead", "approve document a prod").addUser("admin", "admin namespace prod");
        send(400, "POST", "/auth/v1/roles/lead/grants", "{'access':'approve','type':'service','name':'a'}", ROOT);
        send(400, "POST", "/auth/v1/roles/admin/grants", "{'access':'approve','type':'namespace','name':'prod'}", ROOT);
        assertThat(send(200, "GET", "/auth/v1/roles/lead/grants", "", ROOT).body())
                .contains("approve");
        create(201, "{'name':'a','content':'x'}", ALICE);
        assertThat(step(403, "1/approve", 1, BOB).body()).contains("needs an approve grant");
        step(200, "1/approve", 1, AuthFixture.basicAuthHeader("admin"));
        step(200, "1/approve", 1, AuthFixture.basicAuthHeader("lead"));
        step(200, "1/publish", 1, ALICE);
        review("{'name':'b','content':'x'}");
    }

    @Test
    @Tag("extended")
    void finished_requests_give_way_before_history_and_a_full_namespace_has_a_way_out() {
        send(200, "PUT", "/config/v1/quotas/prod", "{'bytes':262144}", ROOT);
        String change = "{'name':'large','content':'%d" + "x".repeat(18_000) + "'}";
        for (int i = 1; i <= 15; i++) {
            review(change.formatted(i));
            assertThat(send(200, "GET", document("large/history"), "", BOB)
                            .json()
                            .get("versions")
                            .size())
                    .isGreaterThanOrEqualTo(i <= 11 ? i : 2);
            if (i <= 4) {
                assertThat(storedKeys("requests").size()).isEqualTo(i);
            }
        }
        assertThat(send(200, "GET", REQUESTS + "/1", "", BOB).body())
                .contains("bob")
                .doesNotContain("content");
        for (int i = 1; i <= 6; i++) {
            create(i <= 5 ? 201 : 507, change.formatted(-i), ALICE);
        }
        assertThat(send(404, "POST", document("large/rollback") + "&to=1", "", BOB)
                        .body())
                .contains("quota");

        send(200, "PUT", "/config/v1/quotas/prod", "{'bytes':1000}", ROOT);
        int versions = storedKeys("history").size();
        send(200, "POST", document("a/rollback") + "&to=2", "", BOB);
        send(200, "POST", document("large/rollback") + "&to=14", "", BOB);
        send(200, "POST", document("large/rollback") + "&to=15", "", BOB);
        assertThat(storedKeys("history").size()).isEqualTo(versions);
        create(201, "{'name':'b','action':'delete'}", ALICE);
        create(507, "{'name':'b','action':'delete'}", BOB);
        review("{'name':'large','action':'delete'}");
    }

    private String token(String body, String... creator) {
        return send(201, "POST", "/auth/v1/tokens", body, creator)
                .json()
                .get("token")
                .asText();
    }

    @Test
    void stale_request_publishes_nothing_until_it_is_rebased_and_approved_again() {
        create(201, "{'name':'a','content':'x=2\\n\\npassword=old\\n'},{'name':'c','content':'c'}", ALICE);
        create(201, "{'name':'a','content':'x=1\\n\\npassword=other\\n'}", ALICE);
        review("{'name':'a','content':'x=1\\n\\npassword=new\\n'}");
        assertThat(step(200, "1/approve", 1, BOB).json().get("stale").asBoolean())
                .isTrue();
        step(409, "1/publish", 1, ALICE);
        send(404, "GET", document("c"), "", BOB);
        step(409, "2/rebase", 1, ALICE);
        step(200, "1/rebase", 1, ALICE);
        step(403, "1/publish", 2, ALICE);
        step(200, "1/approve", 2, BOB);
        step(200, "1/publish", 2, ALICE);
        assertThat(send(200, "GET", document("a"), "", BOB).body()).isEqualTo("x=2\n\npassword=new\n");
    }

    @Test
    void rollback_reaches_only_the_previous_publication() {
        review("{'name':'a','action':'canary','content':'canary','rule':{'labels':['l']}}");
        send(403, "POST", document("a/rollback") + "&to=4", "", ALICE);
        send(403, "POST", document("a/rollback") + "&to=1", "", ALICE);
        send(200, "DELETE", document("a/gray"), "", ALICE);
        send(200, "POST", document("a/rollback") + "&to=2", "", ALICE);
        send(403, "POST", document("a/rollback") + "&to=1", "", ALICE);
    }

    @Test
    void override_needs_root_and_a_reason_and_is_audited() {
        create(201, "{'name':'a','content':'fix'}", ALICE);
        send(403, "DELETE", PROTECTION, "", ALICE);
        send(403, "POST", REQUESTS + "/1/publish", "{'revision':1,'override':'outage'}", ALICE);
        send(400, "POST", REQUESTS + "/1/publish", "{'revision':1,'override':' '}", ROOT);
        send(200, "POST", REQUESTS + "/1/publish", "{'revision':1,'override':'outage'}", ROOT);
        assertThat(send(200, "GET", document("a/history"), "", BOB).body()).contains("override (outage)");
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .untilAsserted(() -> assertThat(Files.readAllLines(audit))
                        .anySatisfy(line -> assertThat(line).contains("(override)", "root", "requests/prod/1")));
    }

    @Test
    void protection_outlasts_authentication_and_an_unknown_author_gets_no_approval() {
        send(200, "POST", "/v3/auth/disable", "{}", auth.rootHeader());
        send(409, "PUT", PROTECTION + "2", "");
        send(403, "PUT", document("a"), "x");
        create(201, "{'name':'a','content':'x'}");
        step(403, "1/approve", 1);
        send(200, "POST", "/v3/auth/enable", "{}");
        assertThat(step(403, "1/approve", 1, BOB).body()).contains("author is unknown");
    }

    @Test
    void keys_that_were_written_before_the_protection_do_not_bypass_it() {
        send(200, "DELETE", PROTECTION, "", ROOT);
        create(201, "{'name':'a','content':'x'}", ALICE);
        step(200, "1/approve", 1, BOB);
        send(200, "POST", "/v3/lease/grant", "{'ID':7,'TTL':600}", auth.rootHeader());
        send(
                200,
                "POST",
                "/v3/kv/put",
                "{'key':'" + base64("@sys/config/prod/requests/1") + "','lease':7}",
                auth.rootHeader());
        assertThat(send(409, "PUT", PROTECTION, "", ROOT).body()).contains("has a lease");
        assertThat(step(409, "1/publish", 1, ALICE).body()).contains("overwritten");
        step(200, "1/close", 1, ALICE);
    }

    @Test
    @Tag("extended")
    void request_needs_permission_on_all_documents_and_valid_input() {
        auth.addUser("part", "write document a prod").addUser("reader", "read document * prod");
        String[] part = AuthFixture.basicAuthHeader("part");
        String[] reader = AuthFixture.basicAuthHeader("reader");
        String both = "{'name':'a','content':'x'},{'name':'b','content':'x'}";
        create(403, both, part);
        create(201, both, ALICE);
        send(404, "GET", REQUESTS + "/1", "", part);
        assertThat(send(200, "GET", REQUESTS, "", part).json().get("total").asInt())
                .isZero();
        send(200, "GET", REQUESTS + "/1", "", reader);
        step(403, "1/approve", 1, reader);
        create(201, "{'name':'a','content':'x'}", part);
        step(200, "2/approve", 1, BOB);
        step(200, "2/publish", 1, part);
        create(409, "{'name':'a','base':3,'content':'y'}", ALICE);
        for (String invalid : List.of(
                "",
                both + "," + both,
                "{'name':'a'}",
                "{'name':'b','content':'b'}",
                "{'name':'c.json','content':'{'}",
                "{'name':'c','content':'','known':1}")) {
            create(400, invalid, ALICE);
        }
        review("{'name':'large','content':'" + "x".repeat(2_000_000) + "'}");
    }

    @Test
    @Tag("extended")
    void open_requests_are_limited_and_the_oldest_closed_ones_are_deleted() {
        for (int i = 1; i <= 101; i++) {
            create(i <= 100 ? 201 : 409, "{'name':'a','content':'" + i + "'}", ALICE);
        }
        create(201, "{'name':'a','content':'x'}", BOB);
        for (int i = 1; i <= 101; i++) {
            step(200, i + "/close", 1, BOB);
        }
        JsonNode page =
                send(200, "GET", REQUESTS + "?state=closed&before=4", "", BOB).json();
        assertThat(page.get("total").asInt()).isEqualTo(100);
        assertThat(page.findValuesAsText("id")).containsExactly("3", "2");
        assertThat(storedKeys("requests").size()).isEqualTo(100);
    }

    @Test
    @Tag("extended")
    void no_route_writes_to_a_protected_namespace_without_approval() throws IOException {
        review("{'name':'a','action':'canary','content':'canary','rule':{'labels':['l']}}");
        create(201, "{'name':'a','content':'x'}", ROOT);
        send(200, "PUT", "/config/v1/documents/other", "x", ROOT);
        List<JsonNode> before = List.of(storedKeys("doc"), storedKeys("history"));
        List<String> refused = new ArrayList<>();
        for (Route route : member.routes().all()) {
            String name = route.method() + " " + route.template();
            // Streams, changes of access, and the withdrawal of a canary release, which needs no approval.
            if (name.matches(".*/(events|subscribe|protection)|.*/auth/.*|DELETE .*/(gray|beta)")) {
                continue;
            }
            if (attemptWrite(route).body().contains(REFUSAL)) {
                refused.add(name);
            }
            assertThat(List.of(storedKeys("doc"), storedKeys("history")))
                    .as(name)
                    .isEqualTo(before);
        }

        assertThat(refused)
                .as("the attempts are otherwise valid")
                .contains(
                        "PUT /config/v1/documents/{document}",
                        "POST /config/v1/documents/{document}/gray/promote",
                        "POST /config/v1/import",
                        "POST /config/v1/clone",
                        "POST /registry/v1/releases",
                        "DELETE /config/v1/namespaces/{namespace}",
                        "POST /nacos/v1/cs/configs",
                        "DELETE /nacos/v3/admin/cs/config");
        for (String call : List.of("put", "deleterange")) {
            assertThat(send(
                                    403,
                                    "POST",
                                    "/v3/kv/" + call,
                                    "{'key':'" + base64("@sys/config/prod/doc/DEFAULT_GROUP/a") + "'}",
                                    auth.rootHeader())
                            .body())
                    .contains(REFUSAL);
        }
    }

    private HttpResult attemptWrite(Route route) throws IOException {
        String path = route.template()
                .replace("{namespace}", "prod")
                .replace("{request}", "2")
                .replaceAll("\\{\\w+\\*}", "@sys/config/prod/doc/DEFAULT_GROUP/a")
                .replaceAll("\\{[^}]*}", "a");
        String last = path.substring(path.lastIndexOf('/') + 1);
        String query = switch (last) {
            case "clone" -> "toNamespace=prod&apply";
            case "import" -> "namespace=prod&apply";
            case "gray" -> "namespace=prod&percent=100";
            case "rollback" -> "namespace=prod&to=1";
            case "prod" -> "apply";
            default ->
                path.matches("/config/v1/documents.*")
                        ? "namespace=prod"
                        : path.matches("/(config|registry|v1/kv)/.*")
                                ? ""
                                : "tenant=prod&namespaceId=prod&group=DEFAULT_GROUP&groupName=DEFAULT_GROUP&dataId=a&content=x&value=x&desc=x";
        };
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        if (last.equals("import")) {
            try (ZipOutputStream zip = new ZipOutputStream(body)) {
                zip.putNextEntry(new ZipEntry("DEFAULT_GROUP/imported"));
                zip.write('x');
            }
        } else if (route.method().startsWith("P") && !last.equals("clone")) {
            String json = last.equals("releases")
                    ? "{'documents':[{'namespace':'prod','name':'a','content':'x'}]}"
                    : "{'revision':1}";
            body.writeBytes(json.replace('\'', '"').getBytes(UTF_8));
        }
        return http.send(route.method(), path + "?" + query, body.toByteArray(), auth.rootHeader());
    }

    private JsonNode storedKeys(String kind) {
        String prefix = "@sys/config/prod/" + kind;
        return send(
                        200,
                        "POST",
                        "/v3/kv/range",
                        "{'key':'" + base64(prefix + "/") + "','range_end':'" + base64(prefix + "0")
                                + "','keys_only':true}",
                        auth.rootHeader())
                .json()
                .get("kvs");
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
    }

    private static String document(String path) {
        return "/config/v1/documents/" + path + "?namespace=prod";
    }

    private void review(String changes) {
        String id = create(201, changes, ALICE).json().get("id").asText();
        step(200, id + "/approve", 1, BOB);
        step(200, id + "/publish", 1, ALICE);
    }

    private HttpResult create(int status, String changes, String... user) {
        return send(status, "POST", REQUESTS, "{'namespace':'prod','changes':[" + changes + "]}", user);
    }

    private HttpResult step(int status, String path, int revision, String... user) {
        return send(status, "POST", REQUESTS + "/" + path, "{'revision':" + revision + "}", user);
    }

    private HttpResult send(int status, String method, String path, String body, String... user) {
        HttpResult result = http.send(method, path, body.replace('\'', '"'), user);
        assertThat(result.status())
                .as("%s %s: %.500s", method, path, result.body())
                .isEqualTo(status);
        return result;
    }
}
