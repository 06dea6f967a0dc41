package io.fairlead.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class HeapSizerTest {

    private final HeapSizer sizer = new HeapSizer(60);

    private boolean shouldGrow(long oldMebibytes, long heapMebibytes, long collections) {
        return sizer.shouldGrow(oldMebibytes << 20, heapMebibytes << 20, collections);
    }

    @Test
    void small_heap_grows_with_its_first_cycle() {
        assertThat(shouldGrow(39, 64, 1)).isTrue();
        assertThat(shouldGrow(39, 110, 2)).isFalse();
    }

    @Test
    void heap_does_not_grow_for_garbage_that_each_cycle_reclaims() {
        for (int collections = 0; collections < 1000; collections++) {
            assertThat(shouldGrow(35 + collections % 30, 100, collections)).isFalse();
        }
    }

    @Test
    void heap_grows_until_the_live_data_is_below_the_threshold() {
        assertThat(shouldGrow(50, 100, 100)).isFalse();
        assertThat(shouldGrow(70, 100, 105)).isFalse();
        assertThat(shouldGrow(70, 100, 120)).isTrue();
        assertThat(shouldGrow(70, 140, 121)).isFalse();
    }

    @Test
    void heap_grows_if_each_cycle_ends_only_just_below_the_threshold() {
        assertThat(IntStream.range(0, 40).anyMatch(count -> shouldGrow(59 + count % 4, 100, count)))
                .isTrue();
    }
}
