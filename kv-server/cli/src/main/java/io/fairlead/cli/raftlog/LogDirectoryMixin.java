package io.fairlead.cli.raftlog;

import io.fairlead.raft.storage.LogInspector;
import io.fairlead.raft.storage.NioDisk;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Declares the DIRECTORY argument of a command and finds the logs in or below that directory. */
final class LogDirectoryMixin {
    private static final int DEPTH = 5;

    @Parameters(
            paramLabel = "DIRECTORY",
            description = "The directory of a log, or a parent such as the member's data directory.")
    private @Nullable Path directory;

    @Spec(Spec.Target.MIXEE)
    private @Nullable CommandSpec spec;

    /** A callback for each log that is found. */
    interface Visitor {
        void visit(Path path, LogInspector log) throws IOException;
    }

    PrintWriter out() {
        return java.util.Objects.requireNonNull(spec).commandLine().getOut();
    }

    /** Visits every log, in the order of their paths. */
    void forEachLog(Visitor visitor) throws IOException {
        Path root = java.util.Objects.requireNonNull(directory).toAbsolutePath();
        if (!Files.isDirectory(root)) {
            throw new NoSuchFileException(root + " is not a directory");
        }
        List<Path> found;
        try (Stream<Path> paths = Files.walk(root, DEPTH)) {
            found = paths.filter(Files::isDirectory)
                    .filter(LogDirectoryMixin::isLogDirectory)
                    .sorted()
                    .toList();
        }
        if (found.isEmpty()) {
            throw new NoSuchFileException(
                    root + " contains no log: found no segment files such as 0000000000000001.log");
        }
        for (Path path : found) {
            Path above = java.util.Objects.requireNonNull(path.getParent());
            visitor.visit(path, new LogInspector(NioDisk.readOnly(above), String.valueOf(path.getFileName())));
        }
        out().flush();
    }

    private static boolean isLogDirectory(Path path) {
        try (Stream<Path> files = Files.list(path)) {
            return files.anyMatch(file -> String.valueOf(file.getFileName()).matches("[0-9a-f]{16}\\.log"));
        } catch (IOException e) {
            return false; // The directory was deleted or is not readable.
        }
    }
}
