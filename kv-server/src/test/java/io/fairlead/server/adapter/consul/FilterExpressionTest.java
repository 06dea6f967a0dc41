package io.fairlead.server.adapter.consul;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.common.Json;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Tests the parsing, evaluation and limits of Consul's {@code ?filter=} expressions. */
class FilterExpressionTest {
    private static final JsonNode ENTRY = JsonNodeFactory.instance.objectNode().put("ID", "web-1");

    private static final String PATH = "/v1/agent/services";

    private static boolean matchesSampleEntry(String filter) {
        return new FilterExpression(filter, PATH).matches(ENTRY);
    }

    private static void assertRejected(String filter, String message) {
        assertThatThrownBy(() -> matchesSampleEntry(filter))
                .isInstanceOf(WebException.class)
                .hasMessageContaining(message);
    }

    private static Map.Entry<String, Boolean> randomFilterWithExpectedResult(Random random, int depth) {
        if (depth == 0) {
            List<Map.Entry<String, Boolean>> leaves = List.of(
                    Map.entry("ID == \"web-1\"", true),
                    Map.entry("ID is empty", false),
                    Map.entry("web in ID", true),
                    Map.entry("ID not matches `^w.{2}`", false),
                    Map.entry("Meta[\"a\"] != b", true));
            return leaves.get(random.nextInt(leaves.size()));
        }
        Map.Entry<String, Boolean> left = randomFilterWithExpectedResult(random, random.nextInt(depth));
        Map.Entry<String, Boolean> right = randomFilterWithExpectedResult(random, depth - 1);
        return switch (random.nextInt(3)) {
            case 0 -> Map.entry("not " + left.getKey(), !left.getValue());
            case 1 ->
                Map.entry("(" + left.getKey() + " and " + right.getKey() + ")", left.getValue() && right.getValue());
            default ->
                Map.entry("(" + left.getKey() + " or " + right.getKey() + ")", left.getValue() || right.getValue());
        };
    }

    @Test
    void random_boolean_expressions_evaluate_correctly() {
        Random random = new Random(1);
        for (int i = 0; i < 300; i++) {
            Map.Entry<String, Boolean> filter = randomFilterWithExpectedResult(random, 4);
            assertThat(matchesSampleEntry(filter.getKey())).as(filter.getKey()).isEqualTo(filter.getValue());
        }
    }

    @Test
    void random_text_is_evaluated_or_rejected_with_status_400() {
        List<String> pieces = List.of(
                "(",
                ")",
                "not ",
                " or ",
                "ID",
                " == ",
                " matches ",
                "\"",
                "`",
                "\\",
                "[",
                "]",
                ".",
                "{999}",
                "(?i)",
                "*",
                "|",
                "-",
                "\\Q",
                "\\E",
                "\\pL",
                "\u1c80",
                "\uffff");
        Random random = new Random(2);
        for (int i = 0; i < 2000; i++) {
            String text = random.ints(random.nextInt(10), 0, pieces.size())
                    .mapToObj(pieces::get)
                    .collect(Collectors.joining());
            String filter = i % 2 == 0 ? text : "ID matches `" + text + "`";
            try {
                assertThat(matchesSampleEntry(filter)).isEqualTo(matchesSampleEntry(filter));
            } catch (WebException e) {
                assertThat(e.status()).as(filter).isEqualTo(400);
            }
        }
    }

    @Test
    void unknown_fields_and_unsuitable_operators_are_rejected() {
        assertRejected("Metta.a == b", "Selector \"Metta.a\" is not valid");
        assertRejected("Port.a == 1", "is not valid");
        assertRejected("Port == x", "Failed to coerce value");
        assertRejected("Weights == 1", "Invalid match operator");
    }

    @Test
    void comparisons_follow_the_type_of_the_field() throws JsonProcessingException {
        JsonNode entry = Json.MAPPER.readTree("""
                {"Service": {"Port": 80, "Meta": {"a.b": "\u00e4"}, "TaggedAddresses": {"lan": {"Port": 1}}},
                 "Checks": [{"Status": "passing"}, {"Status": "critical"}]}""");
        Predicate<String> matches = filter -> new FilterExpression(filter, "/v1/health/service/web").matches(entry);

        assertThat(List.of(
                        "Checks.Status != passing",
                        "Service.Meta[\"a.b\"] == \"\\u00e4\"",
                        "Service.TaggedAddresses[\"lan\"].Port == 1",
                        "Service.Meta.absent != \"\"",
                        "Service.Kind == \"\" and Service.Connect.Native == F",
                        "Service.Proxy.DestinationServiceName != db"))
                .allMatch(matches);
        assertThat(List.of("not Checks.Status == passing", "Service.Meta.absent == \"\"", "Service.Port != 80"))
                .noneMatch(matches);
    }

    @Test
    void size_limit_applies_to_all_patterns_of_a_filter_combined() {
        String filter = "ID matches `(a.){100}`";
        assertThat(matchesSampleEntry(filter)).isFalse();
        assertRejected(String.join(" or ", Collections.nCopies(20, filter)), "consul_pattern_size");
        assertRejected("ID matches `(a{999})\\Q\\E{999}`", "consul_pattern_size");
        assertThat(matchesSampleEntry("ID matches `[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}`"))
                .isFalse();
    }

    @Test
    void patterns_whose_case_folding_would_never_end_are_rejected() {
        assertThat(matchesSampleEntry("ID matches `(?i)^WEB-[0-9]`")).isTrue();
        for (String pattern : List.of("(?i)\u1c80", "(?i)[a-\u2000]", "(?si:\\x{1c81})")) {
            assertRejected("ID matches `" + pattern + "`", "ignores case");
        }
    }

    @Test
    void filter_length_depth_and_evaluation_steps_are_limited() {
        assertRejected("ID == " + "a".repeat(40_000), "consul_filter_length");
        assertRejected("not ".repeat(101) + "ID == a", "consul_filter_depth");
        assertRejected("a.".repeat(101) + "a == a", "consul_filter_depth");
        JsonNode large = JsonNodeFactory.instance.objectNode().put("ID", "a".repeat(100_000));
        assertThatThrownBy(() -> new FilterExpression("ID matches `a{999}b`", PATH).matches(large))
                .hasMessageContaining("consul_filter_steps");
    }
}
