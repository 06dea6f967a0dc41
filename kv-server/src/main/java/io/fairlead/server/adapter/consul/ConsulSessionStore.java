package io.fairlead.server.adapter.consul;

import static io.fairlead.server.replica.StoreOps.branch;
import static io.fairlead.server.replica.StoreOps.delete;
import static io.fairlead.server.replica.StoreOps.exists;
import static io.fairlead.server.replica.StoreOps.put;
import static io.fairlead.server.replica.StoreOps.unchangedSince;
import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.ByteString;
import io.fairlead.kv.Feature;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.proto.AtomicWriteRequest;
import io.fairlead.kv.proto.Compare;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.proto.TxnResponse;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.limits.MalformedRecords;
import io.fairlead.server.replica.AtomicWrites;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.PagedScan;
import io.fairlead.server.replica.RangeCursor;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import io.fairlead.server.replica.ServerReads;
import io.fairlead.server.replica.StoreOps;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Creates, renews and destroys sessions. A session with a TTL expires with its lease, to which its locks are attached.
 *
 * <p>Destroying a session is usually one log entry. If the session has many locks, or locks are acquired concurrently, it is first
 * marked as ending, which stops it from acquiring more. Its locks are then released in batches, and the last batch deletes it. So a
 * lock's session always exists, and an interrupted destroy can be repeated.
 *
 * <p>A session that the caller may not use is treated like one that does not exist; see {@link SessionAccess}.
 *
 * <p><b>Threads:</b> any; nothing blocks.
 */
final class ConsulSessionStore {
    /** As in Consul, a session lives for twice its TTL: a client that renews at the last moment is not too late. */
    private static final int TTL_MULTIPLIER = 2;

    /** A session without a TTL needs a lease to end with its API token. */
    private static final long FOREVER_SECONDS = 100L * 365 * 24 * 3600;

    /** A lock attaches up to 4 keys to the session's lease, which an atomic write revokes only if it has at most 1,000. */
    private static final int BATCH_LOCKS = 200;

    /** A batch names each key up to 7 times, with up to 3 bytes per character. */
    private static final int BATCH_KEY_CHARS = 32 << 10;

    /** The longest key whose lock fits into a request of the default size. */
    static final int MAX_LOCKED_KEY_BYTES = 192 << 10;
    /** Up to this many locks in the cluster, the state machine scans them for new ones. */
    private static final int MAX_COMPARED_LOCKS = 1_000;

    /** A scan keeps about this much of a session's locks. If there are more, it is repeated after their release. */
    private static final int MAX_SCANNED_BYTES = 256 << 10;

    private static final int SESSIONS_PER_READ = 100;

    private final Replica replica;
    private final KvLayout layout;
    private final SessionAccess access;

    ConsulSessionStore(Replica replica, KvLayout layout) {
        this.replica = replica;
        this.layout = layout;
        this.access = new SessionAccess(layout);
    }

    /** Fails unless the caller may have sessions. */
    CompletionStage<?> authorizeCreation(Caller caller) {
        return replica.require(caller, access.changing(""));
    }

    /**
     * Creates a session. The parameters are those of {@link ConsulSession}.
     *
     * @return its id; empty if the records of its checks have changed
     */
    CompletionStage<Optional<String>> create(
            Caller caller,
            String name,
            SessionPlacement place,
            long ttlSeconds,
            long lockDelayMillis,
            boolean deletes) {
        boolean hasBindings = replica.supports(Feature.CONSUL_SESSION_BINDINGS);
        if (!hasBindings && !place.terms().bindings().isEmpty()) {
            throw new WebException(
                    400,
                    "Checks, NodeChecks and ServiceChecks of a session need feature level 2; finish the upgrade of all members");
        }
        String id = new UUID(replica.randomId(), replica.randomId()).toString();
        ByteString holder = replica.tokenLeases().holderOf(caller);
        long lease = ttlSeconds == 0 && holder.isEmpty() ? 0 : replica.randomId();
        long restLease = ttlSeconds == 0 || lockDelayMillis == 0 || replica.supports(Feature.CONSUL_TIMED_LOCK_DELAYS)
                ? 0
                : replica.randomId();
        String owner = hasBindings ? replica.user(caller) : "";
        ConsulSession session = new ConsulSession(
                id,
                name,
                place.node(),
                ttlSeconds,
                lockDelayMillis,
                deletes,
                lease,
                restLease,
                0,
                owner,
                hasBindings ? place.terms() : null,
                false);
        AtomicWriteRequest.Builder write = AtomicWriteRequest.newBuilder();
        grant(write, lease, ttlSeconds == 0 ? FOREVER_SECONDS : ttlSeconds * TTL_MULTIPLIER);
        write.getGrantsBuilderList().forEach(granted -> granted.setHolder(holder));
        grant(write, restLease, ttlSeconds * TTL_MULTIPLIER + session.lockDelaySeconds());
        TxnRequest.Builder txn = write.getTxnBuilder().addAllCompare(place.compares());
        txn.addSuccess(put(session.storeKey(), session.toStoredValue(), lease));
        session.bindingKeys().forEach(key -> txn.addSuccess(put(key, ByteString.EMPTY, lease)));
        if (!owner.isEmpty()) {
            write.getGrantsList()
                    .forEach(granted -> txn.addSuccess(
                            put(KvLayout.LEASE_GUARDS + granted.getID(), ByteString.EMPTY, granted.getID())));
        }
        return authorizeAndExecute(caller, session, write)
                .thenApply(response -> response.getSucceeded() ? Optional.of(id) : Optional.empty());
    }

    private static void grant(AtomicWriteRequest.Builder write, long lease, long seconds) {
        if (lease != 0) {
            write.addGrantsBuilder().setID(lease).setTTL(seconds);
        }
    }

    /** Restarts a session's TTL. The result is empty if the session has ended. */
    CompletionStage<Optional<ConsulSession>> renew(Caller caller, String id) {
        // Only a session without an owner can need a scan.
        return read(caller, id, Length.SHORT, (store, snapshot) -> Optional.ofNullable(snapshot.session(id)))
                .thenCompose(found -> found.isEmpty()
                                || replica.rights(caller).isRoot()
                                || found.get().isOwnedBy(replica.user(caller))
                        ? completedFuture(found)
                        : read(
                                        caller,
                                        id,
                                        Length.LONG,
                                        (store, snapshot) -> found.filter(
                                                any -> access.mayUse(store, snapshot, id, replica.rights(caller))))
                                .thenCompose(usable -> usable.isEmpty()
                                        ? auditRefusal(caller, id).thenApply(any -> usable)
                                        : completedFuture(usable)))
                .thenCompose(found -> {
                    if (found.isEmpty() || found.get().isEnding()) {
                        return completedFuture(Optional.empty());
                    }
                    ConsulSession session = found.get();
                    return replica.tokenLeases()
                            .holdAfter(caller, session.lease(), renew(session.lease()))
                            .thenCombine(renew(session.restLease()), Math::min)
                            .thenApply(seconds -> seconds > 0 ? Optional.of(session) : Optional.empty());
                });
    }

    /** The caller has been authorized for the session. It has no permission on the records of its leases, and needs none. */
    private CompletionStage<Long> renew(long lease) {
        return lease == 0 ? completedFuture(1L) : replica.renew(Caller.SERVER, lease);
    }

    /** The caller is not told, because that would reveal that the session exists. */
    private CompletionStage<Boolean> auditRefusal(Caller caller, String id) {
        return replica.require(caller, new Need.OnRange(KvLayout.single(KvLayout.SESSIONS + id), Need.ROOT))
                .handle((any, refusal) -> true);
    }

    private <T> CompletionStage<T> read(
            Caller caller, String id, Length length, BiFunction<KvStore, ConsulKvSnapshot, T> view) {
        return replica.read(
                caller,
                access.changing(id),
                Freshness.LINEARIZABLE,
                length,
                store -> ConsulKvSnapshot.atNewest(
                        store, layout, empty -> view.apply(store, empty.readSession(store, id))));
    }

    /**
     * A session and the keys that it holds.
     *
     * @param scanned the number of locks of all sessions that were read
     * @param isComplete whether these are all of its keys
     */
    private record LockScan(
            ConsulSession session, long revision, List<String> keys, long scanned, boolean isComplete) {}

    private Optional<LockScan> scanLocks(KvStore store, ConsulKvSnapshot snapshot, String id) {
        if (snapshot.modRevision(KvLayout.SESSIONS + id) == 0) {
            return Optional.empty();
        }
        // A malformed record is destroyed like a session without a TTL or a lock delay.
        ConsulSession session = Objects.requireNonNullElse(
                snapshot.session(id), new ConsulSession(id, "", "", 0, 0, false, 0, 0, 0, "", null, false));
        RangeCursor holders = new RangeCursor(store, StoreOps.prefix(KvLayout.LOCK_HOLDER), snapshot.revision());
        ByteString wanted = KvLayout.bytes(id);
        List<String> keys = new ArrayList<>();
        long scanned = 0;
        for (long bytes = 0; bytes < MAX_SCANNED_BYTES && holders.peek() != null; scanned++) {
            KeyValue holder = requireNonNull(holders.next());
            String key = holder.getValue().equals(wanted)
                    ? MalformedRecords.parseOrSkip("Consul lock", holder, this::lockedKey)
                    : null;
            if (key != null) {
                keys.add(key);
                bytes += 64 + key.length();
            }
        }
        return Optional.of(new LockScan(session, snapshot.revision(), keys, scanned, holders.peek() == null));
    }

    /** Throws for a lock that no request can have acquired, and that no batch could release. */
    private String lockedKey(KeyValue holder) {
        String key = holder.getKey().toStringUtf8().substring(KvLayout.LOCK_HOLDER.length());
        if (!holder.getKey().isValidUtf8()
                || KvLayout.bytes(layout.storeKey(key)).size() > MAX_LOCKED_KEY_BYTES) {
            throw new IllegalArgumentException("the key is not UTF-8, or is too long");
        }
        return key;
    }

    /** Ends a session and releases its locks. The result is always true, also for an unknown session. */
    CompletionStage<Boolean> destroy(Caller caller, String id) {
        return destroy(caller, id, 0);
    }

    /** Only the first write is fenced by the term, because a session that has begun to end must end. */
    private CompletionStage<Boolean> destroy(Caller caller, String id, long term) {
        return read(
                        caller,
                        id,
                        Length.LONG,
                        (store, snapshot) -> access.mayDestroy(store, snapshot, id, replica.rights(caller))
                                ? scanLocks(store, snapshot, id)
                                        .map(scan -> destroy(caller, scan, term))
                                        .orElseGet(() -> completedFuture(true))
                                : auditRefusal(caller, id))
                .thenCompose(done -> done);
    }

    /**
     * Destroys some of the sessions whose ids end the keys of a range, page by page.
     *
     * @param selector returns those of a page's sessions that must end
     */
    CompletionStage<Boolean> destroyAll(
            RangeRequest.Builder range,
            Freshness freshness,
            Function<List<ConsulSession>, CompletionStage<List<ConsulSession>>> selector) {
        return PagedScan.ofServer(replica, range.setKeysOnly(true).setLimit(SESSIONS_PER_READ), freshness, Optional::of)
                .forEachPage(page -> sessionsOf(page.items())
                        .thenCompose(found -> found.isEmpty() ? completedFuture(found) : selector.apply(found))
                        .thenCompose(ending -> destroyEach(
                                ending.stream().map(ConsulSession::id).toList(), 0)))
                .thenApply(revision -> true);
    }

    private CompletionStage<List<ConsulSession>> sessionsOf(List<KeyValue> records) {
        return ServerReads.localLong(
                replica,
                store -> ConsulKvSnapshot.atNewest(
                        store,
                        layout,
                        empty -> records.stream()
                                .map(record -> record.getKey().toStringUtf8())
                                .map(key -> key.substring(key.lastIndexOf('/') + 1))
                                .distinct()
                                .flatMap(id -> Stream.ofNullable(
                                        empty.readSession(store, id).session(id)))
                                .toList()));
    }

    /** Ends sessions as the server. {@code term} is that of the leader that has decided it; 0 if any member may. */
    CompletionStage<Boolean> destroyEach(List<String> ids, long term) {
        CompletionStage<Boolean> done = completedFuture(true);
        for (String id : ids) {
            done = done.thenCompose(any -> destroy(Caller.SERVER, id, term));
        }
        return done;
    }

    private CompletionStage<Boolean> destroy(Caller caller, LockScan scan, long term) {
        ConsulSession session = scan.session;
        List<String> locks = scan.keys;
        if (session.isEnding()) {
            return releaseAll(caller, session, locks, scan.isComplete);
        }
        if (!scan.isComplete || scan.scanned > MAX_COMPARED_LOCKS || batchSize(locks) < locks.size()) {
            return destroyInBatches(caller, session, term);
        }
        AtomicWriteRequest.Builder write = releaseRequest(session, locks, true).setTerm(term);
        write.getTxnBuilder().addCompare(unchangedSince(StoreOps.range(KvLayout.LOCK_HOLDER), scan.revision));
        return execute(caller, session, write)
                .thenCompose(response ->
                        response.getSucceeded() ? completedFuture(true) : destroyInBatches(caller, session, term));
    }

    private CompletionStage<Boolean> destroyInBatches(Caller caller, ConsulSession session, long term) {
        AtomicWriteRequest.Builder mark = AtomicWriteRequest.newBuilder().setTerm(term);
        mark.getTxnBuilder()
                .addCompare(exists(session.storeKey()))
                .addSuccess(put(session.storeKey(), session.asEnding().toStoredValue(), session.lease()));
        // The server finishes what the caller was allowed to begin, even if the caller disconnects.
        return execute(caller, session, mark).thenCompose(any -> destroy(Caller.SERVER, session.id()));
    }

    private CompletionStage<Boolean> releaseAll(
            Caller caller, ConsulSession session, List<String> locks, boolean isComplete) {
        int count = batchSize(locks);
        List<String> rest = locks.subList(count, locks.size());
        return execute(caller, session, releaseRequest(session, locks.subList(0, count), rest.isEmpty() && isComplete))
                .thenCompose(any -> {
                    if (!rest.isEmpty()) {
                        return releaseAll(Caller.SERVER, session, rest, isComplete);
                    }
                    return isComplete ? completedFuture(true) : destroy(Caller.SERVER, session.id());
                });
    }

    private static int batchSize(List<String> locks) {
        int count = 0;
        for (int chars = 0; count < Math.min(BATCH_LOCKS, locks.size()) && chars < BATCH_KEY_CHARS; count++) {
            chars += locks.get(count).length();
        }
        return count;
    }

    private CompletionStage<TxnResponse> execute(
            Caller caller, ConsulSession session, AtomicWriteRequest.Builder write) {
        return authorizeAndExecute(
                caller, session, write.setIgnoresQuota(true).setChangesHealth(caller == Caller.SERVER));
    }

    /** If the caller has lost its permissions in the meantime, the store refuses the session's own key. */
    private CompletionStage<TxnResponse> authorizeAndExecute(
            Caller caller, ConsulSession session, AtomicWriteRequest.Builder write) {
        write.addPermissionKeys(
                access.permissionKey(replica.rights(caller)).orElse(KvLayout.bytes(session.storeKey())));
        return AtomicWrites.execute(replica, caller, write.build());
    }

    /** Releases those of the locks that the session still holds at commit; the last batch also deletes the session. */
    private AtomicWriteRequest.Builder releaseRequest(ConsulSession session, List<String> locks, boolean isLast) {
        AtomicWriteRequest.Builder write = AtomicWriteRequest.newBuilder();
        long delayLease = locks.isEmpty() || session.lockDelayMillis() == 0 ? 0 : replica.randomId();
        grant(write, delayLease, session.lockDelaySeconds());
        for (String key : locks) {
            List<RequestOp> ops = new ArrayList<>(List.of(delete(KvLayout.LOCK_HOLDER + key)));
            if (delayLease != 0) {
                ops.add(put(KvLayout.LOCK_DELAY + key, KvLayout.bytes(session.id()), delayLease));
            }
            if (session.deletes()) {
                ops.add(delete(layout.storeKey(key)));
                ops.add(delete(KvLayout.LOCK_COUNT + key));
                ops.add(delete(KvLayout.LAST_WRITE + key));
            }
            Compare isHolder = Compare.newBuilder()
                    .setKey(KvLayout.bytes(KvLayout.LOCK_HOLDER + key))
                    .setTarget(Compare.CompareTarget.VALUE)
                    .setValue(KvLayout.bytes(session.id()))
                    .build();
            write.getTxnBuilder().addSuccess(branch(isHolder, ops, List.of()));
        }
        if (isLast) {
            write.getTxnBuilder().addSuccess(delete(session.storeKey()));
            session.bindingKeys().forEach(key -> write.getTxnBuilder().addSuccess(delete(key)));
            LongStream.of(session.lease(), session.restLease())
                    .filter(lease -> lease != 0)
                    .forEach(write::addRevokes);
        }
        return write;
    }
}
