package io.fairlead.bench.load;

import io.fairlead.bench.measure.ProcessSample;
import io.fairlead.bench.measure.ProcessUsage;
import io.fairlead.bench.measure.ThreadUsage;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Executes a load plan: connects, warms up, measures, and waits for the remaining responses.
 *
 * <p><b>Threads:</b> the event loops send the requests, while the caller's thread monitors progress.
 */
public final class LoadRun {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(10);

    /**
     * A run without a time limit is aborted after this many failures per client (about 5 seconds) if no request has
     * succeeded.
     */
    private static final long MAX_FAILURES = 500;

    private final EventLoopGroup group;
    private final Function<Workload, SessionFactory> factories;
    private final Function<Workload, SessionFactory> watcherFactories;

    /**
     * Creates a run whose requests and watches use the same servers.
     *
     * @param factories returns the session factory for a workload
     */
    public LoadRun(EventLoopGroup group, Function<Workload, SessionFactory> factories) {
        this(group, factories, factories);
    }

    /**
     * Creates a run whose watches can use other servers than its requests.
     *
     * @param factories returns the session factory for requests
     * @param watcherFactories returns the session factory for watches
     */
    public LoadRun(
            EventLoopGroup group,
            Function<Workload, SessionFactory> factories,
            Function<Workload, SessionFactory> watcherFactories) {
        this.group = group;
        this.factories = factories;
        this.watcherFactories = watcherFactories;
    }

    /** Runs a plan and blocks until it has finished. */
    public LoadResult run(LoadPlan plan) throws IOException, InterruptedException {
        return run(plan, () -> false);
    }

    /** Runs a plan and blocks until it has finished or the stop condition is true. */
    public LoadResult run(LoadPlan plan, BooleanSupplier stopCondition) throws IOException, InterruptedException {
        if (plan.fill()) {
            runAndMeasureLoad(plan.buildPreloadPlan(), () -> false);
        }
        return runAndMeasureLoad(plan, stopCondition);
    }

    private LoadResult runAndMeasureLoad(LoadPlan plan, BooleanSupplier stopCondition)
            throws IOException, InterruptedException {
        WatchSettings watchSettings = plan.watchSettings();
        if (watchSettings.watchers() == 0) {
            return runAndMeasureLoad(plan, stopCondition, null);
        }
        Workload watched = plan.workload().withOperation(Operation.WATCH, true);
        if (watchSettings.watchesIdleKeys()) {
            watched = watched.withKeyRange(watched.firstKey() + watched.keySpace(), watchSettings.watchers());
        }
        try (Watchers watchers = Watchers.open(
                group.next(),
                watcherFactories.apply(watched),
                watched,
                watchSettings.watchers(),
                watchSettings.connections())) {
            return runAndMeasureLoad(plan, stopCondition, watchers);
        }
    }

    private LoadResult runAndMeasureLoad(LoadPlan plan, BooleanSupplier stopCondition, @Nullable Watchers watchers)
            throws IOException, InterruptedException {
        RunControl control = new RunControl();
        SessionFactory factory = factories.apply(plan.workload());
        List<LoadWorker> workers = new ArrayList<>();
        try {
            for (int i = 0; i < plan.threads(); i++) {
                EventLoop loop = group.next();
                List<Session> sessions = openSessions(factory, plan, loop, i);
                workers.add(new LoadWorker(loop, sessions, createDriver(plan, control, loop, sessions, i)));
            }
            workers.forEach(worker -> worker.loop.execute(worker.driver::start));
            return monitorRun(plan, stopCondition, control, workers, watchers);
        } finally {
            control.stop();
            workers.forEach(worker -> worker.sessions.forEach(Session::close));
        }
    }

    /** A driver with its event loop and sessions. */
    private record LoadWorker(EventLoop loop, List<Session> sessions, Driver driver) {}

    private static List<Session> openSessions(SessionFactory factory, LoadPlan plan, EventLoop loop, int part)
            throws IOException, InterruptedException {
        List<CompletableFuture<Session>> opening = new ArrayList<>();
        for (int number = part; number < plan.connections(); number += plan.threads()) {
            opening.add(factory.open(loop, number).toCompletableFuture());
        }
        List<Session> sessions = new ArrayList<>();
        for (CompletableFuture<Session> future : opening) {
            try {
                sessions.add(future.get(CONNECT_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS));
            } catch (ExecutionException e) {
                throw new IOException("cannot connect: " + e.getCause(), e);
            } catch (TimeoutException e) {
                throw new IOException("no connection within " + CONNECT_TIMEOUT.toSeconds() + " s", e);
            }
        }
        return sessions;
    }

    private static Driver createDriver(
            LoadPlan plan, RunControl control, EventLoop loop, List<Session> sessions, int part) {
        Workload.Source source = plan.workload().createRequestGenerator(part, plan.threads());
        Timer timer = Timer.of(loop);
        if (plan.isOpenLoop()) {
            long seed = plan.workload().seed() + part;
            ArrivalSchedule arrivals = new ArrivalSchedule(plan.rate() / plan.threads(), plan.randomArrivals(), seed);
            return new OpenLoop(
                    control, timer, source, sessions, arrivals, sharePerThread(plan.maxInFlight(), plan, part));
        }
        return new ClosedLoop(control, timer, source, sessions, sharePerThread(plan.clients(), plan, part));
    }

    private static int sharePerThread(int whole, LoadPlan plan, int part) {
        return Math.max(1, (whole + plan.threads() - 1 - part) / plan.threads());
    }

    private static LoadResult monitorRun(
            LoadPlan plan,
            BooleanSupplier stopCondition,
            RunControl control,
            List<LoadWorker> workers,
            @Nullable Watchers watchers)
            throws IOException, InterruptedException {
        while (sumOverDrivers(workers, Driver::completedCount) < plan.warmUpOps()) {
            TimeUnit.MILLISECONDS.sleep(1);
        }
        List<Map<String, Long>> threadsBefore = ThreadUsage.readUsages(plan.pids());
        List<ProcessUsage> before = ProcessSample.readUsages(plan.pids());
        long ownBefore = ownCpuMicros();
        if (watchers != null) {
            watchers.resetStats();
        }
        long start = System.nanoTime();
        control.startMeasuring(start);
        long deadline = plan.duration().isZero()
                ? Long.MAX_VALUE
                : start + plan.duration().toNanos();
        long targetOps = plan.ops() > 0 ? plan.ops() : Long.MAX_VALUE;
        long abortThreshold = plan.duration().isZero()
                ? sumOverDrivers(workers, Driver::completedCount) + MAX_FAILURES * plan.clients()
                : Long.MAX_VALUE;
        while (sumOverDrivers(workers, Driver::measuredSuccessCount) < targetOps
                && (sumOverDrivers(workers, Driver::measuredSuccessCount) > 0
                        || sumOverDrivers(workers, Driver::completedCount) < abortThreshold)
                && System.nanoTime() < deadline
                && !stopCondition.getAsBoolean()) {
            TimeUnit.MILLISECONDS.sleep(1);
        }
        long completed = sumOverDrivers(workers, Driver::measuredSuccessCount);
        long end = System.nanoTime();
        List<ProcessUsage> after = ProcessSample.readUsages(plan.pids());
        Watchers.WatchStats watchStats = watchers == null ? Watchers.WatchStats.EMPTY : watchers.stats();
        long own = ownCpuMicros() - ownBefore;
        List<Map<String, Long>> threads = new ArrayList<>();
        for (int i = 0; i < plan.pids().size(); i++) {
            threads.add(ThreadUsage.usageBetween(
                    threadsBefore.get(i),
                    ThreadUsage.readCpuTimeByThreadName(plan.pids().get(i))));
        }
        control.stop();
        boolean undrained = !awaitInFlightRequests(workers);
        return new LoadResult(
                plan,
                completed,
                end - start,
                mergeRecorders(workers, end),
                ProcessSample.usageBetween(plan.pids(), before, after),
                threads,
                own,
                watchStats,
                undrained);
    }

    private static long sumOverDrivers(List<LoadWorker> workers, ToLongFunction<Driver> count) {
        long sum = 0;
        for (LoadWorker worker : workers) {
            sum += count.applyAsLong(worker.driver);
        }
        return sum;
    }

    private static boolean awaitInFlightRequests(List<LoadWorker> workers) throws InterruptedException {
        CompletableFuture<?>[] all =
                workers.stream().map(worker -> worker.driver.whenDrained()).toArray(CompletableFuture<?>[]::new);
        try {
            CompletableFuture.allOf(all).get(DRAIN_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            return true;
        } catch (TimeoutException e) {
            return false;
        } catch (ExecutionException e) {
            throw new IllegalStateException("a driver failed", e.getCause());
        }
    }

    private static Recorder mergeRecorders(List<LoadWorker> workers, long end) throws InterruptedException {
        Recorder total = null;
        for (LoadWorker worker : workers) {
            Recorder recorder = finishRecording(worker, end);
            if (total == null) {
                total = recorder;
            } else {
                total.mergeFrom(recorder);
            }
        }
        return Objects.requireNonNull(total, "a run has at least one driver");
    }

    private static Recorder finishRecording(LoadWorker worker, long end) throws InterruptedException {
        try {
            return worker.loop.submit(() -> worker.driver.finishRecording(end)).get();
        } catch (ExecutionException e) {
            throw new IllegalStateException("a driver failed", e.getCause());
        }
    }

    private static long ownCpuMicros() throws IOException {
        return ProcessUsage.readForPid(ProcessHandle.current().pid()).cpuMicros();
    }
}
