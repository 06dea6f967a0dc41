package io.fairlead.chaos.coverage;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.jacoco.core.analysis.Analyzer;
import org.jacoco.core.analysis.CoverageBuilder;
import org.jacoco.core.analysis.IClassCoverage;
import org.jacoco.core.analysis.ICounter;
import org.jacoco.core.data.ExecutionData;
import org.jacoco.core.data.ExecutionDataStore;
import org.jspecify.annotations.Nullable;

/** Counts, for each JaCoCo probe in one class, how many runs executed it. */
final class ProbedClass {
    private final byte[] code;
    private final @Nullable IClassCoverage classStructure;
    private int[] runsOfProbe = new int[0];

    ProbedClass(byte[] code) {
        this.code = code;
        CoverageBuilder builder = new CoverageBuilder();
        analyzeCoverage(new ExecutionDataStore(), builder);
        this.classStructure = builder.getClasses().stream().findFirst().orElse(null);
    }

    /** Returns whether the class contains executable code. */
    boolean hasCode() {
        return classStructure != null;
    }

    private IClassCoverage classStructure() {
        IClassCoverage known = classStructure;
        if (known == null) {
            throw new IllegalStateException("the class has no executable code");
        }
        return known;
    }

    long id() {
        return classStructure().getId();
    }

    /** Returns the path of the class's source file, including its package. */
    String sourceFile() {
        return classStructure().getPackageName() + "/" + classStructure().getSourceFileName();
    }

    void countExecutedProbes(boolean[] probes) {
        if (runsOfProbe.length == 0) {
            runsOfProbe = new int[probes.length];
        }
        for (int i = 0; i < probes.length; i++) {
            runsOfProbe[i] += probes[i] ? 1 : 0;
        }
    }

    /** Adds the combined coverage of all runs to {@code builder}. */
    void analyzeCoverage(CoverageBuilder builder) {
        boolean[] executed = new boolean[runsOfProbe.length];
        for (int i = 0; i < executed.length; i++) {
            executed[i] = runsOfProbe[i] > 0;
        }
        analyzeCoverage(executed, builder);
    }

    /**
     * Returns a block for each probe that maps to a source line. Static initializers are excluded, because they run
     * only once per JVM.
     */
    List<CoverageCollector.Block> blocks() {
        List<CoverageCollector.Block> blocks = new ArrayList<>();
        for (int i = 0; i < runsOfProbe.length; i++) {
            boolean[] alone = new boolean[runsOfProbe.length];
            alone[i] = true;
            CoverageBuilder builder = new CoverageBuilder();
            analyzeCoverage(alone, builder);
            IClassCoverage executed = builder.getClasses().iterator().next();
            int line = lastExecutedLine(executed);
            if (line > 0 && !isStaticInitializer(executed)) {
                blocks.add(new CoverageCollector.Block(line, runsOfProbe[i]));
            }
        }
        return blocks;
    }

    private static boolean isStaticInitializer(IClassCoverage executed) {
        return executed.getMethods().stream()
                .anyMatch(method -> method.getName().equals("<clinit>")
                        && method.getInstructionCounter().getCoveredCount() > 0);
    }

    private static int lastExecutedLine(IClassCoverage executed) {
        int line = executed.getLastLine();
        while (line > 0 && executed.getLine(line).getStatus() <= ICounter.NOT_COVERED) {
            line--;
        }
        return line;
    }

    private void analyzeCoverage(boolean[] executed, CoverageBuilder builder) {
        ExecutionDataStore store = new ExecutionDataStore();
        if (executed.length > 0) {
            store.put(new ExecutionData(id(), classStructure().getName(), executed));
        }
        analyzeCoverage(store, builder);
    }

    private void analyzeCoverage(ExecutionDataStore executed, CoverageBuilder builder) {
        try {
            new Analyzer(executed, builder).analyzeClass(code, "");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
