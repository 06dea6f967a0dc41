package io.fairlead.raft.runtime;

import static io.fairlead.raft.runtime.TestCluster.awaitResult;
import static io.fairlead.raft.runtime.TestCluster.incrementCommand;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.RaftConfig;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that a slow snapshot does not block writes. */
@Tag("extended")
class ConcurrentSnapshotTest {
    private static final RaftConfig EVERY_50 = TestCluster.testConfigBuilder()
            .snapshotEveryEntries(50)
            .retainedEntries(5)
            .build();

    @Test
    void writes_continue_during_a_snapshot_and_the_next_due_snapshot_follows_it() {
        try (TestCluster cluster = TestCluster.startCluster(1, EVERY_50)) {
            Counter counter = cluster.counter(1);
            CountDownLatch gate = new CountDownLatch(1);
            counter.snapshotLatch = gate;
            for (int i = 1; i <= 60; i++) {
                assertThat(awaitResult(cluster.group(1).propose(incrementCommand(1))))
                        .isEqualTo(i);
            }
            cluster.await(() -> counter.snapshotsBegun.get() == 1);
            for (int i = 61; i <= 400; i++) {
                assertThat(awaitResult(cluster.group(1).propose(incrementCommand(1))))
                        .isEqualTo(i);
            }
            assertThat(counter.snapshotsBegun).as("one at a time").hasValue(1);
            assertThat(cluster.group(1).status().firstIndex())
                    .as("the log is not compacted before the snapshot is written")
                    .isEqualTo(1);
            gate.countDown();
            cluster.await(() -> cluster.group(1).status().firstIndex() > 350);
            cluster.stopMember(1);
            assertThat(cluster.startMember(1).counter().count).isEqualTo(400);
        }
    }
}
