package io.fairlead.bench.store;

import io.fairlead.bench.measure.ProcessUsage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.openjdk.jmh.infra.BenchmarkParams;
import org.openjdk.jmh.infra.IterationParams;
import org.openjdk.jmh.profile.InternalProfiler;
import org.openjdk.jmh.results.AggregationPolicy;
import org.openjdk.jmh.results.IterationResult;
import org.openjdk.jmh.results.ScalarResult;

/**
 * Reports the CPU time per operation of this process and of its servers, on Linux. It leaves out the JIT compilers,
 * whose work depends on the length of the warm-up. A compiler thread that ends during an iteration is counted, which
 * {@link #JVM_OPTION} prevents.
 */
public final class CpuProfiler implements InternalProfiler {
    public static final String LABEL = "cpu";
    public static final String SERVERS_LABEL = "cpu.servers";
    public static final String JVM_OPTION = "-XX:-UseDynamicNumberOfCompilerThreads";

    private final List<Long> own = List.of(ProcessHandle.current().pid());
    private final List<Long> servers;
    private final Map<Long, Sample> atStart = new HashMap<>();

    private record Sample(long micros, Map<Path, Long> compilerMicros) {
        long microsSince(Sample start) {
            return micros
                    - start.micros
                    - compilerMicros.entrySet().stream()
                            .mapToLong(thread ->
                                    thread.getValue() - start.compilerMicros.getOrDefault(thread.getKey(), 0L))
                            .sum();
        }
    }

    /** Creates a profiler for the servers with these process IDs, which are separated by commas. There may be none. */
    public CpuProfiler(String serverPids) {
        servers = Arrays.stream(serverPids.split(","))
                .filter(pid -> !pid.isEmpty())
                .map(Long::valueOf)
                .toList();
    }

    @Override
    public String getDescription() {
        return "CPU time per operation";
    }

    @Override
    public void beforeIteration(BenchmarkParams benchmark, IterationParams iteration) {
        Stream.concat(servers.stream(), own.stream()).forEach(pid -> atStart.put(pid, sample(pid)));
    }

    @Override
    public List<ScalarResult> afterIteration(
            BenchmarkParams benchmark, IterationParams iteration, IterationResult result) {
        ScalarResult process = perOperation(LABEL, own, result);
        return servers.isEmpty() ? List.of(process) : List.of(process, perOperation(SERVERS_LABEL, servers, result));
    }

    private ScalarResult perOperation(String label, List<Long> pids, IterationResult result) {
        long micros = pids.stream()
                .mapToLong(pid -> sample(pid).microsSince(Objects.requireNonNull(atStart.get(pid))))
                .sum();
        return new ScalarResult(
                label, (double) micros / result.getMetadata().getAllOps(), "us/op", AggregationPolicy.AVG);
    }

    private static Sample sample(long pid) {
        Map<Path, Long> compilers = new HashMap<>();
        try (DirectoryStream<Path> threads = Files.newDirectoryStream(Path.of("/proc/" + pid + "/task"))) {
            for (Path thread : threads) {
                compilers.put(thread, compilerMicros(thread));
            }
            return new Sample(ProcessUsage.readForPid(pid).cpuMicros(), compilers);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static long compilerMicros(Path thread) throws IOException {
        try {
            return Files.readString(thread.resolve("comm")).contains(" Compiler")
                    ? Long.parseLong(Files.readString(thread.resolve("schedstat"))
                                    .split(" ", 2)[0])
                            / 1000
                    : 0;
        } catch (IOException e) {
            if (Files.exists(thread)) {
                throw e;
            }
            return 0; // The thread has ended.
        }
    }
}
