package io.fairlead.bench.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.DefaultEventLoop;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LoadRunTest {
    private final EventLoop loop = new DefaultEventLoop();

    @AfterEach
    void stopLoop() {
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    @Test
    void run_aborts_and_reports_errors_when_all_requests_fail() throws Exception {
        Workload renewals = new Workload(Mix.ofSingleOperation(Operation.RENEW), 8, 8, 1000, true, 1);
        LoadPlan plan = new LoadPlan(renewals, 1, 10, 0, false, 10, 1, 0, 100, Duration.ZERO, List.of(), false);
        SessionFactory refusing = (any, number) -> CompletableFuture.completedFuture(new FailingSession());

        LoadResult result = new LoadRun(loop, any -> refusing).run(plan);

        assertThat(result.completed()).isZero();
        assertThat(result.recorder().errorCountsByMessage()).containsOnlyKeys("renew: no such lease");
    }

    private final class FailingSession implements Session {
        @Override
        public void sendRequest(Operation operation, long key, Call call) {
            loop.execute(() -> call.onError("no such lease"));
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    }
}
