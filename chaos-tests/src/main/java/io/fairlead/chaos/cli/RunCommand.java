package io.fairlead.chaos.cli;

import io.fairlead.chaos.real.Experiment;
import io.fairlead.chaos.real.ExperimentPlan;
import io.fairlead.chaos.real.Nemesis;
import io.fairlead.chaos.real.Program;
import io.fairlead.chaos.real.Report;
import io.fairlead.chaos.real.RunLength;
import io.fairlead.chaos.real.Workload;
import io.fairlead.chaos.real.nemesis.Nemeses;
import io.fairlead.chaos.real.workload.Workloads;
import io.fairlead.chaos.report.ExperimentPage;
import io.fairlead.chaos.report.ExperimentSummary;
import io.fairlead.server.common.Durations;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/**
 * The {@code chaos run} command, which injects faults into a cluster of real server processes and checks the results.
 */
@Command(
        name = "run",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "Starts a real cluster, injects faults under client load, lets the cluster recover, and"
                + " checks the history.",
        exitCodeOnExecutionException = RunCommand.EXIT_UNDECIDED,
        exitCodeListHeading = "Exit status:%n",
        exitCodeList = {
            "0:all checks passed",
            "1:a check failed",
            "2:invalid usage",
            "3:undecided: the experiment did not run, or a check was aborted or not applied"
        })
final class RunCommand implements Callable<Integer> {
    private static final int EXIT_FAILED = 1;
    static final int EXIT_UNDECIDED = 3;
    private static final int APPLICATIONS = 3;

    @Spec
    @SuppressWarnings("NullAway.Init")
    private CommandSpec spec;

    @Option(
            names = "--workload",
            paramLabel = "NAME",
            split = ",",
            description = "Comma-separated client workloads, which run at the same time (default: register;"
                    + " for a store, all store-* workloads)."
                    + " Values: ${COMPLETION-CANDIDATES}.")
    private List<Workloads> workloads = List.of();

    @Option(names = "--all-workloads", description = "Run all of the target's workloads except churn at the same time.")
    private boolean allWorkloads;

    @Option(names = "--secure", description = "Enable TLS for clients and peers, and authentication. Needs openssl.")
    private boolean secure;

    @Option(
            names = "--server",
            paramLabel = "FILE",
            description = "The launcher of an installed server, such as bin/kv-server. Without it, the members run"
                    + " this build with a small heap.")
    private @Nullable Path server;

    @Option(
            names = "--nemesis",
            paramLabel = "NAME",
            split = ",",
            description = "Comma-separated faults to inject (default: all short ones; for a store,"
                    + " kills, pauses and partitions). Values: ${COMPLETION-CANDIDATES}.")
    private List<Nemeses> nemeses = List.of();

    @Option(
            names = "--duration",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description = "Duration of fault injection, for example 90s, 5m or 2h. It is extended to up to 3m if a"
                    + " check needs that (default: 60s, or what the checks need).")
    private @Nullable Duration duration;

    @Option(
            names = "--seed",
            paramLabel = "NUMBER",
            description = "Seed for the faults and the client requests (default: random).")
    private @Nullable Long seed;

    @Option(
            names = "--nodes",
            paramLabel = "N",
            defaultValue = "3",
            description = "Number of members, at least 3 (default: ${DEFAULT-VALUE}).")
    private int nodes;

    @Option(
            names = "--clients",
            paramLabel = "N",
            description = "Number of concurrent clients of each workload (default: one for every 10 requests per"
                    + " second, from 10 to 200).")
    private @Nullable Integer clients;

    @Option(
            names = "--rate",
            paramLabel = "N",
            defaultValue = "400",
            description = "Requests per second of all clients together (default: ${DEFAULT-VALUE}).")
    private int rate;

    @Option(
            names = "--pages",
            paramLabel = "DIR",
            defaultValue = "chaos-reports",
            description = "Directory for the HTML report (default: ${DEFAULT-VALUE}).")
    private Path reportDirectory = Path.of("chaos-reports");

    @Option(
            names = "--target",
            paramLabel = "NAME",
            defaultValue = "fairlead",
            description = "The product to test (default: ${DEFAULT-VALUE}). One of: ${COMPLETION-CANDIDATES}.")
    private Target target = Target.FAIRLEAD;

    @Option(
            names = "--from",
            paramLabel = "DIR",
            description = "Directory with the JARs of the build that the members start with. The upgrade nemesis"
                    + " replaces it with the current build.")
    private @Nullable Path from;

    /** The products that can be tested. */
    private enum Target {
        FAIRLEAD,
        ETCD,
        STORE,
        CONNECTED_STORE;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /** Parses durations such as {@code 90s}, {@code 5m} and {@code 2h30m}. */
    private static final class DurationConverter implements ITypeConverter<Duration> {
        @Override
        public Duration convert(String value) {
            return Durations.parseSigned(value)
                    .orElseThrow(() -> new TypeConversionException("'" + value + "' is not a duration like 90s or 5m"));
        }
    }

    @Override
    public Integer call() throws Exception {
        if (nodes < 3
                || (clients != null && clients < 1)
                || rate < 1
                || (duration != null && duration.compareTo(Duration.ZERO) <= 0)) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--nodes must be at least 3, --clients and --rate at least 1, and --duration greater than 0");
        }
        long runSeed = seed != null ? seed : ThreadLocalRandom.current().nextLong(1_000_000);
        Map<String, Nemesis> byName = new LinkedHashMap<>();
        selectedNemeses().forEach(each -> byName.put(each.toString(), each.create()));
        if (server != null && (target != Target.FAIRLEAD || !Files.isExecutable(server))) {
            throw new ParameterException(
                    spec.commandLine(), "--server must be an executable file, and cannot be combined with --target");
        }
        Map<String, Workload> running = new LinkedHashMap<>();
        selectedWorkloads().forEach(each -> running.put(each.toString(), each.create()));
        if (from != null && target == Target.STORE) {
            throw new ParameterException(spec.commandLine(), "--from cannot be combined with --target store");
        }
        RunLength length = RunLength.of(duration, running);
        PrintWriter out = spec.commandLine().getOut();
        String title = String.format(
                "%s under %s: %d members, %s, seed %d",
                String.join(", ", running.keySet()),
                String.join(", ", byName.keySet()),
                nodes,
                length.duration().toString().substring(2).toLowerCase(Locale.ROOT),
                runSeed);
        out.println(title);
        length.notices().forEach(notice -> out.println("warning    " + notice));
        out.flush();
        Program newest = switch (target) {
            case FAIRLEAD, CONNECTED_STORE -> server != null ? Program.ofLauncher(server) : Program.ofThisBuild();
            case ETCD -> Program.etcd();
            case STORE -> Program.storeApplication();
        };
        Program first = from == null ? newest : Program.ofBuild(from);
        int clientCount = clients != null ? clients : ExperimentPlan.clientsFor(rate, running.size());
        ExperimentPlan plan = new ExperimentPlan(
                nodes,
                first,
                newest,
                clientCount,
                rate,
                length.duration(),
                runSeed,
                secure,
                target == Target.CONNECTED_STORE ? APPLICATIONS : 0);
        Report report = new Experiment(plan, running, byName).run();
        String summary = ExperimentSummary.of(report);
        out.print(summary);
        out.println(
                "report     " + writeReport(runSeed, new ExperimentPage(title + "\n" + summary, report).renderHtml()));
        if (!report.allChecksPassed()) {
            out.println("data dir   " + report.directory());
        }
        out.flush();
        return report.allChecksPassed() ? 0 : report.anyCheckFailed() ? EXIT_FAILED : EXIT_UNDECIDED;
    }

    private Collection<Nemeses> selectedNemeses() {
        if (nemeses.isEmpty()) {
            return switch (target) {
                case FAIRLEAD, ETCD -> Nemeses.serverDefaults();
                case STORE -> Nemeses.storeDefaults();
                case CONNECTED_STORE -> Nemeses.connectedStoreDefaults();
            };
        }
        for (Nemeses each : nemeses) {
            if (target != Target.CONNECTED_STORE && Nemeses.clientFaults().contains(each)) {
                throw new ParameterException(
                        spec.commandLine(), "--nemesis " + each + " needs --target connected-store");
            }
            if (target == Target.STORE && !each.supportsStore()) {
                throw new ParameterException(spec.commandLine(), "--target store does not support --nemesis " + each);
            }
        }
        return nemeses;
    }

    private Collection<Workloads> selectedWorkloads() {
        boolean isStore = target == Target.STORE || target == Target.CONNECTED_STORE;
        for (Workloads each : workloads) {
            if (Workloads.storeWorkloads().contains(each) != isStore) {
                throw new ParameterException(
                        spec.commandLine(),
                        "--workload " + each
                                + (isStore
                                        ? " cannot be combined with --target " + target
                                        : " needs --target store or connected-store"));
            }
        }
        if (isStore) {
            return allWorkloads || workloads.isEmpty() ? Workloads.storeWorkloads() : workloads;
        }
        if (allWorkloads) {
            return Stream.concat(workloads.stream(), Workloads.faultTolerantWorkloads().stream())
                    .toList();
        }
        return workloads.isEmpty() ? List.of(Workloads.REGISTER) : workloads;
    }

    private Path writeReport(long seed, String page) throws IOException {
        Path file = reportDirectory.resolve("run-" + seed + ".html");
        Files.createDirectories(reportDirectory);
        return Files.writeString(file, page);
    }
}
