package io.fairlead.bench.report;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Writes result files and deletes the temporary data of benchmarks. */
public final class ResultFiles {
    private ResultFiles() {}

    /** Returns the fields with which a result file begins. The caller adds the others. */
    public static Map<String, Object> newResults(String kind) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("kind", kind);
        json.put("conditions", Conditions.captureEnvironment());
        return json;
    }

    /** Writes a JSON file, creating its parent directories if necessary. */
    public static void writeJson(Path file, @Nullable Object json) throws IOException {
        Path parent = file.toAbsolutePath().getParent();
        if (parent != null) {
            Files.createDirectories(parent);
        }
        Files.writeString(file, ResultFormat.toJson(json));
    }

    /** Deletes a directory recursively, if it exists. */
    public static void deleteRecursively(Path directory) throws IOException {
        if (!Files.exists(directory)) {
            return;
        }
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }
}
