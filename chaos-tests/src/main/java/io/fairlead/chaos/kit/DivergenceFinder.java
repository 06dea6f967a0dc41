package io.fairlead.chaos.kit;

import io.fairlead.raft.spi.Command;
import io.fairlead.raft.spi.StateMachine;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/** Finds the command at which state machines diverge, by replaying all commands on two new instances. */
final class DivergenceFinder<M extends StateMachine<R>, R> {
    private static final int SHOWN_BYTES = 32;

    private final Simulated<M, R> simulated;
    private final SortedMap<Long, Command> applied = new TreeMap<>();

    DivergenceFinder(Simulated<M, R> simulated) {
        this.simulated = simulated;
    }

    /** Records a command that a member has applied. */
    void recordCommand(Command command) {
        applied.putIfAbsent(command.index(), command);
    }

    /** Describes the command at which the state machines diverge, if there is one, and the likely causes. */
    String describeDivergence() {
        if (!simulated.machinesBeginEmpty()) {
            return "; compare the effect of each command on these members";
        }
        try (M first = simulated.newMachine(1);
                M other = simulated.newMachine(2)) {
            for (Command command : applied.values()) {
                first.apply(command);
                other.apply(command);
                Object state = simulated.stateOf(first);
                if (!Objects.equals(state, simulated.stateOf(other))) {
                    return "; two new state machines also diverge at command " + command.index() + " ("
                            + hexPrefix(command.payload())
                            + "): check it for clocks, randomness, the iteration order of a HashMap or HashSet, and"
                            + " state shared between instances";
                }
            }
        }
        return "; two new state machines have equal states after each of the " + applied.size()
                + " commands, so check snapshot, restore and applyAll";
    }

    private static String hexPrefix(ByteBuffer payload) {
        byte[] start = new byte[Math.min(SHOWN_BYTES, payload.remaining())];
        payload.get(start);
        return HexFormat.of().formatHex(start) + (payload.hasRemaining() ? ".." : "");
    }
}
