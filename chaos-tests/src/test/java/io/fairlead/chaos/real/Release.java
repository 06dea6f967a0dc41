package io.fairlead.chaos.real;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** An earlier release that upgrade tests start from, as listed in {@code .ci/releases.txt}. */
record Release(int level, String commit) {
    /** Returns all releases, oldest first. */
    static List<Release> all() {
        try {
            return Files.readAllLines(Path.of("../.ci/releases.txt")).stream()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .map(line -> line.split(" ", -1))
                    .map(columns -> new Release(Integer.parseInt(columns[0]), columns[1]))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static Release last() {
        List<Release> all = all();
        return all.get(all.size() - 1);
    }

    static Release ofLevel(int level) {
        return all().stream()
                .filter(release -> release.level == level)
                .findFirst()
                .orElseThrow();
    }

    /** Returns the directory with this release's jars. Skips the test if the directory is missing. */
    Path jarDirectoryOrSkipTest() {
        Path jars = Path.of(System.getProperty("released.level" + level, "target/released-" + commit));
        assumeTrue(Files.isDirectory(jars), () -> jars + " is missing: .ci/fixtures builds it from the history");
        return jars;
    }
}
