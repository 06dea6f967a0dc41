package io.fairlead.kv.table;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvError;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.remote.StoredSession;
import io.fairlead.kv.remote.WriteNumber;
import io.fairlead.kv.rocks.BatchBuffer;
import io.fairlead.kv.rocks.BoundedIterator;
import io.fairlead.kv.rocks.Family;
import io.fairlead.kv.rocks.KvDatabase;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.rocksdb.RocksIterator;

/**
 * Applies each numbered write at most once and in order, and keeps its result until the client has it.
 *
 * <p>A session begins with its first write, and has no timeout. Beyond the limits, those that have been idle longest
 * lose their results, and then their record. A write that was sent before a dropped record was last used may belong
 * to that record, so it is refused.
 *
 * <p>Each session is one {@code StoredSession}. No hash or backup includes them.
 *
 * <p><b>Threads:</b> the applier thread only.
 */
public final class WriteSessionTable {
    /** The size limit of a response. Unlike that of other commands, it is the same on all members. */
    public static final int MAX_RESPONSE_BYTES = 64 << 10;

    /** The number of sessions that the table keeps. */
    public static final int MAX_SESSIONS = 20_000;

    private static final int MAX_SESSION_BYTES = 256 << 10;
    private static final int MAX_BYTES = 8 << 20;
    private static final int RESULT_OVERHEAD_BYTES = 128;
    private static final int MAX_ERROR_BYTES = 320;
    private static final byte[] PREFIX = "write-session/".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] DROPPED_USE = "write-sessions-dropped".getBytes(StandardCharsets.US_ASCII);

    private final BatchBuffer batch;

    // Both are in the order of the last use.
    private final Map<Long, Session> sessions = new LinkedHashMap<>();
    private final Set<Session> withResults = new LinkedHashSet<>();

    private final Set<Session> changed = new LinkedHashSet<>();
    private long uses;
    private long droppedUse;
    private long totalBytes;

    /** The number of all numbered writes, as a read view holds it. */
    public record Count(long writes) {}

    /** Reads the sessions from {@code db}; changes go to {@code batch}. */
    public WriteSessionTable(KvDatabase db, BatchBuffer batch) {
        this.batch = batch;
        byte[] dropped = db.get(Family.META, DROPPED_USE);
        droppedUse = dropped == null ? 0 : ByteBuffer.wrap(dropped).getLong();
        List<Session> stored = new ArrayList<>();
        try (BoundedIterator bounded = new BoundedIterator(
                db, Family.META, null, KeyRange.ofPrefix(PREFIX).to())) {
            RocksIterator records = bounded.get();
            for (records.seek(PREFIX); db.isIteratorValid(records); records.next()) {
                stored.add(new Session(
                        ByteBuffer.wrap(records.key()).getLong(PREFIX.length),
                        StoredSession.parseFrom(records.value())));
            }
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("a stored write session cannot be read", e);
        }
        stored.sort(Comparator.comparingLong(session -> session.state.getLastUse()));
        stored.forEach(this::moveToEnd);
    }

    /** Returns the count, including changes that are not written to RocksDB yet. */
    public Count count() {
        return new Count(uses);
    }

    /**
     * Executes a write if it is due. The error {@link KvError#LEADER_CHANGED} means that an earlier write is missing.
     * The table changes only after the execution, which may write a batch that does not count the command as applied.
     */
    public KvResult apply(WriteNumber write, Supplier<KvResult> execution) {
        Session session = sessions.get(write.getSession());
        long last = session == null ? 0 : session.state.getLastNumber();
        boolean mayBeDropped = write.getSentAfter() < droppedUse
                && (session == null || write.getSentAfter() < session.state.getFirstUse());
        if (session != null && write.getNumber() <= last) {
            boolean isUnknown = mayBeDropped || write.getNumber() <= session.state.getDroppedNumber();
            return session.find(write.getNumber())
                    .orElseGet(() -> KvResult.failed(isUnknown ? KvError.RESULT_DROPPED : KvError.WRITE_SKIPPED));
        }
        // A cancellation needs no credentials, so it cannot start a session.
        if (mayBeDropped || (session == null && write.getIsCancelled())) {
            return KvResult.failed(KvError.RESULT_DROPPED);
        }
        if (write.getPrevious() > last) {
            return KvResult.failed(KvError.LEADER_CHANGED);
        }
        KvResult result = write.getIsCancelled() ? KvResult.failed(KvError.WRITE_SKIPPED) : execution.get();
        if (session != null) {
            record(session, write, result);
        } else if (!result.isError() || result.error() != KvError.USER_EMPTY) {
            record(
                    new Session(
                            write.getSession(),
                            StoredSession.newBuilder().setFirstUse(uses + 1).build()),
                    write,
                    result);
        }
        return result;
    }

    private void record(Session session, WriteNumber write, KvResult result) {
        session.state.setLastUse(uses + 1).setLastNumber(write.getNumber());
        session.add(StoredSession.Result.newBuilder()
                .setNumber(write.getNumber())
                .setRevision(result.revision())
                .setBody(
                        result.isError()
                                ? ByteString.copyFrom(result.body(), 0, Math.min(result.body().length, MAX_ERROR_BYTES))
                                : UnsafeByteOperations.unsafeWrap(result.body()))
                .setError(result.isError() ? result.error().name() : "")
                .build());
        moveToEnd(session);
        session.dropWhile(oldest -> oldest.getNumber() < write.getOldestPending() || session.bytes > MAX_SESSION_BYTES);
        while (totalBytes > MAX_BYTES) {
            withResults.iterator().next().dropWhile(any -> true);
        }
        if (sessions.size() > MAX_SESSIONS) {
            drop(sessions.values().iterator().next());
        }
    }

    private void moveToEnd(Session session) {
        uses = session.state.getLastUse();
        sessions.remove(session.id);
        sessions.put(session.id, session);
        withResults.remove(session);
        if (!session.results.isEmpty()) {
            withResults.add(session);
        }
    }

    private void drop(Session session) {
        session.dropWhile(any -> true);
        sessions.remove(session.id);
        changed.remove(session);
        droppedUse = session.state.getLastUse();
        byte[] key = session.key();
        batch.delete(Family.META, key, key.length);
        batch.put(
                Family.META,
                DROPPED_USE,
                ByteBuffer.allocate(Long.BYTES).putLong(droppedUse).array());
    }

    /** Returns whether {@link #writeChanges} would add anything. */
    public boolean hasChanges() {
        return !changed.isEmpty();
    }

    /** Adds the changed sessions to the batch that is about to be written to RocksDB. */
    public void writeChanges() {
        for (Session session : changed) {
            batch.put(
                    Family.META,
                    session.key(),
                    session.state.clone().addAllResults(session.results).build().toByteArray());
        }
        changed.clear();
    }

    /** The text of an error may differ between releases, and must not decide what is dropped. */
    private static int sizeOf(StoredSession.Result result) {
        return RESULT_OVERHEAD_BYTES
                + (result.getError().isEmpty() ? result.getBody().size() : MAX_ERROR_BYTES);
    }

    private final class Session {
        final long id;
        final StoredSession.Builder state;

        @SuppressWarnings("JdkObsolete") // An array would keep the size of its largest burst.
        final Deque<StoredSession.Result> results = new LinkedList<>();

        int bytes;

        Session(long id, StoredSession stored) {
            this.id = id;
            state = stored.toBuilder().clearResults();
            stored.getResultsList().forEach(this::add);
        }

        byte[] key() {
            return ByteBuffer.allocate(PREFIX.length + Long.BYTES)
                    .put(PREFIX)
                    .putLong(id)
                    .array();
        }

        void add(StoredSession.Result result) {
            results.add(result);
            bytes += sizeOf(result);
            totalBytes += sizeOf(result);
        }

        void dropWhile(Predicate<StoredSession.Result> isDue) {
            while (!results.isEmpty() && isDue.test(results.getFirst())) {
                StoredSession.Result dropped = results.removeFirst();
                state.setDroppedNumber(dropped.getNumber());
                bytes -= sizeOf(dropped);
                totalBytes -= sizeOf(dropped);
            }
            if (results.isEmpty()) {
                withResults.remove(this);
            }
            changed.add(this);
        }

        Optional<KvResult> find(long number) {
            return results.stream()
                    .filter(result -> result.getNumber() == number)
                    .findFirst()
                    .map(result -> result.getError().isEmpty()
                            ? KvResult.of(result.getRevision(), result.getBody().toByteArray())
                            : KvResult.failed(
                                    KvError.valueOf(result.getError()),
                                    result.getBody().toStringUtf8()));
        }
    }
}
