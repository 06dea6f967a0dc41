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
    private final LinkedHashMap<Long, SessionRecord<R>> sessions = new LinkedHashMap<>(16, 0.75f, true);
    private final LogTime time = new LogTime();
    private final SessionTableListener<R> listener;

    SessionTable(SessionTableListener<R> listener) {
        this.listener = listener;
    }

    /**
     * Opens a session, and evicts the least recently used ones if the table is full. The limit comes from the log
     * entry, because members with different local settings would evict different sessions and diverge (dissertation
     * §6.3).
     */
    Answer<R> openSession(SessionRequest.Open open, long index) {
        while (!sessions.isEmpty() && sessions.size() >= open.maxSessions()) {
            removeSession(leastRecentlyUsed());
        }
        long id = open.sessionId() == 0 ? index : open.sessionId();
        SessionRecord<R> opened =
                new SessionRecord<>(id, open.timeoutNanos(), open.maxResults(), 1, time.nowNanos(), index);
        sessions.put(id, opened);
        listener.onSessionUsed(opened);
        return new Answer.Opened<>(id);
    }

    private SessionRecord<R> leastRecentlyUsed() {
        return sessions.values().iterator().next();
    }

    /**
     * Executes a session's command at most once (§8, dissertation §6.3).
     *
     * <p>A duplicate gets the cached result; otherwise a retry after a lost response would take effect twice. A command
     * is rejected if its session is unknown or its result was discarded, because it may have been executed before. For
     * the same reason, a full cache rejects new commands instead of evicting results.
     *
     * @param executor called to execute the command and set its result, unless it is a duplicate or is rejected
     */
    Supplier<Answer<R>> executeAtMostOnce(SessionRequest.Execute request, long index, CommandExecutor<R> executor) {
        SessionRecord<R> session = renewSession(request.session(), index, request.firstUnanswered());
        if (session == null) {
            return Answer.Expired::new;
        }
        if (request.sequence() < session.firstUnanswered()) {
            return Answer.Forgotten::new;
        }
        CachedResult<R> cached = session.cachedResult(request.sequence());
        if (cached != null) {
            return cached;
        }
        if (session.isFull()) {
            return Answer.Full::new;
        }
        CachedResult<R> answer = new CachedResult<>(request.sequence());
        session.cacheResult(answer);
        listener.onResultCached(session, answer);
        executor.execute(answer);
        return answer;
    }

    /** Executes a command that was not executed before. */
    interface CommandExecutor<R> {
        /** Executes the command and sets its result, at the latest by the end of the batch. */
        void execute(CachedResult<R> answer);
    }

    /** Renews a session, or returns {@code Expired} if it no longer exists. */
    Answer<R> keepAlive(SessionRequest.KeepAlive request, long index) {
        return renewSession(request.session(), index, request.firstUnanswered()) == null
                ? new Answer.Expired<>()
                : new Answer.Done<>();
    }

    private @Nullable SessionRecord<R> renewSession(long id, long index, long firstUnanswered) {
        SessionRecord<R> session = sessions.get(id);
        if (session != null) {
            session.recordActivity(index, time.nowNanos());
            session.discardResultsBelow(firstUnanswered, sequence -> listener.onResultDiscarded(id, sequence));
            listener.onSessionUsed(session);
        }
        return session;
    }

    /** Removes a session at its client's request. Closing an unknown session succeeds too. */
    Answer<R> closeSession(SessionRequest.Close request) {
        SessionRecord<R> session = sessions.get(request.session());
        if (session != null) {
            removeSession(session);
        }
        return new Answer.Done<>();
    }

    /**
     * Advances the log time by a leader's clock reading, and removes expired sessions. Expiry must not use the local
     * clock: one member would execute a command that another rejects, and their states would diverge (dissertation
     * §6.3).
     */
    Answer<R> applyClockReading(SessionRequest.Clock clock, long term) {
        if (clock.term() == term) {
            time.advance(term, clock.readingNanos());
            listener.onTimeAdvanced(time);
            List<SessionRecord<R>> expired = new ArrayList<>();
            for (SessionRecord<R> session : sessions.values()) {
                if (session.isExpired(time.nowNanos())) {
                    expired.add(session);
                }
            }
            expired.forEach(this::removeSession);
        }
        return new Answer.Done<>();
    }

    private void removeSession(SessionRecord<R> session) {
        sessions.remove(session.id());
        for (CachedResult<R> answer : session.results()) {
            listener.onResultDiscarded(session.id(), answer.sequence());
        }
        listener.onSessionRemoved(session.id());
    }

    int size() {
        return sessions.size();
    }

    LogTime logTime() {
        return time;
    }

    /** Returns the sessions, least recently used first. */
    Collection<SessionRecord<R>> sessionsInLruOrder() {
        return sessions.values();
    }

    /** Removes all sessions and resets the log time. */
    void clear() {
        sessions.clear();
        time.reset(0, 0, 0);
    }

    /** Adds a restored or copied session. Sessions must be added least recently used first. */
    void add(SessionRecord<R> session) {
        sessions.put(session.id(), session);
    }
}
