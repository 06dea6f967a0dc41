package io.fairlead.server.adapter.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.server.AdapterSupport;
import io.fairlead.server.HttpTester;
import io.fairlead.server.HttpTester.HttpResult;
import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.server.embedded.KvCluster;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Tests that unknown or redundant input is accepted with a warning, unless ignoring it would change the intended
 * result.
 */
@KvCluster
class LenientInputTest {
    private static final String DOCUMENTS = "/config/v1/documents/";

    private final HttpTester http;

    LenientInputTest(EmbeddedKv kv) {
        http = AdapterSupport.httpClientFor(kv.members().get(0));
    }

    private static String assertOkAndGetWarning(HttpResult response) {
        assertThat(response.status()).as(response.body()).isEqualTo(200);
        return response.headers().firstValue("warning").orElse("");
    }

    @Test
    void harmless_parameter_gets_a_warning() {
        String names = "_ t ts time timestamp foo extra unknown author user source app appName env name id requestId"
                + " trace_id ticket build pipeline commit reason why message pretty meta nonce cb version wait coment";
        for (String name : names.split(" ", -1)) {
            assertThat(assertOkAndGetWarning(http.send("PUT", DOCUMENTS + "a.txt?" + name + "=1", name)))
                    .isEqualTo("299 - \"unknown parameter '" + name + "' is ignored\"");
        }
        assertThat(assertOkAndGetWarning(http.send("DELETE", DOCUMENTS + "a.txt?type=text&comment=a&comment=b")))
                .contains("'type'", "second value");
    }

    @Test
    void parameter_that_would_change_the_result_is_refused() {
        String names = "percent percentage pct labels lable namespce namesapce nmespace name_space namespaceId ns"
                + " tenant targetNamespace grop gruop groupName dryRun dry-run apply knwon if-match tpye betaIps";
        for (String name : names.split(" ", -1)) {
            assertThat(http.send("PUT", DOCUMENTS + "refused.txt?" + name + "=1", "a")
                            .body())
                    .contains("unknown parameter '" + name + "'");
        }
        assertThat(http.send("GET", DOCUMENTS + "refused.txt").status()).isEqualTo(404);
    }

    @Test
    void unknown_parameter_whose_value_matches_the_behavior_gets_a_warning() {
        assertThat(assertOkAndGetWarning(
                        http.send("PUT", DOCUMENTS + "f.txt?dryRun=false&apply=true&namespace=a&tenant=a", "f")))
                .contains("'dryRun'", "'apply'", "'tenant'");
        for (String query : List.of("dryRun", "apply=false", "namespace=a&tenant=b", "namespace=a&label=a")) {
            assertThat(http.send("PUT", DOCUMENTS + "f.txt?" + query, "g").status())
                    .as(query)
                    .isEqualTo(400);
        }
    }

    @Test
    void unknown_release_fields_get_a_warning_unless_they_look_misspelled() {
        String release =
                "{'ticket':1,'dryRun':false,'instances':{},'documents':[{'name':'r.txt','content':'a','owner':'b'}]}"
                        .replace('\'', '"');
        String path = "/registry/v1/releases";

        assertThat(assertOkAndGetWarning(http.send("POST", path, release))).contains("'ticket'", "'owner'");
        assertThat(http.send("POST", path, release.replace("ticket", "instance"))
                        .status())
                .isEqualTo(400);
        assertThat(http.send("POST", path, release.replace("owner", "Namespace"))
                        .status())
                .isEqualTo(400);
    }

    @Test
    void warnings_are_escaped_and_bounded() {
        String many =
                IntStream.range(0, 20).mapToObj(i -> i + "%C3%A4".repeat(90)).collect(Collectors.joining("&"));

        assertThat(assertOkAndGetWarning(http.send("PUT", DOCUMENTS + "b.txt?x%0D%0A%22%5C&" + many, "b")))
                .contains("'x%0D%0A%22%5C'", "more warnings are omitted")
                .hasSizeLessThan(1_500);
    }

    @Test
    void case_of_a_parameter_does_not_matter() {
        assertThat(assertOkAndGetWarning(http.send("PUT", DOCUMENTS + "c.txt?Namespace=upper", "c")))
                .isEmpty();
        assertThat(http.send("GET", DOCUMENTS + "c.txt?namespace=upper;").body())
                .isEqualTo("c");
    }

    @Test
    void semicolon_separates_parameters_but_is_kept_inside_free_text() {
        http.send("PUT", DOCUMENTS + "d.txt?comment=a;b=c;namespace=semi;group=G;x=1", "d");

        assertThat(http.send("GET", DOCUMENTS + "d.txt?namespace=semi;group=G&format=json")
                        .body())
                .contains("\"comment\":\"a;b=c\"");
        assertThat(http.send("PUT", DOCUMENTS + "d.txt?type=text&comment=a;group=G", "d")
                        .body())
                .contains("\"comment\":\"a;group=G\"");
        assertThat(http.send("PUT", "/v2/keys/semi?value=host=h;port=1;ttl=600").body())
                .contains("\"host=h;port=1\"", "\"ttl\"");
    }

    @Test
    void invalid_bytes_are_refused_only_where_a_write_uses_them() {
        assertThat(assertOkAndGetWarning(http.send("PUT", DOCUMENTS + "e.txt?author=%E9", "e")))
                .contains("'author'");
        assertThat(http.send("PUT", DOCUMENTS + "e.txt?comment=%E9", "f").status())
                .isEqualTo(400);
        assertThat(http.send("PUT", "/v2/keys/e?value=%E9").status()).isEqualTo(400);
        assertThat(http.send("PUT", "/v1/kv/e?token=%E9&acquire=%E9").status()).isEqualTo(400);
        assertThat(http.send("GET", DOCUMENTS + "e.txt?client=%E9").body()).isEqualTo("e");
    }
}
