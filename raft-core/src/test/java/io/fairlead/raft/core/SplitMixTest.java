package io.fairlead.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests that the random sequence is stable, so that a failing seed can be reproduced on any machine. */
class SplitMixTest {
    @Test
    void a_seed_gives_the_numbers_that_splitmix64_is_defined_by() {
        SplitMix random = new SplitMix(1_234_567);
        assertThat(LongStream.generate(random::next).limit(4).mapToObj(Long::toUnsignedString))
                .containsExactly(
                        "6457827717110365317", "3203168211198807973", "9817491932198370423", "4593380528125082431");
    }

    @Test
    void its_state_is_all_that_the_next_numbers_depend_on() {
        SplitMix random = new SplitMix(5);
        random.next();
        SplitMix same = new SplitMix(random.state());
        assertThat(same.next()).isEqualTo(random.next());
    }

    @Test
    void every_number_below_a_bound_is_drawn_and_no_other() {
        SplitMix random = new SplitMix(9);
        assertThat(LongStream.generate(() -> random.below(5))
                        .limit(200)
                        .distinct()
                        .sorted())
                .containsExactly(0L, 1L, 2L, 3L, 4L);
    }

    @Test
    void no_id_is_zero() {
        long seedOfZero = -0x9E3779B97F4A7C15L;
        assertThat(new SplitMix(seedOfZero).next()).isZero();
        assertThat(new SplitMix(seedOfZero).nextId()).isNotZero();
    }
}
