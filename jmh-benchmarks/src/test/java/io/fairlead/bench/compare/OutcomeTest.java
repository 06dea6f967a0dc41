package io.fairlead.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class OutcomeTest {
    @Test
    void an_event_costs_what_the_puts_cost_more_than_without_watchers() {
        Outcome unwatched = new Outcome("etcd", "put-one-key", 1, Map.of(Outcome.CPU, 500.0), false);
        Outcome watched = new Outcome(
                "etcd",
                "watch-100",
                1,
                Map.of(Outcome.OPS, 400.0, Outcome.CPU, 1600.0, "events_per_op", 100.0, "delivery_p99_us", 900.0),
                false);

        Outcome event = watched.perEvent(unwatched);

        assertThat(event.value(Outcome.CPU)).isEqualTo(11);
        assertThat(event.value(Outcome.OPS)).isEqualTo(40_000);
        assertThat(event.value(Outcome.P99)).isEqualTo(900);
        assertThat(event.value("put_" + Outcome.CPU)).isEqualTo(1600);
    }

    @Test
    void a_turn_in_which_the_machine_changed_its_speed_does_not_count() {
        Turns turns = new Turns();
        turns.add(costing(1000), costing(1900));
        turns.add(costing(1600), costing(1200));
        turns.add(costing(1500), costing(1700));

        assertThat(turns.perEvent().value(Outcome.CPU)).isEqualTo(2);
        assertThat(turns.perRequest().value(Outcome.CPU)).isEqualTo(1700);
        assertThat(turns.perRequest().value(Turns.UNWATCHED_CPU)).isEqualTo(1500);
    }

    @Test
    void turns_together_leave_out_neither_a_dear_one_nor_its_errors() {
        Outcome all = Outcome.together(List.of(turn(400, 10, 1, 0), turn(400, 10, 2, 1), turn(200, 60, 9, 2)));

        assertThat(all.value(Outcome.CPU)).isEqualTo(20);
        assertThat(all.value(Outcome.OPS)).isEqualTo(1000 / 3.0);
        assertThat(all.value(Outcome.P50)).isEqualTo(2);
        assertThat(all.value("errors")).isEqualTo(3);
    }

    private static Outcome turn(double ops, double cpu, double p50, double errors) {
        Map<String, Double> values = Map.of(Outcome.OPS, ops, Outcome.CPU, cpu, Outcome.P50, p50, "errors", errors);
        return new Outcome("etcd", "put-100", 1, values, false);
    }

    private static Outcome costing(double cpu) {
        return new Outcome("etcd", "watch-100", 1, Map.of(Outcome.CPU, cpu, "events_per_op", 100.0), false);
    }
}
