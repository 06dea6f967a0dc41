package io.fairlead.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** The commands of a manual page, typed one after the other as a newcomer would, in an empty directory. */
public final class ManualShell {
    private static final Pattern COMMANDS = Pattern.compile("```sh\n(.*?)```", Pattern.DOTALL);

    /** What a page leaves running in the background ends with its shell. */
    private static final String ENDING = "trap 'kill $(jobs -p) 2> /dev/null' EXIT\n";

    private final Path directory;
    private final Map<String, String> programs;

    /**
     * A shell below {@code directory}.
     *
     * @param programs the product's own, by name, with the class that each runs; they are in the shell's path
     */
    public ManualShell(Path directory, Map<String, String> programs) {
        this.directory = directory;
        this.programs = programs;
    }

    /** The commands of a page below {@code docs}, block by block. */
    public static List<String> blocks(String page) throws IOException {
        return COMMANDS.matcher(Files.readString(Path.of(System.getProperty("checkout", ".."), "docs", page)))
                .results()
                .map(block -> block.group(1))
                .toList();
    }

    /** Skips the test on a machine that lacks one of these. */
    public static void assumeInstalled(String... others) throws IOException, InterruptedException {
        for (String program : others) {
            int status = new ProcessBuilder("sh", "-c", "command -v " + program)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start()
                    .waitFor();
            assumeTrue(status == 0, program + " is not installed");
        }
    }

    /** Types all commands, and returns what is printed. Members end with that. */
    public String type(String script) throws IOException, InterruptedException {
        Path bin = Files.createDirectories(directory.resolve("bin"));
        for (Map.Entry<String, String> program : programs.entrySet()) {
            write(bin.resolve(program.getKey()), program.getValue());
        }
        Path output = directory.resolve("output");
        ProcessBuilder builder = new ProcessBuilder("bash", "-c", ENDING + script)
                .directory(Files.createDirectories(directory.resolve("work")).toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().merge("PATH", bin.toString(), (path, own) -> own + ":" + path);
        Process process = builder.start();
        try {
            boolean hasEnded = process.waitFor(8, TimeUnit.MINUTES);
            String printed =
                    Files.readString(output, StandardCharsets.UTF_8); // before it says that members were killed
            assertThat(hasEnded).as("it ends, behind this:%n%s", printed).isTrue();
            return printed;
        } finally {
            process.destroy();
            stopMembers();
        }
    }

    /** Servers write into a file, so that what is printed is what the page is about. */
    private void write(Path program, String main) throws IOException {
        boolean isServer = main.equals(Main.class.getName());
        String text = "#!/bin/sh\n"
                + (isServer ? "echo $$ >> '" + directory + "/members.pid'\n" : "")
                + "exec " + Path.of(System.getProperty("java.home"), "bin", "java")
                + " -Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1"
                + " -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote -cp '"
                + System.getProperty("java.class.path")
                + "' " + main + " \"$@\"" + (isServer ? " >> '" + directory + "/members.log' 2>&1" : "") + "\n";
        assertThat(Files.writeString(program, text).toFile().setExecutable(true))
                .isTrue();
    }

    /** They go on behind the shell that has started them. */
    private void stopMembers() throws IOException {
        Path started = directory.resolve("members.pid");
        for (String pid : Files.exists(started) ? Files.readAllLines(started) : List.<String>of()) {
            ProcessHandle.of(Long.parseLong(pid)).ifPresent(member -> {
                member.destroyForcibly();
                member.onExit().join();
            });
        }
    }
}
