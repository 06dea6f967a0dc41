package io.fairlead.chaos.session;

import io.fairlead.chaos.cluster.ForwardingMachine;
import io.fairlead.raft.session.Answer;
import io.fairlead.raft.session.SessionMachine;
import io.fairlead.raft.spi.Command;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;

/** Wraps a state machine with sessions, and periodically passes its whole state to the checker. */
final class CheckedSessionMachine extends ForwardingMachine<SessionMachine<Long>, Answer<Long>> {
    // Check only every fourth index, because serializing the state dominates the run time.
    private static final long CHECK_INTERVAL = 4;

    private final long member;
    private final SessionChecker checker;

    CheckedSessionMachine(long member, SessionMachine<Long> real, SessionChecker checker) {
        super(real);
        this.member = member;
        this.checker = checker;
    }

    /** Returns the counter and the session table, serialized as in a snapshot. */
    byte[] serializeState() {
        ByteArrayOutputStream state = new ByteArrayOutputStream();
        try (Snapshot snapshot = snapshot()) {
            snapshot.writeTo(state);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return state.toByteArray();
    }

    @Override
    public void applyAll(List<Command> commands, Results<Answer<Long>> results) {
        super.applyAll(commands, results);
        long index = commands.get(commands.size() - 1).index();
        if (index % CHECK_INTERVAL == 0) {
            checker.recordAndCompareState(member, index, serializeState());
        }
    }

    @Override
    public void restore(InputStream snapshot, long lastIncludedIndex) throws IOException {
        super.restore(snapshot, lastIncludedIndex);
        checker.recordAndCompareState(member, lastIncludedIndex, serializeState());
    }
}
