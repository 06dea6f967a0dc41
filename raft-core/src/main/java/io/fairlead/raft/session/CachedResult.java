package io.fairlead.raft.session;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The result of a session's command, cached until the client acknowledges it. It is added to the session table before
 * the command runs, so that a duplicate in the same batch finds it, and gets its value afterwards.
 *
 * <p><b>Threads:</b> the applier until the value is set; the object does not change after that.
 */
final class CachedResult<R> implements Supplier<Answer<R>> {
    private final long sequence;
    private @Nullable R value;

    CachedResult(long sequence) {
        this.sequence = sequence;
    }

    /** Creates a cached result that was loaded from storage. */
    CachedResult(long sequence, R value) {
        this.sequence = sequence;
        this.value = value;
    }

    long sequence() {
        return sequence;
    }

    void complete(R result) {
        value = result;
    }

    R value() {
        R result = value;
        if (result == null) {
            throw new IllegalStateException("the state machine returned no result for a session's command:"
                    + " it must return a non-null result for every command, so that a retry can receive it");
        }
        return result;
    }

    @Override
    public Answer<R> get() {
        return new Answer.Result<>(value());
    }
}
