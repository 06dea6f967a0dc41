package io.fairlead.chaos.kit;

import io.fairlead.chaos.cluster.ForwardingMachine;
import io.fairlead.chaos.invariant.SafetyViolation;
import io.fairlead.raft.spi.Command;
import io.fairlead.raft.spi.StateMachine;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;

/** The user's state machine, which is looked at whenever it has changed. */
final class JudgedMachine<M extends StateMachine<R>, R> extends ForwardingMachine<M, R> {
    private final long member;
    private final Judge<M, R> judge;

    JudgedMachine(long member, M real, Judge<M, R> judge) {
        super(real);
        this.member = member;
        this.judge = judge;
    }

    @Override
    public void applyAll(List<Command> commands, Results<R> results) {
        judge.applied(commands);
        super.applyAll(commands, results);
        judge.look(member, real(), commands.get(commands.size() - 1).index());
    }

    /** A member only tries a failed snapshot again, so without this check a run could pass with no snapshot at all. */
    @Override
    public Snapshot snapshot() {
        Snapshot snapshot = super.snapshot();
        return new Snapshot() {
            @Override
            public void writeTo(OutputStream out) throws IOException {
                ByteArrayOutputStream bytes = new ByteArrayOutputStream(); // Unlike the simulated disk, it cannot fail.
                try {
                    snapshot.writeTo(bytes);
                } catch (IOException e) {
                    judge.fail(new SafetyViolation(
                            "K5", "snapshots can be written", "writeTo failed on member " + member + ": " + e));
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

    @Override
    public void restore(InputStream snapshot, long lastIncludedIndex) throws IOException {
        super.restore(snapshot, lastIncludedIndex);
        judge.look(member, real(), lastIncludedIndex);
    }
}
