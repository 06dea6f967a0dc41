package io.fairlead.chaos.real;

import io.fairlead.chaos.check.Operation.Outcome;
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
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** One chaos test run: starts a cluster, injects and heals faults under client load, and checks the results. */
public final class Experiment {
    /** The number of calls that must succeed before the first fault, as a baseline for the effect of faults. */
    private static final int WARM_UP_CALLS = 200;

    /** How long the clients may take to make progress, in addition to the time for {@link #CALLS_PER_CYCLE}. */
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** The number of calls in which a client of any workload gets to each of its required operations. */
    private static final int CALLS_PER_CYCLE = 200;

    /** The shortest period in which calls after the last fault are judged. */
    private static final Duration MIN_SAMPLE_TIME = Duration.ofSeconds(2);

    private static final Duration ATTEMPT_TIME = Duration.ofSeconds(8);
    private static final String PROGRESS = "the clients make progress";
    private static final Duration MIN_SLICE = Duration.ofMillis(100);
    private static final int MAX_SLICES = 600;
    private static final Duration MAJORITY_PROBE_INTERVAL = Duration.ofMillis(100);

    private final ExperimentPlan plan;
    private final Map<String, Workload> workloads;
    private final Map<String, Nemesis> nemeses;
    private final SplittableRandom random;
    private final Map<String, String> skipped = new LinkedHashMap<>();
    private final Map<String, Verdict> verdicts = new LinkedHashMap<>();
    private final Map<String, Map<String, Long>> cases = new LinkedHashMap<>();
    private final List<ActiveWorkload> active = new ArrayList<>();

    /**
     * Creates an experiment with one workload.
     *
     * @param nemeses the fault injectors by name
     */
    public Experiment(ExperimentPlan plan, Workload workload, Map<String, Nemesis> nemeses) {
        this(plan, Map.of("workload", workload), nemeses);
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
                verdicts.put(
                        "fault injection",
                        new Verdict.Unknown("this machine cannot inject any of the selected faults"));
                return newReport(newLoad(), List.of(), 0, List.of(), directory);
            }
            workloads.values().forEach(workload -> workload.configureMembers(cluster));
            cluster.startAll();
            cluster.awaitServing();
            if (plan.isSecure() && plan.program().isServer()) {
                cluster.enableAuthentication();
            }
            if (cluster.hasConnectedApplications()) {
                cluster.connectApplications();
            }
            Load load = newLoad();
            try {
                for (Map.Entry<String, Workload> each : workloads.entrySet()) {
                    Path file = directory.resolve((workloads.size() == 1 ? "history" : each.getKey()) + ".jsonl");
                    active.add(new ActiveWorkload(
                            each.getKey(), each.getValue(), new HistoryRecorder(each.getKey(), file, load)));
                }
                report = runAndCheck(cluster, load, directory);
            } finally {
                for (ActiveWorkload each : active) {
                    each.recorder().close();
                }
            }
        }
        if (report.allChecksPassed()) {
            Directories.delete(directory);
        }
        return report;
    }

    private Load newLoad() {
        Duration slice = plan.duration().dividedBy(MAX_SLICES);
        return new Load(new Timeline(slice.compareTo(MIN_SLICE) < 0 ? MIN_SLICE : slice), plan.rate());
    }

    private Report runAndCheck(Cluster cluster, Load load, Path directory) throws Exception {
        long firstTerm = cluster.fetchHighestTerm();
        for (ActiveWorkload each : active) {
            each.workload().setUp(newSession(cluster, each, load, 0).withoutPacing());
        }
        long start = load.timeline().elapsedNanos();
        List<Fault> faults = injectFaultsUnderLoad(cluster, load);
        Duration underLoad = Duration.ofNanos(load.timeline().elapsedNanos() - start);
        long elections = Math.max(firstTerm, cluster.fetchHighestTerm()) - firstTerm;
        // The final reads need a cluster that works.
        if (verdicts.values().stream().noneMatch(Verdict.NotLinearizable.class::isInstance)) {
            for (ActiveWorkload each : active) {
                each.workload()
                        .readFinalState(newSession(cluster, each, load, 0).withoutPacing());
            }
            if (plan.program().isServer()) {
                addVerdict("all members have the same data", StoreHashChecker.check(cluster), "members");
            }
        }
        addVerdict("no member exited unexpectedly", cluster.checkNoUnexpectedExits(), "members");
        nemeses.values()
                .forEach(nemesis ->
                        nemesis.verdicts().forEach((check, verdict) -> addVerdict(check, verdict, "faults")));
        for (ActiveWorkload each : active) {
            String check = active.size() == 1 ? each.workload().checkedPropertyName() : each.name();
            verdicts.put(check, each.checkHistory());
            cases.put(check, each.workload().judgedCases(each.recorder()));
            verdicts.putAll(each.checksNotAppliedIn(underLoad));
        }
        return newReport(load, faults, elections, measurements(cluster), directory);
    }

    /** Adds the result of a check whose steps are cases of one kind. */
    private void addVerdict(String check, Verdict verdict, String kind) {
        verdicts.put(check, verdict);
        if (verdict instanceof Verdict.Linearizable passed) {
            cases.put(check, Map.of(kind, passed.steps()));
        }
    }

    private List<String> measurements(Cluster cluster) throws IOException {
        List<String> lines = new ArrayList<>();
        for (ActiveWorkload each : active) {
            if (active.size() > 1) {
                lines.add(String.format(
                        Locale.ROOT,
                        "%s: %,d calls succeeded, %,d failed",
                        each.name(),
                        each.recorder().successCount(),
                        each.recorder().failureCount()));
            }
            lines.addAll(each.workload().measurements());
        }
        if (plan.program().isJava()) {
            for (Member member : cluster.processes()) {
                lines.add(LogWarnings.summarize(member.logFile()));
            }
        }
        return lines;
    }

    private Report newReport(Load load, List<Fault> faults, long elections, List<String> measurements, Path directory) {
        List<OperationCounts> operations = active.stream()
                .flatMap(each -> each.recorder().operations().stream())
                .toList();
        Rate rate = load.statistics().rate(plan.rate(), pacedClients());
        return new Report(
                load.timeline(),
                operations,
                rate,
                faults,
                skipped,
                elections,
                verdicts,
                cases,
                measurements,
                directory);
    }

    private int pacedClients() {
        return workloads.values().stream()
                .mapToInt(workload -> workload.clientCount(plan.clients()))
                .sum();
    }

    private void prepareNemeses(Cluster cluster) throws Exception {
        for (Map.Entry<String, Nemesis> nemesis : nemeses.entrySet()) {
            Optional<String> unsupportedReason = nemesis.getValue().prepareCluster(cluster);
            unsupportedReason.ifPresent(reason -> skipped.put(nemesis.getKey(), reason));
        }
        nemeses.keySet().removeAll(skipped.keySet());
    }

    private List<Fault> injectFaultsUnderLoad(Cluster cluster, Load load) throws Exception {
        FaultScheduler scheduler = new FaultScheduler(cluster, nemeses, random.split(), load);
        ExecutorService threads = Executors.newCachedThreadPool();
        List<Future<?>> tasks = new ArrayList<>();
        load.enter(Phase.WARM_UP);
        for (ActiveWorkload each : active) {
            Workload workload = each.workload();
            for (int i = 0; i < workload.clientCount(plan.clients()) + workload.observerCount(); i++) {
                ClientSession session = newSession(cluster, each, load, i);
                tasks.add(threads.submit(() -> {
                    workload.runClient(session);
                    return true;
                }));
            }
        }
        tasks.add(threads.submit(() -> {
            monitorMajority(cluster, load);
            return true;
        }));
        try {
            addVerdict(PROGRESS, injectFaultsAndCheckProgress(scheduler, load, tasks), "calls");
        } catch (NotServingException e) {
            verdicts.put(
                    "the cluster recovers after faults", new Verdict.NotLinearizable(String.valueOf(e.getMessage())));
        } finally {
            load.stop();
            threads.shutdown();
        }
        for (Future<?> task : tasks) {
            task.get();
        }
        return scheduler.faults();
    }

    private Verdict injectFaultsAndCheckProgress(FaultScheduler scheduler, Load load, List<Future<?>> tasks)
            throws Exception {
        Duration timeout = TIMEOUT.plusSeconds((long) CALLS_PER_CYCLE * pacedClients() / plan.rate());
        Condition isWarm = () -> load.timeline().countCalls(Outcome.OK) >= WARM_UP_CALLS || hasCrashed(tasks);
        if (!isWarm.awaitTrue(timeout)) {
            return new Verdict.NotLinearizable("only " + load.timeline().countCalls(Outcome.OK)
                    + " calls succeeded within " + timeout.toSeconds() + " s, before any fault was injected");
        }
        load.enter(Phase.BETWEEN_FAULTS);
        scheduler.injectFaultsFor(plan.duration());
        load.enter(Phase.AFTER_FAULTS);
        return awaitRecovery(load, tasks, timeout);
    }

    /** Keeps the clients running until they make progress, and returns the result of the last attempt. */
    private Verdict awaitRecovery(Load load, List<Future<?>> tasks, Duration timeout) throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (true) {
            Thread.sleep(MIN_SAMPLE_TIME.toMillis());
            long attemptEnd = System.nanoTime() + ATTEMPT_TIME.toNanos();
            ProgressChecker progress = checkProgress();
            while (!progress.hasRecovered() && System.nanoTime() - attemptEnd < 0) {
                Thread.sleep(Condition.POLL_MILLIS);
                progress = checkProgress();
            }
            if (progress.hasRecovered() || hasCrashed(tasks) || System.nanoTime() - deadline > 0) {
                return progress.verdict();
            }
            load.statistics().restartFailingOperations();
        }
    }

    /** A task ends before the load only with an exception, which aborts the experiment. */
    private static boolean hasCrashed(List<Future<?>> tasks) {
        return tasks.stream().anyMatch(Future::isDone);
    }

    private ProgressChecker checkProgress() {
        ProgressChecker progress = new ProgressChecker();
        active.forEach(each ->
                progress.add(each.name(), each.workload(), each.recorder().operations()));
        return progress;
    }

    /** Records on the timeline when a majority of the members is up and connected, until the clients stop. */
    private static void monitorMajority(Cluster cluster, Load load) throws InterruptedException {
        Timeline timeline = load.timeline();
        while (load.isRunningAfter(MAJORITY_PROBE_INTERVAL)) {
            long probeStart = timeline.elapsedNanos();
            boolean hasMajority = cluster.hasMajorityUp();
            // A probe can take as long as its timeout, so record a lost majority at the probe's start and a regained
            // one at its end.
            timeline.recordMajorityAvailability(hasMajority ? timeline.elapsedNanos() : probeStart, hasMajority);
        }
    }

    private ClientSession newSession(Cluster cluster, ActiveWorkload owner, Load load, int index) {
        int clients = owner.workload().clientCount(plan.clients());
        return new ClientSession(cluster, owner.recorder(), load, index, clients, random.split());
    }
}
