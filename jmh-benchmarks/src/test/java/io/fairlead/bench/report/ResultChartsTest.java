package io.fairlead.bench.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ResultChartsTest {
    @Test
    void comparison_chart_shows_median_bar_per_product() {
        String svg = draw(Map.of(
                "kind",
                "compare",
                "runs",
                List.of(
                        resultRow("fairlead", 70.0),
                        resultRow("fairlead", 71.5),
                        resultRow("fairlead", 90.0),
                        resultRow("etcd", 150.0))));

        assertThat(svg).contains("put-100", "fairlead", "71.5", "etcd", "150").doesNotContain(">90<");
    }

    @Test
    void embedded_results_are_grouped_by_variant_size_and_depth() {
        String svg = draw(Map.of(
                "kind",
                "embedded",
                "runs",
                List.of(Map.of(
                        "library",
                        "aeron",
                        "variant",
                        "DURABLE",
                        "command_bytes",
                        16,
                        "depth",
                        64,
                        "cpu_us_per_commit",
                        27.0))));

        assertThat(svg).contains("DURABLE / 16 / 64", "aeron", ">27");
    }

    @Test
    void failover_results_are_drawn_as_line_chart() {
        assertThat(draw(Map.of("kind", "failover", "product", "fairlead", "gaps_ms", List.of(250.0, 190.0, 310.0))))
                .contains("polyline", "fairlead");
    }

    @Test
    void unknown_result_kind_is_rejected() {
        assertThatThrownBy(() -> draw(Map.of("kind", "cake"))).hasMessageContaining("cake");
    }

    private static String draw(Map<String, ?> results) {
        return ResultCharts.drawSvgChart(new ObjectMapper().valueToTree(results));
    }

    private static Map<String, Object> resultRow(String product, double cpu) {
        return Map.of("product", product, "case", "put-100", "server_cpu_us_per_op", cpu);
    }
}
