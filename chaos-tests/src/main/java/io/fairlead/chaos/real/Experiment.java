package io.fairlead.chaos.real;

import io.fairlead.chaos.check.Verdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** One chaos test run: starts a cluster, injects and heals faults under client load, and checks the results. */
public final class Experiment {
    /** The number of calls that must succeed before the first fault, as a baseline for the effect of faults. */
    private static final int CALLS_BEFORE = 200;

    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Duration MIN_SLICE = Duration.ofMillis(100);
    private static final int MAX_SLICES = 600;
    private static final long MAJORITY_PROBE_MILLIS = 100;

    private final Plan plan;
    private final Map<String, Workload> workloads;
    private final Map<String, Nemesis> nemeses;
    private final SplittableRandom random;
    private final Map<String, String> skipped = new LinkedHashMap<>();
    private final Map<String, Verdict> verdicts = new LinkedHashMap<>();
    private final CountDownLatch end = new CountDownLatch(1);

    /**
     * Creates an experiment with one workload.
     *
     * @param nemeses the fault injectors by name
     */
    public Experiment(Plan plan, Workload workload, Map<String, Nemesis> nemeses) {
        this(plan, Map.of("history", workload), nemeses);
    }

    /** An experiment in which several workloads, given by their names, run at the same time. */
    public Experiment(Plan plan, Map<String, Workload> workloads, Map<String, Nemesis> nemeses) {
        this.plan = plan;
        this.workloads = new LinkedHashMap<>(workloads);
        this.nemeses = new LinkedHashMap<>(nemeses);
        this.random = new SplittableRandom(plan.seed());
    }

    /**
     * Runs the experiment. Failed checks are returned in the report.
     *
     * @throws IllegalStateException if the experiment itself could not be completed
     */
    public Report run() throws IOException {
        Path directory = Files.createTempDirectory("fairlead-chaos-");
        try {
            return run(directory);
        } catch (Exception e) {
            throw new IllegalStateException("the experiment was aborted; its data is in " + directory, e);
        }
    }

    private Report run(Path directory) throws Exception {
        Report report;
        try (Cluster cluster = new Cluster(directory, plan)) {
            prepareNemeses(cluster);
            if (nemeses.isEmpty()) {
                Verdict none = new Verdict.Unknown("this machine cannot inject any of the selected faults");
                return new Report(
                        newTimeline(), List.of(), skipped, 0, Map.of("fault injection", none), List.of(), directory);
            }
            workloads.values().forEach(workload -> workload.arrange(cluster));
            cluster.startAll();
            cluster.awaitServing();
            if (plan.isSecure()) {
                cluster.enableAuthentication();
            }
            Timeline timeline = newTimeline();
            List<Running> all = new ArrayList<>();
            try {
                for (Map.Entry<String, Workload> each : workloads.entrySet()) {
                    Path file = directory.resolve((workloads.size() == 1 ? "history" : each.getKey()) + ".jsonl");
                    all.add(new Running(each.getKey(), each.getValue(), new Journal(file, timeline)));
                }
                report = observe(cluster, all, timeline, directory);
            } finally {
                for (Running each : all) {
                    each.journal.close();
                }
            }
        }
        if (report.isRight()) {
            Directories.delete(directory);
        }
        return report;
    }

    private Timeline newTimeline() {
        Duration slice = plan.duration().dividedBy(MAX_SLICES);
        return new Timeline(slice.compareTo(MIN_SLICE) < 0 ? MIN_SLICE : slice);
    }

    private Report observe(Cluster cluster, List<Running> all, Timeline timeline, Path directory) throws Exception {
        long firstTerm = cluster.term();
        for (Running each : all) {
            each.workload.prepare(session(cluster, each.journal, 0));
        }
        List<Fault> faults = breakUnderLoad(cluster, all, timeline);
        long elections = Math.max(firstTerm, cluster.term()) - firstTerm;
        if (verdicts.isEmpty()) {
            for (Running each : all) {
                each.workload.finish(session(cluster, each.journal, 0));
            }
            verdicts.put("all members have the same data", Agreement.check(cluster));
            verdicts.put("no member exited unexpectedly", cluster.checkCollapses());
        }
        nemeses.values().forEach(nemesis -> verdicts.putAll(nemesis.verdicts()));
        List<String> figures = new ArrayList<>();
        for (Running each : all) {
            verdicts.put(all.size() == 1 ? each.workload.checkName() : each.name, each.judge());
            if (all.size() > 1) {
                figures.add(String.format(
                        Locale.ROOT,
                        "%s: %,d calls succeeded, %,d failed",
                        each.name,
                        each.journal.successes(),
                        each.journal.failures()));
            }
            figures.addAll(each.workload.figures());
        }
        return new Report(timeline, faults, skipped, elections, verdicts, figures, directory);
    }

    private record Running(String name, Workload workload, Journal journal) {
        /** A history of only failed calls has no anomaly, but proves nothing. */
        Verdict judge() throws IOException {
            return journal.successes() == 0
                    ? new Verdict.Unknown("no call succeeded: " + journal.lastFailure())
                    : workload.judge(journal);
        }
    }

    private void prepareNemeses(Cluster cluster) throws Exception {
        for (Map.Entry<String, Nemesis> nemesis : nemeses.entrySet()) {
            Optional<String> obstacle = nemesis.getValue().prepare(cluster);
            obstacle.ifPresent(reason -> skipped.put(nemesis.getKey(), reason));
        }
        nemeses.keySet().removeAll(skipped.keySet());
    }

    private List<Fault> breakUnderLoad(Cluster cluster, List<Running> all, Timeline timeline) throws Exception {
        FaultScheduler misfortunes = new FaultScheduler(cluster, nemeses, random.split(), timeline);
        ExecutorService threads = Executors.newCachedThreadPool();
        List<Future<?>> clients = new ArrayList<>();
        for (Running each : all) {
            for (int i = 0; i < each.workload.clients(plan.clients()); i++) {
                Session session = session(cluster, each.journal, i);
                clients.add(threads.submit(() -> {
                    each.workload.work(session);
                    return true;
                }));
            }
        }
        Future<?> monitor = threads.submit(() -> {
            monitorMajority(cluster, timeline);
            return true;
        });
        try {
            timeline.awaitAnswers(CALLS_BEFORE, PATIENCE);
            misfortunes.strikeFor(plan.duration());
        } catch (NotServingException e) {
            verdicts.put(
                    "the cluster recovers after faults", new Verdict.NotLinearizable(String.valueOf(e.getMessage())));
        } finally {
            end.countDown();
            threads.shutdown();
        }
        for (Future<?> client : clients) {
            client.get();
        }
        monitor.get();
        return misfortunes.faults();
    }

    /** Records on the timeline when a majority of the members is up and connected, until the clients stop. */
    private void monitorMajority(Cluster cluster, Timeline timeline) throws InterruptedException {
        while (!end.await(MAJORITY_PROBE_MILLIS, TimeUnit.MILLISECONDS)) {
            long probeStart = timeline.now();
            boolean hasMajority = cluster.hasMajorityUp();
            // A probe can wait for a timeout. A member was down from the probe's start, or up by its end.
            timeline.recordMajority(hasMajority ? timeline.now() : probeStart, hasMajority);
        }
    }

    private Session session(Cluster cluster, Journal journal, int number) {
        return new Session(cluster, journal, number, random.split(), plan.pause(workloads.size()), end);
    }
}
