package io.fairlead.chaos.cluster;

import io.fairlead.raft.spi.Command;
import io.fairlead.raft.spi.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;

/**
 * The base class of decorators that forward all calls to another state machine. A single command is applied as a batch
 * of one, so a subclass that overrides {@link #applyAll} sees every command.
 *
 * @param <M> the type of the wrapped state machine
 * @param <R> the result type
 */
public abstract class ForwardingMachine<M extends StateMachine<R>, R> implements StateMachine<R> {
    private final M real;

    /**
     * Wraps a state machine.
     *
     * @param real the wrapped state machine, which is closed together with this one
     */
    protected ForwardingMachine(M real) {
        this.real = real;
    }

    /** {@return the wrapped state machine} */
    public final M real() {
        return real;
    }

    @Override
    public boolean neverWaits() {
        return real.neverWaits();
    }

    @Override
    public final R apply(Command command) {
        List<R> answers = new ArrayList<>(1);
        applyAll(List.of(command), (position, answer) -> answers.add(answer));
        return answers.get(0);
    }

    @Override
    public void applyAll(List<Command> commands, Results<R> results) {
        real.applyAll(commands, results);
    }

    @Override
    public long durableIndex() {
        return real.durableIndex();
    }

    @Override
    public Snapshot snapshot() {
        return real.snapshot();
    }

    @Override
    public void restore(InputStream snapshot, long lastIncludedIndex) throws IOException {
        real.restore(snapshot, lastIncludedIndex);
    }

    @Override
    public void close() {
        real.close();
    }
}
