package io.fairlead.raft.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.runtime.RetentionPolicy.LogExtent;
import org.junit.jupiter.api.Test;

/** Tests how the entry limit, the byte limit, the durable index and lagging followers restrict log compaction. */
class RetentionPolicyTest {
    private final RetentionPolicy retention = new RetentionPolicy(1000, 1 << 20);
    private final LogExtent small = new LogExtent(1, 100_000, 100_000 * 100);
    private final LogExtent large = new LogExtent(1, 100_000, 100_000L * 4096);

    @Test
    void configured_number_of_entries_is_retained() {
        assertThat(retention.desiredCompactionIndex(small, 100_000)).isEqualTo(99_000);
    }

    @Test
    void byte_limit_reduces_the_number_of_retained_entries() {
        assertThat(retention.desiredCompactionIndex(large, 100_000)).isEqualTo(100_000 - 256);
    }

    @Test
    void compaction_never_passes_the_durable_index() {
        assertThat(retention.desiredCompactionIndex(small, 5_000)).isEqualTo(5_000);
        assertThat(retention.allowedCompactionIndex(small, 5_000, 99_000)).isEqualTo(5_000);
    }

    @Test
    void entries_for_a_lagging_follower_are_retained_up_to_the_byte_budget() {
        assertThat(retention.allowedCompactionIndex(large, 99_744, 98_000)).isEqualTo(98_000);
        assertThat(retention.allowedCompactionIndex(large, 99_744, 50_000)).isEqualTo(100_000 - 16 * 256);
    }

    @Test
    void empty_log_has_nothing_to_compact() {
        LogExtent empty = new LogExtent(1, 0, 128);
        assertThat(retention.desiredCompactionIndex(empty, 0)).isNotPositive();
        assertThat(retention.allowedCompactionIndex(empty, retention.desiredCompactionIndex(empty, 0), 0))
                .isNotPositive();
    }
}
