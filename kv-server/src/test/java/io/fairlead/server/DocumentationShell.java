package io.fairlead.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fairlead.server.embedded.process.MemberProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** Runs the shell commands of a documentation page in order, in an empty directory, as a new user would. */
public final class DocumentationShell {
    private static final Pattern COMMANDS = Pattern.compile("```sh\n(.*?)```", Pattern.DOTALL);

    /** A trap that kills the page's background jobs when the shell exits. */
    private static final String CLEANUP_TRAP = "trap 'kill $(jobs -p) 2> /dev/null' EXIT\n";

    private final Path directory;
    private final Map<String, String> programs;

    /**
     * Creates a shell that keeps its files in {@code directory}.
     *
     * @param programs the Fairlead commands to put on the PATH, mapped to their main classes
     */
    public DocumentationShell(Path directory, Map<String, String> programs) {
        this.directory = directory;
        this.programs = programs;
    }

    /** Returns the {@code sh} code blocks of a page in the {@code docs} directory. */
    public static List<String> readShellBlocks(String page) throws IOException {
        return COMMANDS.matcher(Files.readString(Path.of(System.getProperty("checkout", ".."), "docs", page)))
                .results()
                .map(block -> block.group(1))
                .toList();
    }

    /** Skips the test unless all the given programs are installed. */
    public static void assumeInstalled(String... required) throws IOException, InterruptedException {
        for (String program : required) {
            int status = new ProcessBuilder("sh", "-c", "command -v " + program)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start()
                    .waitFor();
            assumeTrue(status == 0, program + " is not installed");
        }
    }

    /** Runs the script and returns its output. Afterwards, kills all members that the script started. */
    public String runScript(String script) throws IOException, InterruptedException {
        Path bin = Files.createDirectories(directory.resolve("bin"));
        for (Map.Entry<String, String> program : programs.entrySet()) {
            writeLauncher(bin.resolve(program.getKey()), program.getValue());
        }
        Path output = directory.resolve("output");
        ProcessBuilder builder = new ProcessBuilder("bash", "-c", CLEANUP_TRAP + script)
                .directory(Files.createDirectories(directory.resolve("work")).toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().merge("PATH", bin.toString(), (path, binPath) -> binPath + ":" + path);
        Process process = builder.start();
        try {
            boolean hasEnded = awaitEnd(process, output);
            String printed =
                    // Read the output first, so that it has no messages about killed members.
                    Files.readString(output, StandardCharsets.UTF_8);
            assertThat(hasEnded)
                    .as("the script must finish; output so far:%n%s", printed)
                    .isTrue();
            return printed;
        } finally {
            process.destroy();
            killMembers();
        }
    }

    /** Waits as long as the script prints something, because its total time depends on the tests that run beside it. */
    private static boolean awaitEnd(Process process, Path output) throws IOException, InterruptedException {
        long printedBytes = 0;
        while (!process.waitFor(5, TimeUnit.MINUTES)) {
            if (Files.size(output) == printedBytes) {
                return false;
            }
            printedBytes = Files.size(output);
        }
        return true;
    }

    /**
     * Writes a launcher script for a main class. Server output goes to a log file, to keep it out of the page's output.
     */
    private void writeLauncher(Path program, String main) throws IOException {
        boolean isServer = main.equals(Main.class.getName());
        String shipped = System.getProperty("shipped");
        // The distribution's kvctl has its own class archive, and the pages start it very often.
        String command = shipped != null && program.endsWith("kvctl")
                ? "'" + shipped + "/bin/kvctl'"
                : "'" + String.join("' '", MemberProcess.javaCommandOfThisBuild()) + "' " + main;
        String text = "#!/bin/sh\n"
                + (isServer ? "echo $$ >> '" + directory + "/members.pid'\n" : "")
                + "exec " + command + " \"$@\"" + (isServer ? " >> '" + directory + "/members.log' 2>&1" : "") + "\n";
        assertThat(Files.writeString(program, text).toFile().setExecutable(true))
                .isTrue();
    }

    /** Kills the started members, which can outlive the shell. */
    private void killMembers() throws IOException {
        Path started = directory.resolve("members.pid");
        for (String pid : Files.exists(started) ? Files.readAllLines(started) : List.<String>of()) {
            ProcessHandle.of(Long.parseLong(pid)).ifPresent(member -> {
                member.destroyForcibly();
                member.onExit().join();
            });
        }
    }
}
