package io.fairlead.chaos.real;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Runs external programs. */
public final class Shell {
    private Shell() {}

    /**
     * Runs a program and waits for it to exit.
     *
     * @return the program's output
     * @throws IOException with the output if the exit status is not 0
     */
    public static String run(String... command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException(String.join(" ", command) + " failed: " + output.strip());
        }
        return output;
    }

    /** Returns a message that names the first of the programs that is not installed, or empty if all are. */
    public static Optional<String> findMissingProgram(String... programs) {
        List<String> directories =
                List.of((System.getenv("PATH") + File.pathSeparator + "/usr/sbin").split(File.pathSeparator, -1));
        for (String program : programs) {
            if (directories.stream().noneMatch(each -> Files.isExecutable(Path.of(each, program)))) {
                return Optional.of(program + " is not installed");
            }
        }
        return Optional.empty();
    }
}
