package io.fairlead.server.service.configcenter;

import static io.fairlead.server.AdapterSupport.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.server.HttpTester;
import io.fairlead.server.TestMember;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class HistoryTrimmerTest {
    private static final String DOCUMENTS = "/config/v1/documents/";

    @Test
    void only_the_largest_histories_are_trimmed() {
        assertThat(HistoryTrimmer.largestShare(List.of(10L, 500L, 20L, 100L), 130))
                .isEqualTo(50);
        assertThat(HistoryTrimmer.largestShare(List.of(10L, 120L), 130)).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    @Tag("extended")
    void history_of_a_large_document_is_trimmed_without_affecting_a_small_one() throws IOException {
        try (TestMember member = new TestMember("--quota-backend-bytes=4000000")) {
            HttpTester http = new HttpTester(member.port());
            for (int version = 1; version <= 20; version++) {
                assertThat(http.send("PUT", DOCUMENTS + "small.txt", "text " + version)
                                .status())
                        .isLessThan(300);
            }

            for (int version = 1; version <= 90; version++) {
                HttpTester.HttpResult published =
                        http.send("PUT", DOCUMENTS + "large.txt", version + "x".repeat(60_000));
                assertThat(published.status())
                        .as("version %d: %s", version, published.body())
                        .isLessThan(300);
            }

            assertThat(http.send("GET", DOCUMENTS + "small.txt/history").json().findValuesAsText("action"))
                    .hasSize(20);
            eventually(() -> assertThat(http.send("GET", DOCUMENTS + "large.txt/history")
                            .json()
                            .findValuesAsText("action"))
                    .hasSizeBetween(10, 50));
            assertThat(http.send("GET", DOCUMENTS + "large.txt").headers().firstValue("etag"))
                    .contains("\"90\"");
        }
    }
}
