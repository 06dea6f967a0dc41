package io.fairlead.server.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class StaleReadsTest {
    private final AtomicLong nanos = new AtomicLong();
    private final AtomicBoolean hasLeader = new AtomicBoolean();
    private final StaleReads staleReads = new StaleReads(nanos::get, hasLeader::get);
    private final StaleReads.Reader reader = staleReads.reader(Caller.SERVER, Duration.ofSeconds(10));
    private final CompletableFuture<Long> barrier = new CompletableFuture<>();

    private CompletableFuture<Boolean> startRead() {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        reader.afterReadBarrier(
                new Barriers() {
                    @Override
                    public CompletionStage<?> begin() {
                        return barrier;
                    }

                    @Override
                    public CompletionStage<?> begin(Executor executor) {
                        return barrier;
                    }
                },
                failure -> {
                    if (failure == null) {
                        done.complete(true);
                    } else {
                        done.completeExceptionally(failure);
                    }
                });
        return done;
    }

    @Test
    void read_that_waits_for_an_election_is_not_marked_stale() {
        staleReads.confirm(0);
        CompletableFuture<Boolean> read = startRead();
        assertThat(read).isNotDone();

        barrier.complete(1L);

        assertThat(read).isCompleted();
        assertThat(reader.staleSeconds()).isEmpty();
    }

    @Test
    void without_a_quorum_a_read_is_local_until_the_data_is_too_old() {
        staleReads.confirm(0);
        staleReads.noteFailedBarrier();
        nanos.set(Duration.ofMillis(9_500).toNanos());
        assertThat(startRead()).isCompleted();
        assertThat(reader.staleSeconds()).contains(10L);

        nanos.set(Duration.ofSeconds(11).toNanos());
        assertThat(startRead()).isNotDone();
    }

    @Test
    void read_is_consistent_again_as_soon_as_there_is_a_leader() {
        staleReads.confirm(0);
        staleReads.noteFailedBarrier();
        hasLeader.set(true);

        assertThat(startRead()).isNotDone();
    }

    @Test
    void data_of_unknown_age_is_not_read() {
        staleReads.noteFailedBarrier();

        assertThat(startRead()).isNotDone();
    }

    @Test
    void unrelated_barrier_failure_fails_the_read() {
        staleReads.confirm(0);
        barrier.completeExceptionally(new IllegalStateException("stopped"));

        assertThatThrownBy(() -> startRead().join()).hasRootCauseMessage("stopped");
    }
}
