package io.fairlead.chaos.real;

import io.fairlead.chaos.check.Verdict;
import io.fairlead.kv.rocks.Directories;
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
    private static final int WARM_UP_CALLS = 200;

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration MIN_SLICE = Duration.ofMillis(100);
    private static final int MAX_SLICES = 600;
    private static final long MAJORITY_PROBE_MILLIS = 100;

    private final ExperimentPlan plan;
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
    public Experiment(ExperimentPlan plan, Workload workload, Map<String, Nemesis> nemeses) {
        this(plan, Map.of("history", workload), nemeses);
    }

    /** An experiment in which several workloads, given by their names, run at the same time. */
    public Experiment(ExperimentPlan plan, Map<String, Workload> workloads, Map<String, Nemesis> nemeses) {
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
            workloads.values().forEach(workload -> workload.configureMembers(cluster));
            cluster.startAll();
            cluster.awaitServing();
            if (plan.isSecure() && plan.program().isServer()) {
                cluster.enableAuthentication();
            }
            Timeline timeline = newTimeline();
            List<ActiveWorkload> all = new ArrayList<>();
            try {
                for (Map.Entry<String, Workload> each : workloads.entrySet()) {
                    Path file = directory.resolve((workloads.size() == 1 ? "history" : each.getKey()) + ".jsonl");
                    all.add(new ActiveWorkload(each.getKey(), each.getValue(), new HistoryRecorder(file, timeline)));
                }
                report = runAndCheck(cluster, all, timeline, directory);
            } finally {
                for (ActiveWorkload each : all) {
                    each.recorder.close();
                }
            }
        }
        if (report.allChecksPassed()) {
            Directories.delete(directory);
        }
        return report;
    }

    private Timeline newTimeline() {
        Duration slice = plan.duration().dividedBy(MAX_SLICES);
        return new Timeline(slice.compareTo(MIN_SLICE) < 0 ? MIN_SLICE : slice);
    }

    private Report runAndCheck(Cluster cluster, List<ActiveWorkload> all, Timeline timeline, Path directory)
            throws Exception {
        long firstTerm = cluster.fetchHighestTerm();
        for (ActiveWorkload each : all) {
            each.workload.setUp(newSession(cluster, each.recorder, 0));
        }
        List<Fault> faults = injectFaultsUnderLoad(cluster, all, timeline);
        long elections = Math.max(firstTerm, cluster.fetchHighestTerm()) - firstTerm;
        if (verdicts.isEmpty()) {
            for (ActiveWorkload each : all) {
                each.workload.readFinalState(newSession(cluster, each.recorder, 0));
            }
            if (plan.program().isServer()) {
                verdicts.put("all members have the same data", StoreHashChecker.check(cluster));
            }
            verdicts.put("no member exited unexpectedly", cluster.checkNoUnexpectedExits());
        }
        nemeses.values().forEach(nemesis -> verdicts.putAll(nemesis.verdicts()));
        List<String> measurements = new ArrayList<>();
        for (ActiveWorkload each : all) {
            verdicts.put(all.size() == 1 ? each.workload.checkedPropertyName() : each.name, each.checkHistory());
            if (all.size() > 1) {
                measurements.add(String.format(
                        Locale.ROOT,
                        "%s: %,d calls succeeded, %,d failed",
                        each.name,
                        each.recorder.successCount(),
                        each.recorder.failureCount()));
            }
            measurements.addAll(each.workload.measurements());
        }
        if (plan.program().isJava()) {
            for (Member member : cluster.members()) {
                measurements.add(LogWarnings.summarize(member.logFile()));
            }
        }
        return new Report(timeline, faults, skipped, elections, verdicts, measurements, directory);
    }

    private record ActiveWorkload(String name, Workload workload, HistoryRecorder recorder) {
        /**
         * Checks the workload's history. The result is undecided if no call succeeded, because such a history proves
         * nothing.
         */
        Verdict checkHistory() throws IOException {
            return recorder.successCount() == 0
                    ? new Verdict.Unknown("no call succeeded: " + recorder.lastFailure())
                    : workload.checkHistory(recorder);
        }
    }

    private void prepareNemeses(Cluster cluster) throws Exception {
        for (Map.Entry<String, Nemesis> nemesis : nemeses.entrySet()) {
            Optional<String> unsupportedReason = nemesis.getValue().prepareCluster(cluster);
            unsupportedReason.ifPresent(reason -> skipped.put(nemesis.getKey(), reason));
        }
        nemeses.keySet().removeAll(skipped.keySet());
    }

    private List<Fault> injectFaultsUnderLoad(Cluster cluster, List<ActiveWorkload> all, Timeline timeline)
            throws Exception {
        FaultScheduler scheduler = new FaultScheduler(cluster, nemeses, random.split(), timeline);
        ExecutorService threads = Executors.newCachedThreadPool();
        List<Future<?>> clients = new ArrayList<>();
        for (ActiveWorkload each : all) {
            for (int i = 0; i < each.workload.clientCount(plan.clients()); i++) {
                ClientSession session = newSession(cluster, each.recorder, i);
                clients.add(threads.submit(() -> {
                    each.workload.runClient(session);
                    return true;
                }));
            }
        }
        Future<?> monitor = threads.submit(() -> {
            monitorMajority(cluster, timeline);
            return true;
        });
        try {
            timeline.awaitSuccesses(WARM_UP_CALLS, TIMEOUT);
            scheduler.injectFaultsFor(plan.duration());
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
        return scheduler.faults();
    }

    /** Records on the timeline when a majority of the members is up and connected, until the clients stop. */
    private void monitorMajority(Cluster cluster, Timeline timeline) throws InterruptedException {
        while (!end.await(MAJORITY_PROBE_MILLIS, TimeUnit.MILLISECONDS)) {
            long probeStart = timeline.elapsedNanos();
            boolean hasMajority = cluster.hasMajorityUp();
            // A probe can take as long as its timeout, so record a lost majority at the probe's start and a regained
            // one at its end.
            timeline.recordMajorityAvailability(hasMajority ? timeline.elapsedNanos() : probeStart, hasMajority);
        }
    }

    private ClientSession newSession(Cluster cluster, HistoryRecorder recorder, int number) {
        return new ClientSession(
                cluster, recorder, number, random.split(), plan.requestInterval(workloads.size()), end);
    }
}
