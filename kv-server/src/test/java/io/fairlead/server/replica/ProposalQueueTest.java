package io.fairlead.server.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.kv.KvResult;
import io.fairlead.raft.RaftException;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryKind;
import io.fairlead.server.limits.CallerExecutor;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ProposalQueueTest {
    private final ExecutorService loop = Executors.newSingleThreadExecutor();
    private final List<Long> proposed = new CopyOnWriteArrayList<>();
    private volatile LongConsumer onProposed = number -> {};

    @SuppressWarnings("unchecked")
    private final ProposalQueue queue = new ProposalQueue((RaftGroup<KvResult>) Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[] {RaftGroup.class}, (group, method, arguments) -> {
                long number = ((Entry) arguments[0]).sequence();
                proposed.add(number);
                onProposed.accept(number);
                return true;
            }));

    @BeforeEach
    void bindLoop() {
        CallerExecutor.bind(loop);
    }

    @AfterEach
    void stopLoop() {
        loop.shutdownNow();
    }

    @Test
    void writes_of_an_event_loop_are_proposed_after_its_iteration() throws Exception {
        assertThat(onLoop(() -> add(1, 2, 3))).isEmpty();
        assertThat(onLoop(() -> List.copyOf(proposed))).containsExactly(1L, 2L, 3L);
    }

    @Test
    void write_of_another_thread_is_proposed_immediately_after_the_earlier_ones() throws Exception {
        List<Long> seen = onLoop(() -> {
            add(1);
            return CompletableFuture.supplyAsync(() -> add(2), task -> new Thread(task).start())
                    .join();
        });

        assertThat(seen).containsExactly(1L, 2L);
    }

    @Test
    void long_iteration_does_not_hold_all_of_its_writes() throws Exception {
        assertThat(onLoop(() -> add(LongStream.rangeClosed(1, 300).toArray()))).hasSize(256);
        assertThat(onLoop(() -> List.copyOf(proposed))).hasSize(300).isSorted();
    }

    @Test
    void write_from_a_proposal_that_completes_immediately_is_not_lost() {
        onProposed = number -> {
            if (number == 1) {
                add(2);
            }
        };

        assertThat(add(1)).containsExactly(1L, 2L);
    }

    @Test
    void write_of_a_loop_that_is_stopping_is_proposed_immediately() throws Exception {
        List<Long> seen = onLoop(() -> {
            loop.shutdown();
            return add(1);
        });

        assertThat(seen).containsExactly(1L);
    }

    private List<Long> onLoop(Callable<List<Long>> step) throws Exception {
        return loop.submit(step).get();
    }

    /** Returns what has been proposed afterwards. */
    private List<Long> add(long... numbers) {
        for (long number : numbers) {
            queue.add(
                    Entry.proposal(EntryKind.COMMAND, 1, number, ByteBuffer.allocate(0)),
                    new RaftGroup.ProposalCallback<>() {
                        @Override
                        public void onApplied(long index, KvResult result) {}

                        @Override
                        public void onFailed(RaftException failure) {}
                    });
        }
        return List.copyOf(proposed);
    }
}
