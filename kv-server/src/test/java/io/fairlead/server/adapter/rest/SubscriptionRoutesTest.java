package io.fairlead.server.adapter.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.server.AuthFixture;
import io.fairlead.server.HttpTester;
import io.fairlead.server.TestMember;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the events of a subscription stream. The tests of {@code fairlead-client} cover releases and member failures.
 */
class SubscriptionRoutesTest {
    private static final String PATH = "/registry/v1/subscribe";

    private final TestMember member = new TestMember();
    private final HttpTester http = new HttpTester(member.port());

    SubscriptionRoutesTest() throws IOException {}

    @AfterEach
    void stopMember() throws IOException {
        member.close();
    }

    private long registerInstance(String service, String id) {
        return http.send(
                        "PUT",
                        "/registry/v1/services/" + service + "/instances/" + id,
                        "{\"host\":\"h\",\"ttlSeconds\":0}")
                .json()
                .get("revision")
                .asLong();
    }

    private HttpTester.EventStream subscribe(String body, String... headers) {
        return http.postForEvents(PATH, body.replace('\'', '"'), headers);
    }

    private static List<String> readUntilCommitEvent(HttpTester.EventStream events) throws InterruptedException {
        List<String> all = new ArrayList<>();
        for (HttpTester.Event event = events.next(); !event.kind().equals("commit"); event = events.next()) {
            all.add(event.kind() + " " + event.data().replace('"', '\''));
        }
        return all;
    }

    @Test
    void client_that_resumes_gets_only_the_difference_also_after_a_compaction() throws Exception {
        long kept = registerInstance("a", "kept");
        long after = registerInstance("a", "gone");
        String md5 = http.send("PUT", "/config/v1/documents/d", "text")
                .json()
                .get("md5")
                .asText();
        http.send("DELETE", "/registry/v1/services/a/instances/gone");
        long last = registerInstance("a", "new");
        assertThat(http.send("POST", "/v3/kv/compaction", "{\"revision\":" + last + "}")
                        .status())
                .isEqualTo(200);

        try (HttpTester.EventStream events = subscribe("{'services':[{'service':'A','after':" + after
                + "}],'documents':[{'name':'d','md5':'" + md5 + "'}]}")) {
            assertThat(readUntilCommitEvent(events))
                    .satisfiesExactly(
                            event -> assertThat(event)
                                    .isEqualTo(
                                            "service {'service':0,'restored':false,'unchanged':{'kept':" + kept + "}}"),
                            event -> assertThat(event).startsWith("instance {'service':0,'id':'new','instance':{"),
                            event -> assertThat(event)
                                    .contains("'published':true", md5)
                                    .doesNotContain("'content'"));

            http.send("DELETE", "/registry/v1/services/a/instances/new");
            assertThat(readUntilCommitEvent(events)).endsWith("instance {'service':0,'id':'new','instance':null}");
        }
    }

    @Test
    void subscription_delivers_readable_items_and_does_not_reveal_whether_others_exist() throws Exception {
        registerInstance("bank", "1");
        http.send("PUT", "/config/v1/documents/bank", "pin");
        AuthFixture teams = AuthFixture.enableAuth(http).addUser("shop", "read document shop");
        String body =
                "{'services':[{'service':'bank'},{'service':'none'}],'documents':[{'name':'bank'},{'name':'shop'}]}";
        String denied = ",'status':403,'error':'permission denied: the user lacks the required permission'}";

        try (HttpTester.EventStream events =
                subscribe(body, AuthFixture.bearerHeader(teams.createToken("t", "shop")))) {
            assertThat(readUntilCommitEvent(events))
                    .containsExactly(
                            "refused {'service':0" + denied,
                            "refused {'service':1" + denied,
                            "refused {'document':0" + denied,
                            "document {'document':1,'published':false}");

            teams.sendAsRoot("PUT", "/config/v1/documents/bank", "new pin");
            teams.sendAsRoot("PUT", "/config/v1/documents/shop", "open");
            assertThat(readUntilCommitEvent(events)).singleElement().asString().contains("'content':'open'");

            teams.sendAsRoot("DELETE", "/auth/v1/tokens/t", "");
            assertThat(events.next().kind()).isEqualTo("error");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            {}                                         | is empty
            {'services':'a'}                           | must be an array
            {'services':[{'name':'a'}]}                | unknown field 'name'
            {'services':[{'service':'a','after':-1}]}  | must be a revision
            {'documents':[{}]}                         | 'name' is missing
            """)
    @Tag("extended")
    void invalid_request_is_refused(String body, String reason) {
        HttpTester.HttpResult response = http.send("POST", PATH, body.replace('\'', '"'));

        assertThat(response.status()).isEqualTo(400);
        assertThat(response.body()).contains(reason);
    }
}
