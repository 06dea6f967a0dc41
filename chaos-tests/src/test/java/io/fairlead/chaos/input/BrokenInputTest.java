package io.fairlead.chaos.input;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that decoders accept or reject any input within time and memory limits. {@code -Dseed=N} repeats one input. */
@Tag("extended")
class BrokenInputTest {
    private static final int INPUTS = Integer.getInteger("inputs", 100);

    static List<Decoder> decoders() {
        return Decoders.ALL;
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("decoders")
    void mutated_input_is_decoded_or_rejected_cleanly(Decoder decoder) {
        Long only = Long.getLong("seed");
        for (long seed = only == null ? 0 : only; seed < (only == null ? INPUTS : only + 1); seed++) {
            byte[] input = new InputMutator(decoder.samples(), new Random(seed)).nextMutatedInput();
            try {
                DecoderChecker.assertDecoderHandlesInput(decoder, input);
            } catch (AssertionError e) {
                throw new AssertionError("seed " + seed + ": " + e.getMessage(), e.getCause());
            }
        }
    }

    /** The samples must be valid. Otherwise their mutations would all be rejected early, and would test little. */
    @ParameterizedTest(name = "{0}")
    @MethodSource("decoders")
    void unmodified_samples_are_decoded_successfully(Decoder decoder) throws Exception {
        for (byte[] sample : decoder.samples()) {
            byte[] written = decoder.decodeFunction().decode(sample.clone());

            if (written != null) {
                assertThat(decoder.decodeFunction().decode(written.clone())).isEqualTo(written);
            }
        }
    }
}
