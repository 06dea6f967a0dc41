package io.fairlead.kv.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class WatermarkTest {
    private final Watermark floor = new Watermark();

    @Test
    void nobody_waits_for_work_that_has_failed_until_it_is_taken_up_again() {
        floor.reach(5);
        CompletableFuture<Void> early = floor.reached(9);

        floor.fail(new IllegalStateException("corrupt file"));

        assertThat(early).isCompletedExceptionally();
        assertThat(floor.reached(9)).as("a wait that starts after the failure").isCompletedExceptionally();
        assertThat(floor.reached(5)).isCompleted();

        floor.resume();
        CompletableFuture<Void> again = floor.reached(9);
        assertThat(again).isNotDone();
        floor.reach(9);
        assertThat(again).isCompleted();
    }
}
