package io.fairlead.bench;

import com.sun.management.OperatingSystemMXBean;
import io.fairlead.bench.embedded.fairlead.ManyGroups;
import java.io.IOException;
import java.io.PrintWriter;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Implements {@code bench groups}, which measures the cost of many mostly idle three-member Raft groups in one JVM. */
@Command(
        name = "groups",
        mixinStandardHelpOptions = true,
        description = "Starts many Raft groups on three nodes in this JVM (in-memory logs, Netty over loopback)"
                + " and writes to each. Reports their idle cost and the failover time when a node becomes"
                + " unreachable.")
final class GroupsCommand implements Callable<Integer> {
    private static final double MIB = 1 << 20;

    @Spec
    private @Nullable CommandSpec spec;

    @Option(names = "--groups", defaultValue = "1000", description = "Number of groups (default: ${DEFAULT-VALUE}).")
    private int groups;

    @Option(
            names = "--seconds",
            defaultValue = "30",
            description = "Duration of the idle phase in seconds (default: ${DEFAULT-VALUE}).")
    private int seconds;

    @Option(names = "--awake", description = "Do not quiesce idle groups.")
    private boolean awake;

    @Override
    public Integer call() throws IOException, InterruptedException {
        PrintWriter out = Main.commandLineOfSpec(spec).getOut();
        Path directory = Files.createTempDirectory("bench-groups");
        double before = measureHeapMibAfterGc();
        long startNanos = System.nanoTime();
        try (ManyGroups cluster = new ManyGroups(groups, !awake, directory)) {
            printLine(
                    out,
                    "%d groups of three members, %s",
                    groups,
                    awake ? "quiescence disabled" : "quiescence enabled");
            printLine(out, "time to open all groups: %.1f s", secondsSince(startNanos));
            startNanos = System.nanoTime();
            cluster.writeToEachGroup(0);
            printLine(out, "time to elect leaders and write to each group: %.1f s", secondsSince(startNanos));
            TimeUnit.SECONDS.sleep(10); // Wait for the groups to quiesce and for JIT compilation to finish.
            double heap = measureHeapMibAfterGc() - before;
            printLine(out, "threads: %d", Thread.activeCount());
            printLine(out, "heap: %.1f MiB, %.1f KiB per member of a group", heap, heap * 1024 / groups / 3);
            long cpu = processCpuNanos();
            long from = System.nanoTime();
            TimeUnit.SECONDS.sleep(seconds);
            double share = 100.0 * (processCpuNanos() - cpu) / (System.nanoTime() - from);
            printLine(out, "idle CPU, all three nodes: %.2f %% of a core over %d s", share, seconds);
            long disconnectNanos = System.nanoTime();
            cluster.disconnectNode(0);
            cluster.writeToEachGroup(1);
            printLine(
                    out,
                    "time to write to each group after a node became unreachable: %.1f s",
                    secondsSince(disconnectNanos));
        }
        return 0;
    }

    private static void printLine(PrintWriter out, String format, Object... values) {
        out.println(String.format(Locale.ROOT, format, values));
        out.flush();
    }

    private static double secondsSince(long nanoTime) {
        return (System.nanoTime() - nanoTime) / 1e9;
    }

    private static long processCpuNanos() {
        return ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getProcessCpuTime();
    }

    private static double measureHeapMibAfterGc() {
        System.gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed() / MIB;
    }
}
