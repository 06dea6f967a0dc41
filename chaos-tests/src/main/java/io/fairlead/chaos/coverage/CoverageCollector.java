package io.fairlead.chaos.coverage;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jacoco.agent.rt.IAgent;
import org.jacoco.agent.rt.RT;
import org.jacoco.core.analysis.CoverageBuilder;
import org.jacoco.core.analysis.ISourceFileCoverage;
import org.jacoco.core.data.ExecutionDataReader;
import org.jacoco.core.data.ExecutionDataStore;

/**
 * Collects the code coverage of simulation runs. The JaCoCo agent's data is read after each run, so that rarely
 * executed code can be identified.
 *
 * <p><b>Threads:</b> must be used by the one thread that executes the runs, because the agent's data is process-wide.
 */
public final class CoverageCollector {
    private final IAgent agent;
    private final Map<Long, ProbedClass> classes = new HashMap<>();
    private int runCount;

    private CoverageCollector(IAgent agent) {
        this.agent = agent;
    }

    /**
     * Starts collecting coverage.
     *
     * @param example any class from the directory or jar that contains the packages
     * @param packages the package names, with slashes as separators
     * @throws IllegalStateException if the JVM was started without the agent
     */
    public static CoverageCollector of(Class<?> example, List<String> packages) throws IOException {
        return of(RT.getAgent(), example, packages);
    }

    static CoverageCollector of(IAgent agent, Class<?> example, List<String> packages) throws IOException {
        CoverageCollector coverage = new CoverageCollector(agent);
        Path home = codeSourceOf(example);
        if (Files.isDirectory(home)) {
            coverage.addClassesOfPackages(home, packages);
        } else {
            try (FileSystem archive = FileSystems.newFileSystem(home)) {
                coverage.addClassesOfPackages(archive.getPath("/"), packages);
            }
        }
        coverage.agent.reset(); // Discard the coverage of code that was executed before the first run.
        return coverage;
    }

    /** Returns the directory or jar from which a class was loaded. */
    public static Path codeSourceOf(Class<?> example) {
        try {
            return Path.of(
                    example.getProtectionDomain().getCodeSource().getLocation().toURI());
        } catch (URISyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    private void addClassesOfPackages(Path root, List<String> packages) throws IOException {
        for (String packageName : packages) {
            List<Path> files;
            try (Stream<Path> found = Files.list(root.resolve(packageName))) {
                files = found.filter(file -> file.toString().endsWith(".class"))
                        .sorted()
                        .toList();
            }
            for (Path file : files) {
                ProbedClass probed = new ProbedClass(Files.readAllBytes(file));
                if (probed.hasCode()) {
                    classes.put(probed.id(), probed);
                }
            }
        }
    }

    /** Records the coverage of the run that has just ended, and resets the agent for the next one. */
    public void recordRunCoverage() throws IOException {
        ExecutionDataStore executed = new ExecutionDataStore();
        ExecutionDataReader reader = new ExecutionDataReader(new ByteArrayInputStream(agent.getExecutionData(true)));
        reader.setSessionInfoVisitor(session -> {});
        reader.setExecutionDataVisitor(executed);
        reader.read();
        executed.getContents().forEach(data -> {
            ProbedClass probed = classes.get(data.getId());
            if (probed != null) {
                probed.countExecutedProbes(data.getProbes());
            }
        });
        runCount++;
    }

    int runCount() {
        return runCount;
    }

    /** Returns the line and branch coverage of each source file, over all runs. */
    Collection<ISourceFileCoverage> fileCoverage() {
        CoverageBuilder builder = new CoverageBuilder();
        classes.values().forEach(probed -> probed.analyzeCoverage(builder));
        return builder.getSourceFiles();
    }

    /** Returns the basic blocks and their execution counts, by source file name. */
    Map<String, List<Block>> blocksByFile() {
        Map<String, List<Block>> blocksByFile = new HashMap<>();
        for (ProbedClass probed : classes.values()) {
            blocksByFile
                    .computeIfAbsent(probed.sourceFile(), none -> new ArrayList<>())
                    .addAll(probed.blocks());
        }
        return blocksByFile;
    }

    /**
     * A basic block: a piece of code without branches.
     *
     * @param line the block's last source line
     * @param runCount the number of runs that executed the block
     */
    record Block(int line, int runCount) {}
}
