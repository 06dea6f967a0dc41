package io.fairlead.server.adapter.consul;

import static io.fairlead.server.adapter.consul.KvLayout.LAST_WRITE;
import static io.fairlead.server.adapter.consul.KvLayout.LOCK_COUNT;
import static io.fairlead.server.adapter.consul.KvLayout.LOCK_DELAY;
import static io.fairlead.server.adapter.consul.KvLayout.LOCK_HOLDER;
import static io.fairlead.server.adapter.consul.KvLayout.bytes;
import static io.fairlead.server.replica.StoreOps.branch;
import static io.fairlead.server.replica.StoreOps.delete;
import static io.fairlead.server.replica.StoreOps.exists;
import static io.fairlead.server.replica.StoreOps.put;
import static io.fairlead.server.replica.StoreOps.unchanged;
import static io.fairlead.server.replica.StoreOps.unchangedSince;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.fairlead.kv.Feature;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.proto.Compare;
import io.fairlead.kv.proto.DeleteRangeRequest;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.server.adapter.consul.ConsulKvSnapshot.LastWrite;
import io.fairlead.server.adapter.consul.ConsulKvSnapshot.LockCount;
import io.fairlead.server.replica.StoreOps;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;

/**
 * Translates an evaluated Consul transaction into a transaction of the store. Where a write depends on the stored state, nested
 * transactions decide in the state machine, so that writers of the same key do not conflict.
 */
final class KvTxnTranslator {
    /** Up to this size of all values, a request can hold each of them twice. */
    private static final int MAX_REPEATED_BYTES = 512 * 1024;

    private final KvLayout layout;
    private final ConsulKvSnapshot snapshot;
    private final boolean storesLastWrite;
    private final boolean timesLockDelays;
    private final boolean repeatsValues;
    private final TxnRequest.Builder txn = TxnRequest.newBuilder();
    private boolean isEmpty = true;

    /**
     * Translates operations that have succeeded on a snapshot.
     *
     * @param featureLevel the cluster's level, which decides whether all members read {@link LastWrite}
     * @param isRetry whether an earlier attempt failed with a conflict
     */
    KvTxnTranslator(
            KvLayout layout,
            ConsulKvSnapshot snapshot,
            List<KvOperation> operations,
            KvTxnEvaluation evaluation,
            int featureLevel,
            boolean isRetry) {
        this.layout = layout;
        this.snapshot = snapshot;
        this.storesLastWrite = Feature.CONSUL_KEY_FLAGS.isAvailableAt(featureLevel);
        this.timesLockDelays = Feature.CONSUL_TIMED_LOCK_DELAYS.isAvailableAt(featureLevel);
        repeatsValues = isRetry
                && operations.stream()
                                .mapToLong(operation -> operation.value().size())
                                .sum()
                        <= MAX_REPEATED_BYTES;
        txn.addAllCompare(evaluation.compares());
        List<KeyState> written = evaluation.writtenKeys();
        List<String> kept =
                written.stream().filter(KeyState::exists).map(key -> key.key).toList();
        // A tree within another one would name the same locks again.
        String outer = null;
        for (String prefix : operations.stream()
                .filter(KvOperation::deletesTree)
                .map(KvOperation::key)
                .sorted()
                .toList()) {
            if (outer == null || !prefix.startsWith(outer)) {
                outer = prefix;
                deleteTree(prefix, kept);
            }
        }
        written.forEach(this::add);
    }

    TxnRequest txn() {
        return txn.build();
    }

    /** Whether the operations leave the snapshot unchanged. */
    boolean isEmpty() {
        return isEmpty;
    }

    private void add(KeyState key) {
        String name = layout.storeKey(key.key);
        if (!key.exists()) {
            txn.addSuccess(delete(name)).addAllSuccess(replaceLock(key));
            if (snapshot.modRevision(name) != 0 || snapshot.modRevision(LOCK_HOLDER + key.key) != 0) {
                isEmpty = false;
            }
            return;
        }
        List<RequestOp> ops = new ArrayList<>();
        ops.add(key.replacesLock ? put(name, key.value, key.lease) : putKeepingLease(name, key));
        ops.addAll(key.replacesLock ? replaceLock(key) : setFlags(key));
        if (key.modifyIndex == KeyState.PENDING) {
            isEmpty = false;
            txn.addAllSuccess(ops);
        } else {
            // Skip the write if the key still has this content at commit.
            txn.addSuccess(branch(unchanged(name, snapshot.modRevision(name)), List.of(), ops));
        }
    }

    /** The lease rarely changes, so the first attempt compares it instead of sending the value once for each case. */
    private RequestOp putKeepingLease(String name, KeyState key) {
        if (repeatsValues) {
            return putKeepingLease(name, key.value);
        }
        txn.addCompare(Compare.newBuilder()
                .setKey(bytes(name))
                .setTarget(Compare.CompareTarget.LEASE)
                .setLease(key.lease));
        return put(name, key.value, key.lease);
    }

    private static RequestOp putKeepingLease(String name, ByteString value) {
        RequestOp overwrite = RequestOp.newBuilder()
                .setRequestPut(PutRequest.newBuilder()
                        .setKey(bytes(name))
                        .setValue(value)
                        .setIgnoreLease(true))
                .build();
        return branch(exists(name), List.of(overwrite), List.of(put(name, value, 0)));
    }

    /** Stores the flags, and leaves the holder and the lock count as they are at commit. */
    private List<RequestOp> setFlags(KeyState key) {
        String last = LAST_WRITE + key.key;
        if (!storesLastWrite) {
            txn.addCompare(unchanged(LOCK_COUNT + key.key, snapshot.modRevision(LOCK_COUNT + key.key)));
            return snapshot.key(key.key).flags == key.flags
                    ? List.of(delete(last))
                    : List.of(delete(last), writeLockCount(key, 0));
        }
        RequestOp held = putKeepingLease(last, json(new LastWrite(key.flags, true)));
        RequestOp free = put(last, json(new LastWrite(key.flags, false)), 0);
        if (key.flags == 0) {
            free = branch(exists(LOCK_COUNT + key.key), List.of(free), List.of(delete(last)));
        }
        return List.of(branch(exists(LOCK_HOLDER + key.key), List.of(held), List.of(free)));
    }

    /** Replaces all companion records. If the value is deleted with its session, so are they. */
    private List<RequestOp> replaceLock(KeyState key) {
        // An older member would not detach the record from the lease when it releases the lock.
        RequestOp count = writeLockCount(key, storesLastWrite ? key.lease : 0);
        String last = LAST_WRITE + key.key;
        if (key.session == null) {
            return List.of(count, delete(last), delete(LOCK_HOLDER + key.key), skipLockDelay(key.key));
        }
        ConsulSession session = requireNonNull(snapshot.session(key.session));
        ByteString holder = bytes(session.id());
        return List.of(
                count,
                storesLastWrite ? put(last, json(new LastWrite(key.flags, true)), key.lease) : delete(last),
                put(LOCK_HOLDER + key.key, holder, session.lease()),
                prepareLockDelay(key.key, session));
    }

    /** An expiry only deletes keys, so the record of its lock delay must exist before. */
    private RequestOp prepareLockDelay(String key, ConsulSession session) {
        if (session.lease() == 0 || session.lockDelayMillis() == 0) {
            return delete(LOCK_DELAY + key);
        }
        return timesLockDelays || session.restLease() == 0
                ? LockDelayTimer.putRecord(key, session)
                : put(LOCK_DELAY + key, bytes(session.id()), session.restLease());
    }

    private static RequestOp writeLockCount(KeyState key, long lease) {
        return key.flags == 0 && key.lockIndex == 0
                ? delete(LOCK_COUNT + key.key)
                : put(LOCK_COUNT + key.key, json(new LockCount(key.flags, key.lockIndex)), lease);
    }

    /** A lock that ends before its session has no delay. A delay that is already running continues. */
    private static RequestOp skipLockDelay(String key) {
        return branch(exists(LOCK_HOLDER + key), List.of(delete(LOCK_DELAY + key)), List.of());
    }

    /** Deletes all keys with a prefix, except those that a later operation sets. */
    private void deleteTree(String prefix, List<String> kept) {
        isEmpty = false;
        layout.valueRanges(prefix, true).forEach(range -> deleteExcept(range, layout.keyPrefix(), kept));
        for (String kind : List.of(LOCK_COUNT, LAST_WRITE, LOCK_HOLDER)) {
            deleteExcept(StoreOps.range(kind + prefix), kind, kept);
        }
        Set<String> held = snapshot.keysWith(LOCK_HOLDER, prefix);
        if (held.containsAll(snapshot.keysWith(LOCK_DELAY, prefix))) {
            deleteExcept(StoreOps.range(LOCK_DELAY + prefix), LOCK_DELAY, kept);
            return;
        }
        // Lock delays are running here and must continue, so the held keys have to be named.
        txn.addCompare(unchangedSince(StoreOps.range(LOCK_HOLDER + prefix), snapshot.revision()));
        held.stream().filter(key -> !kept.contains(key)).forEach(key -> txn.addSuccess(skipLockDelay(key)));
    }

    /** The store rejects a transaction that deletes and puts the same key. */
    private void deleteExcept(KeyRange range, String kind, List<String> kept) {
        KeyRange rest = range;
        for (byte[] name : kept.stream()
                .map(key -> (kind + key).getBytes(UTF_8))
                .filter(range::contains)
                .sorted(Arrays::compareUnsigned)
                .toList()) {
            KeyRange before = KeyRange.between(rest.from(), name);
            // In a request, an end of one zero byte would mean "no end".
            if (!before.isEmpty() && !Arrays.equals(name, new byte[1])) {
                txn.addSuccess(deleteRange(before));
            }
            rest = rest.after(name);
        }
        txn.addSuccess(deleteRange(rest));
    }

    static RequestOp deleteRange(KeyRange range) {
        return RequestOp.newBuilder()
                .setRequestDeleteRange(DeleteRangeRequest.newBuilder()
                        .setKey(ConsulKvSnapshot.startOf(range))
                        .setRangeEnd(ConsulKvSnapshot.endOf(range)))
                .build();
    }

    private static ByteString json(Object record) {
        return bytes(ConsulMetadata.toJson(record));
    }
}
