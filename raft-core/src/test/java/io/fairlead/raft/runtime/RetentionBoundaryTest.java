package io.fairlead.raft.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.message.SnapshotMeta;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests exactly which log entries and snapshots a member retains. */
class RetentionBoundaryTest {
    private static final int RETAINED_ENTRIES = 4;

    private final SteppedCluster cluster =
            SteppedCluster.startThreeMembers(settings -> settings.retainedEntries(RETAINED_ENTRIES));
    private final SteppedNode leader = cluster.node(1);

    private SnapshotMeta snapshotAndCompact() {
        cluster.awaitResult(leader.group().takeSnapshot());
        cluster.advanceTime(Duration.ofSeconds(4));
        return leader.snapshotStore().latest().orElseThrow();
    }

    private boolean isStored(SnapshotMeta snapshot) throws IOException {
        return leader.snapshotStore().read(snapshot.id(), 0, ByteBuffer.allocate(0));
    }

    @Test
    void compaction_retains_exactly_the_configured_number_of_entries() {
        for (long value = 1; value <= 2 * RETAINED_ENTRIES; value++) {
            cluster.writeValues(1, value, value);
            long lastIndex = snapshotAndCompact().lastIncluded().index();

            assertThat(leader.syncedLog().firstIndex()).isEqualTo(Math.max(1, lastIndex - RETAINED_ENTRIES + 1));
            assertThat(leader.status().firstIndex())
                    .isEqualTo(leader.syncedLog().firstIndex());
        }
    }

    @ParameterizedTest(name = "{0} missed entries")
    @ValueSource(ints = {RETAINED_ENTRIES - 1, RETAINED_ENTRIES, RETAINED_ENTRIES + 1})
    void follower_gets_a_snapshot_only_if_it_missed_more_entries_than_are_retained(int missed) {
        cluster.writeValues(1, 1, 10);
        cluster.awaitConvergence();
        cluster.isolate(2);
        cluster.writeValues(1, 11, 10L + missed);
        snapshotAndCompact();

        cluster.heal();
        cluster.awaitConvergence();

        assertThat(cluster.node(2).snapshotStore().latest().isPresent()).isEqualTo(missed > RETAINED_ENTRIES);
        assertThat(cluster.node(2).appliedValues()).isEqualTo(ValueList.rangeClosed(1, 10L + missed));
    }

    @ParameterizedTest(name = "restore of {0} minutes")
    @ValueSource(ints = {29, 31})
    @Tag("extended")
    void old_snapshot_is_kept_for_30_minutes_while_a_peer_installs_it(int minutes) throws IOException {
        cluster.isolate(2);
        cluster.writeValues(1, 1, 10);
        SnapshotMeta fetched = snapshotAndCompact();
        cluster.node(2).pauseWorker(SteppedNode.APPLIER);
        cluster.heal();
        cluster.writeValues(1, 11, 11);
        cluster.advanceTime(Duration.ofMinutes(minutes));

        SnapshotMeta newest = snapshotAndCompact();

        assertThat(isStored(fetched)).isEqualTo(minutes < 30);
        assertThat(isStored(newest)).isTrue();
    }

    @Test
    void byte_limit_retains_only_entries_that_fit_completely() {
        RetentionPolicy.LogExtent tenEntriesOf100Bytes = new RetentionPolicy.LogExtent(91, 100, 1_000);

        assertThat(new RetentionPolicy(10, 300).desiredCompactionIndex(tenEntriesOf100Bytes, 100))
                .isEqualTo(97);
        assertThat(new RetentionPolicy(10, 299).desiredCompactionIndex(tenEntriesOf100Bytes, 100))
                .isEqualTo(98);
    }

    @Test
    void active_follower_may_lag_by_the_entry_limit_even_above_the_byte_budget() {
        RetentionPolicy retention = new RetentionPolicy(50, 100);
        RetentionPolicy.LogExtent log = new RetentionPolicy.LogExtent(1, 100, 10_000);

        assertThat(retention.allowedCompactionIndex(log, 99, 51)).isEqualTo(51);
        assertThat(retention.allowedCompactionIndex(log, 99, 49)).isEqualTo(50);
    }
}
