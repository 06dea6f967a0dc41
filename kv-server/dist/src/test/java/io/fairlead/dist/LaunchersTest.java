package io.fairlead.dist;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what the scripts of the distribution do before they start Java. */
class LaunchersTest {
    private static final Path SOURCES = Path.of("src/dist").toAbsolutePath();

    @TempDir
    Path home;

    private record Result(int status, String output) {}

    @BeforeEach
    void installScripts() throws IOException {
        Files.createDirectory(home.resolve("bin"));
        for (Path command : listLauncherScripts()) {
            Files.copy(command, home.resolve(SOURCES.relativize(command)), StandardCopyOption.COPY_ATTRIBUTES);
        }
        Files.createDirectory(home.resolve("lib"));
        Files.createSymbolicLink(home.resolve("lib/scripts"), SOURCES.resolve("lib/scripts"));
    }

    @Test
    void bin_contains_only_commands() throws IOException {
        assertThat(listLauncherScripts())
                .isNotEmpty()
                .allSatisfy(
                        command -> assertThat(command).isExecutable().content().startsWith("#!/bin/sh\n"));
    }

    @Test
    void java_is_found_before_the_distribution_is_built() throws Exception {
        Result result = runShell(". lib/scripts/java.sh; echo \"$java\"", "not-built");

        assertThat(result).isEqualTo(new Result(0, System.getProperty("java.home") + "/bin/java\n"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"kv-server", "etcd", "kv-backup", "force-new-cluster", "faster-start"})
    void platform_mismatch_error_names_both_platforms(String command) throws Exception {
        Files.writeString(home.resolve("lib/platform"), "macos-x86_64\n");
        installFakeUname("Darwin", "arm64");

        Result result = runShell("bin/" + command, ".");

        assertThat(result.status()).isEqualTo(1);
        assertThat(result.output())
                .contains("only for macos-x86_64, but this machine is macos-aarch64", "universal archive");
    }

    @ParameterizedTest
    @CsvSource({"Darwin, arm64, macos-aarch64", "Darwin, x86_64, macos-x86_64"})
    void installation_for_this_platform_is_accepted(String system, String processor, String platform) throws Exception {
        Files.writeString(home.resolve("lib/platform"), platform + "\n");
        installFakeUname(system, processor);

        assertThat(runShell(". lib/scripts/check-platform.sh", ".")).isEqualTo(new Result(0, ""));
    }

    private static List<Path> listLauncherScripts() throws IOException {
        try (Stream<Path> files = Files.list(SOURCES.resolve("bin"))) {
            return files.toList();
        }
    }

    /** Replaces {@code uname} for the scripts. */
    private void installFakeUname(String system, String processor) throws IOException {
        Path uname = home.resolve("uname");
        Files.writeString(
                uname, "#!/bin/sh\nif [ \"$1\" = -s ]; then echo %s; else echo %s; fi\n".formatted(system, processor));
        assertThat(uname.toFile().setExecutable(true)).isTrue();
    }

    private Result runShell(String script, String homeVariable) throws Exception {
        ProcessBuilder builder = new ProcessBuilder("sh", "-euc", "PATH=$PWD:$PATH; " + script)
                .directory(home.toFile())
                .redirectErrorStream(true);
        builder.environment().put("home", home.resolve(homeVariable).toString());
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Result(process.waitFor(), output);
    }
}
