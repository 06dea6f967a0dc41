package io.fairlead.kv.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class WatermarkTest {
    private final Watermark floor = new Watermark();

    @Test
    void waiters_fail_after_a_failure_until_the_watermark_is_resumed() {
        floor.advanceTo(5);
        CompletableFuture<Void> early = floor.whenReached(9);

        floor.failWaiters(new IllegalStateException("corrupt file"));

        assertThat(early).isCompletedExceptionally();
        assertThat(floor.whenReached(9))
                .as("a wait that starts after the failure")
                .isCompletedExceptionally();
        assertThat(floor.whenReached(5)).isCompleted();

        floor.clearFailure();
        CompletableFuture<Void> again = floor.whenReached(9);
        assertThat(again).isNotDone();
        floor.advanceTo(9);
        assertThat(again).isCompleted();
    }
}
