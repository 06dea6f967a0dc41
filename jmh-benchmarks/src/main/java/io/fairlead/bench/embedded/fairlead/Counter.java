package io.fairlead.bench.embedded.fairlead;

import io.fairlead.raft.spi.Command;
import io.fairlead.raft.spi.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;

/** A state machine that counts commands. It runs on the applier thread; any thread may read {@link #count}. */
final class Counter implements StateMachine<Boolean> {
    private volatile long count;

    long count() {
        return count;
    }

    @Override
    @SuppressWarnings("NonAtomicVolatileUpdate") // Only one thread writes the field.
    public Boolean apply(Command command) {
        count++;
        return Boolean.TRUE;
    }

    @Override
    @SuppressWarnings("NonAtomicVolatileUpdate") // Only one thread writes the field.
    public void applyAll(List<Command> commands, Results<Boolean> results) {
        for (int i = 0; i < commands.size(); i++) {
            results.complete(i, Boolean.TRUE);
        }
        count += commands.size();
    }

    @Override
    public boolean isNonBlocking() {
        return true;
    }

    @Override
    public Snapshot snapshot() {
        long frozen = count;
        return new Snapshot() {
            @Override
            public void writeTo(OutputStream out) throws IOException {
                DataOutputStream data = new DataOutputStream(out);
                data.writeLong(frozen);
                data.flush();
            }
        };
    }

    @Override
    public void restore(InputStream snapshot, long lastIncludedIndex) throws IOException {
        count = new DataInputStream(snapshot).readLong();
    }
}
