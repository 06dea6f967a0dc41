package io.fairlead.server.adapter.springconfig;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.server.limits.LimitExceededException;
import io.fairlead.server.limits.MemoryBudget;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Settings between their two forms, however many there are, and however deep. */
class PropertyFlattenerTest {
    private final ExpansionMeter meter = new ExpansionMeter(new MemoryBudget(1L << 30, System::nanoTime));

    @Test
    void what_is_in_brackets_is_one_name() {
        Map<String, Object> nested = PropertyFlattener.unflatten(
                Map.of("servers[0].host", "a", "labels[a.b].c", "d", "x[0][1]", "e", "open[f.g", "h", "[", "i"), meter);

        assertThat(nested)
                .containsEntry("servers", List.of(Map.of("host", "a")))
                .containsEntry("labels", Map.of("a.b", Map.of("c", "d")))
                .containsEntry("open", Map.of("[f", Map.of("g", "h")))
                .containsEntry("[", "i");
    }

    @Test
    void a_name_with_any_number_of_parts_can_be_nested() {
        assertThat(PropertyFlattener.unflatten(Map.of("a.".repeat(100_000), 1), meter))
                .containsOnlyKeys("a");
    }

    @Test
    void what_is_within_itself_is_refused() {
        List<Object> itself = new ArrayList<>();
        itself.add(itself);

        assertThatThrownBy(() -> PropertyFlattener.flatten(Map.of("a", itself), meter))
                .isInstanceOf(LimitExceededException.class)
                .hasMessageContaining("config_nesting");
    }

    /** As a few lines of YAML with anchors make it. */
    @Test
    void what_stands_for_more_than_memory_holds_is_refused() {
        Object all = "x";
        for (int i = 0; i < 20; i++) {
            all = List.of(all, all, all);
        }
        Map<String, Object> settings = Map.of("a", all);

        assertThatThrownBy(() -> PropertyFlattener.flatten(settings, meter)).isInstanceOf(LimitExceededException.class);
    }
}
