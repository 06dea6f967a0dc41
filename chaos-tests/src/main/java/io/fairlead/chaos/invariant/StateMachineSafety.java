package io.fairlead.chaos.invariant;

import io.fairlead.raft.spi.Command;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks that no two members apply different commands at the same index (§5.4.3), even across restarts and snapshots,
 * and that commands are applied in order and only after they are committed.
 */
final class StateMachineSafety extends Invariant implements Invariant.CommandObserver {
    private static final class LastApplied {
        int processRun;
        long index;
    }

    private final ClusterLog logs;
    /** The first command that any member applied at each log index. */
    private final List<@Nullable Command> applied = new ArrayList<>();

    private final MemberMap<LastApplied> lastApplied = new MemberMap<>(LastApplied::new);

    StateMachineSafety(ClusterLog logs) {
        super("I5", "state machine safety");
        this.logs = logs;
    }

    @Override
    public void onApplied(MemberView member, Command command) {
        if (command.index() > logs.commitIndex()) {
            throw violation("member " + member.id() + " applied " + command.index() + ", but the commit index is only "
                    + logs.commitIndex());
        }
        LastApplied last = lastApplied.getOrCreate(member.id());
        if (last.processRun == member.processRun() && command.index() <= last.index) {
            throw violation("member " + member.id() + " applied " + command.index() + " after " + last.index);
        }
        last.processRun = member.processRun();
        last.index = command.index();
        Command first = recordFirstCommandAtIndex(command);
        if (first.term() != command.term() || !first.payload().equals(command.payload())) {
            throw violation("member " + member.id() + " applied a different command of term " + command.term() + " at "
                    + command.index() + " than was applied first, of term " + first.term());
        }
    }

    private Command recordFirstCommandAtIndex(Command command) {
        int index = Math.toIntExact(command.index());
        while (applied.size() <= index) {
            applied.add(null);
        }
        Command first = applied.get(index);
        if (first == null) {
            applied.set(index, command);
        }
        return first == null ? command : first;
    }
}
