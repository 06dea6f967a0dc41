package io.fairlead.server.adapter.etcd.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.WorkerExecutor;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;

/** Tests that messages keep their order when they are converted to JSON on worker threads. */
class ConversionQueueTest {
    private static final int LARGE_MESSAGE_BYTES = 1 << 20;

    private final FakeWorkerExecutor workers = new FakeWorkerExecutor();
    private final ConversionQueue conversions = new ConversionQueue(workers);
    private final List<String> sent = new ArrayList<>();

    /**
     * A fake of Vert.x's worker executor. A result normally arrives in a later event loop iteration, but arrives
     * immediately if the work finishes before the callback is attached.
     */
    private static final class FakeWorkerExecutor implements WorkerExecutor {
        private final List<Runnable> deferredTasks = new ArrayList<>();
        private boolean completesImmediately;

        @Override
        @SuppressWarnings("NullAway") // Vert.x declares the result as nullable, whatever the task returns.
        public <T> Future<T> executeBlocking(Callable<T> work, boolean ordered) {
            Promise<T> result = Promise.promise();
            Runnable finish = () -> {
                try {
                    result.complete(work.call());
                } catch (Exception e) {
                    result.fail(e);
                }
            };
            if (completesImmediately) {
                finish.run();
            } else {
                deferredTasks.add(finish);
            }
            return result.future();
        }

        @Override
        public Future<Void> close() {
            return Future.succeededFuture();
        }
    }

    private void queueConversion(String message) {
        conversions.run(LARGE_MESSAGE_BYTES, () -> message, text -> sent.add(text.result()));
    }

    @Test
    void fast_conversion_does_not_overtake_an_earlier_message() {
        queueConversion("first");
        workers.completesImmediately = true;
        queueConversion("second");

        workers.deferredTasks.forEach(Runnable::run);

        assertThat(sent).containsExactly("first", "second");
        assertThat(conversions.hasPending()).isFalse();
    }

    @Test
    void end_of_stream_does_not_overtake_the_last_message() {
        queueConversion("last");
        workers.completesImmediately = true;
        conversions.afterPending(() -> sent.add("end"));

        workers.deferredTasks.forEach(Runnable::run);

        assertThat(sent).containsExactly("last", "end");
    }

    @Test
    void conversion_started_by_a_callback_runs_after_all_queued_conversions() {
        conversions.run(LARGE_MESSAGE_BYTES, () -> "first", text -> {
            queueConversion("third");
            sent.add(text.result());
        });
        workers.completesImmediately = true;
        queueConversion("second");

        workers.deferredTasks.forEach(Runnable::run);

        assertThat(sent).containsExactly("first", "second", "third");
    }
}
