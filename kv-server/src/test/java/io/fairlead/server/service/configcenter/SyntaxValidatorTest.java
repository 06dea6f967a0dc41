package io.fairlead.server.service.configcenter;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.server.limits.LimitExceededException;
import org.junit.jupiter.api.Test;

class SyntaxValidatorTest {
    private static void assertInvalid(ContentType type, String text, String... messageParts) {
        assertThatThrownBy(() -> SyntaxValidator.check(type, text))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("invalid " + type.label() + ": ")
                .hasMessageContainingAll(messageParts);
    }

    private static void assertValid(ContentType type, String text) {
        assertThatCode(() -> SyntaxValidator.check(type, text)).as(text).doesNotThrowAnyException();
    }

    @Test
    void yaml_may_have_many_documents_tags_and_merges() {
        assertValid(ContentType.YAML, "");
        assertValid(ContentType.YAML, "a: 1\r\n---\r\na: 2\r\n");
        assertValid(ContentType.YAML, "a: !secret x\nb: &b {c: 1}\nd:\n  <<: *b\n  c: 2\n");
    }

    private static void assertExceedsLimit(ContentType type, String text, String limit) {
        assertThatThrownBy(() -> SyntaxValidator.check(type, text))
                .isInstanceOf(LimitExceededException.class)
                .hasMessageContaining(limit);
    }

    @Test
    void many_aliases_are_accepted_unless_they_expand_too_far() {
        assertValid(ContentType.YAML, "base: &b {x: 1}\nall:\n" + "- {<<: *b, y: 2}\n".repeat(500));
        String part = "---\ntext: &t " + "x".repeat(10_000) + "\nlist: [" + "*t,".repeat(250) + "]\n";
        assertValid(ContentType.YAML, part);
        assertExceedsLimit(ContentType.YAML, part + part, "config_yaml_alias_characters");
        assertExceedsLimit(
                ContentType.YAML,
                "a: &a [" + "[],".repeat(500) + "]\nb: [" + "*a,".repeat(500) + "]",
                "config_yaml_alias_values");
        assertInvalid(ContentType.YAML, "a: &a [*a]", "line 1, column 8", "inside the value");
    }

    @Test
    void deep_yaml_and_toml_are_rejected() {
        assertExceedsLimit(ContentType.YAML, "[".repeat(10_000), "config_nesting");
        assertExceedsLimit(ContentType.YAML, "{<<: ".repeat(10_000), "config_nesting");
        assertExceedsLimit(ContentType.TOML, "a.".repeat(200_000) + "a=1", "config_toml_separators");
        assertInvalid(ContentType.TOML, "a=" + "[".repeat(50_000), "depth");
        assertInvalid(ContentType.TOML, "a=" + "{a=".repeat(50_000), "depth");
    }

    @Test
    void yaml_errors_report_the_position_and_expected_token() {
        assertInvalid(ContentType.YAML, "a: 1\nb: [1, 2\nc: 3\n", "line 3, column 2", "expected ',' or ']'");
        assertInvalid(
                ContentType.YAML, "a: 1\nb: [1", "line 2, column 6", "flow sequence that begins at line 2, column 4");
        assertInvalid(ContentType.YAML, "a:\n\tb: 1\n", "line 2, column 1", "TAB");
        assertInvalid(ContentType.YAML, "a: b: c\n", "line 1, column 5", "mapping values are not allowed here");
    }

    @Test
    void unusual_syntax_that_common_parsers_allow_is_accepted() {
        assertValid(ContentType.YAML, "host:\tdb1\t# main\nports:\n-\t1\n");
        assertValid(ContentType.YAML, "1: number\n'1': string\n");
        assertValid(ContentType.YAML, "a: " + "x\uD83D\uDE00".repeat(2_000));
        assertValid(ContentType.JSON, "{\"a\": 1, \"a\": 2}");
        assertValid(ContentType.TOML, "born = 1979-05-27t07:32:00z\n");
        assertValid(ContentType.PROPERTIES, "a=\\u4f\\\n  60\n");
    }

    @Test
    void errors_name_the_cause() {
        assertInvalid(ContentType.YAML, "version: @project.version@\n", "line 1, column 10", "in quotes", "Maven");
        assertInvalid(ContentType.YAML, "a: 1\r\nb: \u0081\n", "line 2, column 4", "U+0081");
        assertInvalid(ContentType.YAML, "a:\u00A01\nb: 2\n", "line 1, column 3 has a no-break space");
        assertInvalid(ContentType.JSON, "```json\n{}\n```\n", "Markdown code fence");
        assertInvalid(ContentType.TOML, "a = word\n", "line 1", "strings in quotes");
    }

    @Test
    void duplicate_yaml_and_toml_keys_are_rejected() {
        assertInvalid(ContentType.YAML, "a:\n  b: 1\n  b: 2\n", "line 3, column 3", "duplicate key 'b'");
        assertInvalid(ContentType.TOML, "a = 1\na = 2", "line 2", "Duplicate key");
    }

    @Test
    void json_and_toml_errors_report_the_position() {
        assertValid(ContentType.JSON, "{\"a\": [1, true, null]}\r\n");
        assertInvalid(ContentType.JSON, "{\n  \"a\": 1,\n}", "line 3, column 1", "expecting double-quote");
        assertInvalid(ContentType.JSON, "{} {}", "line 1, column 4");
        assertInvalid(ContentType.JSON, " ", "line 1, column 1", "use {} for an empty object");
        assertValid(ContentType.TOML, "title = \"x\"\n[owner]\nborn = 1979-05-27T07:32:00Z\n");
        assertValid(ContentType.TOML, "times = [2026-01-31T10:32:00Z, 2026-02-28]\n[[servers]]\nport = 1\n");
        assertInvalid(ContentType.TOML, "a = 1\nb = \n", "line 2");
        assertInvalid(ContentType.JSON, "[".repeat(10_000), "unknown position", "nesting depth");
    }

    @Test
    void invalid_unicode_escape_in_properties_is_rejected() {
        assertValid(ContentType.PROPERTIES, "dir=C:\\\\users\n# C:\\users\ngreeting=\\u4f60\n! \\u\n");
        assertInvalid(
                ContentType.PROPERTIES, "a=1\r\ndir=C:\\users\r\n", "line 2, column 7", "four hexadecimal digits");
    }
}
