package io.fairlead.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class MediansTest {
    private static Outcome outcomeWithThroughput(String product, int round, double ops, boolean throttled) {
        return new Outcome(product, "put-100", round, Map.of(Outcome.OPS, ops), throttled);
    }

    @Test
    void median_excludes_rounds_on_throttled_disk() {
        Medians medians = new Medians(List.of(
                outcomeWithThroughput("a", 1, 100, false),
                outcomeWithThroughput("a", 2, 5, true),
                outcomeWithThroughput("a", 3, 300, false)));

        assertThat(medians.median("a", "put-100", Outcome.OPS)).isEqualTo(200);
        assertThat(medians.countUsableRounds("a", "put-100")).isEqualTo(2);
        assertThat(medians.wasDiskThrottledInAllRounds("a", "put-100")).isFalse();
    }

    @Test
    void median_uses_throttled_rounds_if_there_are_no_others() {
        Medians medians =
                new Medians(List.of(outcomeWithThroughput("a", 1, 5, true), outcomeWithThroughput("a", 2, 7, true)));

        assertThat(medians.median("a", "put-100", Outcome.OPS)).isEqualTo(6);
        assertThat(medians.wasDiskThrottledInAllRounds("a", "put-100")).isTrue();
    }

    @Test
    void median_of_unmeasured_metric_is_nan() {
        Medians medians = new Medians(List.of(outcomeWithThroughput("a", 1, 5, false)));

        assertThat(medians.median("b", "put-100", Outcome.OPS)).isNaN();
        assertThat(medians.median("a", "put-100", Outcome.CPU)).isNaN();
    }

    @Test
    void table_shows_ratio_between_products() {
        Medians medians = new Medians(List.of(
                outcomeWithThroughput("fairlead", 1, 300, false), outcomeWithThroughput("etcd", 1, 100, false)));

        List<List<String>> rows =
                new ComparisonTable(medians, "fairlead", List.of("fairlead", "etcd")).buildRows(List.of("put-100"));

        assertThat(rows).hasSize(4);
        assertThat(rows.get(3)).startsWith("", "x etcd", "3.00");
    }

    @Test
    void unknown_case_is_rejected_with_list_of_valid_cases() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> BenchmarkCase.of("put-7"))
                .withMessageContaining("put-100");
    }
}
