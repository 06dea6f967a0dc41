package io.fairlead.server.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;

import io.fairlead.server.StartException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests parsing of hand-written YAML configuration files, with various encodings and line endings. */
class ConfigFileParserTest {
    @TempDir
    Path directory;

    private Map<String, String> parseConfigContent(byte[] content) throws IOException {
        return ConfigFileParser.read(
                Files.write(directory.resolve("c.yaml"), content).toString(), new ArrayList<>());
    }

    private Map<String, String> parseConfigContent(String content) throws IOException {
        return parseConfigContent(content.getBytes(StandardCharsets.UTF_8));
    }

    private void assertRejected(String content, String... parts) {
        assertThatExceptionOfType(StartException.class)
                .isThrownBy(() -> parseConfigContent(content))
                .satisfies(rejection -> assertThat(rejection.getMessage()).contains(parts));
    }

    @ParameterizedTest
    @ValueSource(strings = {"0123", "1_000", "1e3", "12:30", "2026-12-18", "no", "on", "0x10", "1.10", "'a b'", "-7"})
    void scalar_values_are_kept_as_literal_strings(String written) throws IOException {
        assertThat(parseConfigContent("name: " + written)).containsExactly(entry("name", written.replace("'", "")));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"data-dir:", "data-dir: ", "data-dir: ~", "data-dir: null", "data-dir: ''", "data-dir: # here"})
    void empty_value_is_empty_however_it_is_written(String line) throws IOException {
        assertThat(parseConfigContent(line + "\nname: a")).containsExactly(entry("data-dir", ""), entry("name", "a"));
    }

    @Test
    void yaml_lists_become_comma_separated_values() throws IOException {
        assertThat(parseConfigContent(
                        "listen-client-urls:\n  - http://a:1\n  - http://b:2\nadvertise-client-urls: [x, y]"))
                .containsExactly(
                        entry("listen-client-urls", "http://a:1,http://b:2"), entry("advertise-client-urls", "x,y"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"\n", "\r\n", "\r"})
    void lf_crlf_and_cr_line_endings_are_accepted(String end) throws IOException {
        assertThat(parseConfigContent("---" + end + "name: a # mine" + end + "data-dir: /x" + end + "..." + end))
                .containsExactly(entry("name", "a"), entry("data-dir", "/x"));
    }

    @Test
    void section_must_be_empty_or_contain_settings() throws IOException {
        assertThat(parseConfigContent(
                        "client-transport-security:\n  # cert-file: x\npeer-transport-security:\n  auto-tls: true"))
                .containsExactly(entry("peer-transport-security.auto-tls", "true"));
        assertRejected("name: a\nclient-transport-security: true", "line 2", "is a section");
    }

    @Test
    void utf_8_and_utf_16_are_read_with_and_without_a_bom() throws IOException {
        String text = "name: n\u00FC\r\ndata-dir: /x\r\n";
        for (String encoding : new String[] {"UTF-8", "UTF-16LE", "UTF-16BE"}) {
            Charset charset = Charset.forName(encoding);
            for (String mark : new String[] {"", "\uFEFF"}) {
                ByteArrayOutputStream file = new ByteArrayOutputStream();
                file.write((mark + text).getBytes(charset));
                assertThat(parseConfigContent(file.toByteArray()))
                        .as(encoding + mark.length())
                        .containsExactly(entry("name", "n\u00FC"), entry("data-dir", "/x"));
            }
        }
    }

    @Test
    void latin_1_is_accepted_in_comments_and_rejected_in_values() throws IOException {
        assertThat(parseConfigContent("# f\u00FCr uns\nname: a".getBytes(StandardCharsets.ISO_8859_1)))
                .containsExactly(entry("name", "a"));
        assertThatExceptionOfType(StartException.class)
                .isThrownBy(() -> parseConfigContent("\nname: f\u00FCr".getBytes(StandardCharsets.ISO_8859_1)))
                .withMessageContaining("line 2")
                .withMessageContaining("save the file as UTF-8");
    }

    @Test
    void invalid_tab_indentation_is_named_in_the_error() {
        assertThatThrownBy(() -> parseConfigContent("name: a\n\tdata-dir: /x\n"))
                .hasMessageContainingAll("line 2", "with a tab");
    }

    @Test
    void tabs_and_no_break_spaces_are_treated_as_spaces() throws IOException {
        assertThat(parseConfigContent("name:\ta\ndata-dir:\u00A0/x\ninitial-cluster:\n\t- a=http://a:1\n"))
                .containsExactly(entry("name", "a"), entry("data-dir", "/x"), entry("initial-cluster", "a=http://a:1"));
        assertThat(parseConfigContent("{\n\t\"name\": \"a\",\n\t\"data-dir\": \"/x\"\n}"))
                .containsExactly(entry("name", "a"), entry("data-dir", "/x"));
    }

    @Test
    void option_names_accept_flag_and_environment_variable_spelling() throws IOException {
        assertThat(parseConfigContent("--name: a\nData_Dir: /x\nlog\u2013level: warn"))
                .containsExactly(entry("name", "a"), entry("data-dir", "/x"), entry("log-level", "warn"));
    }

    @Test
    void initial_cluster_can_be_a_yaml_mapping() throws IOException {
        assertThat(parseConfigContent("initial-cluster:\n  a: http://a:1\n  b: http://b:1"))
                .containsExactly(entry("initial-cluster", "a=http://a:1,b=http://b:1"));
    }

    @Test
    void invalid_setting_is_rejected_with_its_line_number() {
        assertRejected("name:a", "line 1", "a space after the colon");
        assertRejected("name: a\ndata-dir: \"C:\\data\"", "line 2", "invalid YAML");
        assertRejected("name: a\n\nlisten-client-urls:\n  x: y", "line 4", "one value, or a list");
        assertThatExceptionOfType(StartException.class)
                .isThrownBy(
                        () -> ConfigFileParser.read(directory.resolve("none").toString(), new ArrayList<>()))
                .withMessageContaining(": no such file");
    }
}
