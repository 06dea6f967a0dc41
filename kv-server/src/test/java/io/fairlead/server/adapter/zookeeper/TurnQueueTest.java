package io.fairlead.server.adapter.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class TurnQueueTest {
    @Test
    void requeued_connection_runs_after_those_already_waiting() {
        EmbeddedChannel channel = new EmbeddedChannel();
        channel.freezeTime();
        TurnQueue turns = new TurnQueue(channel.eventLoop());
        List<String> order = new ArrayList<>();
        turns.add(() -> {
            order.add("first");
            turns.add(() -> order.add("first again"));
        });
        turns.add(() -> order.add("second"));
        assertThat(order).isEmpty();

        channel.runScheduledPendingTasks();

        assertThat(order).containsExactly("first", "second", "first again");
    }
}
