package io.fairlead.chaos.kit;

import io.fairlead.chaos.cluster.SimCluster;
import io.fairlead.chaos.cluster.SimMember;
import io.fairlead.raft.spi.StateMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Creates the state machines of one run, and manages the directories of those that have one. */
final class MachineFactory<M extends StateMachine<R>, R> {
    private final Simulated<M, R> simulated;
    private final StateMachineChecker<M, R> checker;
    private final Workspace workspace = new Workspace();
    private final Map<Long, StateMachine<R>> directoryUsers = new TreeMap<>();
    private final Map<Long, Integer> stateLossCounts = new HashMap<>();
    private @Nullable SimCluster<R> cluster;

    MachineFactory(Simulated<M, R> simulated, StateMachineChecker<M, R> checker) {
        this.simulated = simulated;
        this.checker = checker;
    }

    void attachTo(SimCluster<R> started) {
        cluster = started;
    }

    StateMachine<R> open(long member) {
        Simulated.Opener<M> opener = simulated.opener();
        if (opener == null) {
            return new CheckedMachine<>(member, simulated.newMachine(member), checker, workspace);
        }
        StateMachine<R> previous = directoryUsers.remove(member);
        if (previous != null) {
            previous.close(); // A simulated crash releases no real file locks.
        }
        try {
            StateMachine<R> opened =
                    new CheckedMachine<>(member, opener.open(prepareDirectory(member)), checker, workspace);
            directoryUsers.put(member, opened);
            return opened;
        } catch (Exception e) {
            throw new AssertionError("the state machine of member " + member + " cannot be opened: " + e, e);
        }
    }

    private Path prepareDirectory(long member) throws IOException {
        SimMember<R> owner = Objects.requireNonNull(cluster).member(member);
        boolean lost = !Objects.equals(stateLossCounts.put(member, owner.stateLossCount()), owner.stateLossCount())
                || owner.disk().fileSizesByPath().isEmpty();
        String name = "member-" + member;
        return Files.createDirectories(lost ? workspace.clear(name) : workspace.resolve(name));
    }

    void close() {
        try {
            directoryUsers.values().forEach(StateMachine::close);
        } finally {
            workspace.delete();
        }
    }
}
