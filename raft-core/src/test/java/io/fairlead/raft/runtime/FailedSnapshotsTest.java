package io.fairlead.raft.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.raft.Membership;
import io.fairlead.raft.Metric;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.RaftNode;
import io.fairlead.raft.spi.Command;
import io.fairlead.raft.spi.Metrics;
import io.fairlead.raft.spi.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.nio.file.Path;
import java.util.function.ToLongFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests snapshots whose state machine closes the stream or throws an exception. */
class FailedSnapshotsTest {
    private volatile StateMachine.Snapshot snapshot = out -> {};
    private volatile ToLongFunction<Metric> gauges = metric -> -1;
    private volatile Object restored = "nothing";

    @TempDir
    Path directory;

    @Test
    void state_machine_may_close_the_streams_of_its_snapshot() {
        snapshot = out -> {
            try (ObjectOutputStream objects = new ObjectOutputStream(out)) {
                objects.writeObject("state");
            }
        };
        try (RaftNode node = newNode()) {
            RaftGroup<Long> group = startGroupAndWriteEntry(node);
            assertThat(TestCluster.awaitResult(group.takeSnapshot())).isPositive();
        }

        try (RaftNode node = newNode()) {
            startGroupAndWriteEntry(node);
            assertThat(restored).isEqualTo("state");
        }
    }

    @Test
    void startup_error_names_the_incomplete_snapshot() {
        snapshot = out -> out.write(1);
        try (RaftNode node = newNode()) {
            TestCluster.awaitResult(startGroupAndWriteEntry(node).takeSnapshot());
        }

        try (RaftNode node = newNode()) {
            assertThatThrownBy(() -> startGroupAndWriteEntry(node))
                    .hasMessageContaining("cannot restore the snapshot at index")
                    .hasMessageContaining("EOFException");
        }
    }

    @Test
    void failed_snapshots_are_reported_until_one_succeeds() {
        snapshot = out -> {
            throw new IOException("no space\nleft");
        };
        try (RaftNode node = newNode()) {
            RaftGroup<Long> group = startGroupAndWriteEntry(node);
            for (int attempt = 1; attempt <= 2; attempt++) {
                assertThatThrownBy(() -> TestCluster.awaitResult(group.takeSnapshot()))
                        .hasMessageContaining("no space");
                assertThat(group.status().failedSnapshots()).isEqualTo(attempt);
            }
            assertThat(gauges.applyAsLong(Metric.FAILED_SNAPSHOTS)).isEqualTo(2);
            assertThat(TestCluster.awaitResult(group.explain()))
                    .contains("cannot write a snapshot, so the log keeps growing: failed_attempts=2"
                            + " cause=java.io.IOException: no space left");

            snapshot = out -> out.write(1);
            TestCluster.awaitResult(group.takeSnapshot());

            assertThat(group.status().failedSnapshots()).isZero();
            assertThat(gauges.applyAsLong(Metric.FAILED_SNAPSHOTS)).isZero();
            assertThat(TestCluster.awaitResult(group.explain())).noneMatch(line -> line.contains("snapshot"));
        }
    }

    private RaftNode newNode() {
        return RaftNode.builder()
                .clusterId(7)
                .memberId(1)
                .transport(new MemoryNetwork().newTransport(1))
                .config(TestCluster.testConfigBuilder().build())
                .dataDirectory(directory)
                .metrics((groupId, source) -> {
                    gauges = source;
                    return Metrics.NONE.open(groupId, source);
                })
                .build();
    }

    private RaftGroup<Long> startGroupAndWriteEntry(RaftNode node) {
        RaftGroup<Long> group = node.openGroup(1, Membership.at("one"), new StateMachine<Long>() {
            @Override
            public Long apply(Command command) {
                return 0L;
            }

            @Override
            public Snapshot snapshot() {
                return snapshot;
            }

            @Override
            public void restore(InputStream in, long lastIncludedIndex) throws IOException {
                try (ObjectInputStream objects = new ObjectInputStream(in)) {
                    restored = objects.readObject();
                } catch (ClassNotFoundException e) {
                    throw new IOException(e);
                }
            }
        });
        node.start();
        TestCluster.awaitResult(group.propose(TestCluster.incrementCommand(1)));
        return group;
    }
}
