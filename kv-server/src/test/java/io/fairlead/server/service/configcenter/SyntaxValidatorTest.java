package io.fairlead.server.service.configcenter;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.server.limits.LimitExceededException;
import org.junit.jupiter.api.Test;

class SyntaxValidatorTest {
    private static void assertWrong(ContentType type, String text, String... says) {
        assertThatThrownBy(() -> SyntaxValidator.check(type, text))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("invalid " + type.label() + ": ")
                .hasMessageContainingAll(says);
    }

    private static void assertRight(ContentType type, String text) {
        assertThatCode(() -> SyntaxValidator.check(type, text)).as(text).doesNotThrowAnyException();
    }

    @Test
    void yaml_may_have_many_documents_tags_and_merges() {
        assertRight(ContentType.YAML, "");
        assertRight(ContentType.YAML, "a: 1\r\n---\r\na: 2\r\n");
        assertRight(ContentType.YAML, "a: !secret x\nb: &b {c: 1}\nd:\n  <<: *b\n  c: 2\n");
    }

    private static void assertExceeds(ContentType type, String text, String limit) {
        assertThatThrownBy(() -> SyntaxValidator.check(type, text))
                .isInstanceOf(LimitExceededException.class)
                .hasMessageContaining(limit);
    }

    @Test
    void many_aliases_are_accepted_unless_they_expand_too_far() {
        assertRight(ContentType.YAML, "base: &b {x: 1}\nall:\n" + "- {<<: *b, y: 2}\n".repeat(500));
        String part = "---\ntext: &t " + "x".repeat(10_000) + "\nlist: [" + "*t,".repeat(250) + "]\n";
        assertRight(ContentType.YAML, part);
        assertExceeds(ContentType.YAML, part + part, "config_yaml_alias_characters");
        assertExceeds(
                ContentType.YAML,
                "a: &a [" + "[],".repeat(500) + "]\nb: [" + "*a,".repeat(500) + "]",
                "config_yaml_alias_values");
        assertWrong(ContentType.YAML, "a: &a [*a]", "line 1, column 8", "inside the value");
    }

    @Test
    void deep_yaml_and_toml_are_rejected() {
        assertExceeds(ContentType.YAML, "[".repeat(10_000), "config_nesting");
        assertExceeds(ContentType.YAML, "{<<: ".repeat(10_000), "config_nesting");
        assertExceeds(ContentType.TOML, "a.".repeat(200_000) + "a=1", "config_toml_separators");
        assertWrong(ContentType.TOML, "a=" + "[".repeat(50_000), "depth");
        assertWrong(ContentType.TOML, "a=" + "{a=".repeat(50_000), "depth");
    }

    @Test
    void broken_yaml_is_told_where_and_what_was_expected() {
        assertWrong(ContentType.YAML, "a: 1\nb: [1, 2\nc: 3\n", "line 3, column 2", "expected ',' or ']'");
        assertWrong(
                ContentType.YAML, "a: 1\nb: [1", "line 2, column 6", "flow sequence that begins at line 2, column 4");
        assertWrong(ContentType.YAML, "a:\n\tb: 1\n", "line 2, column 1", "TAB");
        assertWrong(ContentType.YAML, "a: b: c\n", "line 1, column 5", "mapping values are not allowed here");
    }

    @Test
    void what_the_parsers_of_applications_read_is_accepted() {
        assertRight(ContentType.YAML, "host:\tdb1\t# main\nports:\n-\t1\n");
        assertRight(ContentType.YAML, "1: number\n'1': string\n");
        assertRight(ContentType.YAML, "a: " + "x\uD83D\uDE00".repeat(2_000));
        assertRight(ContentType.JSON, "{\"a\": 1, \"a\": 2}");
        assertRight(ContentType.TOML, "born = 1979-05-27t07:32:00z\n");
        assertRight(ContentType.PROPERTIES, "a=\\u4f\\\n  60\n");
    }

    @Test
    void errors_name_the_cause() {
        assertWrong(ContentType.YAML, "version: @project.version@\n", "line 1, column 10", "in quotes", "Maven");
        assertWrong(ContentType.YAML, "a: 1\r\nb: \u0081\n", "line 2, column 4", "U+0081");
        assertWrong(ContentType.YAML, "a:\u00A01\nb: 2\n", "line 1, column 3 has a no-break space");
        assertWrong(ContentType.JSON, "```json\n{}\n```\n", "Markdown code fence");
        assertWrong(ContentType.TOML, "a = word\n", "line 1", "strings in quotes");
    }

    @Test
    void applications_take_no_key_twice() {
        assertWrong(ContentType.YAML, "a:\n  b: 1\n  b: 2\n", "line 3, column 3", "duplicate key 'b'");
        assertWrong(ContentType.TOML, "a = 1\na = 2", "line 2", "Duplicate key");
    }

    @Test
    void broken_json_and_toml_are_told_where() {
        assertRight(ContentType.JSON, "{\"a\": [1, true, null]}\r\n");
        assertWrong(ContentType.JSON, "{\n  \"a\": 1,\n}", "line 3, column 1", "expecting double-quote");
        assertWrong(ContentType.JSON, "{} {}", "line 1, column 4");
        assertWrong(ContentType.JSON, " ", "line 1, column 1", "use {} for an empty object");
        assertRight(ContentType.TOML, "title = \"x\"\n[owner]\nborn = 1979-05-27T07:32:00Z\n");
        assertRight(ContentType.TOML, "times = [2026-01-31T10:32:00Z, 2026-02-28]\n[[servers]]\nport = 1\n");
        assertWrong(ContentType.TOML, "a = 1\nb = \n", "line 2");
        assertWrong(ContentType.JSON, "[".repeat(10_000), "unknown position", "nesting depth");
    }

    @Test
    void backslashes_in_properties_are_easily_forgotten() {
        assertRight(ContentType.PROPERTIES, "dir=C:\\\\users\n# C:\\users\ngreeting=\\u4f60\n! \\u\n");
        assertWrong(ContentType.PROPERTIES, "a=1\r\ndir=C:\\users\r\n", "line 2, column 7", "four hexadecimal digits");
    }
}
