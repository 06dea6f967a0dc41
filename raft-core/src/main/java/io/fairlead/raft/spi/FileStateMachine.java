package io.fairlead.raft.spi;

import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;

/**
 * A {@link StateMachine} whose snapshots are directories of files. Implement {@link #apply}, {@link #writeCheckpoint}
 * and {@link #restoreCheckpoint}, and also {@link #durableIndex} if the state survives a restart.
 *
 * @param <R> the result type of a command
 */
public interface FileStateMachine<R> extends StateMachine<R>, Checkpoints {
    @Override
    default Optional<Checkpoints> checkpoints() {
        return Optional.of(this);
    }

    /** Captures the state as a stream. Override it only if {@link #writesCheckpoints} can return false. */
    @Override
    default Snapshot snapshot() {
        throw new UnsupportedOperationException(getClass().getName() + " writes snapshots only as files: forward"
                + " checkpoints() in any state machine that wraps it, or override snapshot()");
    }

    /** Restores a snapshot that is not a checkpoint. Override it if the application has ever written streams. */
    @Override
    default void restore(InputStream snapshot, long lastIncludedIndex) throws IOException {
        throw new IOException(getClass().getName() + " restores only files, but received a stream: override restore(),"
                + " and forward checkpoints() in any state machine that wraps it");
    }
}
