package io.fairlead.raft.micrometer;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.Membership;
import io.fairlead.raft.Metric;
import io.fairlead.raft.RaftConfig;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.RaftNode;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.spi.Command;
import io.fairlead.raft.spi.Metrics.Recorder;
import io.fairlead.raft.spi.StateMachine;
import io.fairlead.raft.spi.Transport;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the metrics of a group are published to Micrometer. */
class MicrometerMetricsTest {
    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();

    /** A state machine that counts the commands it applies. */
    private static final class CountingStateMachine implements StateMachine<Long> {
        private long applied;

        @Override
        public Long apply(Command command) {
            return ++applied;
        }

        @Override
        public Snapshot snapshot() {
            return out -> {};
        }

        @Override
        public void restore(InputStream snapshot, long lastIncludedIndex) {}
    }

    /** A transport that drops all messages. */
    private static final class NoOpTransport implements Transport {
        @Override
        public void start(Receiver receiver) {}

        @Override
        public void addPeer(long memberId, String address) {}

        @Override
        public void removePeer(long memberId) {}

        @Override
        public void send(long groupId, RaftMessage message) {}

        @Override
        public void close() {}
    }

    @Test
    void group_metrics_are_published_until_the_group_stops(@TempDir Path directory) throws Exception {
        Counter applied;
        Timer syncs;
        try (RaftNode node = RaftNode.builder()
                .config(RaftConfig.builder()
                        .requestTimeout(Duration.ofSeconds(60))
                        .build())
                .clusterId(1)
                .memberId(1)
                .dataDirectory(directory)
                .transport(new NoOpTransport())
                .metrics(new MicrometerMetrics(registry, Tag.of("member", "n1")))
                .build()) {
            RaftGroup<Long> group = node.openGroup(Membership.at("here"), new CountingStateMachine());
            node.start();
            group.propose(ByteBuffer.allocate(8)).toCompletableFuture().get(60, TimeUnit.SECONDS);

            assertThat(registry.get("fairlead.raft.is.leader")
                            .tag("member", "n1")
                            .gauge()
                            .value())
                    .isEqualTo(1);
            applied = registry.get("fairlead.raft.commands.applied").counter();
            syncs = registry.get("fairlead.raft.log.sync.time").timer();
            // A measurement can be reported after the proposal has completed, and a stopped group reports none.
            long start = System.nanoTime();
            while ((applied.count() == 0 || syncs.count() == 0)
                    && System.nanoTime() - start < TimeUnit.SECONDS.toNanos(60)) {
                Thread.onSpinWait();
            }
        }

        assertThat(applied.count()).isEqualTo(1);
        assertThat(syncs.count()).isPositive();
        assertThat(registry.getMeters()).isEmpty();
    }

    @Test
    void every_raft_metric_has_a_micrometer_meter() {
        Recorder recorder = new MicrometerMetrics(registry).open(7, metric -> 2_000_000_000L);
        for (Metric metric : Metric.values()) {
            if (metric.kind() == Metric.Kind.COUNTER) {
                recorder.add(metric, 3);
            } else if (metric.kind() == Metric.Kind.DISTRIBUTION) {
                recorder.record(metric, 1_000_000_000L);
            }
        }

        assertThat(registry.getMeters()).hasSameSizeAs(Metric.values());
        assertThat(registry.get("fairlead.raft.log.bytes").counter().count()).isEqualTo(3);
        assertThat(registry.get("fairlead.raft.disk.delay").gauge().value()).isEqualTo(2);
        assertThat(registry.get("fairlead.raft.apply.time").timer().totalTime(TimeUnit.SECONDS))
                .isEqualTo(1);
        assertThat(registry.get("fairlead.raft.apply.batch").summary().totalAmount())
                .isEqualTo(1e9);
    }
}
