package io.fairlead.raft.netty;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.raft.message.Heartbeat;
import io.fairlead.raft.netty.Nodes.Node;
import io.fairlead.raft.spi.Worker;
import io.fairlead.raft.spi.Workers;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests running consensus loops on the transport's event loops. */
class LoopWorkerTest {
    private final Nodes nodes = new Nodes();
    private final Node node1 = nodes.createNode(1, Nodes.CLUSTER, "127.0.0.1:0", options -> options);
    private final List<String> fallbackWorkers = new ArrayList<>();
    private final Workers workers = node1.transport.loops(name -> {
        fallbackWorkers.add(name);
        throw new UnsupportedOperationException(name);
    });

    @AfterEach
    void closeNodes() {
        nodes.close();
    }

    @Test
    void workers_beyond_event_loop_count_use_fallback_threads() {
        Worker loop = workers.start("raft-loop-0");

        assertThat(loop.isCurrent()).isFalse();
        assertThatThrownBy(() -> workers.start("raft-loop-1")).isInstanceOf(UnsupportedOperationException.class);
        assertThat(fallbackWorkers).containsExactly("raft-loop-1");
    }

    @Test
    void tasks_run_in_order_across_transport_start_and_task_failure() throws Exception {
        Worker loop = workers.start("raft-loop");
        List<Integer> ran = new ArrayList<>();
        CountDownLatch done = new CountDownLatch(1);

        for (int i = 0; i < 100; i++) {
            int number = i;
            loop.execute(() -> {
                ran.add(number);
                if (number == 50) {
                    throw new IllegalStateException("expected by this test");
                }
            });
        }
        node1.transport.start(node1);
        loop.schedule(1_000_000, () -> loop.execute(done::countDown));
        done.await();

        assertThat(ran).hasSize(100).isSorted();
    }

    @Test
    @Tag("extended")
    void sending_from_event_loop_does_not_block_transport_start() throws InterruptedException {
        Worker loop = workers.start("raft-loop");
        AtomicBoolean stop = new AtomicBoolean();
        loop.execute(new Runnable() {
            @Override
            public void run() {
                node1.send(new Heartbeat(1, 2, 3, 0, 0, 0));
                if (!stop.get()) {
                    loop.execute(this);
                }
            }
        });

        node1.transport.start(node1);
        Node node2 = nodes.startNode(2);
        node1.addPeer(node2);

        assertThat(node2.awaitMessage()).isEqualTo(new Heartbeat(1, 2, 3, 0, 0, 0));
        stop.set(true);
    }

    @Test
    void closed_worker_runs_no_tasks() {
        node1.transport.start(node1);
        Worker loop = workers.start("raft-loop");
        AtomicInteger ran = new AtomicInteger();
        loop.execute(ran::incrementAndGet);
        Worker.Timer timer = loop.schedule(Long.MAX_VALUE / 4, ran::incrementAndGet);
        timer.cancel();

        loop.close();
        int before = ran.get();
        loop.execute(ran::incrementAndGet);
        loop.schedule(0, ran::incrementAndGet);
        node1.transport.close();
        loop.close();

        assertThat(ran.get()).isEqualTo(before);
    }
}
