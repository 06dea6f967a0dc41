package io.fairlead.server.api.http;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.server.embedded.KvCluster;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.WritePlan;
import java.util.List;
import org.junit.jupiter.api.Test;

@KvCluster
class BatchedImportTest {
    private final WritePlan plan;

    BatchedImportTest(EmbeddedKv kv) {
        plan = new WritePlan(kv.members().get(0).server().replica(), Caller.SERVER);
    }

    @Test
    void failure_of_a_later_batch_reports_which_entries_were_written() {
        BatchedImport<String> batches =
                new BatchedImport<>(List.of("a", "b", "c", "d", "e"), name -> name, name -> 1, 2);

        assertThatThrownBy(() -> batches.write(
                                plan,
                                batch -> completedFuture(true),
                                batch -> batch.contains("c")
                                        ? failedFuture(new WebException(409, "conflict"))
                                        : completedFuture(true))
                        .toCompletableFuture()
                        .join())
                .hasMessageContainingAll("2 of 5 entries were written", "up to 'b'; the rest were not", "conflict");
    }
}
