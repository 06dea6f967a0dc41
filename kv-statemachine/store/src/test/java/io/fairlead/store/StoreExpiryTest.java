package io.fairlead.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that entries expire in an application that is deployed several times within their lifetime. */
@Tag("extended")
class StoreExpiryTest {
    private static final Duration TTL = Duration.ofSeconds(4);
    private static final Duration RUN_TIME = Duration.ofSeconds(1);
    private static final int MAX_RUNS = 15;

    @Test
    void entry_expires_although_the_store_is_reopened_every_second(@TempDir Path directory) {
        long start = System.nanoTime();
        boolean exists = true;
        for (int run = 0; exists && run < MAX_RUNS; run++) {
            try (FairleadStore store = FairleadStore.builder(directory).open()) {
                store.awaitReady(StoreCluster.HANG_GUARD);
                StoreMap<String> tokens = store.map("tokens", Codec.STRING);
                if (run == 0) {
                    tokens.withLifetime(Lifetime.of(TTL)).put("reset", "ann");
                }
                long end = System.nanoTime() + RUN_TIME.toNanos();
                StoreCluster.await(() -> tokens.get("reset").isEmpty() || System.nanoTime() - end > 0);
                exists = tokens.get("reset").isPresent();
            }
        }

        assertThat(exists).isFalse();
        assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(TTL);
    }
}
