package io.fairlead.chaos.coverage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.LongUnaryOperator;
import org.jacoco.agent.rt.IAgent;
import org.jacoco.core.data.ExecutionDataWriter;
import org.jacoco.core.instr.Instrumenter;
import org.jacoco.core.runtime.IRuntime;
import org.jacoco.core.runtime.LoggerRuntime;
import org.jacoco.core.runtime.RuntimeData;
import org.junit.jupiter.api.Test;

class CoverageCollectorTest {
    /** The class whose coverage the test measures. */
    public static final class Example implements LongUnaryOperator {
        /** Called by reflection. */
        public Example() {}

        @Override
        public long applyAsLong(long value) {
            if (value < 0) {
                return -value;
            }
            if (value == 0) {
                return 7;
            }
            return value;
        }
    }

    @Test
    void report_lists_uncovered_and_rarely_covered_lines() throws Exception {
        RuntimeData executed = new RuntimeData();
        LongUnaryOperator example = loadInstrumentedExample(executed);
        CoverageCollector coverage =
                CoverageCollector.of(new Agent(executed), Example.class, List.of("io/fairlead/chaos/coverage"));
        for (long value : new long[] {1, 2, 0, 3}) {
            assertThat(example.applyAsLong(value)).isPositive();
            coverage.recordRunCoverage();
        }

        CoverageTable table = new CoverageTable(coverage);
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(printed, true, StandardCharsets.UTF_8);
        table.print(out);
        table.printUncoveredLines(out, Path.of("src/test/java"), 1);
        assertThat(printed.toString(StandardCharsets.UTF_8))
                .contains("in 1 of 4")
                .containsPattern("never +return -value;")
                .containsPattern("1 of 2 branches +if \\(value < 0\\)")
                .containsPattern("in 1 +return 7;");
    }

    /** Loads the example class with JaCoCo probes that report to {@code executed}. */
    private static LongUnaryOperator loadInstrumentedExample(RuntimeData executed) throws Exception {
        IRuntime runtime = new LoggerRuntime();
        runtime.startup(executed);
        String name = Example.class.getName();
        byte[] code;
        try (InputStream original =
                Objects.requireNonNull(Example.class.getResourceAsStream("/" + name.replace('.', '/') + ".class"))) {
            code = new Instrumenter(runtime).instrument(original, name);
        }
        ClassLoader loader = new ClassLoader(CoverageCollectorTest.class.getClassLoader()) {
            @Override
            protected Class<?> loadClass(String requested, boolean resolve) throws ClassNotFoundException {
                return requested.equals(name)
                        ? defineClass(name, code, 0, code.length)
                        : super.loadClass(requested, resolve);
            }
        };
        return (LongUnaryOperator) loader.loadClass(name).getConstructor().newInstance();
    }

    /** A replacement for the JaCoCo agent that covers only the example class. */
    private record Agent(RuntimeData executed) implements IAgent {
        @Override
        public byte[] getExecutionData(boolean reset) {
            ByteArrayOutputStream data = new ByteArrayOutputStream();
            try {
                ExecutionDataWriter writer = new ExecutionDataWriter(data);
                executed.collect(writer, writer, reset);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return data.toByteArray();
        }

        @Override
        public void reset() {
            executed.reset();
        }

        @Override
        public String getVersion() {
            return "";
        }

        @Override
        public String getSessionId() {
            return "";
        }

        @Override
        public void setSessionId(String id) {}

        @Override
        public void dump(boolean reset) {}
    }
}
