package io.fairlead.raft.session;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The sessions of a group, with the results of their executed commands (Raft dissertation, §6.3). Like the state
 * machine, the table depends only on the log.
 *
 * <p><b>Memory:</b> the entries that open sessions carry the limits on sessions and cached results.
 *
 * <p><b>Threads:</b> the applier.
 */
final class SessionTable<R> {
    // The least recently used session comes first.
    private final LinkedHashMap<Long, ClientRecord<R>> sessions = new LinkedHashMap<>(16, 0.75f, true);
    private final LogTime time = new LogTime();
    private final TableJournal<R> journal;

    SessionTable(TableJournal<R> journal) {
        this.journal = journal;
    }

    /**
     * Opens a session, and evicts the least recently used ones if the table is full. The limit comes from the log
     * entry, because members with different local settings would evict different sessions and diverge (D§6.3).
     */
    Answer<R> open(Request.Open open, long index) {
        while (!sessions.isEmpty() && sessions.size() >= open.maxSessions()) {
            end(eldest());
        }
        long id = open.name() == 0 ? index : open.name();
        ClientRecord<R> opened =
                new ClientRecord<>(id, open.timeoutNanos(), open.maxAnswers(), 1, time.nowNanos(), index);
        sessions.put(id, opened);
        journal.used(opened);
        return new Answer.Opened<>(id);
    }

    private ClientRecord<R> eldest() {
        return sessions.values().iterator().next();
    }

    /**
     * Executes a session's command at most once (§8, D§6.3).
     *
     * <p>A duplicate gets the cached result; otherwise a retry after a lost response would take effect twice. A command
     * is rejected if its session is unknown or its result was discarded, because it may have been executed before. For
     * the same reason, a full cache rejects new commands instead of evicting results.
     *
     * @param execute called to execute the command and set its result, unless it is a duplicate or is rejected
     */
    Supplier<Answer<R>> execute(Request.Execute request, long index, Execution<R> execute) {
        ClientRecord<R> session = use(request.session(), index, request.firstUnanswered());
        if (session == null) {
            return Answer.Expired::new;
        }
        if (request.sequence() < session.firstUnanswered()) {
            return Answer.Forgotten::new;
        }
        KeptAnswer<R> before = session.answer(request.sequence());
        if (before != null) {
            return before;
        }
        if (session.isFull()) {
            return Answer.Full::new;
        }
        KeptAnswer<R> answer = new KeptAnswer<>(request.sequence());
        session.keep(answer);
        journal.kept(session, answer);
        execute.execute(answer);
        return answer;
    }

    /** Executes a command that was not executed before. */
    interface Execution<R> {
        /** Executes the command and sets its result, at the latest by the end of the batch. */
        void execute(KeptAnswer<R> answer);
    }

    /** Renews a session, or returns {@code Expired} if it no longer exists. */
    Answer<R> keepAlive(Request.KeepAlive request, long index) {
        return use(request.session(), index, request.firstUnanswered()) == null
                ? new Answer.Expired<>()
                : new Answer.Done<>();
    }

    private @Nullable ClientRecord<R> use(long id, long index, long firstUnanswered) {
        ClientRecord<R> session = sessions.get(id);
        if (session != null) {
            session.used(index, time.nowNanos());
            session.answeredBelow(firstUnanswered, sequence -> journal.forgotten(id, sequence));
            journal.used(session);
        }
        return session;
    }

    /** Removes a session at its client's request. Closing an unknown session succeeds too. */
    Answer<R> close(Request.Close request) {
        ClientRecord<R> session = sessions.get(request.session());
        if (session != null) {
            end(session);
        }
        return new Answer.Done<>();
    }

    /**
     * Advances the log time by a leader's clock reading, and removes expired sessions. Expiry must not use the local
     * clock: one member would execute a command that another rejects, and their states would diverge (D§6.3).
     */
    Answer<R> clock(Request.Clock clock, long term) {
        if (clock.term() == term) {
            time.advance(term, clock.readingNanos());
            journal.time(time);
            List<ClientRecord<R>> expired = new ArrayList<>();
            for (ClientRecord<R> session : sessions.values()) {
                if (session.isExpired(time.nowNanos())) {
                    expired.add(session);
                }
            }
            expired.forEach(this::end);
        }
        return new Answer.Done<>();
    }

    private void end(ClientRecord<R> session) {
        sessions.remove(session.id());
        for (KeptAnswer<R> answer : session.answers()) {
            journal.forgotten(session.id(), answer.sequence());
        }
        journal.ended(session.id());
    }

    int size() {
        return sessions.size();
    }

    LogTime time() {
        return time;
    }

    /** Returns the sessions, least recently used first. */
    Collection<ClientRecord<R>> inOrderOfUse() {
        return sessions.values();
    }

    /** Removes all sessions and resets the log time. */
    void clear() {
        sessions.clear();
        time.reset(0, 0, 0);
    }

    /** Adds a restored or copied session. Sessions must be added least recently used first. */
    void add(ClientRecord<R> session) {
        sessions.put(session.id(), session);
    }
}
