package io.fairlead.chaos.cluster;

import io.fairlead.raft.spi.Command;
import io.fairlead.raft.spi.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.function.Consumer;

/**
 * A state machine that records the number at the start of each command, and reports any command that is applied twice.
 */
final class DuplicateDetectingMachine implements StateMachine<Long> {
    private final Consumer<AssertionError> violations;
    private BitSet appliedCommands = new BitSet();

    DuplicateDetectingMachine(Consumer<AssertionError> violations) {
        this.violations = violations;
    }

    BitSet appliedCommands() {
        return appliedCommands;
    }

    @Override
    public Long apply(Command command) {
        ByteBuffer payload = command.payload();
        int number = payload.getChar(payload.position());
        if (appliedCommands.get(number)) {
            violations.accept(new AssertionError("I15 exactly once: command " + number + " is applied twice"));
        }
        appliedCommands.set(number);
        return command.index();
    }

    @Override
    public Snapshot snapshot() {
        byte[] state = appliedCommands.toByteArray();
        return out -> out.write(state);
    }

    @Override
    public void restore(InputStream snapshot, long lastIncludedIndex) throws IOException {
        appliedCommands = BitSet.valueOf(snapshot.readAllBytes());
    }
}
