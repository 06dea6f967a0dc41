package io.fairlead.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class HeapSizerTest {

    private final HeapSizer sizer = new HeapSizer(60);

    @Test
    void heap_does_not_grow_for_garbage_that_each_cycle_reclaims() {
        for (int collections = 0; collections < 1000; collections++) {
            assertThat(sizer.shouldGrow(35 + collections % 30, 100, collections))
                    .isFalse();
        }
    }

    @Test
    void heap_grows_until_the_live_data_is_below_the_threshold() {
        assertThat(sizer.shouldGrow(50, 100, 100)).isFalse();
        assertThat(sizer.shouldGrow(70, 100, 105)).isFalse();
        assertThat(sizer.shouldGrow(70, 100, 120)).isTrue();
        assertThat(sizer.shouldGrow(70, 140, 121)).isFalse();
    }

    @Test
    void heap_grows_if_each_cycle_ends_only_just_below_the_threshold() {
        assertThat(IntStream.range(0, 40).anyMatch(count -> sizer.shouldGrow(59 + count % 4, 100, count)))
                .isTrue();
    }
}
