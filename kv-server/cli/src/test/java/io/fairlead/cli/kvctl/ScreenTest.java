package io.fairlead.cli.kvctl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fairlead.server.TestMember;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.io.TempDir;

/** Tests the installed kvctl script in a pseudo-terminal created by util-linux's {@code script}. */
@TestInstance(Lifecycle.PER_CLASS)
@Tag("extended")
class ScreenTest {
    private Path home;

    private TestMember member;

    @BeforeAll
    void installKvctlAndStartMember(@TempDir Path directory) throws IOException {
        home = directory;
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/script")), "there is no /usr/bin/script: install util-linux");
        Path sources = Path.of("../dist/src/dist").toAbsolutePath();
        Files.createDirectory(home.resolve("bin"));
        // Copy the script, because it resolves symbolic links to find its lib directory.
        Files.copy(sources.resolve("bin/kvctl"), home.resolve("bin/kvctl"), StandardCopyOption.COPY_ATTRIBUTES);
        writeClassPathJar(Files.createDirectory(home.resolve("lib")).resolve("all.jar"));
        for (String shared : List.of("conf", "lib/scripts")) {
            Files.createSymbolicLink(home.resolve(shared), sources.resolve(shared));
        }
        member = new TestMember();
    }

    /** Writes a jar whose manifest refers to this test's whole class path. */
    private static void writeClassPathJar(Path jar) throws IOException {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes()
                .put(
                        Attributes.Name.CLASS_PATH,
                        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                                .map(entry -> new File(entry).toURI().toString())
                                .collect(Collectors.joining(" ")));
        new JarOutputStream(Files.newOutputStream(jar), manifest).close();
    }

    @AfterAll
    void stop() throws IOException {
        if (member != null) {
            member.close();
        }
    }

    /** Runs a command, types one line at each prompt, and returns the terminal output. */
    private String runWithReplies(String command, String... responses) throws Exception {
        return runAndTypeAfterPrompt(
                ": ",
                command,
                Stream.of(responses).map(response -> response + "\n").toList());
    }

    /** Runs a command, types the next keys each time {@code prompt} appears, and returns the terminal output. */
    private String runAndTypeAfterPrompt(String prompt, String command, List<String> keys) throws Exception {
        ProcessBuilder builder = new ProcessBuilder("script", "-qec", "bin/kvctl " + command, "/dev/null")
                .directory(home.toFile())
                .redirectErrorStream(true);
        builder.environment().put("TERM", "xterm");
        builder.environment().put("KVCTL_ENDPOINTS", "127.0.0.1:" + member.port());
        Process terminal = builder.start();
        StringBuilder screen = new StringBuilder();
        try (InputStream out = terminal.getInputStream();
                OutputStream keyboard = terminal.getOutputStream()) {
            for (String typed : keys) {
                readUntil(out, screen, prompt);
                keyboard.write(typed.getBytes(StandardCharsets.UTF_8));
                keyboard.flush();
            }
            screen.append(new String(out.readAllBytes(), StandardCharsets.UTF_8));
        }
        assertThat(terminal.waitFor(1, TimeUnit.MINUTES)).isTrue();
        return screen.toString().replace("\r\n", "\n");
    }

    private static void readUntil(InputStream out, StringBuilder screen, String end) throws IOException {
        int from = screen.length();
        while (screen.indexOf(end, from) < 0) {
            int next = out.read();
            assertThat(next).as("expected a prompt after: %s", screen).isNotNegative();
            screen.append((char) next);
        }
    }

    @Test
    void table_headings_are_bold_on_a_terminal() throws Exception {
        assertThat(runWithReplies("member list"))
                .contains("\u001b[1mID")
                .contains("STATUS")
                .contains("started");
    }

    @Test
    void password_prompt_does_not_echo_input() throws Exception {
        String screen = runWithReplies("user add alice", "s3cret", "s3cret");

        assertThat(screen)
                .contains("Password of alice: ")
                .contains("User alice created")
                .doesNotContain("s3cret");
        assertThat(List.of(runWithReplies("user list").split("\n"))).contains("alice");
    }

    @Test
    void top_refreshes_until_q_is_pressed() throws Exception {
        String screen = runAndTypeAfterPrompt("DISK FREE", "top --interval 100ms", List.of("x", "q"));

        assertThat(screen.split("DISK FREE", -1)).hasSizeGreaterThan(2);
        assertThat(screen).contains("default  leader").doesNotContain("x\u001b");
    }
}
