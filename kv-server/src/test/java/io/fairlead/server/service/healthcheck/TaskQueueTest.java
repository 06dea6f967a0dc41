package io.fairlead.server.service.healthcheck;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.spi.Worker;
import io.fairlead.server.service.registry.ServiceKey;
import io.netty.util.Timer;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the queue in simulated time. */
class TaskQueueTest {
    private static final long SECOND = 1_000_000_000;

    private final TreeMap<Long, List<Runnable>> scheduledTasks = new TreeMap<>();
    private final TaskStatistics statistics = new TaskStatistics(() -> {});
    private long now;
    private int maxRunning;

    private final Worker worker = new Worker() {
        @Override
        public void execute(Runnable task) {
            schedule(0, task);
        }

        @Override
        public Timer schedule(long delayNanos, Runnable task) {
            List<Runnable> tasks = scheduledTasks.computeIfAbsent(now + delayNanos, any -> new ArrayList<>());
            tasks.add(task);
            return () -> tasks.remove(task);
        }

        @Override
        public boolean isCurrent() {
            return true;
        }

        @Override
        public void close() {}
    };
    private final TaskQueue queue = new TaskQueue(worker, () -> now, () -> 256, statistics);

    /** A simulated health probe that runs every 10 seconds. */
    private final class Probe extends TaskQueue.Job {
        private final ServiceKey service;
        private final long durationNanos;
        private final List<Long> starts = new ArrayList<>();

        Probe(String service, long durationNanos, long firstNanos) {
            this.service = ServiceKey.of(service);
            this.durationNanos = durationNanos;
            queue.add(this, firstNanos);
        }

        @Override
        TaskQueue.Group group() {
            return new TaskQueue.Group(service, !starts.isEmpty() && durationNanos > SECOND);
        }

        @Override
        CompletionStage<Long> run() {
            starts.add(now);
            maxRunning = Math.max(maxRunning, statistics.running());
            CompletableFuture<Long> done = new CompletableFuture<>();
            worker.schedule(durationNanos, () -> done.complete(10 * SECOND - durationNanos));
            return done;
        }
    }

    private void runUntil(long nanos) {
        while (!scheduledTasks.isEmpty() && scheduledTasks.firstKey() <= nanos) {
            now = scheduledTasks.firstKey();
            List.copyOf(scheduledTasks.pollFirstEntry().getValue()).forEach(Runnable::run);
        }
        now = nanos;
    }

    @Test
    void twenty_thousand_probes_at_ten_seconds_are_all_on_time() {
        List<Probe> probes = IntStream.range(0, 20_000)
                .mapToObj(i -> new Probe("web", SECOND / 50, i * SECOND / 2_000))
                .toList();

        runUntil(21 * SECOND);

        assertThat(probes.stream().filter(probe -> probe.starts.size() < 2).count())
                .isZero();
        assertThat(statistics.late()).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 20, 500})
    void slow_services_do_not_delay_other_probes_or_exceed_the_concurrency_limit(int services) {
        List<Probe> slow = IntStream.range(0, 1_000)
                .mapToObj(i -> new Probe("slow" + i % services, 9 * SECOND, 0))
                .toList();
        runUntil(100 * SECOND);

        Probe fast = new Probe("fast", SECOND / 100, 0);
        runUntil(101 * SECOND);

        assertThat(fast.starts).singleElement().matches(start -> start < 100 * SECOND + SECOND / 20);
        assertThat(slow).allMatch(probe -> !probe.starts.isEmpty());
        assertThat(maxRunning).isLessThanOrEqualTo(256);
    }

    @Test
    void cancelled_job_does_not_run_again() {
        List<Probe> probes = IntStream.range(0, 200)
                .mapToObj(i -> new Probe("web", 2 * SECOND, 0))
                .toList();
        runUntil(SECOND);

        probes.forEach(queue::cancel);
        runUntil(60 * SECOND);

        assertThat(probes.stream().mapToInt(probe -> probe.starts.size()).sum()).isEqualTo(128);
        assertThat(List.of(statistics.jobs(), statistics.waiting(), statistics.running()))
                .containsOnly(0);
    }
}
