package io.fairlead.raft.session;

import io.fairlead.raft.SnapshotFiles;
import io.fairlead.raft.spi.Checkpoints;
import io.fairlead.raft.spi.Command;
import io.fairlead.raft.spi.StateMachine;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a state machine with a session table that deduplicates commands. A session's command reaches the state machine
 * once, even if the log contains it several times, and every copy gets the same result.
 * {@link io.fairlead.raft.RaftNode} adds this wrapper for a group with sessions. Create it yourself only to run a group
 * without a node, for example in a test.
 *
 * <p><b>Storage:</b> for an in-memory state machine, the table is written at the start of each snapshot. A persistent
 * state machine recovers from a crash without a snapshot, so it must implement {@link KeepsSessions}. Otherwise it is
 * rejected.
 *
 * <p><b>Memory:</b> holds the results that clients have not acknowledged yet, within the limits of
 * {@link SessionConfig}.
 *
 * <p><b>Threads:</b> the same as for {@link StateMachine}. Any thread may call {@link #sessions}.
 *
 * @param <R> the result type of the state machine
 */
public final class SessionMachine<R> implements StateMachine<Answer<R>> {
    private static final long SNAPSHOT_MAGIC = 0x666C_7365_7373_0001L;

    private final StateMachine<R> stateMachine;
    private final @Nullable KeepsSessions<R> persistentMachine;
    private final @Nullable Checkpoints checkpoints;
    private final SessionTableCodec<R> format;
    private final SessionRowStore<R> rows;
    private final SessionTable<R> table;
    private volatile int sessions;

    /**
     * Wraps {@code stateMachine} with a session table.
     *
     * @param stateMachine the state machine; this wrapper owns and closes it
     * @param codec serializes and deserializes the results
     * @throws IllegalArgumentException if the state machine is {@linkplain Checkpoints#isPersistent persistent}, but does not implement {@link KeepsSessions}
     */
    public SessionMachine(StateMachine<R> stateMachine, ResultCodec<R> codec) {
        this.stateMachine = stateMachine;
        this.persistentMachine = stateMachine instanceof KeepsSessions<R> found ? found : null;
        this.checkpoints = stateMachine.checkpoints().orElse(null);
        if (persistentMachine == null && checkpoints != null && checkpoints.isPersistent()) {
            throw new IllegalArgumentException(
                    stateMachine.getClass().getName()
                            + " keeps its state on disk but does not store the sessions: implement KeepsSessions, or open the group without sessions. If its state does not survive a restart, return false from isPersistent()");
        }
        this.format = new SessionTableCodec<>(codec);
        this.rows = new SessionRowStore<>(format);
        this.table = new SessionTable<>(persistentMachine == null ? new SessionTableListener<>() {} : rows);
        loadSessionTable();
    }

    /** {@return the wrapped state machine} */
    public StateMachine<R> stateMachine() {
        return stateMachine;
    }

    /** {@return the number of open sessions in the state that this member has applied} Any thread may call this. */
    public int sessions() {
        return sessions;
    }

    @Override
    public Answer<R> apply(Command command) {
        List<Answer<R>> answer = new ArrayList<>();
        applyAll(List.of(command), (position, result) -> answer.add(result));
        return answer.get(0);
    }

    @Override
    public void applyAll(List<Command> commands, Results<Answer<R>> results) {
        Batch batch = new Batch();
        for (Command command : commands) {
            batch.deduplicateAndQueue(command);
        }
        try {
            batch.applyQueuedCommands();
        } catch (RuntimeException | Error e) {
            batch.markFailedCommand(commands);
            throw e;
        }
        batch.deliverResults(results);
        sessions = table.size();
    }

    /** One apply batch. The session table first filters out duplicates, and the state machine then applies the rest. */
    private final class Batch {
        private final List<Supplier<? extends @Nullable Answer<R>>> answers = new ArrayList<>();
        private final List<Command> executed = new ArrayList<>();
        private final List<CachedResult<R>> executedResults = new ArrayList<>();
        private long lastIndex;
        private int completedCount;

        void deduplicateAndQueue(Command command) {
            long index = command.index();
            lastIndex = index;
            SessionRequest request = SessionRequest.decode(command.payload());
            if (request instanceof SessionRequest.Execute execute) {
                answers.add(table.executeAtMostOnce(
                        execute,
                        index,
                        answer -> queueForExecution(
                                new Command(index, command.term(), execute.command(), true), answer)));
            } else if (request instanceof SessionRequest.Plain plain) {
                CachedResult<R> answer = new CachedResult<>(0);
                answers.add(command.awaited() ? answer : () -> null);
                queueForExecution(new Command(index, command.term(), plain.command(), command.awaited()), answer);
            } else {
                Answer<R> answer = applySessionOperation(request, command);
                answers.add(() -> answer);
            }
        }

        private void queueForExecution(Command command, CachedResult<R> answer) {
            executed.add(command);
            executedResults.add(answer);
        }

        void applyQueuedCommands() {
            Results<R> results = (position, result) -> {
                executedResults.get(position).complete(result);
                completedCount = position + 1;
            };
            if (persistentMachine != null) {
                persistentMachine.applyAll(executed, lastIndex, results, rows::writeChangedRows);
            } else if (!executed.isEmpty()) {
                stateMachine.applyAll(executed, results);
            }
        }

        /**
         * Accesses the failed command in the list, because the runtime's error message names the command accessed last.
         */
        void markFailedCommand(List<Command> commands) {
            if (completedCount < executed.size()) {
                long index = executed.get(completedCount).index();
                int position = 0;
                while (commands.get(position).index() < index) {
                    position++;
                }
            }
        }

        void deliverResults(Results<Answer<R>> results) {
            for (int i = 0; i < answers.size(); i++) {
                Answer<R> answer = answers.get(i).get();
                if (answer != null) {
                    results.complete(i, answer);
                }
            }
        }
    }

    private Answer<R> applySessionOperation(SessionRequest request, Command command) {
        if (request instanceof SessionRequest.Open open) {
            return table.openSession(open, command.index());
        } else if (request instanceof SessionRequest.KeepAlive alive) {
            return table.keepAlive(alive, command.index());
        } else if (request instanceof SessionRequest.Close close) {
            return table.closeSession(close);
        } else if (request instanceof SessionRequest.Clock clock) {
            return table.applyClockReading(clock, command.term());
        }
        throw new AssertionError(request);
    }

    @Override
    public boolean isNonBlocking() {
        return stateMachine.isNonBlocking();
    }

    /** @deprecated Use {@link #isNonBlocking}. */
    @Deprecated
    @Override
    public boolean neverWaits() {
        return isNonBlocking();
    }

    @Override
    public boolean allowsConcurrentReads() {
        return stateMachine.allowsConcurrentReads();
    }

    /** @deprecated Use {@link #allowsConcurrentReads}. */
    @Deprecated
    @Override
    public boolean readableByAll() {
        return allowsConcurrentReads();
    }

    @Override
    public long durableIndex() {
        long index = stateMachine.durableIndex();
        if (index != 0 && persistentMachine == null) {
            throw new IllegalStateException(stateMachine.getClass().getName() + " persists its state up to entry "
                    + index + ", but not the sessions: implement KeepsSessions, or open the group without sessions");
        }
        return index;
    }

    @Override
    public long historyId() {
        return stateMachine.historyId();
    }

    @Override
    public void setHistoryId(long historyId) {
        stateMachine.setHistoryId(historyId);
    }

    @Override
    public Snapshot snapshot() {
        return addSessionTableToSnapshot(stateMachine.snapshot());
    }

    @Override
    public Snapshot snapshotAt(long lastIncludedIndex) {
        return addSessionTableToSnapshot(stateMachine.snapshotAt(lastIncludedIndex));
    }

    /**
     * Adds a copy of the session table to a snapshot, unless the state machine stores the table itself. Without it, a
     * member that restored the snapshot would treat retries differently from the other members (dissertation §6.3).
     */
    private Snapshot addSessionTableToSnapshot(Snapshot frozen) {
        if (persistentMachine != null) {
            return frozen;
        }
        SessionTable<R> frozenTable = new SessionTable<>(new SessionTableListener<>() {});
        frozenTable
                .logTime()
                .reset(
                        table.logTime().term(),
                        table.logTime().readingNanos(),
                        table.logTime().nowNanos());
        table.sessionsInLruOrder().forEach(session -> frozenTable.add(session.copy()));

        return new Snapshot() {
            @Override
            public void writeTo(OutputStream out) throws IOException {
                writeTable(frozenTable, out);
                frozen.writeTo(out);
            }

            @Override
            public void close() {
                frozen.close();
            }
        };
    }

    @Override
    public void restore(InputStream snapshot, long lastIncludedIndex) throws IOException {
        if (persistentMachine == null) {
            readTable(snapshot);
        }
        stateMachine.restore(snapshot, lastIncludedIndex);
        loadSessionTable();
    }

    private void writeTable(SessionTable<R> source, OutputStream out) throws IOException {
        DataOutputStream data = new DataOutputStream(out);
        data.writeLong(SNAPSHOT_MAGIC);
        format.writeTable(source, data);
        data.flush();
    }

    private void readTable(InputStream in) throws IOException {
        DataInputStream data = new DataInputStream(in);
        if (data.readLong() != SNAPSHOT_MAGIC) {
            throw new IOException("the snapshot was taken by a member without sessions: open the group with a"
                    + " SessionConfig on all members or on none");
        }
        table.clear();
        format.readTable(table, data);
    }

    @Override
    public Optional<Checkpoints> checkpoints() {
        return Optional.ofNullable(checkpoints).map(CheckpointsWithSessions::new);
    }

    /** Adds the session table to checkpoints as a file, unless the state machine stores the table itself. */
    private final class CheckpointsWithSessions implements Checkpoints {
        private final Checkpoints wrapped;

        CheckpointsWithSessions(Checkpoints wrapped) {
            this.wrapped = wrapped;
        }

        @Override
        public void writeCheckpoint(SnapshotFiles target, long lastIncludedIndex) throws Exception {
            wrapped.writeCheckpoint(target, lastIncludedIndex);
            if (persistentMachine == null) {
                ByteArrayOutputStream bytes = new ByteArrayOutputStream();
                writeTable(table, bytes);
                SessionTableFile.add(target, bytes.toByteArray());
            }
        }

        @Override
        public void finishCheckpoint(SnapshotFiles target, long lastIncludedIndex) throws Exception {
            wrapped.finishCheckpoint(target, lastIncludedIndex);
        }

        @Override
        public void restoreCheckpoint(SnapshotFiles source, long lastIncludedIndex) throws Exception {
            if (persistentMachine == null) {
                readTable(new ByteArrayInputStream(SessionTableFile.remove(source)));
            }
            wrapped.restoreCheckpoint(source, lastIncludedIndex);
            loadSessionTable();
        }

        @Override
        public boolean writesCheckpoints() {
            return wrapped.writesCheckpoints();
        }

        @Override
        public boolean isPersistent() {
            return wrapped.isPersistent();
        }
    }

    /** Loads the session table from a persistent state machine, and updates the session count. */
    private void loadSessionTable() {
        if (persistentMachine != null) {
            try {
                rows.loadTable(persistentMachine, table);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        sessions = table.size();
    }

    @Override
    public void close() {
        stateMachine.close();
    }
}
