package io.fairlead.cli.kvctl.file;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeyFileFormatTest {
    @TempDir
    Path directory;

    private final List<String> notes = new ArrayList<>();

    private Map<String, String> writeFileAndReadKeys(String name, byte[] bytes, String charset, boolean validates)
            throws IOException {
        Path file = Files.write(directory.resolve(name), bytes);
        Map<String, String> keys = new LinkedHashMap<>();
        KeyFileFormat.forPath(file)
                .read(
                        new SourceFile(file, charset, validates, notes::add),
                        (key, value) -> keys.put(key.toStringUtf8(), value.toStringUtf8()));
        return keys;
    }

    private Map<String, String> readYaml(String text) throws IOException {
        return writeFileAndReadKeys("a.yml", text.getBytes(UTF_8), "", true);
    }

    @ParameterizedTest
    @CsvSource({
        "UTF-8, true, 订单",
        "UTF-16LE, true, 订单",
        "UTF-16BE, false, x",
        "GBK, false, 订单",
        "ISO-8859-1, false, Größe"
    })
    void every_format_is_read_in_every_charset(String charset, boolean hasBom, String value) throws IOException {
        Map<String, String> files = Map.of(
                "A.PROPERTIES",
                "a=" + value,
                "APP.YML",
                "a: " + value,
                "a.JSONL",
                "{\"key\":\"a\",\"value\":\"" + value + "\"}");
        for (Map.Entry<String, String> file : files.entrySet()) {
            byte[] bytes = ((hasBom ? "\uFEFF" : "") + file.getValue() + "\r\n").getBytes(Charset.forName(charset));
            assertThat(writeFileAndReadKeys(file.getKey(), bytes, "", true)).containsExactly(entry("a", value));
        }
        assertThat(notes).hasSize(charset.equals("UTF-8") ? 0 : 3);
    }

    @Test
    void explicit_charset_overrides_detection() throws IOException {
        assertThat(writeFileAndReadKeys(
                        "a.properties", "a=Zażółć".getBytes(Charset.forName("ISO-8859-2")), "ISO-8859-2", true))
                .containsExactly(entry("a", "Zażółć"));
    }

    @Test
    void merge_keys_follow_the_precedence_of_yaml() throws IOException {
        assertThat(
                        readYaml(
                                "a: &a {x: 1, y: 1, n: {p: 1}}\nb: &b {y: 2, z: 2}\nc:\n  x: 3\n  <<: [*a, *b]\n  n: {q: 3}\n  '<<': 4\n"))
                .contains(
                        entry("c/x", "3"),
                        entry("c/y", "1"),
                        entry("c/z", "2"),
                        entry("c/n/q", "3"),
                        entry("c/<<", "4"))
                .doesNotContainKey("c/n/p");
    }

    @Test
    void many_aliases_are_expanded_and_a_cycle_is_refused() throws IOException {
        StringBuilder text = new StringBuilder("base: &base {x: 1}\n");
        for (int i = 0; i < 200; i++) {
            text.append('k').append(i).append(": *base\n");
        }
        assertThat(readYaml(text.toString())).hasSize(201);
        assertThatThrownBy(() -> readYaml("a: &a {b: *a}")).hasMessageContaining("inside the value");
    }

    @Test
    void yaml_tabs_separate_tokens_and_are_preserved_inside_values() throws IOException {
        assertThat(readYaml("a:\tx\ty\t# z\nb:\t\"x\t\ty\"\nc: |\n  x\ty\n  \tz\n---\n"))
                .containsExactly(entry("a", "x\ty"), entry("b", "x\t\ty"), entry("c", "x\ty\n\tz\n"));
    }

    @Test
    void import_warns_of_duplicate_keys_and_rejects_extra_documents() throws IOException {
        assertThatThrownBy(() -> readYaml("a: 1\n---\nb: 2\n")).hasMessageContaining("line 3: a second document");
        assertThat(readYaml("a: 1\na: 2\n")).containsExactly(entry("a", "2"));
        assertThat(notes).anyMatch(note -> note.contains("duplicate key"));
        assertThat(writeFileAndReadKeys("a.yml", "a: 1\na: 2\n".getBytes(UTF_8), "", false))
                .containsExactly(entry("a", "2"));
        byte[] twoOnOneLine = "{\"key\":\"a\",\"value\":\"1\"}".repeat(2).getBytes(UTF_8);
        assertThatThrownBy(() -> writeFileAndReadKeys("a.jsonl", twoOnOneLine, "", true))
                .hasMessageContaining("one object per line");
    }
}
