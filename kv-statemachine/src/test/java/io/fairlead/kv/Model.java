package io.fairlead.kv;

import com.google.protobuf.ByteString;
import io.fairlead.kv.proto.Compare;
import io.fairlead.kv.proto.DeleteRangeRequest;
import io.fairlead.kv.proto.DeleteRangeResponse;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.LeaseGrantRequest;
import io.fairlead.kv.proto.LeaseGrantResponse;
import io.fairlead.kv.proto.LeaseRevokeResponse;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.PutResponse;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RangeResponse;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.ResponseHeader;
import io.fairlead.kv.proto.ResponseOp;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.proto.TxnResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/**
 * A simple reference model of the store: one sorted map for each revision, and a list of all changes. A rejected
 * request throws an exception and changes nothing.
 */
final class Model {
    private static final Comparator<ByteString> BYTES = ByteString.unsignedLexicographicalComparator();

    private final List<NavigableMap<ByteString, KeyValue>> states = new ArrayList<>();
    private List<Change> changes = new ArrayList<>();
    private final NavigableMap<Long, Lease> leases = new TreeMap<>();
    private NavigableMap<ByteString, KeyValue> current = new TreeMap<>(BYTES);
    private int written;
    private long compacted = -1;

    Model() {
        states.add(current); // Placeholder, because revisions start at 1.
        states.add(current);
    }

    private record Change(long main, int sub, boolean isTombstone, KeyValue kv) {}

    /** Thrown when the model rejects a request. */
    static final class RejectedException extends Exception {
        private static final long serialVersionUID = 1L;

        final KvError error;

        RejectedException(KvError error) {
            super(error.message());
            this.error = error;
        }
    }

    long revision() {
        return states.size() - 1L;
    }

    long compactedRevision() {
        return compacted;
    }

    long keyCount() {
        return current.size();
    }

    PutResponse put(PutRequest put) throws RejectedException {
        beginRequest();
        checkLeaseExists(put);
        checkPreviousValueExists(put);
        PutResponse.Builder response = executePut(put);
        endRequest();
        return response.setHeader(responseHeader(revision())).build();
    }

    DeleteRangeResponse delete(DeleteRangeRequest delete) {
        beginRequest();
        DeleteRangeResponse.Builder response = executeDelete(delete);
        endRequest();
        return response.setHeader(responseHeader(revision())).build();
    }

    TxnResponse txn(TxnRequest txn) throws RejectedException {
        beginRequest();
        TxnResponse.Builder response = TxnResponse.newBuilder();
        List<Boolean> choices = new ArrayList<>();
        chooseBranches(txn, choices);
        validateTxn(txn, new ArrayList<>(choices));
        executeTxn(txn, choices, response);
        endRequest();
        return response.setHeader(responseHeader(revision())).build();
    }

    RangeResponse range(RangeRequest range) throws RejectedException {
        beginRequest();
        checkRevisionReadable(range.getRevision());
        return executeRange(range).setHeader(responseHeader(revision())).build();
    }

    LeaseGrantResponse grantLease(LeaseGrantRequest grant) throws RejectedException {
        if (grant.getTTL() > 9_000_000_000L) {
            throw new RejectedException(KvError.LEASE_TTL_TOO_LARGE);
        }
        if (leases.containsKey(grant.getID())) {
            throw new RejectedException(KvError.LEASE_EXISTS);
        }
        leases.put(grant.getID(), new Lease(grant.getID(), grant.getTTL(), 0));
        return LeaseGrantResponse.newBuilder()
                .setHeader(responseHeader(revision()))
                .setID(grant.getID())
                .setTTL(grant.getTTL())
                .build();
    }

    LeaseRevokeResponse revokeLease(long lease) throws RejectedException {
        if (leases.remove(lease) == null) {
            throw new RejectedException(KvError.LEASE_NOT_FOUND);
        }
        beginRequest();
        for (ByteString key : keysAttachedTo(lease)) {
            executeDelete(DeleteRangeRequest.newBuilder().setKey(key).build());
        }
        endRequest();
        return LeaseRevokeResponse.newBuilder()
                .setHeader(responseHeader(revision()))
                .build();
    }

    /** Returns all leases, ordered by ID. */
    Collection<Lease> leases() {
        return leases.values();
    }

    /** Returns the keys attached to a lease, in key order. */
    List<ByteString> keysAttachedTo(long lease) {
        return states.get(states.size() - 1).values().stream()
                .filter(kv -> kv.getLease() == lease)
                .map(KeyValue::getKey)
                .toList();
    }

    void compact(long revision) throws RejectedException {
        if (revision <= compacted) {
            throw new RejectedException(KvError.COMPACTED);
        }
        if (revision > revision()) {
            throw new RejectedException(KvError.FUTURE_REVISION);
        }
        compacted = revision;
        List<Change> retained = new ArrayList<>();
        for (Change change : changes) {
            boolean isNewest = changes.stream()
                    .noneMatch(later -> later.kv.getKey().equals(change.kv.getKey())
                            && later.main <= revision
                            && (later.main > change.main || (later.main == change.main && later.sub > change.sub)));
            boolean isOldTombstone = change.isTombstone && change.main < revision;
            if (change.main > revision || (isNewest && !isOldTombstone)) {
                retained.add(change);
            }
        }
        changes = retained;
    }

    /** Computes HashKV in the same way as etcd's {@code kvHasher}, including its handling of compacted versions. */
    int hashKv(long revision) throws RejectedException {
        checkRevisionReadable(revision);
        long at = revision == 0 ? revision() : revision;
        Collection<KeyValue> live = states.get((int) at).values();
        CRC32C hash = new CRC32C();
        hash.update("key".getBytes(StandardCharsets.US_ASCII));
        for (Change change : changes) {
            if (change.main > at) {
                continue;
            }
            boolean isKept = !change.isTombstone && live.contains(change.kv);
            if (change.main <= compacted && !live.isEmpty() && !isKept) {
                continue;
            }
            if (change.main == compacted && change.isTombstone) {
                continue;
            }
            ByteBuffer key =
                    ByteBuffer.allocate(18).putLong(change.main).put((byte) '_').putLong(change.sub);
            if (change.isTombstone) {
                key.put((byte) 't');
            }
            hash.update(key.flip());
            hash.update(change.kv.toByteArray());
        }
        return (int) hash.getValue();
    }

    private void beginRequest() {
        written = 0;
        current = new TreeMap<>(states.get(states.size() - 1));
    }

    private void endRequest() {
        if (written > 0) {
            states.add(current);
        }
    }

    private long headerRevision() {
        return revision() + (written > 0 ? 1 : 0);
    }

    private static ResponseHeader responseHeader(long revision) {
        return ResponseHeader.newBuilder().setRevision(revision).build();
    }

    private void checkRevisionReadable(long revision) throws RejectedException {
        if (revision > revision()) {
            throw new RejectedException(KvError.FUTURE_REVISION);
        }
        if (revision > 0 && revision < compacted) {
            throw new RejectedException(KvError.COMPACTED);
        }
    }

    private void checkLeaseExists(PutRequest put) throws RejectedException {
        if (put.getLease() != 0 && !leases.containsKey(put.getLease())) {
            throw new RejectedException(KvError.LEASE_NOT_FOUND);
        }
    }

    private void checkPreviousValueExists(PutRequest put) throws RejectedException {
        if ((put.getIgnoreValue() || put.getIgnoreLease()) && !current.containsKey(put.getKey())) {
            throw new RejectedException(KvError.KEY_NOT_FOUND);
        }
    }

    private PutResponse.Builder executePut(PutRequest put) {
        PutResponse.Builder response = PutResponse.newBuilder();
        KeyValue before = current.get(put.getKey());
        long main = revision() + 1;
        KeyValue.Builder kv = KeyValue.newBuilder()
                .setKey(put.getKey())
                .setValue(put.getValue())
                .setCreateRevision(main)
                .setModRevision(main)
                .setVersion(1)
                .setLease(put.getLease());
        if (before != null) {
            kv.setCreateRevision(before.getCreateRevision()).setVersion(before.getVersion() + 1);
            if (put.getIgnoreValue()) {
                kv.setValue(before.getValue());
            }
            if (put.getIgnoreLease()) {
                kv.setLease(before.getLease());
            }
            if (put.getPrevKv()) {
                response.setPrevKv(before);
            }
        }
        current.put(put.getKey(), kv.build());
        changes.add(new Change(main, written++, false, kv.build()));
        return response;
    }

    private DeleteRangeResponse.Builder executeDelete(DeleteRangeRequest delete) {
        DeleteRangeResponse.Builder response = DeleteRangeResponse.newBuilder();
        List<KeyValue> deleted = new ArrayList<>(selectRange(current, delete.getKey(), delete.getRangeEnd()));
        for (KeyValue kv : deleted) {
            current.remove(kv.getKey());
            KeyValue tombstone = KeyValue.newBuilder().setKey(kv.getKey()).build();
            changes.add(new Change(revision() + 1, written++, true, tombstone));
            if (delete.getPrevKv()) {
                response.addPrevKvs(kv);
            }
        }
        return response.setDeleted(deleted.size());
    }

    private RangeResponse.Builder executeRange(RangeRequest range) {
        var state = range.getRevision() > 0 ? states.get((int) range.getRevision()) : current;
        List<KeyValue> all = new ArrayList<>(selectRange(state, range.getKey(), range.getRangeEnd()));
        RangeResponse.Builder response = RangeResponse.newBuilder().setCount(all.size());
        if (range.getCountOnly()) {
            return response;
        }
        boolean filters = range.getMinModRevision() != 0
                || range.getMaxModRevision() != 0
                || range.getMinCreateRevision() != 0
                || range.getMaxCreateRevision() != 0;
        boolean unordered = range.getSortOrder() == RangeRequest.SortOrder.NONE;
        List<KeyValue> hits = all;
        if (range.getLimit() > 0 && unordered && !filters && all.size() > range.getLimit()) {
            hits = new ArrayList<>(all.subList(0, (int) range.getLimit() + 1));
        }
        hits.removeIf(kv -> !matchesRevisionFilters(kv, range));
        Comparator<KeyValue> order = comparatorFor(range.getSortTarget());
        if (!unordered || range.getSortTarget() != RangeRequest.SortTarget.KEY) {
            boolean descends = range.getSortOrder() == RangeRequest.SortOrder.DESCEND;
            hits.sort(descends ? order.reversed() : order);
        }
        if (range.getLimit() > 0 && hits.size() > range.getLimit()) {
            hits = hits.subList(0, (int) range.getLimit());
            response.setMore(true);
        }
        for (KeyValue kv : hits) {
            response.addKvs(range.getKeysOnly() ? kv.toBuilder().clearValue().build() : kv);
        }
        return response;
    }

    private static boolean matchesRevisionFilters(KeyValue kv, RangeRequest range) {
        return (range.getMinModRevision() == 0 || kv.getModRevision() >= range.getMinModRevision())
                && (range.getMaxModRevision() == 0 || kv.getModRevision() <= range.getMaxModRevision())
                && (range.getMinCreateRevision() == 0 || kv.getCreateRevision() >= range.getMinCreateRevision())
                && (range.getMaxCreateRevision() == 0 || kv.getCreateRevision() <= range.getMaxCreateRevision());
    }

    private static Comparator<KeyValue> comparatorFor(RangeRequest.SortTarget target) {
        return switch (target) {
            case VERSION -> Comparator.comparingLong(KeyValue::getVersion);
            case CREATE -> Comparator.comparingLong(KeyValue::getCreateRevision);
            case MOD -> Comparator.comparingLong(KeyValue::getModRevision);
            case VALUE -> Comparator.comparing(KeyValue::getValue, BYTES);
            default -> Comparator.comparing(KeyValue::getKey, BYTES);
        };
    }

    private static Collection<KeyValue> selectRange(
            NavigableMap<ByteString, KeyValue> state, ByteString key, ByteString end) {
        if (end.isEmpty()) {
            return state.containsKey(key) ? List.of(state.get(key)) : List.of();
        }
        if (end.size() == 1 && end.byteAt(0) == 0) {
            return state.tailMap(key, true).values();
        }
        return BYTES.compare(key, end) < 0 ? state.subMap(key, true, end, false).values() : List.of();
    }

    private void chooseBranches(TxnRequest txn, List<Boolean> choices) {
        boolean succeeded = txn.getCompareList().stream().allMatch(this::evaluateCompare);
        choices.add(succeeded);
        for (RequestOp op : succeeded ? txn.getSuccessList() : txn.getFailureList()) {
            if (op.hasRequestTxn()) {
                chooseBranches(op.getRequestTxn(), choices);
            }
        }
    }

    private void validateTxn(TxnRequest txn, List<Boolean> choices) throws RejectedException {
        for (RequestOp op : choices.remove(0) ? txn.getSuccessList() : txn.getFailureList()) {
            if (op.hasRequestRange()) {
                checkRevisionReadable(op.getRequestRange().getRevision());
            } else if (op.hasRequestPut()) {
                checkPreviousValueExists(op.getRequestPut());
                checkLeaseExists(op.getRequestPut());
            } else if (op.hasRequestTxn()) {
                validateTxn(op.getRequestTxn(), choices);
            }
        }
    }

    private void executeTxn(TxnRequest txn, List<Boolean> choices, TxnResponse.Builder response) {
        boolean succeeded = choices.remove(0);
        response.setSucceeded(succeeded);
        for (RequestOp op : succeeded ? txn.getSuccessList() : txn.getFailureList()) {
            ResponseOp.Builder opResponse = ResponseOp.newBuilder();
            if (op.hasRequestRange()) {
                opResponse.setResponseRange(
                        executeRange(op.getRequestRange()).setHeader(responseHeader(headerRevision())));
            } else if (op.hasRequestPut()) {
                PutResponse.Builder put = executePut(op.getRequestPut());
                opResponse.setResponsePut(put.setHeader(responseHeader(headerRevision())));
            } else if (op.hasRequestDeleteRange()) {
                DeleteRangeResponse.Builder delete = executeDelete(op.getRequestDeleteRange());
                opResponse.setResponseDeleteRange(delete.setHeader(responseHeader(headerRevision())));
            } else {
                TxnResponse.Builder nested = TxnResponse.newBuilder().setHeader(ResponseHeader.getDefaultInstance());
                executeTxn(op.getRequestTxn(), choices, nested);
                opResponse.setResponseTxn(nested);
            }
            response.addResponses(opResponse);
        }
    }

    private boolean evaluateCompare(Compare compare) {
        Collection<KeyValue> kvs = selectRange(current, compare.getKey(), compare.getRangeEnd());
        if (kvs.isEmpty()) {
            return compare.getTarget() != Compare.CompareTarget.VALUE
                    && evaluateCompare(compare, KeyValue.getDefaultInstance());
        }
        return kvs.stream().allMatch(kv -> evaluateCompare(compare, kv));
    }

    private static boolean evaluateCompare(Compare compare, KeyValue kv) {
        int order = switch (compare.getTarget()) {
            case VERSION -> Long.compare(kv.getVersion(), compare.getVersion());
            case CREATE -> Long.compare(kv.getCreateRevision(), compare.getCreateRevision());
            case MOD -> Long.compare(kv.getModRevision(), compare.getModRevision());
            case VALUE -> BYTES.compare(kv.getValue(), compare.getValue());
            case LEASE -> Long.compare(kv.getLease(), compare.getLease());
            default -> 0;
        };
        return switch (compare.getResult()) {
            case EQUAL -> order == 0;
            case NOT_EQUAL -> order != 0;
            case GREATER -> order > 0;
            case LESS -> order < 0;
            default -> true;
        };
    }
}
