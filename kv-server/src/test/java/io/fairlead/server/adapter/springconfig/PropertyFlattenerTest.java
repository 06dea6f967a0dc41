package io.fairlead.server.adapter.springconfig;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.server.limits.LimitExceededException;
import io.fairlead.server.limits.MemoryBudget;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests conversion between nested configuration and flat properties, including very large and deep input. */
class PropertyFlattenerTest {
    private final ExpansionMeter meter = new ExpansionMeter(new MemoryBudget(1L << 30, System::nanoTime));

    @Test
    void only_a_number_in_brackets_starts_a_list() {
        var nested = PropertyNester.nest(
                Map.of("servers[0].host", "a", "labels[a.b].c", "d", "x[0][1]", "e", "open[f.g", "h", "[", "i"), meter);

        assertThat(nested)
                .containsEntry("servers", List.of(Map.of("host", "a")))
                .containsEntry("x", List.of(Arrays.asList(null, "e")))
                .containsEntry("labels[a", Map.of("b]", Map.of("c", "d")))
                .containsEntry("open[f", Map.of("g", "h"))
                .containsEntry("[", "i");
    }

    @Test
    void property_with_both_a_value_and_children_keeps_both() {
        Map<String, Object> flat = new LinkedHashMap<>();
        List.of("level.org.a.b", "level.org", "level.org.c.d", "ids[20260131]").forEach(name -> flat.put(name, 1));

        assertThat(PropertyNester.nest(flat, meter))
                .hasToString("{level={org=1, org.a={b=1}, org.c={d=1}}, ids[20260131]=1}");
    }

    @Test
    void json_that_exceeds_the_memory_budget_reports_the_limit() {
        MemoryBudget small = new MemoryBudget(1 << 20, System::nanoTime);

        assertThatThrownBy(() -> ConfigFileRenderer.toJson(Map.of("a", "x".repeat(4 << 20)), small))
                .isInstanceOf(LimitExceededException.class);
    }

    @Test
    void name_with_any_number_of_parts_can_be_nested() {
        assertThat(PropertyNester.nest(Map.of("a.".repeat(100_000), 1), meter)).containsOnlyKeys("a");
    }

    @Test
    void cyclic_structure_is_rejected() {
        List<Object> cyclic = new ArrayList<>();
        cyclic.add(cyclic);

        assertThatThrownBy(() -> PropertyFlattener.flatten(Map.of("a", cyclic), meter))
                .isInstanceOf(LimitExceededException.class)
                .hasMessageContaining("config_nesting");
    }

    /** A few lines of YAML with aliases can produce such an exponentially large structure. */
    @Test
    void exponentially_expanding_structure_is_rejected() {
        Object all = "x";
        for (int i = 0; i < 20; i++) {
            all = List.of(all, all, all);
        }
        Map<String, Object> settings = Map.of("a", all);

        assertThatThrownBy(() -> PropertyFlattener.flatten(settings, meter)).isInstanceOf(LimitExceededException.class);
    }
}
