package io.fairlead.server.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.server.limits.MemoryBudget.Use;
import org.junit.jupiter.api.Test;

class MemoryBudgetTest {
    private static final int MIB = 1 << 20;

    private final MemoryBudget budget = new MemoryBudget(32 * MIB, () -> 0);

    @Test
    void large_subscribers_leave_memory_for_small_ones() {
        assertThat(budget.open(Use.SUBSCRIPTIONS).tryReserve(9 * MIB)).isFalse();
        budget.open(Use.SUBSCRIPTIONS).reserve(8 * MIB);
        budget.open(Use.SUBSCRIPTIONS).reserve(4 * MIB);

        assertThatThrownBy(() -> budget.open(Use.SUBSCRIPTIONS).reserve(MIB))
                .hasMessageContaining("subscription_memory_bytes");
        assertThat(budget.open(Use.SUBSCRIPTIONS).tryReserve(1000)).isTrue();
    }

    @Test
    void cache_evicts_its_oldest_entry_and_frees_memory_for_responses() {
        BudgetedCache<String, String> cache = new BudgetedCache<>(budget);
        cache.put("old", "a", 10 * MIB);
        cache.put("new", "b", 10 * MIB);
        assertThat(cache.get("old")).isNull();
        assertThat(cache.get("new")).isEqualTo("b");

        budget.open(Use.RESPONSES).reserve(30 * MIB);

        assertThat(cache.get("new")).isNull();
        assertThat(budget.bytes(Use.CACHES)).isZero();
    }
}
