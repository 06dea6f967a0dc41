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

    private Map<String, String> read(byte[] content) throws IOException {
        return ConfigFileParser.read(
                Files.write(directory.resolve("c.yaml"), content).toString(), new ArrayList<>());
    }

    private Map<String, String> read(String content) throws IOException {
        return read(content.getBytes(StandardCharsets.UTF_8));
    }

    private void assertRefused(String content, String... parts) {
        assertThatExceptionOfType(StartException.class)
                .isThrownBy(() -> read(content))
                .satisfies(refusal -> assertThat(refusal.getMessage()).contains(parts));
    }

    @ParameterizedTest
    @ValueSource(strings = {"0123", "1_000", "1e3", "12:30", "2026-12-18", "no", "on", "0x10", "1.10", "'a b'", "-7"})
    void values_mean_what_is_written(String written) throws IOException {
        assertThat(read("name: " + written)).containsExactly(entry("name", written.replace("'", "")));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"data-dir:", "data-dir: ", "data-dir: ~", "data-dir: null", "data-dir: ''", "data-dir: # here"})
    void an_empty_value_is_empty_however_it_is_written(String line) throws IOException {
        assertThat(read(line + "\nname: a")).containsExactly(entry("data-dir", ""), entry("name", "a"));
    }

    @Test
    void lists_are_lists() throws IOException {
        assertThat(read("listen-client-urls:\n  - http://a:1\n  - http://b:2\nadvertise-client-urls: [x, y]"))
                .containsExactly(
                        entry("listen-client-urls", "http://a:1,http://b:2"), entry("advertise-client-urls", "x,y"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"\n", "\r\n", "\r"})
    void lines_end_as_editors_end_them(String end) throws IOException {
        assertThat(read("---" + end + "name: a # mine" + end + "data-dir: /x" + end + "..." + end))
                .containsExactly(entry("name", "a"), entry("data-dir", "/x"));
    }

    @Test
    void sections_have_settings_below_them_or_nothing() throws IOException {
        assertThat(read("client-transport-security:\n  # cert-file: x\npeer-transport-security:\n  auto-tls: true"))
                .containsExactly(entry("peer-transport-security.auto-tls", "true"));
        assertRefused("name: a\nclient-transport-security: true", "line 2", "is a section");
    }

    @Test
    void encodings_of_windows_are_understood_with_their_mark_and_without() throws IOException {
        String text = "name: n\u00FC\r\ndata-dir: /x\r\n";
        for (String encoding : new String[] {"UTF-8", "UTF-16LE", "UTF-16BE"}) {
            Charset charset = Charset.forName(encoding);
            for (String mark : new String[] {"", "\uFEFF"}) {
                ByteArrayOutputStream file = new ByteArrayOutputStream();
                file.write((mark + text).getBytes(charset));
                assertThat(read(file.toByteArray()))
                        .as(encoding + mark.length())
                        .containsExactly(entry("name", "n\u00FC"), entry("data-dir", "/x"));
            }
        }
    }

    @Test
    void an_old_code_page_does_no_harm_in_a_comment_and_is_named_in_a_value() throws IOException {
        assertThat(read("# f\u00FCr uns\nname: a".getBytes(StandardCharsets.ISO_8859_1)))
                .containsExactly(entry("name", "a"));
        assertThatExceptionOfType(StartException.class)
                .isThrownBy(() -> read("\nname: f\u00FCr".getBytes(StandardCharsets.ISO_8859_1)))
                .withMessageContaining("line 2")
                .withMessageContaining("save the file as UTF-8");
    }

    @Test
    void a_tab_is_named_if_it_makes_the_file_invalid() {
        assertThatThrownBy(() -> read("name: a\n\tdata-dir: /x\n")).hasMessageContainingAll("line 2", "with a tab");
    }

    @Test
    void tabs_and_spaces_that_are_none_are_spaces() throws IOException {
        assertThat(read("name:\ta\ndata-dir:\u00A0/x\ninitial-cluster:\n\t- a=http://a:1\n"))
                .containsExactly(entry("name", "a"), entry("data-dir", "/x"), entry("initial-cluster", "a=http://a:1"));
        assertThat(read("{\n\t\"name\": \"a\",\n\t\"data-dir\": \"/x\"\n}"))
                .containsExactly(entry("name", "a"), entry("data-dir", "/x"));
    }

    @Test
    void options_may_be_spelled_as_flags_or_variables_are() throws IOException {
        assertThat(read("--name: a\nData_Dir: /x\nlog\u2013level: warn"))
                .containsExactly(entry("name", "a"), entry("data-dir", "/x"), entry("log-level", "warn"));
    }

    @Test
    void pairs_may_be_written_as_yaml_has_them() throws IOException {
        assertThat(read("initial-cluster:\n  a: http://a:1\n  b: http://b:1"))
                .containsExactly(entry("initial-cluster", "a=http://a:1,b=http://b:1"));
    }

    @Test
    void what_is_no_setting_is_refused_with_its_line() {
        assertRefused("name:a", "line 1", "a space after the colon");
        assertRefused("name: a\ndata-dir: \"C:\\data\"", "line 2", "invalid YAML");
        assertRefused("name: a\n\nlisten-client-urls:\n  x: y", "line 4", "one value, or a list");
        assertThatExceptionOfType(StartException.class)
                .isThrownBy(
                        () -> ConfigFileParser.read(directory.resolve("none").toString(), new ArrayList<>()))
                .withMessageContaining(": no such file");
    }
}
