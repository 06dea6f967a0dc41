package io.fairlead.server.adapter.rest;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.server.HttpTester;
import io.fairlead.server.HttpTester.HttpResult;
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
    static void startMember() throws IOException {
        member = new TestMember();
        http = new HttpTester(member.port());
    }

    @AfterAll
    static void stopMember() throws IOException {
        member.close();
    }

    private static void registerInstance(String service, String id) {
        assertThat(http.send(
                                "PUT",
                                SERVICES + service + "/instances/" + id,
                                "{\"host\":\"10.1.0.7\",\"ttlSeconds\":3600}")
                        .status())
                .isEqualTo(200);
    }

    private static JsonNode fetchInstance(String service, String id) {
        return http.send("GET", SERVICES + service + "/instances/" + id).json();
    }

    private static HttpResult postRelease(String json) {
        return http.send("POST", "/registry/v1/releases", json.replace('\'', '"'));
    }

    @Test
    void release_changes_instances_and_documents_at_one_revision() {
        registerInstance("shop", "old");
        registerInstance("shop", "new");

        HttpResult response =
                postRelease("{'why':'shop 2.1','instances':[{'service':'shop','id':'old','status':'OUT_OF_SERVICE'},"
                        + "{'service':'shop','id':'new','weight':10}],"
                        + "'documents':[{'name':'shop.yaml','content':'color: green\\n'}]}");

        assertThat(response.status()).as(response.body()).isEqualTo(200);
        long revision = response.json().get("revision").asLong();
        assertThat(fetchInstance("shop", "old").get("available").asBoolean()).isFalse();
        assertThat(fetchInstance("shop", "new").get("weight").asInt()).isEqualTo(10);
        assertThat(fetchInstance("shop", "new").get("change").get("why").asText())
                .isEqualTo("shop 2.1");
        assertThat(http.send("GET", "/config/v1/documents/shop.yaml").body()).isEqualTo("color: green\n");
        assertThat(member.readKeysWithPrefix("@sys/").getKvsList())
                .filteredOn(found -> found.getModRevision() == revision)
                .extracting(found -> found.getKey().toStringUtf8())
                .anyMatch(key -> key.endsWith("/shop/old"))
                .anyMatch(key -> key.endsWith("/shop/new"))
                .anyMatch(key -> key.endsWith("/shop.yaml"));
    }

    @Test
    void unknown_field_or_parameter_is_named_and_publishes_nothing() {
        String document = "{'name':'typo.txt','content':'a'";
        String valid = "{\"documents\":[{\"name\":\"typo.txt\",\"content\":\"a\"}]}";

        assertThat(postRelease("{'documents':[" + document + ",'percent':5}]}").body())
                .contains("percent");
        assertThat(postRelease("{'namespace':'test','documents':[" + document + "}]}")
                        .body())
                .contains("error", "namespace");
        assertThat(http.send("POST", "/registry/v1/releases?namespace=test", valid)
                        .status())
                .isEqualTo(400);
        assertThat(http.send("GET", "/config/v1/documents/typo.txt").status()).isEqualTo(404);
    }

    @Test
    void release_with_a_failing_part_changes_nothing() {
        registerInstance("half", "there");
        http.send("PUT", "/config/v1/documents/half.yaml", "a: 1\n");

        HttpResult gone = postRelease("{'instances':[{'service':'half','id':'gone','weight':2}],"
                + "'documents':[{'name':'half.yaml','content':'a: 2'}]}");
        HttpResult outdated = postRelease("{'instances':[{'service':'half','id':'there','weight':2}],"
                + "'documents':[{'name':'half.yaml','content':'a: 2','known':7}]}");
        HttpResult wrong = postRelease("{'instances':[{'service':'half','id':'there','weight':2}],"
                + "'documents':[{'name':'half.yaml','content':'a: [2'}]}");

        assertThat(gone.status()).isEqualTo(404);
        assertThat(outdated.status()).isEqualTo(409);
        assertThat(wrong.status()).isEqualTo(400);
        assertThat(wrong.body()).contains("line 1");
        assertThat(http.send("GET", "/config/v1/documents/half.yaml").body()).isEqualTo("a: 1\n");
        assertThat(fetchInstance("half", "there").get("weight").asInt()).isEqualTo(1);
    }

    @Test
    void invalid_release_gets_a_descriptive_error() {
        assertThat(postRelease("{}").body()).contains("'instances', 'documents' or 'deletions'");
        assertThat(postRelease("{'instances':[{'id':'a'}]}").body()).contains("'service' is missing");
        assertThat(postRelease("{'instances':[7]}").body()).contains("an array of objects");
        assertThat(postRelease("{'instances':[{'service':'a','id':'b','status':'SIDEWAYS'}]}")
                        .body())
                .contains("OUT_OF_SERVICE");
    }
}
