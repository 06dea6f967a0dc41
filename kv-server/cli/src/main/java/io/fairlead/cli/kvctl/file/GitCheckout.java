package io.fairlead.cli.kvctl.file;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The Git checkout that contains a directory.
 *
 * @param root the top of the checkout, or the directory itself if it is in none
 * @param ignored the files and subdirectories that Git ignores, relative to the directory
 * @param untracked the other files that Git does not track, likewise
 */
record GitCheckout(Path root, Set<String> ignored, Set<String> untracked) {
    static GitCheckout of(Path directory, Consumer<String> notes) throws IOException {
        Path real = directory.toRealPath();
        for (Path root = real; root != null; root = root.getParent()) {
            if (Files.exists(root.resolve(".git"))) {
                try {
                    return new GitCheckout(root, listIgnored(real), listUntracked(real));
                } catch (IOException e) {
                    notes.accept("Note: .gitignore is not applied: " + e.getMessage());
                    return new GitCheckout(root, Set.of(), Set.of());
                }
            }
        }
        return new GitCheckout(real, Set.of(), Set.of());
    }

    /** A committed link must not publish other files of the machine, or the credentials in {@code .git}. */
    boolean contains(Path file) throws IOException {
        Path real = file.toRealPath();
        return real.startsWith(root) && !real.startsWith(root.resolve(".git"));
    }

    private static Set<String> listIgnored(Path directory) throws IOException {
        if (!Files.exists(directory.resolve(".git"))
                && !git(directory, "check-ignore", ".").isEmpty()) {
            return Set.of(); // The user has named an ignored directory, such as the output of a build.
        }
        return Arrays.stream(
                        git(directory, "ls-files", "-z", "--others", "--ignored", "--exclude-standard", "--directory")
                                .split("/?\0"))
                .collect(Collectors.toSet());
    }

    private static Set<String> listUntracked(Path directory) throws IOException {
        return Arrays.stream(git(directory, "ls-files", "-z", "--others", "--exclude-standard")
                        .split("\0", -1))
                .collect(Collectors.toSet());
    }

    private static String git(Path directory, String... arguments) throws IOException {
        Process git = new ProcessBuilder(Stream.concat(Stream.of("git", "-c", "core.fsmonitor="), Stream.of(arguments))
                        .toList())
                .directory(directory.toFile())
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        String output = new String(git.getInputStream().readAllBytes(), UTF_8);
        if (git.onExit().join().exitValue() > 1) {
            throw new IOException("git failed; run 'git status' in " + directory + " to see why");
        }
        return output;
    }
}
