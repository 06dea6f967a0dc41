package io.fairlead.chaos.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.spi.Worker;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SimWorkersTest {
    private final Scheduler scheduler = new Scheduler(1);
    private final SimTasks tasks = new SimTasks(scheduler);
    private final SimClock clock = new SimClock(tasks, 1_000, 2.0);
    private final List<Throwable> uncaught = new ArrayList<>();
    private final SimWorkers workers =
            new SimWorkers(1, scheduler, tasks, clock, Randomness.of(1, "workers"), uncaught::add);
    private final List<String> executed = new ArrayList<>();

    @Test
    void tasks_run_sequentially_and_consume_virtual_time() {
        Worker worker = workers.start("loop");
        List<Long> times = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            worker.execute(() -> {
                assertThat(worker.isCurrent()).isTrue();
                tasks.consumeTime(1_000_000);
                times.add(scheduler.now());
            });
        }

        scheduler.runUntil(1_000_000_000);

        assertThat(times).hasSize(3);
        assertThat(times.get(1) - times.get(0)).isGreaterThan(1_000_000);
        assertThat(worker.isCurrent()).isFalse();
    }

    @Test
    void task_is_delayed_by_the_io_wait_of_its_worker() {
        List<Long> times = new ArrayList<>();
        workers.setIoWait(name -> name.equals("log") ? 5_000_000 : 0);
        workers.start("log").execute(() -> times.add(scheduler.now()));
        workers.start("loop").execute(() -> times.add(scheduler.now()));

        scheduler.runUntil(10_000_000);

        assertThat(times.get(0)).isLessThan(50_000);
        assertThat(times.get(1)).isBetween(5_000_000L, 5_050_000L);
    }

    @Test
    void timer_uses_the_local_clock_of_the_member() {
        List<Long> times = new ArrayList<>();
        workers.start("loop").schedule(1_000_000, () -> times.add(scheduler.now()));

        scheduler.runUntil(10_000_000);

        assertThat(times.get(0)).isBetween(500_000L, 530_000L);
        assertThat(clock.nanoTime()).isEqualTo(1_000 + 2 * 10_000_000);
    }

    @Test
    void killed_member_runs_no_tasks_or_timers() {
        Worker worker = workers.start("loop");
        worker.execute(() -> executed.add("task"));
        worker.schedule(1_000, () -> executed.add("timer"));

        workers.kill();
        worker.execute(() -> executed.add("late task"));
        scheduler.runUntil(1_000_000);

        assertThat(executed).isEmpty();
    }

    @Test
    void paused_member_runs_its_tasks_after_the_pause() {
        Worker worker = workers.start("loop");
        List<Long> times = new ArrayList<>();
        worker.execute(() -> times.add(scheduler.now()));
        workers.pauseUntil(5_000_000);

        scheduler.runUntil(10_000_000);

        assertThat(times.get(0)).isBetween(5_000_000L, 5_100_000L);
    }

    @Test
    void task_exception_is_reported_and_the_next_task_runs() {
        Worker worker = workers.start("loop");
        worker.execute(() -> {
            throw new IllegalStateException("on purpose");
        });
        worker.execute(() -> executed.add("next"));

        scheduler.runUntil(1_000_000);

        assertThat(uncaught).hasSize(1);
        assertThat(executed).containsExactly("next");
    }
}
