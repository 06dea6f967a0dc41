package io.fairlead.raft.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.message.Heartbeat;
import io.fairlead.raft.message.HeartbeatBundle;
import io.fairlead.raft.message.HeartbeatBundle.Part;
import io.fairlead.raft.message.HeartbeatReply;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.spi.Transport;
import io.fairlead.raft.spi.Worker;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.Test;

class HeartbeatBundlerTest {
    private final Deque<Runnable> tasks = new ArrayDeque<>();
    private final List<RaftMessage> sent = new ArrayList<>();
    private final List<Long> sentGroupIds = new ArrayList<>();
    private boolean hasSeveralGroups = true;
    private final HeartbeatBundler bundler =
            new HeartbeatBundler(1, new RecordingTransport(), new QueueWorker(), () -> hasSeveralGroups, failure -> {});

    @Test
    void group_and_node_heartbeats_share_one_frame_per_destination() {
        bundler.sendOrQueueHeartbeat(10, 0, newHeartbeat(2));
        bundler.sendOrQueueHeartbeat(11, 0, newHeartbeat(3));
        bundler.sendOrQueueHeartbeat(12, 0, newHeartbeat(2));
        bundler.sendOrQueueHeartbeat(13, 0, new HeartbeatReply(1, 2, 5, 0, 7, 0));
        bundler.offerNodeHeartbeat(2, 99, 4);
        runQueuedTasks();

        assertThat(sent)
                .containsExactly(
                        new HeartbeatBundle(
                                1,
                                2,
                                99,
                                4,
                                List.of(
                                        new Part(10, newHeartbeat(2)),
                                        new Part(12, newHeartbeat(2)),
                                        new Part(13, new HeartbeatReply(1, 2, 5, 0, 7, 0)))),
                        newHeartbeat(3));
        assertThat(sentGroupIds).containsExactly(0L, 11L);
    }

    @Test
    void node_with_one_group_sends_heartbeats_without_bundling() {
        hasSeveralGroups = false;
        bundler.sendOrQueueHeartbeat(10, 0, newHeartbeat(2));

        assertThat(sent).containsExactly(newHeartbeat(2));
        assertThat(tasks).isEmpty();
    }

    @Test
    void heartbeats_beyond_the_frame_limit_are_split_into_several_frames() {
        for (int i = 0; i < HeartbeatBundle.MAX_PARTS; i++) {
            bundler.sendOrQueueHeartbeat(i, 0, newHeartbeat(2));
        }
        bundler.offerNodeHeartbeat(2, 99, 4);
        tasks.removeFirst().run();
        runQueuedTasks();

        assertThat(sent).hasSize(2);
        assertThat(((HeartbeatBundle) sent.get(0)).parts()).hasSize(HeartbeatBundle.MAX_PARTS);
    }

    @Test
    void only_periodic_heartbeats_are_bundled() {
        assertThat(HeartbeatBundle.canCarry(newHeartbeat(2))).isTrue();
        assertThat(HeartbeatBundle.canCarry(new Heartbeat(1, 2, 5, 0, 3, 7))).isFalse();
        assertThat(HeartbeatBundle.canCarry(new Heartbeat(1, 2, 5, 9, 0, 0))).isFalse();
        assertThat(HeartbeatBundle.canCarry(new HeartbeatReply(1, 2, 5, 3, 7, 0)))
                .isFalse();
    }

    private static Heartbeat newHeartbeat(long to) {
        return new Heartbeat(1, to, 5, 0, 0, 7);
    }

    private void runQueuedTasks() {
        while (!tasks.isEmpty()) {
            tasks.removeFirst().run();
        }
    }

    private final class QueueWorker implements Worker {
        @Override
        public void execute(Runnable task) {
            tasks.add(task);
        }

        @Override
        public Timer schedule(long delayNanos, Runnable task) {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean isCurrent() {
            return true;
        }

        @Override
        public void close() {}
    }

    private final class RecordingTransport implements Transport {
        @Override
        public void start(Receiver receiver) {}

        @Override
        public void addPeer(long memberId, String address) {}

        @Override
        public void removePeer(long memberId) {}

        @Override
        public void send(long groupId, RaftMessage message) {
            sent.add(message);
            sentGroupIds.add(groupId);
        }

        @Override
        public void close() {}
    }
}
