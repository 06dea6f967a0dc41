package io.fairlead.bench;

import io.fairlead.bench.http2.GrpcSessions;
import io.fairlead.bench.load.LoadPlan;
import io.fairlead.bench.load.LoadResult;
import io.fairlead.bench.load.LoadRun;
import io.fairlead.bench.measure.StageTimes;
import io.fairlead.bench.net.EventLoops;
import io.fairlead.bench.report.LoadReport;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code bench load}, which generates load on running servers. */
@Command(
        name = "load",
        sortOptions = false,
        mixinStandardHelpOptions = true,
        description = "Generates load on servers that implement the etcd API, and measures their performance.")
final class LoadCommand implements Callable<Integer> {
    @Parameters(
            paramLabel = "KIND",
            defaultValue = "put",
            description = {
                "put, get (linearizable), sget (serializable), txn, range, lock, mixed,",
                "grant, attach (puts under leases), renew, watch (default: ${DEFAULT-VALUE})."
            })
    private String kind = "";

    @Option(
            names = "--endpoints",
            defaultValue = "127.0.0.1:2379",
            description = "Comma-separated server addresses, as host:port (default: ${DEFAULT-VALUE}).")
    private String endpoints = "";

    @Option(names = "--tls", description = "Use TLS without verifying server certificates.")
    private boolean isSecure;

    @Mixin
    private LoadOptions load = new LoadOptions();

    @Option(names = "--pids", split = ",", description = "IDs of the processes whose CPU time and memory are reported.")
    private List<Long> pids = new ArrayList<>();

    @Option(names = "--show-threads", description = "Also show the CPU time of these processes by thread.")
    private boolean showThreads;

    @Option(
            names = "--explain",
            description = "Also show where writes spent their time on each member (Fairlead only), warm-up included.")
    private boolean explain;

    @Option(
            names = "--call-timeout",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            defaultValue = "10s",
            description = "Request timeout (default: ${DEFAULT-VALUE}).")
    private Duration callTimeout = Duration.ZERO;

    @Option(names = "--out", paramLabel = "DIRECTORY", description = "Directory for histograms, results and charts.")
    private @Nullable Path out;

    @CommandLine.Spec
    private CommandLine.Model.@Nullable CommandSpec spec;

    @Override
    public Integer call() throws IOException, InterruptedException {
        LoadPlan plan;
        List<InetSocketAddress> servers;
        try {
            plan = load.buildPlan(kind, pids);
            servers = Endpoints.parse(endpoints);
        } catch (IllegalArgumentException e) {
            throw new CommandLine.ParameterException(Main.commandLineOfSpec(spec), String.valueOf(e.getMessage()), e);
        }
        try (EventLoops loops = new EventLoops(plan.threads())) {
            LoadRun run = new LoadRun(
                    loops.group(),
                    workload -> new GrpcSessions(loops.channelType(), servers, workload, callTimeout, isSecure, ""));
            List<StageTimes> before = explain ? fetchStageTimes(servers) : List.of();
            LoadResult result = run.run(plan);
            LoadReport report = new LoadReport(result);
            report.print(System.out);
            if (showThreads) {
                report.printThreads(System.out);
            }
            if (explain) {
                printStageTimes(servers, before, fetchStageTimes(servers));
            }
            if (out != null) {
                report.writeTo(out);
                System.out.println("  written to   " + out);
            }
            return result.recorder().errorCount() == 0 ? 0 : 3;
        }
    }

    private static List<StageTimes> fetchStageTimes(List<InetSocketAddress> servers)
            throws IOException, InterruptedException {
        List<StageTimes> times = new ArrayList<>();
        for (InetSocketAddress server : servers) {
            times.add(StageTimes.fetchFromMember(server));
        }
        return times;
    }

    private static void printStageTimes(
            List<InetSocketAddress> servers, List<StageTimes> before, List<StageTimes> after) {
        for (int i = 0; i < servers.size(); i++) {
            System.out.println("  stages on " + servers.get(i));
            after.get(i)
                    .deltaSince(before.get(i))
                    .forEach((stage, times) -> System.out.printf(
                            Locale.ROOT,
                            "    %-10s mean %,8.0f us, p50 <= %,8.0f us, p99 <= %,8.0f us, %,.0f samples%n",
                            stage,
                            times.meanMicros(),
                            times.quantileBoundMicros(0.5),
                            times.quantileBoundMicros(0.99),
                            times.count()));
        }
    }
}
