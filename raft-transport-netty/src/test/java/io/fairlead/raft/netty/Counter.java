package io.fairlead.raft.netty;

import io.fairlead.raft.spi.Command;
import io.fairlead.raft.spi.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;

/** Adds up the numbers in its commands. */
final class Counter implements StateMachine<Long> {
    private long value;

    @Override
    public Long apply(Command command) {
        return value += command.payload().getLong();
    }

    @Override
    public Snapshot snapshot() {
        long frozen = value;
        return out -> new DataOutputStream(out).writeLong(frozen);
    }

    @Override
    public void restore(InputStream in, long lastIncludedIndex) throws IOException {
        value = new DataInputStream(in).readLong();
    }
}
