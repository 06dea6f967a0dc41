package io.fairlead.chaos.kv;

import com.google.protobuf.Message;
import io.fairlead.kv.KvError;
import io.fairlead.kv.proto.CheckpointLeasesRequest;
import io.fairlead.kv.proto.CompactionRequest;
import io.fairlead.kv.proto.CompactionResponse;
import io.fairlead.kv.proto.Compare;
import io.fairlead.kv.proto.DeleteRangeRequest;
import io.fairlead.kv.proto.DeleteRangeResponse;
import io.fairlead.kv.proto.Event;
import io.fairlead.kv.proto.ExpireLeasesRequest;
import io.fairlead.kv.proto.ExpireLeasesResponse;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.LeaseCheckpointResponse;
import io.fairlead.kv.proto.LeaseClockRequest;
import io.fairlead.kv.proto.LeaseGrantRequest;
import io.fairlead.kv.proto.LeaseGrantResponse;
import io.fairlead.kv.proto.LeaseRevokeRequest;
import io.fairlead.kv.proto.LeaseRevokeResponse;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.PutResponse;
import io.fairlead.kv.proto.RaiseFeatureLevelRequest;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RangeResponse;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.ResponseHeader;
import io.fairlead.kv.proto.ResponseOp;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.proto.TxnResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/**
 * A simple reference model of the store, which keeps the full content and the events of every revision. It supports the
 * requests that {@link RequestGenerator} generates. Keys are ASCII.
 */
final class StoreModel {
    private final List<NavigableMap<String, KeyValue>> contents = new ArrayList<>();
    private final List<List<Event>> events = new ArrayList<>();
    private final NavigableMap<Long, Lease> leases = new TreeMap<>();
    private long grants;
    private boolean hasLeaseClock;
    private long compactedRevision = -1;
    private NavigableMap<String, KeyValue> current = new TreeMap<>();
    private List<Event> changes = List.of();

    StoreModel() {
        for (int revision = 0; revision <= 1; revision++) {
            contents.add(current);
            events.add(changes);
        }
    }

    /** A lease, with the sequence number of the grant that created it and its TTL. */
    private record Lease(long grant, long seconds) {}

    /** Thrown for a request that the store must reject. */
    private static final class RejectedException extends Exception {
        private static final long serialVersionUID = 1L;

        final KvError error;

        RejectedException(KvError error) {
            super(error.message());
            this.error = error;
        }
    }

    long revision() {
        return contents.size() - 1L;
    }

    /** Returns the oldest readable revision, or -1 if the store was never compacted. */
    long compactedRevision() {
        return compactedRevision;
    }

    /** Returns the events of a revision, each with the previous version of its key. */
    List<Event> eventsAtRevision(long revision) {
        return events.get((int) revision);
    }

    /** Returns the IDs of the existing leases. */
    List<Long> leases() {
        return List.copyOf(leases.keySet());
    }

    /**
     * Returns the sequence number of the grant that created a lease, or 0 if the lease does not exist. It distinguishes
     * leases that reuse an ID.
     */
    long grantNumberOf(long lease) {
        Lease found = leases.get(lease);
        return found == null ? 0 : found.grant;
    }

    /** Returns the time to live of an existing lease. */
    long ttlSecondsOf(long lease) {
        return Objects.requireNonNull(leases.get(lease)).seconds;
    }

    /** Returns whether the feature level has been raised. */
    boolean hasLeaseClock() {
        return hasLeaseClock;
    }

    /** Executes the next request in the log, whose entry has the given term. */
    StoreResult execute(Message request, long term) {
        beginRevision();
        try {
            Message response = applyWriteRequest(request, term);
            commitRevision();
            return StoreResult.of(response);
        } catch (RejectedException rejection) {
            return StoreResult.ofError(rejection.error);
        }
    }

    private void beginRevision() {
        current = new TreeMap<>(contents.get(contents.size() - 1));
        changes = new ArrayList<>();
    }

    private void commitRevision() {
        if (!changes.isEmpty()) {
            contents.add(current);
            events.add(changes);
            beginRevision();
        }
    }

    private Message applyWriteRequest(Message request, long term) throws RejectedException {
        if (request instanceof PutRequest put) {
            checkLeaseExists(put);
            checkKeyExistsIfRequired(put);
            return put(put);
        }
        if (request instanceof DeleteRangeRequest delete) {
            return delete(delete);
        }
        if (request instanceof TxnRequest txn) {
            return applyTxn(txn);
        }
        if (request instanceof CompactionRequest compaction) {
            return compact(compaction.getRevision());
        }
        if (request instanceof LeaseGrantRequest grant) {
            return grantLease(grant);
        }
        if (request instanceof LeaseRevokeRequest revocation) {
            return revokeLease(revocation.getID());
        }
        if (request instanceof ExpireLeasesRequest expiry) {
            return expireLeases(expiry, term);
        }
        if (request instanceof CheckpointLeasesRequest checkpoint) {
            rejectIfTermChanged(checkpoint.getTerm(), term);
        } else if (request instanceof LeaseClockRequest clock) {
            rejectIfTermChanged(clock.getTerm(), term);
        } else if (request instanceof RaiseFeatureLevelRequest) {
            hasLeaseClock = true;
        } else {
            throw new IllegalArgumentException("the model does not know " + request);
        }
        return LeaseCheckpointResponse.newBuilder()
                .setHeader(responseHeader(revision()))
                .build();
    }

    private LeaseGrantResponse grantLease(LeaseGrantRequest request) throws RejectedException {
        if (leases.containsKey(request.getID())) {
            throw new RejectedException(KvError.LEASE_EXISTS);
        }
        leases.put(request.getID(), new Lease(++grants, request.getTTL()));
        return LeaseGrantResponse.newBuilder()
                .setHeader(responseHeader(revision()))
                .setID(request.getID())
                .setTTL(request.getTTL())
                .build();
    }

    private LeaseRevokeResponse revokeLease(long lease) throws RejectedException {
        if (leases.remove(lease) == null) {
            throw new RejectedException(KvError.LEASE_NOT_FOUND);
        }
        deleteKeysOfLease(lease);
        return LeaseRevokeResponse.newBuilder()
                .setHeader(responseHeader(headerRevision()))
                .build();
    }

    /** Expires the listed leases that still exist. The keys of each lease are deleted in a separate revision. */
    private ExpireLeasesResponse expireLeases(ExpireLeasesRequest expiry, long term) throws RejectedException {
        rejectIfTermChanged(expiry.getTerm(), term);
        for (long lease : expiry.getIDsList()) {
            if (leases.remove(lease) != null) {
                deleteKeysOfLease(lease);
                commitRevision();
            }
        }
        return ExpireLeasesResponse.newBuilder()
                .setHeader(responseHeader(revision()))
                .setExpired(expiry.getIDsCount())
                .build();
    }

    private static void rejectIfTermChanged(long decided, long term) throws RejectedException {
        if (decided != term) {
            throw new RejectedException(KvError.LEADER_CHANGED);
        }
    }

    private void deleteKeysOfLease(long lease) {
        List.copyOf(current.values()).stream()
                .filter(kv -> kv.getLease() == lease)
                .forEach(kv -> {
                    current.remove(kv.getKey().toStringUtf8());
                    changes.add(deleteEventFor(kv));
                });
    }

    private Event deleteEventFor(KeyValue ended) {
        KeyValue tombstone = KeyValue.newBuilder()
                .setKey(ended.getKey())
                .setModRevision(revision() + 1)
                .build();
        return Event.newBuilder()
                .setType(Event.EventType.DELETE)
                .setKv(tombstone)
                .setPrevKv(ended)
                .build();
    }

    /** Returns the expected result of a read on a store whose current revision is {@code revision}. */
    StoreResult expectedReadResult(RangeRequest range, long revision) {
        long at = range.getRevision() > 0 ? range.getRevision() : revision;
        return StoreResult.of(buildRangeResponse(range, contents.get((int) at), revision));
    }

    private long headerRevision() {
        return revision() + (changes.isEmpty() ? 0 : 1);
    }

    private static ResponseHeader responseHeader(long revision) {
        return ResponseHeader.newBuilder().setRevision(revision).build();
    }

    private void checkLeaseExists(PutRequest put) throws RejectedException {
        if (put.getLease() != 0 && !leases.containsKey(put.getLease())) {
            throw new RejectedException(KvError.LEASE_NOT_FOUND);
        }
    }

    private void checkKeyExistsIfRequired(PutRequest put) throws RejectedException {
        if ((put.getIgnoreValue() || put.getIgnoreLease())
                && !current.containsKey(put.getKey().toStringUtf8())) {
            throw new RejectedException(KvError.KEY_NOT_FOUND);
        }
    }

    private void checkRevisionIsReadable(RangeRequest range) throws RejectedException {
        if (range.getRevision() > revision()) {
            throw new RejectedException(KvError.FUTURE_REVISION);
        }
        if (range.getRevision() > 0 && range.getRevision() < compactedRevision) {
            throw new RejectedException(KvError.COMPACTED);
        }
    }

    private PutResponse put(PutRequest put) {
        String key = put.getKey().toStringUtf8();
        KeyValue before = current.get(key);
        KeyValue.Builder after = KeyValue.newBuilder()
                .setKey(put.getKey())
                .setValue(before != null && put.getIgnoreValue() ? before.getValue() : put.getValue())
                .setLease(before != null && put.getIgnoreLease() ? before.getLease() : put.getLease())
                .setModRevision(revision() + 1)
                .setCreateRevision(before == null ? revision() + 1 : before.getCreateRevision())
                .setVersion(before == null ? 1 : before.getVersion() + 1);
        Event.Builder event = Event.newBuilder().setKv(after);
        PutResponse.Builder response = PutResponse.newBuilder();
        if (before != null) {
            event.setPrevKv(before);
            if (put.getPrevKv()) {
                response.setPrevKv(before);
            }
        }
        current.put(key, after.build());
        changes.add(event.build());
        return response.setHeader(responseHeader(headerRevision())).build();
    }

    private DeleteRangeResponse delete(DeleteRangeRequest delete) {
        NavigableMap<String, KeyValue> deleted = selectRange(
                current, delete.getKey().toStringUtf8(), delete.getRangeEnd().toStringUtf8());
        DeleteRangeResponse.Builder response = DeleteRangeResponse.newBuilder().setDeleted(deleted.size());
        for (KeyValue kv : deleted.values()) {
            changes.add(deleteEventFor(kv));
            if (delete.getPrevKv()) {
                response.addPrevKvs(kv);
            }
        }
        deleted.clear();
        return response.setHeader(responseHeader(headerRevision())).build();
    }

    private TxnResponse applyTxn(TxnRequest txn) throws RejectedException {
        boolean succeeded = txn.getCompareList().stream().allMatch(this::evaluateCompare);
        List<RequestOp> ops = succeeded ? txn.getSuccessList() : txn.getFailureList();
        for (RequestOp op : ops) {
            if (op.hasRequestPut()) {
                checkKeyExistsIfRequired(op.getRequestPut());
                checkLeaseExists(op.getRequestPut());
            } else if (op.hasRequestRange()) {
                checkRevisionIsReadable(op.getRequestRange());
            }
        }
        TxnResponse.Builder response = TxnResponse.newBuilder().setSucceeded(succeeded);
        for (RequestOp op : ops) {
            response.addResponses(execute(op));
        }
        return response.setHeader(responseHeader(headerRevision())).build();
    }

    private ResponseOp execute(RequestOp op) {
        ResponseOp.Builder response = ResponseOp.newBuilder();
        if (op.hasRequestPut()) {
            response.setResponsePut(put(op.getRequestPut()));
        } else if (op.hasRequestDeleteRange()) {
            response.setResponseDeleteRange(delete(op.getRequestDeleteRange()));
        } else {
            RangeRequest range = op.getRequestRange();
            var content = range.getRevision() > 0 ? contents.get((int) range.getRevision()) : current;
            response.setResponseRange(buildRangeResponse(range, content, headerRevision()));
        }
        return response.build();
    }

    private boolean evaluateCompare(Compare compare) {
        KeyValue kv = current.getOrDefault(compare.getKey().toStringUtf8(), KeyValue.getDefaultInstance());
        if (compare.getTarget() == Compare.CompareTarget.VALUE) {
            return kv.getVersion() != 0 && kv.getValue().equals(compare.getValue());
        }
        long found = 0;
        long expected = 0;
        switch (compare.getTarget()) {
            case VERSION -> {
                found = kv.getVersion();
                expected = compare.getVersion();
            }
            case MOD -> {
                found = kv.getModRevision();
                expected = compare.getModRevision();
            }
            case LEASE -> {
                found = kv.getLease();
                expected = compare.getLease();
            }
            default -> throw new IllegalArgumentException("the model does not compare " + compare.getTarget());
        }
        return switch (compare.getResult()) {
            case EQUAL -> found == expected;
            case NOT_EQUAL -> found != expected;
            case GREATER -> found > expected;
            default -> found < expected;
        };
    }

    private CompactionResponse compact(long revision) throws RejectedException {
        if (revision <= compactedRevision) {
            throw new RejectedException(KvError.COMPACTED);
        }
        if (revision > revision()) {
            throw new RejectedException(KvError.FUTURE_REVISION);
        }
        compactedRevision = revision;
        return CompactionResponse.newBuilder()
                .setHeader(responseHeader(revision()))
                .build();
    }

    private static RangeResponse buildRangeResponse(
            RangeRequest range, NavigableMap<String, KeyValue> content, long revision) {
        var found = selectRange(
                content, range.getKey().toStringUtf8(), range.getRangeEnd().toStringUtf8());
        RangeResponse.Builder response =
                RangeResponse.newBuilder().setHeader(responseHeader(revision)).setCount(found.size());
        if (!range.getCountOnly()) {
            long limit = range.getLimit() > 0 ? range.getLimit() : Long.MAX_VALUE;
            found.values().stream()
                    .limit(limit)
                    .map(kv -> range.getKeysOnly() ? kv.toBuilder().clearValue().build() : kv)
                    .forEach(response::addKvs);
            response.setMore(found.size() > limit);
        }
        return response.build();
    }

    private static NavigableMap<String, KeyValue> selectRange(
            NavigableMap<String, KeyValue> content, String key, String end) {
        if (end.isEmpty()) {
            return content.subMap(key, true, key, true);
        }
        return end.equals("\0") ? content.tailMap(key, true) : content.subMap(key, true, end, false);
    }
}
