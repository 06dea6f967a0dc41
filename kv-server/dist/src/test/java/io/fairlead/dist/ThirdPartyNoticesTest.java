package io.fairlead.dist;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the generator of the third-party notices as the build does. */
@Tag("extended")
class ThirdPartyNoticesTest {
    @TempDir
    Path directory;

    @Test
    void notices_list_each_library_with_the_texts_from_its_jar_and_from_the_table() throws Exception {
        String errors = runNoticesGenerator(
                createJar("slf4j-api-9.9.jar", "META-INF/LICENSE.txt"),
                createJar("re2j-9.9.jar", "Some.class"),
                createJar("raft-core-9.9.jar", "Some.class"));

        assertThat(directory.resolve("notices.txt"))
                .as(errors)
                .content(StandardCharsets.UTF_8)
                .contains("slf4j-api-9.9.jar", "text of META-INF/LICENSE.txt", "re2j-9.9.jar", "The Go Authors")
                .doesNotContain("raft-core", "Netty", "text of Some.class");
    }

    @Test
    void library_with_an_unknown_license_is_rejected() throws Exception {
        assertThat(runNoticesGenerator(createJar("new-library-1.0.jar", "META-INF/LICENSE")))
                .contains("the license of new-library-1.0.jar is unknown");
        assertThat(directory.resolve("notices.txt")).doesNotExist();
    }

    private String createJar(String name, String entry) throws IOException {
        Path jar = directory.resolve(name);
        try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(jar))) {
            out.putNextEntry(new ZipEntry(entry));
            out.write(("text of " + entry).getBytes(StandardCharsets.UTF_8));
        }
        return jar.toString();
    }

    /** Runs the notices generator on the JARs and returns its console output. */
    private String runNoticesGenerator(String... jars) throws Exception {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "src/notices/java/ThirdPartyNotices.java",
                        "../..",
                        directory.resolve("notices.txt").toString(),
                        String.join(File.pathSeparator, jars))
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        process.waitFor();
        return output;
    }
}
