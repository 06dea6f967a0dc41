package io.fairlead.bench.compare;

import io.fairlead.bench.report.ResultFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of all commands that start a cluster: its size, the Fairlead distribution and the result file. */
final class GroupOptions {
    @Option(
            names = "--fairlead",
            paramLabel = "DIRECTORY",
            description = "Directory of the Fairlead distribution (default: kv-server/target/fairlead-kv-server).")
    private @Nullable Path fairlead;

    @Option(names = "--members", defaultValue = "3", description = "Number of members (default: ${DEFAULT-VALUE}).")
    private int members;

    @Option(names = "--out", paramLabel = "FILE", description = "File for all results, in JSON.")
    private @Nullable Path out;

    int memberCount() {
        return members;
    }

    /**
     * Returns the directory of the Fairlead distribution. The default is the build output in the checkout that contains
     * {@code bin/bench}.
     */
    Path distributionDirectory() {
        if (fairlead != null) {
            return fairlead;
        }
        Path home = Path.of(System.getProperty("bench.home", "jmh-benchmarks"));
        return home.resolveSibling("kv-server").resolve("target").resolve("fairlead-kv-server");
    }

    /** Writes the results to the {@code --out} file, if one was specified. */
    void writeResults(Map<String, Object> results) throws IOException {
        if (out != null) {
            ResultFiles.writeJson(out, results);
        }
    }
}
