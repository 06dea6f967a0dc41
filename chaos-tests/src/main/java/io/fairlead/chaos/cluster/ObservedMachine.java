package io.fairlead.chaos.cluster;

import io.fairlead.raft.spi.Command;
import io.fairlead.raft.spi.StateMachine;
import java.util.List;
import java.util.function.Consumer;

/** Wraps a state machine, and passes every command to an observer before it is applied. */
final class ObservedMachine<R> extends ForwardingMachine<StateMachine<R>, R> {
    private final boolean isNonBlocking;
    private final Consumer<Command> observer;

    /**
     * Wraps a state machine.
     *
     * @param isNonBlocking whether to declare it non-blocking, so that commands are applied on the consensus loop
     */
    ObservedMachine(StateMachine<R> real, boolean isNonBlocking, Consumer<Command> observer) {
        super(real);
        this.isNonBlocking = isNonBlocking;
        this.observer = observer;
    }

    @Override
    public boolean isNonBlocking() {
        return isNonBlocking;
    }

    @Override
    public void applyAll(List<Command> commands, Results<R> results) {
        commands.forEach(observer);
        super.applyAll(commands, results);
    }
}
