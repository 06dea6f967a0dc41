package io.fairlead.bench.embedded;

import io.fairlead.bench.embedded.EmbeddedGroup.Variant;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Measures one library in this JVM. For each concurrency level, it prints {@value #RESULT_PREFIX} followed by {@code name=value}
 * pairs.
 *
 * <p>The arguments are the class, the variant, the directory, the command size, and the concurrency levels in the
 * format of {@link LoadLevel#parse}.
 */
public final class EmbeddedRunner {
    static final String RESULT_PREFIX = "@@result ";
    static final String DESCRIPTION = "@@describe ";
    static final String UNSUPPORTED = "@@unsupported";

    private static final long CATCH_UP_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final long RETRY_MILLIS = 10;
    private static final Executor RETRY_EXECUTOR =
            CompletableFuture.delayedExecutor(RETRY_MILLIS, TimeUnit.MILLISECONDS);

    private EmbeddedRunner() {}

    /** Runs the measurements and exits the JVM. */
    public static void main(String[] arguments) throws Exception {
        EmbeddedGroup group = Class.forName(arguments[0])
                .asSubclass(EmbeddedGroup.class)
                .getDeclaredConstructor()
                .newInstance();
        Variant variant = Variant.valueOf(arguments[1]);
        int commandBytes = Integer.parseInt(arguments[3]);
        List<LoadLevel> depths = new ArrayList<>();
        for (String depth : Arrays.asList(arguments).subList(4, arguments.length)) {
            depths.add(LoadLevel.parse(depth));
        }
        if (!group.supportsVariant(variant)) {
            System.out.println(UNSUPPORTED);
            return;
        }
        group.start(variant, Path.of(arguments[2]));
        System.out.println(DESCRIPTION + group.describe(variant));
        long proposed = 0;
        for (LoadLevel depth : depths) {
            System.out.println(RESULT_PREFIX + measureLoadLevel(group, depth, commandBytes));
            proposed += depth.warmUp() + depth.measured();
        }
        awaitAllAppliedOrWarn(group, proposed);
        group.stop();
        System.exit(0);
    }

    private static String measureLoadLevel(EmbeddedGroup group, LoadLevel depth, int commandBytes)
            throws InterruptedException {
        ProposalDriver driver = new ProposalDriver(group, depth, commandBytes, RETRY_EXECUTOR);
        driver.start();
        while (driver.completedCount() < depth.warmUp()) {
            TimeUnit.MICROSECONDS.sleep(500);
        }
        long countBefore = driver.completedCount();
        ResourceUsage before = ResourceUsage.sampleCurrentUsage();
        // End the measurement while the full number of proposals is still in flight.
        long end = depth.warmUp() + depth.measured() - depth.inFlight();
        while (driver.completedCount() < end) {
            TimeUnit.MICROSECONDS.sleep(500);
        }
        long count = Math.max(1, driver.completedCount() - countBefore);
        ResourceUsage after = ResourceUsage.sampleCurrentUsage();
        driver.awaitAllProposals();
        Throwable failure = driver.lastFailure();
        if (failure != null) {
            System.err.println("the last failure: " + failure);
        }
        return formatResult(depth, commandBytes, driver, count, before, after);
    }

    private static String formatResult(
            LoadLevel depth,
            int commandBytes,
            ProposalDriver driver,
            long count,
            ResourceUsage before,
            ResourceUsage after) {
        long[] sorted = driver.sortedLatencies();
        StringBuilder line = new StringBuilder();
        appendMetric(line, "depth", depth.inFlight());
        appendMetric(line, "command_bytes", commandBytes);
        appendMetric(line, "commits_per_second", count * 1e9 / (after.nanoTime() - before.nanoTime()));
        appendMetric(line, "cpu_us_per_commit", (after.cpuNanos() - before.cpuNanos()) / 1e3 / count);
        appendMetric(
                line,
                "allocated_bytes_per_commit",
                (double) (after.allocatedBytes() - before.allocatedBytes()) / count);
        appendMetric(line, "gc_ms", (double) (after.gcMillis() - before.gcMillis()));
        for (double percent : new double[] {50, 99, 99.9, 100}) {
            String name = percent == 100 ? "max" : "p" + (percent == 99.9 ? "99.9" : Integer.toString((int) percent));
            appendMetric(line, name + "_us", ProposalDriver.percentile(sorted, percent) / 1e3);
        }
        appendMetric(line, "failures", (double) driver.failureCount());
        for (Map.Entry<String, Long> thread : after.threadCpuNanosSince(before).entrySet()) {
            double micros = thread.getValue() / 1e3 / count;
            if (micros >= 0.01) {
                appendMetric(line, "cpu_us/" + thread.getKey().replace(' ', '_').replace('=', ':'), micros);
            }
        }
        return line.toString();
    }

    private static void appendMetric(StringBuilder line, String name, double value) {
        line.append(line.length() == 0 ? "" : " ")
                .append(name)
                .append('=')
                .append(String.format(Locale.ROOT, "%.3f", value));
    }

    /** Warns unless every member has applied all commands, because the measured throughput would then be misleading. */
    private static void awaitAllAppliedOrWarn(EmbeddedGroup group, long proposed) throws InterruptedException {
        long deadline = System.nanoTime() + CATCH_UP_NANOS;
        while (Arrays.stream(group.appliedCounts()).anyMatch(count -> count < proposed)) {
            if (System.nanoTime() > deadline) {
                System.err.println(
                        "of " + proposed + " commands, members have applied " + Arrays.toString(group.appliedCounts()));
                return;
            }
            TimeUnit.MILLISECONDS.sleep(10);
        }
    }
}
