package io.fairlead.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.bench.load.Call;
import io.fairlead.bench.load.Operation;
import io.fairlead.bench.load.Session;
import io.netty.channel.DefaultEventLoop;
import io.netty.channel.EventLoop;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class WritersTest {
    private final EventLoop loop = new DefaultEventLoop();
    private final Writers writers = new Writers(loop);
    private final SynchronousQueue<Call> issued = new SynchronousQueue<>();

    @AfterEach
    void stopLoop() {
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    @Test
    void failed_write_is_retried_and_extends_gap_between_successes() throws Exception {
        writers.startWriter(new ManualSession());
        Call first = issued.take();
        writers.resetLongestGap();
        long before = System.nanoTime();
        loop.execute(() -> first.onError("no leader"));
        Call second = issued.take();
        assertThat(writers.successCount()).isZero();
        long gap = System.nanoTime() - before;
        loop.execute(() -> second.onResponse(true));
        Call third = issued.take();

        assertThat(writers.successCount()).isEqualTo(1);
        assertThat(writers.longestGapNanos()).isGreaterThanOrEqualTo(gap);

        writers.stop();
        loop.execute(() -> third.onResponse(true));
    }

    /** A session that passes each call to the test, which completes it. */
    private final class ManualSession implements Session {
        @Override
        public void sendRequest(Operation operation, long key, Call call) {
            loop.execute(() -> {
                try {
                    issued.put(call);
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
            });
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    }
}
