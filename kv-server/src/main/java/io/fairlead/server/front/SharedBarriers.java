package io.fairlead.server.front;

import io.fairlead.server.replica.Barriers;
import io.netty.util.concurrent.EventExecutor;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Lets the linearizable reads that an event loop takes in one turn wait for one barrier, which begins when the turn has ended. The
 * first of them would wake the group and have a quorum's round to itself otherwise. They go on in a later turn of the same loop.
 *
 * <p><b>Threads:</b> any may ask; only those on the loop share.
 */
final class SharedBarriers {
    /** The group bounds how many barriers may wait. So that this bounds the reads too, all beyond these have their own. */
    static final int MOST_SHARING = 4096;

    private final EventExecutor loop;
    private int sharing;
    private List<Consumer<@Nullable Throwable>> ofThisTurn = new ArrayList<>();

    SharedBarriers(EventExecutor loop) {
        this.loop = loop;
    }

    /** As {@link io.fairlead.server.replica.Caller#behind}. */
    void behind(Barriers barriers, Consumer<@Nullable Throwable> then) {
        if (!loop.inEventLoop() || sharing >= MOST_SHARING) {
            barriers.begin().whenComplete((any, failure) -> then.accept(failure));
            return;
        }
        if (ofThisTurn.isEmpty()) {
            loop.execute(() -> begin(barriers));
        }
        ofThisTurn.add(then);
        sharing++;
    }

    private void begin(Barriers barriers) {
        List<Consumer<@Nullable Throwable>> reads = ofThisTurn;
        ofThisTurn = new ArrayList<>();
        barriers.begin(loop).whenComplete((any, failure) -> {
            sharing -= reads.size();
            reads.forEach(read -> read.accept(failure));
        });
    }
}
