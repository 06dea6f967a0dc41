package io.fairlead.chaos.real;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;

/** The earlier releases that upgrade tests start from, one for each feature level. */
enum Release {
    LEVEL_1(1, "4c4a150"),
    LEVEL_2(2, "61e5d5b5"),
    LEVEL_3(3, "7ed1d275");

    final int level;
    private final String commit;

    Release(int level, String commit) {
        this.level = level;
        this.commit = commit;
    }

    /** Returns the directory with this release's jars. Skips the test if the directory is missing. */
    Path jarDirectoryOrSkipTest() {
        Path jars = Path.of(System.getProperty("released.level" + level, "target/released-" + commit));
        assumeTrue(Files.isDirectory(jars), () -> jars + " is missing: .ci/fixtures builds it from the history");
        return jars;
    }
}
