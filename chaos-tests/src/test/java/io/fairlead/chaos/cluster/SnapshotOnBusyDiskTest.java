package io.fairlead.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.RaftConfig;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.core.RaftServer;
import io.fairlead.raft.spi.Command;
import io.fairlead.raft.spi.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests write latency while all members repeatedly write large snapshots to the disks that hold their logs. */
class SnapshotOnBusyDiskTest {
    private static final long MILLIS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long BYTES_PER_SECOND = 80L << 20;
    private static final int SNAPSHOT_BYTES = 24 << 20;
    private static final int EVERY_ENTRIES = 400;
    private static final int WRITES = 1_000;
    private static final long WRITE_EVERY_NANOS = 5 * MILLIS;

    /**
     * The latency limit: on both leader and follower, a log sync may wait for 4 MiB of snapshot data, plus the same
     * again as a margin.
     */
    private static final long BOUND_NANOS = 2 * TimeUnit.SECONDS.toNanos(8 << 20) / BYTES_PER_SECOND;

    private final SimCluster<Long> cluster = new SimCluster<>(
            132,
            RaftConfig.builder().snapshotEveryEntries(EVERY_ENTRIES).build(),
            3,
            0,
            0.0001,
            member -> new LargeCounter());
    private final List<Long> latencies = new ArrayList<>();

    @Test
    void write_latency_is_bounded_while_snapshots_saturate_the_disks() {
        cluster.startAll();
        advanceTime(2_000 * MILLIS);
        SimMember<Long> leader = leader();
        long term = raftServerOf(leader).term();
        cluster.members().values().forEach(member -> member.diskQueue().limitBandwidth(BYTES_PER_SECOND));
        for (int i = 0; i < WRITES; i++) {
            proposeAndRecordLatency(leader);
            advanceTime(WRITE_EVERY_NANOS);
        }
        advanceTime(2_000 * MILLIS);

        assertThat(cluster.members().values())
                .allSatisfy(member -> assertThat(member.disk().fileSizesByPath())
                        .as("snapshots of member " + member.id())
                        .anySatisfy((file, bytes) -> assertThat(bytes).isGreaterThan(SNAPSHOT_BYTES)));
        assertThat(raftServerOf(leader).term())
                .as("term, which an election would increase")
                .isEqualTo(term);
        assertThat(latencies).as("nanoseconds until a write was answered").hasSize(WRITES);
        assertThat(Collections.max(latencies)).isLessThan(BOUND_NANOS);
    }

    private void proposeAndRecordLatency(SimMember<Long> leader) {
        RaftGroup<Long> group = Objects.requireNonNull(leader.group());
        long startedAt = cluster.scheduler().now();
        group.propose(ByteBuffer.allocate(Long.BYTES))
                .thenRun(() -> latencies.add(cluster.scheduler().now() - startedAt));
    }

    private void advanceTime(long nanos) {
        assertThat(cluster.runUntil(cluster.scheduler().now() + nanos))
                .as(() -> String.valueOf(cluster.failure()))
                .isTrue();
    }

    private SimMember<Long> leader() {
        return cluster.members().values().stream()
                .filter(SimMember::isLeader)
                .findFirst()
                .orElseThrow();
    }

    private static RaftServer raftServerOf(SimMember<?> member) {
        return Objects.requireNonNull(member.server());
    }

    /** A counter whose snapshots are padded to a large size. */
    private static final class LargeCounter implements StateMachine<Long> {
        private static final byte[] PADDING = new byte[1 << 20];

        private long count;

        @Override
        public Long apply(Command command) {
            return ++count;
        }

        @Override
        public Snapshot snapshot() {
            long frozen = count;
            return out -> {
                DataOutputStream data = new DataOutputStream(out);
                data.writeLong(frozen);
                for (int written = 0; written < SNAPSHOT_BYTES; written += PADDING.length) {
                    data.write(PADDING);
                }
                data.flush();
            };
        }

        @Override
        public void restore(InputStream snapshot, long lastIncludedIndex) throws IOException {
            count = new DataInputStream(snapshot).readLong();
        }
    }
}
