package io.fairlead.bench.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.channel.DefaultEventLoop;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class WatchersTest {
    private static final Workload KEYS = new Workload(Mix.ofSingleOperation(Operation.WATCH), 8, 8, 1000, true, 1);

    private final EventLoop loop = new DefaultEventLoop();
    private final List<Long> keys = new ArrayList<>();
    private final List<Call> watches = new ArrayList<>();
    private boolean refusing;

    @AfterEach
    void stopLoop() {
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    private Watchers openWatchers(int count, int connections) throws Exception {
        return Watchers.open(
                loop,
                (any, number) -> CompletableFuture.completedFuture(new FakeWatchSession()),
                KEYS,
                count,
                connections);
    }

    @Test
    void open_waits_until_all_watches_are_created() throws Exception {
        try (Watchers watchers = openWatchers(100, 3)) {
            assertThat(keys).hasSize(100).doesNotHaveDuplicates();
            assertThat(watchers.stats().events()).isZero();
        }
    }

    @Test
    void event_count_and_delays_start_at_last_reset() throws Exception {
        try (Watchers watchers = openWatchers(2, 1)) {
            deliverEvent(watches.get(0), System.nanoTime());
            watchers.resetStats();
            long written = System.nanoTime();
            deliverEvent(watches.get(0), written);
            deliverEvent(watches.get(1), 0);
            long elapsed = System.nanoTime() - written;

            Watchers.WatchStats stats = watchers.stats();

            assertThat(stats.events()).isEqualTo(2);
            assertThat(stats.delays().getTotalCount()).isEqualTo(1);
            assertThat(stats.delays().getMinValue()).isLessThanOrEqualTo(elapsed);
            assertThat(stats.lastNanos() - stats.firstNanos()).isBetween(0L, elapsed);
        }
    }

    @Test
    void failed_watch_is_counted_as_lost() throws Exception {
        try (Watchers watchers = openWatchers(2, 1)) {
            loop.submit(() -> watches.get(0).onError("connection lost")).sync();

            assertThat(watchers.stats().lost()).isEqualTo(1);
        }
    }

    @Test
    void rejected_watch_makes_open_fail() {
        refusing = true;

        assertThatThrownBy(() -> openWatchers(2, 1))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("too many");
    }

    private void deliverEvent(Call watch, long writtenNanos) throws InterruptedException {
        loop.submit(() -> watch.onEvent(writtenNanos)).sync();
    }

    /** A session that either accepts or rejects all watch requests. */
    private final class FakeWatchSession implements Session {
        @Override
        public void sendRequest(Operation operation, long key, Call call) {
            keys.add(key);
            watches.add(call);
            loop.execute(() -> {
                if (refusing) {
                    call.onError("too many watches");
                } else {
                    call.onResponse(true);
                }
            });
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    }
}
