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
    private static final int LONG = 1 << 20;

    private final Workers workers = new Workers();
    private final ConversionQueue conversions = new ConversionQueue(workers);
    private final List<String> sent = new ArrayList<>();

    /**
     * A fake of Vert.x's worker executor. A result normally arrives in a later event loop iteration, but arrives
     * immediately if the work finishes before the callback is attached.
     */
    private static final class Workers implements WorkerExecutor {
        private final List<Runnable> laterTurns = new ArrayList<>();
        private boolean areQuick;

        @Override
        public <T> Future<T> executeBlocking(Callable<T> work, boolean ordered) {
            Promise<T> result = Promise.promise();
            Runnable finish = () -> {
                try {
                    result.complete(work.call());
                } catch (Exception e) {
                    result.fail(e);
                }
            };
            if (areQuick) {
                finish.run();
            } else {
                laterTurns.add(finish);
            }
            return result.future();
        }

        @Override
        public Future<Void> close() {
            return Future.succeededFuture();
        }
    }

    private void convert(String message) {
        conversions.run(LONG, () -> message, text -> sent.add(text.result()));
    }

    @Test
    void a_message_that_is_converted_at_once_does_not_pass_the_one_before() {
        convert("first");
        workers.areQuick = true;
        convert("second");

        workers.laterTurns.forEach(Runnable::run);

        assertThat(sent).containsExactly("first", "second");
        assertThat(conversions.hasPending()).isFalse();
    }

    @Test
    void the_end_of_a_stream_does_not_pass_its_last_message() {
        convert("last");
        workers.areQuick = true;
        conversions.afterPending(() -> sent.add("end"));

        workers.laterTurns.forEach(Runnable::run);

        assertThat(sent).containsExactly("last", "end");
    }

    @Test
    void what_is_begun_by_a_result_comes_behind_all_that_wait() {
        conversions.run(LONG, () -> "first", text -> {
            convert("third");
            sent.add(text.result());
        });
        workers.areQuick = true;
        convert("second");

        workers.laterTurns.forEach(Runnable::run);

        assertThat(sent).containsExactly("first", "second", "third");
    }
}
