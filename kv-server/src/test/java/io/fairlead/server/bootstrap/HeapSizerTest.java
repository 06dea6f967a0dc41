package io.fairlead.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class HeapSizerTest {
    private static final long MIB = 1 << 20;
    private static final long RESERVE_MIB = 2048 / 20;

    private final HeapSizer sizer = new HeapSizer(2048 * MIB);
    private long cycleMillis;
    private long uptimeMillis;

    /**
     * Simulates garbage collection cycles of 200 ms, each when the heap reaches its limit. Returns the final limit in
     * MiB, excluding the reserve.
     */
    private long simulateHeapLimit(long usedMib, long allocatedMibPerSecond) {
        long limit = 2 * usedMib;
        for (int cycle = 0; cycle < 6; cycle++) {
            cycleMillis += 200;
            uptimeMillis += 1000 * (limit - usedMib) / allocatedMibPerSecond;
            limit = sizer.limitAfterCycle(usedMib * MIB, cycleMillis, uptimeMillis) / MIB - RESERVE_MIB;
        }
        return limit;
    }

    @Test
    void heap_limit_grows_and_shrinks_with_the_allocation_rate() {
        assertThat(simulateHeapLimit(40, 2)).isEqualTo(104);
        assertThat(simulateHeapLimit(40, 100)).isBetween(500L, 580L);
        assertThat(simulateHeapLimit(40, 1000)).isEqualTo(2048 - RESERVE_MIB);
        assertThat(simulateHeapLimit(40, 2)).isEqualTo(104);
    }

    @Test
    void large_idle_heap_keeps_50_percent_headroom() {
        assertThat(simulateHeapLimit(600, 1)).isEqualTo(900);
    }
}
