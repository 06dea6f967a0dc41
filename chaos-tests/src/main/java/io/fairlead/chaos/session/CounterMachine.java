package io.fairlead.chaos.session;

import io.fairlead.chaos.sim.Randomness;
import io.fairlead.raft.spi.Command;
import io.fairlead.raft.spi.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

/**
 * A state machine that counts commands and returns the count, so that no two executions have the same result. Each
 * command consists of a serial number.
 */
class CounterMachine implements StateMachine<Long> {
    private final long member;
    private final SessionChecker checker;
    private long count;
    private long digest;

    CounterMachine(long member, SessionChecker checker) {
        this.member = member;
        this.checker = checker;
    }

    static ByteBuffer encodeCommand(long serial) {
        return ByteBuffer.allocate(8).putLong(0, serial);
    }

    @Override
    public Long apply(Command command) {
        long serial = command.payload().getLong();
        count++;
        digest = Randomness.splitMix(digest ^ serial);
        checker.recordExecution(member, serial, command.index(), count);
        return count;
    }

    @Override
    public Snapshot snapshot() {
        long frozenCount = count;
        long frozenDigest = digest;
        return out -> {
            DataOutputStream data = new DataOutputStream(out);
            data.writeLong(frozenCount);
            data.writeLong(frozenDigest);
        };
    }

    @Override
    public void restore(InputStream snapshot, long lastIncludedIndex) throws IOException {
        DataInputStream data = new DataInputStream(snapshot);
        setState(data.readLong(), data.readLong());
    }

    final void setState(long newCount, long newDigest) {
        count = newCount;
        digest = newDigest;
    }

    final long count() {
        return count;
    }

    final long digest() {
        return digest;
    }
}
