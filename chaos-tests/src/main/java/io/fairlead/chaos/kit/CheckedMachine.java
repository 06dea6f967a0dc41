package io.fairlead.chaos.kit;

import io.fairlead.chaos.cluster.ForwardingMachine;
import io.fairlead.chaos.invariant.SafetyViolation;
import io.fairlead.raft.spi.Checkpoints;
import io.fairlead.raft.spi.Command;
import io.fairlead.raft.spi.StateMachine;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;

/** Wraps the state machine under test, and checks it after every change. */
final class CheckedMachine<M extends StateMachine<R>, R> extends ForwardingMachine<M, R> {
    private final long member;
    private final StateMachineChecker<M, R> checker;
    private final Workspace workspace;
    private boolean closed;

    CheckedMachine(long member, M real, StateMachineChecker<M, R> checker, Workspace workspace) {
        super(real);
        this.member = member;
        this.checker = checker;
        this.workspace = workspace;
    }

    @Override
    public void applyAll(List<Command> commands, Results<R> results) {
        checker.recordCommands(commands);
        super.applyAll(commands, results);
        checker.checkRulesAndCompareState(
                member, delegate(), commands.get(commands.size() - 1).index());
    }

    /**
     * Fails the run if a snapshot cannot be written. A member would just retry, so the run could otherwise pass without
     * any snapshot.
     */
    @Override
    public Snapshot snapshot() {
        Snapshot snapshot = super.snapshot();
        return new Snapshot() {
            @Override
            public void writeTo(OutputStream out) throws IOException {
                // Unlike the simulated disk, a memory buffer cannot fail.
                ByteArrayOutputStream bytes = new ByteArrayOutputStream();
                try {
                    snapshot.writeTo(bytes);
                } catch (IOException e) {
                    reportWriteFailure("writeTo", e);
                    throw e;
                }
                bytes.writeTo(out);
            }

            @Override
            public void close() {
                snapshot.close();
            }
        };
    }

    private void reportWriteFailure(String operation, Exception cause) {
        checker.reportFailure(new SafetyViolation(
                "K5", "snapshots can be written", operation + " failed on member " + member + ": " + cause));
    }

    @Override
    public Optional<Checkpoints> checkpoints() {
        return super.checkpoints()
                .map(real -> new LocalCheckpoints(
                        real,
                        workspace,
                        cause -> reportWriteFailure("a checkpoint", cause),
                        index -> checker.checkRulesAndCompareState(member, delegate(), index)));
    }

    @Override
    public void close() {
        if (!closed) {
            closed = true;
            super.close();
        }
    }

    @Override
    public void restore(InputStream snapshot, long lastIncludedIndex) throws IOException {
        super.restore(snapshot, lastIncludedIndex);
        checker.checkRulesAndCompareState(member, delegate(), lastIncludedIndex);
    }
}
