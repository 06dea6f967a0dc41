package io.fairlead.server.adapter.consul;

import static io.fairlead.server.adapter.consul.KvLayout.LOCK_DELAY;
import static io.fairlead.server.adapter.consul.KvLayout.LOCK_HOLDER;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.ByteString;
import io.fairlead.kv.Feature;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.StoreCounters;
import io.fairlead.kv.proto.AtomicWriteRequest;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.server.replica.JobRun;
import io.fairlead.server.replica.LeaderJobs;
import io.fairlead.server.replica.RangeCursor;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import io.fairlead.server.replica.ServerReads;
import io.fairlead.server.replica.StoreOps;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * On the leader, ends the lock delays of expired sessions. Their {@link KvLayout#LOCK_DELAY} records have no lease, and
 * are deleted one whole delay after this leader has first seen them without a holder. A lease would have to start
 * before the release, and a new leader can extend the session's lease by more than that one.
 *
 * <p><b>Threads:</b> one sweep at a time, which starts as a leader job and reads on the store's readers.
 */
final class LockDelayTimer {
    private static final Duration INTERVAL = Duration.ofMillis(250);
    private static final int BATCH_BYTES = 32 << 10;
    private static final Pattern VALUE = Pattern.compile("\\S+ (\\d{1,5})");

    private final Replica replica;
    private final KvLayout layout;

    /** When each running delay ends, by the value of its records. */
    private volatile Map<ByteString, Long> deadlines = Map.of();

    /** What the last complete sweep was based on. */
    private volatile @Nullable State swept;

    private record State(long term, boolean isSupported, long endedLeases) {}

    LockDelayTimer(Replica replica, KvLayout layout) {
        this.replica = replica;
        this.layout = layout;
    }

    /** Writes the record that delays a key after the expiry of the session that holds it. */
    static RequestOp putRecord(String key, ConsulSession holder) {
        return StoreOps.put(LOCK_DELAY + key, KvLayout.bytes(holder.id() + " " + holder.lockDelayMillis()), 0);
    }

    void start(LeaderJobs jobs) {
        jobs.every(
                INTERVAL,
                "consul-lock-delays",
                run -> ServerReads.localShort(replica, store -> state(run, store))
                        .thenCompose(state -> sweepIfDue(run, state)));
    }

    private CompletionStage<Void> sweepIfDue(JobRun run, State state) {
        if (!state.isSupported
                || (state.equals(swept) && deadlines.values().stream().noneMatch(this::hasPassed))) {
            return completedFuture(null);
        }
        swept = null;
        return sweep(run).thenRun(() -> swept = state);
    }

    private State state(JobRun run, KvStore store) {
        return new State(
                run.term(),
                replica.supports(Feature.CONSUL_TIMED_LOCK_DELAYS),
                store.counters().get(StoreCounters.Kind.LEASES_ENDED));
    }

    private boolean hasPassed(long deadline) {
        return replica.nanoTime() - deadline >= 0;
    }

    /** The read is linearizable because a lease is counted as ended before its deletions can be read. */
    private CompletionStage<Boolean> sweep(JobRun run) {
        run.checkpoint();
        return ServerReads.read(
                        replica,
                        Freshness.LINEARIZABLE,
                        Length.LONG,
                        store -> ConsulKvSnapshot.atNewest(store, layout, empty -> scan(store, empty)))
                .thenCompose(txn -> txn.getSuccessCount() == 0
                        ? completedFuture(true)
                        : run.write(AtomicWriteRequest.newBuilder().setTxn(txn).setIgnoresQuota(true))
                                .thenCompose(any -> sweep(run)));
    }

    /** Updates the deadlines, and returns the next batch of writes. */
    private TxnRequest scan(KvStore store, ConsulKvSnapshot empty) {
        RangeCursor delays = new RangeCursor(store, StoreOps.prefix(LOCK_DELAY), empty.revision());
        RangeCursor holders =
                new RangeCursor(store, StoreOps.prefix(LOCK_HOLDER).setKeysOnly(true), empty.revision());
        Map<ByteString, Long> running = new HashMap<>();
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        int bytes = 0;
        for (KeyValue record = delays.next(); record != null; record = delays.next()) {
            ByteString key = record.getKey().substring(LOCK_DELAY.length());
            if (!key.isValidUtf8() || key.size() > ConsulSessionStore.MAX_LOCKED_KEY_BYTES) {
                continue; // No request can have locked it.
            }
            String name = record.getKey().toStringUtf8();
            boolean isHeld = advanceTo(holders, KvLayout.bytes(LOCK_HOLDER).concat(key));
            RequestOp write = null;
            if (!isHeld
                    && record.getLease() == 0
                    && hasPassed(running.computeIfAbsent(record.getValue(), this::deadlineOf))) {
                write = StoreOps.delete(name);
            } else if (isHeld && record.getLease() != 0 && bytes < BATCH_BYTES) {
                // The lock was acquired at a lower feature level.
                String id = record.getValue().toStringUtf8();
                ConsulSession session = empty.readSession(store, id).session(id);
                write = session == null ? null : putRecord(key.toStringUtf8(), session);
            }
            if (write != null && bytes < BATCH_BYTES) {
                txn.addSuccess(
                        StoreOps.branch(StoreOps.unchanged(name, record.getModRevision()), List.of(write), List.of()));
                bytes += record.getSerializedSize();
            }
        }
        deadlines = running;
        return txn.build();
    }

    /** Skips the records before a key, and returns whether the key is next. */
    private static boolean advanceTo(RangeCursor cursor, ByteString key) {
        for (KeyValue next = cursor.peek(); next != null; next = cursor.peek()) {
            int order = ByteString.unsignedLexicographicalComparator().compare(next.getKey(), key);
            if (order >= 0) {
                return order == 0;
            }
            cursor.next();
        }
        return false;
    }

    /** A malformed record gets the longest delay. */
    private long deadlineOf(ByteString value) {
        Matcher parts = VALUE.matcher(value.toStringUtf8());
        long millis = parts.matches() ? Long.parseLong(parts.group(1)) : ConsulLimits.LOCK_DELAY.max() * 1000;
        return deadlines.getOrDefault(value, replica.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis));
    }
}
