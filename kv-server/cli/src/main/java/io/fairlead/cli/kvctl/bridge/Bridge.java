package io.fairlead.cli.kvctl.bridge;

import io.fairlead.cli.kvctl.bridge.Finding.Kind;
import io.fairlead.cli.kvctl.common.CommandException;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs the tasks of a bridge, each on its own thread. The calling thread keeps the lock and serves status requests.
 *
 * <p>The tasks pause only while another process is known to have the lock. While the cluster is unreachable, they run
 * without writing, which keeps the copies at the peer alive.
 */
public final class Bridge {
    private static final long POLL_MILLIS = 250;
    private static final int MAX_LOGGED_PER_ROUND = 20;

    /** The status must fit into one request. */
    private static final int STATUS_CHARACTERS_PER_KIND = 60_000;

    /** A finished round, and the last status request before its start. */
    private record Result(Round round, long request) {}

    private final BridgeRecords records;
    private final BridgeLock lock;
    private final Direction initialDirection;
    private final List<Worker> workers;
    private final Consumer<String> output;
    private final AtomicLong writes = new AtomicLong();
    private final CountDownLatch stopping = new CountDownLatch(1);
    private volatile Direction direction = Direction.OFF;
    private volatile boolean isStandby = true;
    private volatile long request;
    private volatile @Nullable Throwable fatal;
    private long answeredRequest;

    public Bridge(BridgeRecords records, Direction initialDirection, List<Task> tasks, Consumer<String> output) {
        this.records = records;
        this.initialDirection = initialDirection;
        this.output = output;
        lock = new BridgeLock(records);
        workers = tasks.stream().map(Worker::new).toList();
    }

    /** Runs until it is stopped or interrupted. The copies stay for the next process. */
    public void run() {
        List<Thread> threads = workers.stream()
                .map(worker -> new Thread(worker, "bridge " + worker.task.name()))
                .toList();
        for (Thread thread : threads) {
            thread.setDaemon(true);
            // A process that has lost a task, as for lack of memory, must not keep the lock.
            thread.setUncaughtExceptionHandler((any, failure) -> {
                fatal = failure;
                stop();
            });
            thread.start();
        }
        try {
            String logged = "";
            do {
                String state = coordinate();
                if (!state.equals(logged)) {
                    log(state);
                    logged = state;
                    wakeWorkers();
                }
            } while (!stopping.await(POLL_MILLIS, TimeUnit.MILLISECONDS));
        } catch (InterruptedException e) {
            // The flag stays cleared, because releasing the lock waits for a response.
        } finally {
            stop();
            threads.forEach(Thread::interrupt);
            lock.release();
        }
        if (fatal != null) {
            throw new CommandException(CommandException.FAILED, "the bridge has failed: " + fatal);
        }
    }

    public void stop() {
        stopping.countDown();
    }

    /** Returns the line that the log has for the present state. */
    private String coordinate() {
        try {
            // In this order, a status that is requested after a switch has the new direction.
            long latest = records.statusRequest();
            direction = records.direction(initialDirection);
            isStandby = !lock.acquire();
            if (isStandby) {
                return "bridge on standby: another process with this --peer-name is active: peer=" + records.peerName();
            }
            serveStatus(latest);
            return "bridge active: peer=" + records.peerName() + " direction=" + direction.label();
        } catch (CommandException e) {
            isStandby = false;
            return "bridge cannot use its keys: prefix=" + BridgeRecords.PREFIX + " cause=" + e.getMessage();
        }
    }

    private void serveStatus(long latest) {
        if (request != answeredRequest) {
            List<Round> rounds = results()
                    .filter(one -> one.request() == request)
                    .map(Result::round)
                    .toList();
            if (rounds.size() == workers.size()) {
                records.respond(
                        request,
                        BridgeStatus.of(records.peerName(), direction, rounds, STATUS_CHARACTERS_PER_KIND),
                        lock.lease());
                answeredRequest = request;
            }
        } else if (latest != 0 && latest != request) {
            request = latest;
            wakeWorkers();
        }
    }

    private void wakeWorkers() {
        workers.forEach(worker -> worker.wakeUps.release());
    }

    private Stream<Result> results() {
        return workers.stream().flatMap(worker -> Stream.ofNullable(worker.last));
    }

    /** The metrics in Prometheus' text format. */
    public String metrics() {
        List<Round> rounds = results().map(Result::round).toList();
        return BridgeMetrics.format(
                BridgeStatus.of(records.peerName(), direction, rounds, 0),
                rounds,
                lock.isHeld(),
                rounds.size() == workers.size(),
                writes.get());
    }

    private void log(String line) {
        if (stopping.getCount() > 0) {
            output.accept(Instant.ofEpochMilli(System.currentTimeMillis()) + " " + BridgeStatus.printable(line));
        }
    }

    private final class Worker implements Runnable {
        final Task task;
        final Semaphore wakeUps = new Semaphore(0);
        volatile @Nullable Result last;
        private Set<Finding> logged = Set.of();

        Worker(Task task) {
            this.task = task;
        }

        @Override
        public void run() {
            try {
                while (stopping.getCount() > 0) {
                    last = isStandby ? null : runRound();
                    if (wakeUps.tryAcquire(task.pause().toMillis(), TimeUnit.MILLISECONDS)) {
                        wakeUps.drainPermits();
                    }
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        private Result runRound() {
            long served = request;
            Direction planned = direction;
            boolean wasHeld = lock.isHeld();
            Round round = task.run(new Round(planned, () -> wasHeld && lock.isHeld() && direction == planned));
            if (round.writes() > 0) {
                writes.addAndGet(round.writes());
                log("bridge copied changes: task=" + task.name() + " count=" + round.writes());
            }
            Set<Finding> problems = round.findings().stream()
                    .filter(one -> one.kind() != Kind.REGISTERED && one.kind() != Kind.DIFFERS)
                    .collect(Collectors.toSet());
            problems.stream()
                    .filter(one -> !logged.contains(one))
                    .sorted(Comparator.comparing(Finding::kind))
                    .limit(MAX_LOGGED_PER_ROUND)
                    .forEach(one -> log(
                            "bridge " + one.kind().label() + ": subject=" + one.subject() + " detail=" + one.detail()));
            if (hasError(logged) && !hasError(problems)) {
                log("bridge recovered: task=" + task.name());
            }
            logged = problems;
            return new Result(round, served);
        }

        private static boolean hasError(Set<Finding> findings) {
            return findings.stream().anyMatch(one -> one.kind() == Kind.ERROR);
        }
    }
}
