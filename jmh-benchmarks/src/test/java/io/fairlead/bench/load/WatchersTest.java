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
    private static final Workload KEYS = new Workload(Mix.only(Operation.WATCH), 8, 8, 1000, true, 1);

    private final EventLoop loop = new DefaultEventLoop();
    private final List<Long> keys = new ArrayList<>();
    private final List<Call> watches = new ArrayList<>();
    private boolean refusing;

    @AfterEach
    void stopLoop() {
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    private Watchers open(int count, int connections) throws Exception {
        return Watchers.open(
                loop, (any, number) -> CompletableFuture.completedFuture(new Watched()), KEYS, count, connections);
    }

    @Test
    void every_watch_stands_when_they_are_open() throws Exception {
        try (Watchers watchers = open(100, 3)) {
            assertThat(keys).hasSize(100).doesNotHaveDuplicates();
            assertThat(watchers.seen().events()).isZero();
        }
    }

    @Test
    void events_count_from_the_last_reset_and_tell_how_long_they_took() throws Exception {
        try (Watchers watchers = open(2, 1)) {
            event(watches.get(0), System.nanoTime());
            watchers.reset();
            long written = System.nanoTime();
            event(watches.get(0), written);
            event(watches.get(1), 0);
            long most = System.nanoTime() - written;

            Watchers.Seen seen = watchers.seen();

            assertThat(seen.events()).isEqualTo(2);
            assertThat(seen.delays().getTotalCount()).isEqualTo(1);
            assertThat(seen.delays().getMinValue()).isLessThanOrEqualTo(most);
            assertThat(seen.lastNanos() - seen.firstNanos()).isBetween(0L, most);
        }
    }

    @Test
    void watches_that_end_are_lost() throws Exception {
        try (Watchers watchers = open(2, 1)) {
            loop.submit(() -> watches.get(0).onError("connection lost")).sync();

            assertThat(watchers.seen().lost()).isEqualTo(1);
        }
    }

    @Test
    void a_watch_that_is_refused_is_told() {
        refusing = true;

        assertThatThrownBy(() -> open(2, 1)).isInstanceOf(IOException.class).hasMessageContaining("too many");
    }

    private void event(Call watch, long writtenNanos) throws InterruptedException {
        loop.submit(() -> watch.onEvent(writtenNanos)).sync();
    }

    /** A session that either accepts or rejects all watch requests. */
    private final class Watched implements Session {
        @Override
        public void issue(Operation operation, long key, Call call) {
            keys.add(key);
            watches.add(call);
            loop.execute(() -> {
                if (refusing) {
                    call.onError("too many watches");
                } else {
                    call.onAnswer(true);
                }
            });
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    }
}
