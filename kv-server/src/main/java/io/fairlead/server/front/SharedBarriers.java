package io.fairlead.server.front;

import io.netty.util.concurrent.EventExecutor;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets the linearizable reads that an event loop takes in one turn wait for one barrier, which begins when the turn has ended. The
 * first of them would wake the group and have a quorum's round to itself otherwise. They are answered in one {@link Burst}.
 *
 * <p><b>Threads:</b> any may ask; only those on the loop share.
 */
final class SharedBarriers {
    /** The group bounds how many barriers may wait. So that this bounds the reads too, all beyond these have their own. */
    static final int MOST_SHARING = 4096;

    private final EventExecutor loop;
    private final AtomicInteger sharing = new AtomicInteger();
    private List<Consumer<@Nullable Throwable>> ofThisTurn = new ArrayList<>();

    SharedBarriers(EventExecutor loop) {
        this.loop = loop;
    }

    /** As {@link io.fairlead.server.replica.Caller#behind}. */
    void behind(Supplier<? extends CompletionStage<?>> barrier, Consumer<@Nullable Throwable> then) {
        if (!loop.inEventLoop() || sharing.get() + ofThisTurn.size() >= MOST_SHARING) {
            barrier.get().whenComplete((any, failure) -> then.accept(failure));
            return;
        }
        if (ofThisTurn.isEmpty()) {
            loop.execute(() -> begin(barrier));
        }
        ofThisTurn.add(then);
    }

    private void begin(Supplier<? extends CompletionStage<?>> barrier) {
        List<Consumer<@Nullable Throwable>> reads = ofThisTurn;
        ofThisTurn = new ArrayList<>();
        sharing.addAndGet(reads.size());
        barrier.get().whenComplete((any, failure) -> {
            sharing.addAndGet(-reads.size());
            Burst.of(() -> reads.forEach(read -> read.accept(failure))).run();
        });
    }
}
