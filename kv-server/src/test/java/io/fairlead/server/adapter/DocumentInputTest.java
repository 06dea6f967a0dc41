package io.fairlead.server.adapter;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.server.HttpTester;
import io.fairlead.server.HttpTester.HttpResult;
import io.fairlead.server.TestMember;
import java.io.IOException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that unusual document input is either stored intact or rejected with an explanation. */
class DocumentInputTest {
    private static final String DOCUMENTS = "/config/v1/documents/";
    private static final String NACOS = "/nacos/v1/cs/configs?group=DEFAULT_GROUP&dataId=";
    private static final String TYPE = "Content-Type";
    private static final String FORM = "application/x-www-form-urlencoded";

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

    private static String fetchDocumentContent(String name) {
        return http.send("GET", DOCUMENTS + name).body();
    }

    @Test
    void semicolon_in_a_parameter_is_not_a_separator() {
        http.send("POST", NACOS + "query&content=url=jdbc:sqlserver://db1;databaseName=shop");
        http.send("POST", NACOS + "form", "content=a;b=c", TYPE, FORM);

        assertThat(fetchDocumentContent("query")).isEqualTo("url=jdbc:sqlserver://db1;databaseName=shop");
        assertThat(fetchDocumentContent("form")).isEqualTo("a;b=c");
    }

    @Test
    void gbk_form_is_rejected_unless_it_declares_its_charset() {
        HttpResult rejected = http.send("POST", NACOS + "gbk", "content=%C9%EE%DB%DA", TYPE, FORM);
        assertThat(rejected.status()).isEqualTo(400);
        assertThat(rejected.body()).contains("'content'", "charset=GBK");

        http.send("POST", NACOS + "gbk", "content=%C9%EE%DB%DA", TYPE, FORM + ";charset=GBK");
        assertThat(fetchDocumentContent("gbk")).isEqualTo("深圳");
    }

    @Test
    void nacos_keeps_the_type_of_invalid_content_and_drops_a_byte_order_mark() {
        http.send("POST", NACOS + "BROKEN.YML", "content=%EF%BB%BFa: [", TYPE, FORM);

        HttpResult read = http.send("GET", NACOS + "BROKEN.YML");
        assertThat(read.body()).isEqualTo("a: [");
        assertThat(read.headers().firstValue("Config-Type")).contains("yaml");
    }

    @Test
    void syntax_check_is_skipped_only_on_request() {
        String text = "{} // comment";
        assertThat(http.send("PUT", DOCUMENTS + "APP.JSON", text).body()).contains("invalid json", "validate=false");
        assertThat(http.send("PUT", DOCUMENTS + "APP.JSON?validate=no", text).body())
                .contains("validate=false");

        http.send("PUT", DOCUMENTS + "APP.JSON?validate=false", text);
        assertThat(fetchDocumentContent("APP.JSON")).isEqualTo(text);

        String release = "{\"documents\":[{\"name\":\"APP.JSON\",\"content\":\"{,}\"}]}";
        assertThat(http.send("POST", "/registry/v1/releases", release).status()).isEqualTo(400);
        http.send("POST", "/registry/v1/releases?validate=false", release);
        assertThat(fetchDocumentContent("APP.JSON")).isEqualTo("{,}");
    }

    @Test
    @Tag("extended")
    void largest_documents_can_be_searched_and_cloned() {
        String text = "x".repeat(member.replica().admission().sizes().contentBytes());
        for (int i = 0; i < 4; i++) {
            assertThat(http.send("PUT", DOCUMENTS + i + "?namespace=large", text)
                            .status())
                    .isEqualTo(200);
        }

        assertThat(http.send("GET", "/nacos/v1/cs/configs?search=blur&tenant=large&pageNo=1&pageSize=10")
                        .json()
                        .path("pageItems"))
                .hasSize(4);
        assertThat(http.send("POST", "/config/v1/clone?namespace=large&toNamespace=copy&apply")
                        .status())
                .isEqualTo(200);
        assertThat(fetchDocumentContent("3?namespace=copy").length()).isEqualTo(text.length());
    }

    @Test
    void multipart_or_non_string_content_is_rejected() {
        assertThat(http.send("PUT", DOCUMENTS + "a.txt", "--x--", TYPE, "multipart/form-data; boundary=x")
                        .body())
                .contains("curl -T");
        assertThat(http.send("POST", "/registry/v1/releases", "{\"documents\":[{\"name\":\"a.yml\",\"content\":{}}]}")
                        .body())
                .contains("must be a string");
    }
}
