package io.fairlead.server.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A caller may override the old or the new names, and the server's wrapper of it responds to both. */
@SuppressWarnings("deprecation")
class DeprecatedCallerNamesTest {
    private record OldNames(String address) implements Caller {
        @Override
        public boolean hasGivenUp() {
            return true;
        }

        @Override
        public void whenGivenUp(Runnable action) {
            action.run();
        }

        @Override
        public boolean isBehind() {
            return true;
        }

        @Override
        public void behind(Barriers barriers, Consumer<@Nullable Throwable> then) {
            then.accept(null);
        }
    }

    private record NewNames(String address) implements Caller {
        @Override
        public boolean isCancelled() {
            return true;
        }

        @Override
        public void whenCancelled(Runnable action) {
            action.run();
        }

        @Override
        public boolean hasBackpressure() {
            return true;
        }

        @Override
        public void afterReadBarrier(Barriers barriers, Consumer<@Nullable Throwable> then) {
            then.accept(null);
        }
    }

    private static final class UnusedBarriers implements Barriers {
        @Override
        public CompletionStage<?> begin() {
            throw new AssertionError("a default method ran instead of the override");
        }

        @Override
        public CompletionStage<?> begin(Executor executor) {
            return begin();
        }
    }

    static Stream<Caller> callers() {
        return Stream.of(new OldNames(""), new NewNames(""));
    }

    @ParameterizedTest
    @MethodSource("callers")
    void both_names_reach_the_override_through_a_wrapper(Caller caller) {
        Caller wrapper = new ForwardingCaller(caller) {};
        List<String> calls = new ArrayList<>();

        wrapper.whenCancelled(() -> calls.add("new"));
        wrapper.whenGivenUp(() -> calls.add("old"));
        wrapper.afterReadBarrier(new UnusedBarriers(), failure -> calls.add("new barrier"));
        wrapper.behind(new UnusedBarriers(), failure -> calls.add("old barrier"));

        assertThat(calls).containsExactly("new", "old", "new barrier", "old barrier");
        assertThat(List.of(wrapper.isCancelled(), wrapper.hasGivenUp(), wrapper.hasBackpressure(), wrapper.isBehind()))
                .containsOnly(true);
    }
}
