package io.fairlead.server.adapter.rest;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.server.HttpTester;
import io.fairlead.server.HttpTester.Answer;
import io.fairlead.server.TestMember;
import java.io.IOException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Tests that a release changes instances and configuration documents atomically. */
class ReleaseRoutesTest {
    private static final String SERVICES = "/registry/v1/services/";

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

    private static void register(String service, String id) {
        assertThat(http.send(
                                "PUT",
                                SERVICES + service + "/instances/" + id,
                                "{\"host\":\"10.1.0.7\",\"ttlSeconds\":3600}")
                        .status())
                .isEqualTo(200);
    }

    private static JsonNode instance(String service, String id) {
        return http.send("GET", SERVICES + service + "/instances/" + id).json();
    }

    private static Answer release(String json) {
        return http.send("POST", "/registry/v1/releases", json.replace('\'', '"'));
    }

    @Test
    void everything_changes_at_one_revision() {
        register("shop", "old");
        register("shop", "new");

        Answer answer =
                release("{'why':'shop 2.1','instances':[{'service':'shop','id':'old','status':'OUT_OF_SERVICE'},"
                        + "{'service':'shop','id':'new','weight':10}],"
                        + "'documents':[{'name':'shop.yaml','content':'color: green\\n'}]}");

        assertThat(answer.status()).as(answer.body()).isEqualTo(200);
        long revision = answer.json().get("revision").asLong();
        assertThat(instance("shop", "old").get("available").asBoolean()).isFalse();
        assertThat(instance("shop", "new").get("weight").asInt()).isEqualTo(10);
        assertThat(instance("shop", "new").get("change").get("why").asText()).isEqualTo("shop 2.1");
        assertThat(http.send("GET", "/config/v1/documents/shop.yaml").body()).isEqualTo("color: green\n");
        assertThat(member.getPrefix("@sys/").getKvsList())
                .filteredOn(found -> found.getModRevision() == revision)
                .extracting(found -> found.getKey().toStringUtf8())
                .anyMatch(key -> key.endsWith("/shop/old"))
                .anyMatch(key -> key.endsWith("/shop/new"))
                .anyMatch(key -> key.endsWith("/shop.yaml"));
    }

    @Test
    void an_unknown_field_or_parameter_is_named_and_publishes_nothing() {
        String document = "{'name':'typo.txt','content':'a'";
        String valid = "{\"documents\":[{\"name\":\"typo.txt\",\"content\":\"a\"}]}";

        assertThat(release("{'documents':[" + document + ",'percent':5}]}").body())
                .contains("percent");
        assertThat(release("{'namespace':'test','documents':[" + document + "}]}")
                        .body())
                .contains("error", "namespace");
        assertThat(http.send("POST", "/registry/v1/releases?namespace=test", valid)
                        .status())
                .isEqualTo(400);
        assertThat(http.send("GET", "/config/v1/documents/typo.txt").status()).isEqualTo(404);
    }

    @Test
    void if_one_part_cannot_be_none_is() {
        register("half", "there");
        http.send("PUT", "/config/v1/documents/half.yaml", "a: 1\n");

        Answer gone = release("{'instances':[{'service':'half','id':'gone','weight':2}],"
                + "'documents':[{'name':'half.yaml','content':'a: 2'}]}");
        Answer outdated = release("{'instances':[{'service':'half','id':'there','weight':2}],"
                + "'documents':[{'name':'half.yaml','content':'a: 2','known':7}]}");
        Answer wrong = release("{'instances':[{'service':'half','id':'there','weight':2}],"
                + "'documents':[{'name':'half.yaml','content':'a: [2'}]}");

        assertThat(gone.status()).isEqualTo(404);
        assertThat(outdated.status()).isEqualTo(409);
        assertThat(wrong.status()).isEqualTo(400);
        assertThat(wrong.body()).contains("line 1");
        assertThat(http.send("GET", "/config/v1/documents/half.yaml").body()).isEqualTo("a: 1\n");
        assertThat(instance("half", "there").get("weight").asInt()).isEqualTo(1);
    }

    @Test
    void what_is_wrong_is_said() {
        assertThat(release("{}").body()).contains("'instances', 'documents' or both");
        assertThat(release("{'instances':[{'id':'a'}]}").body()).contains("'service' is missing");
        assertThat(release("{'instances':[7]}").body()).contains("an array of objects");
        assertThat(release("{'instances':[{'service':'a','id':'b','status':'SIDEWAYS'}]}")
                        .body())
                .contains("OUT_OF_SERVICE");
    }
}
