package io.fairlead.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests that the random sequence is stable, so that a failing seed can be reproduced on any machine. */
class SplitMixTest {
    @Test
    void generator_matches_the_splitmix64_reference_values() {
        SplitMix random = new SplitMix(1_234_567);
        assertThat(LongStream.generate(random::next).limit(4).mapToObj(Long::toUnsignedString))
                .containsExactly(
                        "6457827717110365317", "3203168211198807973", "9817491932198370423", "4593380528125082431");
    }

    @Test
    void generator_restored_from_its_state_continues_the_same_sequence() {
        SplitMix random = new SplitMix(5);
        random.next();
        SplitMix same = new SplitMix(random.state());
        assertThat(same.next()).isEqualTo(random.next());
    }

    @Test
    void bounded_random_values_cover_exactly_the_range() {
        SplitMix random = new SplitMix(9);
        assertThat(LongStream.generate(() -> random.nextBelow(5))
                        .limit(200)
                        .distinct()
                        .sorted())
                .containsExactly(0L, 1L, 2L, 3L, 4L);
    }

    @Test
    void generated_id_is_never_zero() {
        long seedOfZero = -0x9E3779B97F4A7C15L;
        assertThat(new SplitMix(seedOfZero).next()).isZero();
        assertThat(new SplitMix(seedOfZero).nextId()).isNotZero();
    }
}
