package io.fairlead.raft.session;

import io.fairlead.raft.spi.Command;
import io.fairlead.raft.spi.StateMachine;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Applies requests to a state machine with sessions, and assigns their log indexes. */
final class Replica {
    static final long TIMEOUT = 1_000;

    final StateMachine<Long> inner;
    final SessionMachine<Long> machine;
    long index;
    long term = 1;
    int maxResults = 4;
    int maxSessions = 100;

    Replica(StateMachine<Long> inner) {
        this.inner = inner;
        this.machine = new SessionMachine<>(inner, ResultCodec.LONG);
    }

    Answer<Long> apply(SessionRequest request) {
        return applyAll(request).get(0);
    }

    List<Answer<Long>> applyAll(SessionRequest... requests) {
        List<Command> commands = new ArrayList<>();
        for (SessionRequest request : requests) {
            commands.add(new Command(++index, term, request.encode(), true));
        }
        List<Answer<Long>> answers = new ArrayList<>();
        machine.applyAll(commands, (position, answer) -> answers.add(answer));
        return answers;
    }

    long openSession() {
        return openSession(0);
    }

    long openSession(long sessionId) {
        Answer<Long> answer = apply(new SessionRequest.Open(sessionId, TIMEOUT, maxResults, maxSessions));
        return ((Answer.Opened<Long>) answer).session();
    }

    static SessionRequest incrementRequest(long session, long sequence, long amount) {
        return new SessionRequest.Execute(session, sequence, 1, Ledger.incrementCommand(amount));
    }

    static SessionRequest incrementRequest(long session, long sequence, long firstUnanswered, long amount) {
        return new SessionRequest.Execute(session, sequence, firstUnanswered, Ledger.incrementCommand(amount));
    }

    void applyClockReading(long reading) {
        apply(new SessionRequest.Clock(term, reading));
    }

    static Answer<Long> expectedResult(long value) {
        return new Answer.Result<>(value);
    }

    byte[] takeSnapshotBytes() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (StateMachine.Snapshot snapshot = machine.snapshot()) {
            snapshot.writeTo(out);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
        return out.toByteArray();
    }

    /** Returns a new replica that is restored from a snapshot of this one. */
    Replica copyViaSnapshot() throws IOException {
        Replica other = new Replica(new Ledger());
        other.machine.restore(new ByteArrayInputStream(takeSnapshotBytes()), index);
        other.index = index;
        other.term = term;
        return other;
    }
}
