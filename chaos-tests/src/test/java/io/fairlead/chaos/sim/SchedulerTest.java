package io.fairlead.chaos.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.spi.Worker;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SchedulerTest {
    private final List<Integer> executed = new ArrayList<>();

    @Test
    void events_run_in_time_order() {
        Scheduler scheduler = new Scheduler(1);
        Randomness random = Randomness.of(1, "test");
        List<Integer> times = new ArrayList<>();
        for (int i = 0; i < 2_000; i++) {
            times.add(i);
        }
        random.shuffle(times);
        times.forEach(time -> scheduler.scheduleAt(time, 0, () -> executed.add(time)));

        scheduler.runUntil(5_000);

        assertThat(executed).isSorted().hasSize(2_000);
        assertThat(scheduler.now()).isEqualTo(5_000);
    }

    @Test
    void seed_determines_the_order_of_simultaneous_events() {
        List<List<Integer>> orders = new ArrayList<>();
        for (int seed = 0; seed < 20; seed++) {
            executed.clear();
            Scheduler scheduler = new Scheduler(seed);
            for (int i = 0; i < 5; i++) {
                int event = i;
                scheduler.scheduleAt(7, 0, () -> executed.add(event));
            }
            scheduler.runUntil(7);
            orders.add(List.copyOf(executed));
        }

        assertThat(orders.stream().distinct().count()).isGreaterThan(10);
    }

    @Test
    void cancelled_event_does_not_run() {
        Scheduler scheduler = new Scheduler(1);
        Worker.Timer timer = scheduler.scheduleAt(7, 0, () -> executed.add(1));
        timer.cancel();

        scheduler.runUntil(10);

        assertThat(executed).isEmpty();
        assertThat(scheduler.executedEvents()).isZero();
    }

    @Test
    void hash_is_equal_for_identical_runs_and_differs_otherwise() {
        Scheduler first = new Scheduler(1);
        Scheduler other = new Scheduler(1);
        Scheduler different = new Scheduler(1);
        first.scheduleAt(1, 5, () -> {});
        other.scheduleAt(1, 5, () -> {});
        different.scheduleAt(2, 5, () -> {});

        first.runUntil(10);
        other.runUntil(10);
        different.runUntil(10);

        assertThat(first.eventHistoryHash())
                .isEqualTo(other.eventHistoryHash())
                .isNotEqualTo(different.eventHistoryHash());
    }
}
