package io.fairlead.server.service.environment;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.server.service.configcenter.ConfigException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;

class ArchiveReaderTest {
    private static final Charset GBK = Charset.forName("GBK");

    private static byte[] buildZipArchive(Charset charset, String... namesAndTexts) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ZipOutputStream zip = new ZipOutputStream(bytes, charset)) {
            for (int i = 0; i < namesAndTexts.length; i += 2) {
                zip.putNextEntry(new ZipEntry(namesAndTexts[i]));
                zip.write(namesAndTexts[i + 1].getBytes(charset));
            }
        }
        return bytes.toByteArray();
    }

    private static List<String> describeArchiveEntries(byte[] archive) {
        ArchiveReader reader = new ArchiveReader(archive, bytes -> {});
        return Stream.concat(
                        reader.list("public", Optional.empty()).stream()
                                .map(file -> file.id().path() + " " + file.type() + new TreeMap<>(file.details()) + " "
                                        + reader.decode(file.entry()).text()),
                        reader.ignored().stream())
                .toList();
    }

    @Test
    void archive_from_chinese_windows_is_read() throws IOException {
        // In GBK, the last character of the folder name ends with the same byte as a backslash.
        byte[] archive = buildZipArchive(GBK, "配置乗\\订单\\库存.yml", "name: 订单服务的配置", "配置乗\\订单\\Thumbs.db", "x");

        assertThat(describeArchiveEntries(archive)).containsExactly("订单/库存.yml {} name: 订单服务的配置");
    }

    @Test
    void names_in_another_code_page_are_refused() throws IOException {
        byte[] archive = buildZipArchive(Charset.forName("IBM437"), "G/größe.yml", "a: 1");

        assertThatThrownBy(() -> describeArchiveEntries(archive))
                .hasMessageContaining("pack the archive with UTF-8 names");
    }

    @Test
    void metadata_is_read_and_other_files_are_reported() throws IOException {
        byte[] archive = buildZipArchive(
                UTF_8,
                "e/G/a",
                "\uFEFFa=1",
                "e/README.md",
                "x",
                "e/.metadata.yml",
                "\uFEFFmetadata:\r\n- {group: G, dataId: a, type: properties, desc: 'null', appName: null, configTags: x}"
                        + "\r\n- {group: G, dataId: b}\r\n");

        assertThat(describeArchiveEntries(archive))
                .containsExactly(
                        "G/a properties{description=null, tags=x} a=1",
                        "e/README.md: not named GROUP/dataId",
                        "G/b: listed in .metadata.yml, but has no file");
    }

    @Test
    void application_names_are_read_from_version_1_metadata() throws IOException {
        assertThat(describeArchiveEntries(
                        buildZipArchive(UTF_8, "G/a.b.yml", "1", ".meta.yml", "G.a.b~yml.app=shop\r\n")))
                .containsExactly("G/a.b.yml {application=shop} 1");
    }

    @Test
    void two_environments_in_one_archive_are_refused() throws IOException {
        byte[] archive = buildZipArchive(UTF_8, "dev/G/a", "1", "prod/G/a", "2");

        assertThatThrownBy(() -> describeArchiveEntries(archive)).hasMessageContaining("dev/G/a and prod/G/a");
    }

    @Test
    void subfolder_does_not_become_a_group() throws IOException {
        byte[] archive = buildZipArchive(UTF_8, "G/a", "1", "G/common/b", "2");

        assertThatThrownBy(() -> describeArchiveEntries(archive)).hasMessageContaining("G/a and G/common/b");
    }

    @Test
    void truncated_or_corrupt_archive_is_rejected() throws IOException {
        byte[] archive = buildZipArchive(UTF_8, "G/a", "first", "G/b", "second");
        for (int length = 0; length < archive.length; length++) {
            byte[] start = Arrays.copyOf(archive, length);
            assertThatThrownBy(() -> describeArchiveEntries(start)).isInstanceOf(ConfigException.class);
        }
        archive[35] ^= 1;

        assertThatThrownBy(() -> describeArchiveEntries(archive)).hasMessageContaining("corrupt");
    }
}
