package io.fairlead.chaos.kit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The real files of one run. Their temporary directory is created at its first use. */
final class Workspace {
    private @Nullable Path root;

    /** Returns a path in the workspace, without creating it. */
    Path resolve(String name) throws IOException {
        if (root == null) {
            root = Files.createTempDirectory("fairlead-simulation");
        }
        return root.resolve(name);
    }

    /** Deletes a directory of the workspace if it exists, and returns its path. */
    Path clear(String name) throws IOException {
        Path directory = resolve(name);
        if (Files.exists(directory)) {
            try (Stream<Path> paths = Files.walk(directory)) {
                for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(path);
                }
            }
        }
        return directory;
    }

    void delete() {
        try {
            if (root != null) {
                clear("");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
