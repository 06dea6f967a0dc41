package io.fairlead.raft.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ProposalBatcherTest {
    private final ProposalBatcher batcher = new ProposalBatcher();
    private final List<Object> released = new ArrayList<>();

    @Test
    void single_proposal_is_released_immediately() {
        batcher.add("one", 1);
        batcher.releaseIfReady(0, released::add);

        assertThat(released).containsExactly("one");
        assertThat(batcher.size()).isZero();
    }

    @Test
    void batch_is_released_when_it_has_as_many_proposals_as_are_in_flight() {
        batcher.add("one", 1);
        batcher.releaseIfReady(3, released::add);
        assertThat(released).isEmpty();

        batcher.add("two and three", 2);
        assertThat(batcher.size()).isEqualTo(3);
        batcher.releaseIfReady(3, released::add);

        assertThat(released).containsExactly("one", "two and three");
    }

    @Test
    void batch_is_released_when_proposals_in_flight_complete() {
        batcher.add("one", 1);
        batcher.releaseIfReady(2, released::add);
        batcher.releaseIfReady(1, released::add);

        assertThat(released).containsExactly("one");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 10, 10_000})
    void remaining_capacity_is_the_number_of_proposals_that_do_not_release_the_batch(int inFlight) {
        for (int capacity = batcher.remainingCapacity(inFlight); capacity > 0; capacity--) {
            batcher.add("waits", 1);
            batcher.releaseIfReady(inFlight, released::add);
        }
        assertThat(released).isEmpty();

        batcher.add("last", 1);
        batcher.releaseIfReady(inFlight, released::add);
        assertThat(released).endsWith("last");
    }

    @Test
    void full_batch_is_released_regardless_of_the_proposals_in_flight() {
        for (int i = 0; i < ProposalBatcher.TARGET_BATCH_SIZE; i++) {
            batcher.releaseIfReady(10_000, released::add);
            batcher.add(i, 1);
        }
        batcher.releaseIfReady(10_000, released::add);

        assertThat(released).hasSize(ProposalBatcher.TARGET_BATCH_SIZE);
    }

    @Test
    void proposal_added_during_a_release_goes_into_the_next_batch() {
        batcher.add("one", 1);
        batcher.releaseIfReady(0, input -> {
            released.add(input);
            batcher.add("two", 1);
        });
        assertThat(released).containsExactly("one");

        batcher.releaseIfReady(0, released::add);
        assertThat(released).containsExactly("one", "two");
    }
}
