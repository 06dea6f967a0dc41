package io.fairlead.chaos.cluster;

import io.fairlead.raft.spi.Checkpoints;
import io.fairlead.raft.spi.Command;
import io.fairlead.raft.spi.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The base class of decorators that forward all calls to another state machine. A single command is applied as a batch
 * of one, so a subclass that overrides {@link #applyAll} sees every command.
 *
 * @param <M> the type of the wrapped state machine
 * @param <R> the result type
 */
public abstract class ForwardingMachine<M extends StateMachine<R>, R> implements StateMachine<R> {
    private final M delegate;

    /**
     * Wraps a state machine.
     *
     * @param delegate the wrapped state machine, which is closed together with this one
     */
    protected ForwardingMachine(M delegate) {
        this.delegate = delegate;
    }

    /** {@return the wrapped state machine} */
    public final M delegate() {
        return delegate;
    }

    @Override
    public boolean isNonBlocking() {
        return delegate.isNonBlocking();
    }

    @Override
    public final R apply(Command command) {
        List<R> results = new ArrayList<>(1);
        applyAll(List.of(command), (position, result) -> results.add(result));
        return results.get(0);
    }

    @Override
    public void applyAll(List<Command> commands, Results<R> results) {
        delegate.applyAll(commands, results);
    }

    @Override
    public long durableIndex() {
        return delegate.durableIndex();
    }

    @Override
    public long historyId() {
        return delegate.historyId();
    }

    @Override
    public void setHistoryId(long historyId) {
        delegate.setHistoryId(historyId);
    }

    @Override
    public Snapshot snapshot() {
        return delegate.snapshot();
    }

    @Override
    public Optional<Checkpoints> checkpoints() {
        return delegate.checkpoints();
    }

    @Override
    public void restore(InputStream snapshot, long lastIncludedIndex) throws IOException {
        delegate.restore(snapshot, lastIncludedIndex);
    }

    @Override
    public void close() {
        delegate.close();
    }
}
