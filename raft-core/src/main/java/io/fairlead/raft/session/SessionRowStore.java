package io.fairlead.raft.session;

import io.fairlead.raft.session.KeepsSessions.Rows;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Stores the session table as rows in a persistent state machine: collects the changes since the last write, and loads
 * the table again. Row 0 of session 0 holds the log time. Row 0 of any other session holds its metadata, and its other
 * rows hold cached results by sequence number.
 *
 * <p><b>Threads:</b> the applier.
 */
final class SessionRowStore<R> implements SessionTableListener<R> {
    private final SessionTableCodec<R> format;
    private final Map<Key, @Nullable Supplier<byte[]>> changed = new LinkedHashMap<>();

    private record Key(long session, long sequence) {}

    SessionRowStore(SessionTableCodec<R> format) {
        this.format = format;
    }

    @Override
    public void onSessionUsed(SessionRecord<R> session) {
        changed.put(
                new Key(session.id(), 0), () -> SessionTableCodec.toBytes(out -> format.writeSession(session, out)));
    }

    @Override
    public void onResultCached(SessionRecord<R> session, CachedResult<R> answer) {
        changed.put(
                new Key(session.id(), answer.sequence()),
                () -> SessionTableCodec.toBytes(out -> format.writeResult(answer, out)));
    }

    @Override
    public void onResultDiscarded(long session, long sequence) {
        changed.put(new Key(session, sequence), null);
    }

    @Override
    public void onSessionRemoved(long session) {
        changed.put(new Key(session, 0), null);
    }

    @Override
    public void onTimeAdvanced(LogTime time) {
        changed.put(new Key(0, 0), () -> SessionTableCodec.toBytes(out -> format.writeTime(time, out)));
    }

    /**
     * Writes the rows that have changed since the previous call. The batch's commands must have been executed, so that
     * their results are known.
     */
    void writeChangedRows(Rows rows) {
        changed.forEach((key, row) -> {
            if (row == null) {
                rows.remove(key.session(), key.sequence());
            } else {
                rows.put(key.session(), key.sequence(), row.get());
            }
        });
        changed.clear();
    }

    /** Replaces the contents of {@code table} with the rows that the state machine has stored. */
    void loadTable(KeepsSessions<R> stateMachine, SessionTable<R> table) throws IOException {
        changed.clear();
        table.clear();
        TreeMap<Long, byte[]> records = new TreeMap<>();
        TreeMap<Long, TreeMap<Long, byte[]>> answers = new TreeMap<>();
        stateMachine.readSessions(new Rows() {
            @Override
            public void put(long session, long sequence, byte[] value) {
                if (sequence == 0) {
                    records.put(session, value);
                } else {
                    answers.computeIfAbsent(session, none -> new TreeMap<>()).put(sequence, value);
                }
            }

            @Override
            public void remove(long session, long sequence) {}
        });
        byte[] time = records.remove(0L);
        if (time != null) {
            format.readTime(table.logTime(), SessionTableCodec.asDataInput(time));
        }
        List<SessionRecord<R>> sessions = new ArrayList<>();
        for (Map.Entry<Long, byte[]> row : records.entrySet()) {
            SessionRecord<R> session = format.readSession(row.getKey(), SessionTableCodec.asDataInput(row.getValue()));
            for (Map.Entry<Long, byte[]> answer :
                    answers.getOrDefault(row.getKey(), new TreeMap<>()).entrySet()) {
                session.cacheResult(
                        format.readResult(answer.getKey(), SessionTableCodec.asDataInput(answer.getValue())));
            }
            sessions.add(session);
        }
        sessions.sort(Comparator.comparingLong(SessionRecord::lastUsedIndex));
        sessions.forEach(table::add);
    }
}
