package io.fairlead.bench.load;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.data.Percentage.withPercentage;

import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class WorkloadTest {
    @Test
    void operations_are_picked_according_to_weights() {
        Mix mix = Mix.parse("put=1,get=3");
        SplittableRandom random = new SplittableRandom(1);
        int puts = 0;

        for (int i = 0; i < 40_000; i++) {
            puts += mix.pickOperation(random) == Operation.PUT ? 1 : 0;
        }

        assertThat(puts).isCloseTo(10_000, withPercentage(5));
        assertThat(mix).hasToString("put=1,get=3");
        assertThat(mix.contains(Operation.TXN)).isFalse();
    }

    @Test
    void invalid_operation_mix_is_rejected() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Mix.parse("put"))
                .withMessageContaining("operation=weight");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Mix.parse("put=x"))
                .withMessageContaining("'x'");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Mix.parse("put=0"))
                .withMessageContaining("above 0");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Mix.parse("pot=1"))
                .withMessageContaining("'pot'");
    }

    @Test
    void drivers_share_sequential_keys_without_overlap() {
        Workload workload = new Workload(Mix.ofSingleOperation(Operation.PUT), 8, 1, 5, true, 1);
        Workload.Source first = workload.createRequestGenerator(0, 2);
        Workload.Source second = workload.createRequestGenerator(1, 2);

        assertThat(new long[] {first.nextKey(), first.nextKey(), first.nextKey()})
                .containsExactly(0, 2, 4);
        assertThat(new long[] {second.nextKey(), second.nextKey(), second.nextKey()})
                .containsExactly(1, 3, 0);
    }

    @Test
    void key_size_too_small_for_key_space_is_rejected() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new Workload(Mix.ofSingleOperation(Operation.PUT), 4, 1, 10_000, true, 1))
                .withMessage("key-size is 4, 10000 keys need at least 5");
    }

    @Test
    void key_range_can_start_at_non_zero_key() {
        Workload workload = new Workload(Mix.ofSingleOperation(Operation.PUT), 8, 1, 5, true, 1).withKeyRange(100, 2);
        Workload.Source source = workload.createRequestGenerator(0, 1);

        assertThat(new long[] {source.nextKey(), source.nextKey(), source.nextKey()})
                .containsExactly(100, 101, 100);
        assertThatIllegalArgumentException().isThrownBy(() -> workload.withKeyRange(9_999_999, 2));
    }

    @Test
    void neighbouring_keys_may_share_a_lease() {
        byte[] hole = {
            (byte) 0x90, (byte) 0xe4, (byte) 0xd0, (byte) 0xb2, (byte) 0x87, (byte) 0xd3, (byte) 0xae, (byte) 0xee, 0x7e
        };
        byte[] encoded = new byte[12];
        System.arraycopy(hole, 0, encoded, 2, hole.length);
        encoded[11] = 9;
        RequestTemplate own = new RequestTemplate(encoded, 4, 0, 1);
        RequestTemplate shared = new RequestTemplate(encoded, 4, 0, 10);

        assertThat(own.fillPlaceholders(21).clone()).isNotEqualTo(own.fillPlaceholders(22));
        assertThat(shared.fillPlaceholders(21).clone())
                .isEqualTo(shared.fillPlaceholders(29))
                .isNotEqualTo(shared.fillPlaceholders(30));
        assertThat(shared.fillPlaceholders(29))
                .isEqualTo(own.fillPlaceholders(20))
                .startsWith(0, 0)
                .endsWith(9);
    }

    @Test
    void value_starts_with_send_timestamp() {
        byte[] encoded = new byte[12];
        System.arraycopy(RequestTemplate.valuePlaceholder(10), 0, encoded, 1, 10);

        byte[] filled = new RequestTemplate(encoded, 4, 10).fillPlaceholders(1, 0x0102030405060708L);

        assertThat(filled).startsWith(0, 1, 2, 3, 4, 5, 6, 7, 8);
    }

    @Test
    void template_fills_all_key_and_value_placeholders() {
        byte[] encoded = new byte[2 + 4 + 1 + 3 + 4];
        System.arraycopy(RequestTemplate.keyPlaceholder(4), 0, encoded, 2, 4);
        System.arraycopy(RequestTemplate.valuePlaceholder(3), 0, encoded, 7, 3);
        System.arraycopy(RequestTemplate.keyPlaceholder(4), 0, encoded, 10, 4);
        RequestTemplate template = new RequestTemplate(encoded, 4, 3);

        byte[] first = template.fillPlaceholders(42).clone();
        byte[] second = template.fillPlaceholders(7).clone();

        assertThat(new String(first, 2, 4, US_ASCII)).isEqualTo("k042");
        assertThat(new String(first, 10, 4, US_ASCII)).isEqualTo("k042");
        assertThat(new String(second, 2, 4, US_ASCII)).isEqualTo("k007");
        assertThat(new String(second, 7, 3, US_ASCII))
                .isNotEqualTo(new String(first, 7, 3, US_ASCII))
                .matches("[0-9A-Za-z_-]{3}");
    }
}
