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
import io.fairlead.kv.proto.LeaseGrantRequest;
import io.fairlead.kv.proto.LeaseGrantResponse;
import io.fairlead.kv.proto.LeaseRevokeRequest;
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
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * A simple reference model of the store, which keeps the full content and the events of every revision. It supports the
 * requests that {@link Requests} generates. Keys are ASCII.
 */
final class StoreModel {
    private final List<NavigableMap<String, KeyValue>> contents = new ArrayList<>();
    private final List<List<Event>> events = new ArrayList<>();
    private final NavigableMap<Long, Leased> leases = new TreeMap<>();
    private long grants;
    private long compacted = -1;
    private NavigableMap<String, KeyValue> now = new TreeMap<>();
    private List<Event> changes = List.of();

    StoreModel() {
        for (int revision = 0; revision <= 1; revision++) {
            contents.add(now);
            events.add(changes);
        }
    }

    /** A lease, with the sequence number of the grant that created it and its TTL. */
    private record Leased(long grant, long seconds) {}

    /** Thrown for a request that the store must reject. */
    private static final class Refused extends Exception {
        private static final long serialVersionUID = 1L;

        final KvError error;

        Refused(KvError error) {
            super(error.message());
            this.error = error;
        }
    }

    long revision() {
        return contents.size() - 1L;
    }

    /** Returns the oldest readable revision, or -1 if the store was never compacted. */
    long compacted() {
        return compacted;
    }

    /** Returns the events of a revision, each with the previous version of its key. */
    List<Event> changesOf(long revision) {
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
    long grantOf(long lease) {
        Leased found = leases.get(lease);
        return found == null ? 0 : found.grant;
    }

    /** Executes the next request in the log, whose entry has the given term. */
    Answer execute(Message request, long term) {
        begin();
        try {
            Message response = write(request, term);
            end();
            return Answer.of(response);
        } catch (Refused refused) {
            return Answer.refused(refused.error);
        }
    }

    private void begin() {
        now = new TreeMap<>(contents.get(contents.size() - 1));
        changes = new ArrayList<>();
    }

    private void end() {
        if (!changes.isEmpty()) {
            contents.add(now);
            events.add(changes);
            begin();
        }
    }

    private Message write(Message request, long term) throws Refused {
        if (request instanceof PutRequest put) {
            checkLease(put);
            checkPrevious(put);
            return put(put);
        }
        if (request instanceof DeleteRangeRequest delete) {
            return delete(delete);
        }
        if (request instanceof TxnRequest txn) {
            return txn(txn);
        }
        if (request instanceof CompactionRequest compaction) {
            return compact(compaction.getRevision());
        }
        if (request instanceof LeaseGrantRequest grant) {
            return grant(grant);
        }
        if (request instanceof LeaseRevokeRequest revocation) {
            return revoke(revocation.getID());
        }
        if (request instanceof ExpireLeasesRequest expiry) {
            return expire(expiry, term);
        }
        if (request instanceof CheckpointLeasesRequest checkpoint) {
            checkTerm(checkpoint.getTerm(), term);
            return LeaseCheckpointResponse.newBuilder()
                    .setHeader(header(revision()))
                    .build();
        }
        throw new IllegalArgumentException("the model does not know " + request);
    }

    private LeaseGrantResponse grant(LeaseGrantRequest request) throws Refused {
        if (leases.containsKey(request.getID())) {
            throw new Refused(KvError.LEASE_EXISTS);
        }
        leases.put(request.getID(), new Leased(++grants, request.getTTL()));
        return LeaseGrantResponse.newBuilder()
                .setHeader(header(revision()))
                .setID(request.getID())
                .setTTL(request.getTTL())
                .build();
    }

    private LeaseRevokeResponse revoke(long lease) throws Refused {
        if (leases.remove(lease) == null) {
            throw new Refused(KvError.LEASE_NOT_FOUND);
        }
        deleteKeysOf(lease);
        return LeaseRevokeResponse.newBuilder()
                .setHeader(header(headerRevision()))
                .build();
    }

    /** Expires the listed leases that still exist. The keys of each lease are deleted in a separate revision. */
    private ExpireLeasesResponse expire(ExpireLeasesRequest expiry, long term) throws Refused {
        checkTerm(expiry.getTerm(), term);
        for (long lease : expiry.getIDsList()) {
            if (leases.remove(lease) != null) {
                deleteKeysOf(lease);
                end();
            }
        }
        return ExpireLeasesResponse.newBuilder()
                .setHeader(header(revision()))
                .setExpired(expiry.getIDsCount())
                .build();
    }

    private static void checkTerm(long decided, long term) throws Refused {
        if (decided != term) {
            throw new Refused(KvError.LEADER_CHANGED);
        }
    }

    private void deleteKeysOf(long lease) {
        List.copyOf(now.values()).stream().filter(kv -> kv.getLease() == lease).forEach(kv -> {
            now.remove(kv.getKey().toStringUtf8());
            changes.add(deletionOf(kv));
        });
    }

    private Event deletionOf(KeyValue ended) {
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
    Answer read(RangeRequest range, long revision) {
        long at = range.getRevision() > 0 ? range.getRevision() : revision;
        return Answer.of(range(range, contents.get((int) at), revision));
    }

    private long headerRevision() {
        return revision() + (changes.isEmpty() ? 0 : 1);
    }

    private static ResponseHeader header(long revision) {
        return ResponseHeader.newBuilder().setRevision(revision).build();
    }

    private void checkLease(PutRequest put) throws Refused {
        if (put.getLease() != 0 && !leases.containsKey(put.getLease())) {
            throw new Refused(KvError.LEASE_NOT_FOUND);
        }
    }

    private void checkPrevious(PutRequest put) throws Refused {
        if ((put.getIgnoreValue() || put.getIgnoreLease())
                && !now.containsKey(put.getKey().toStringUtf8())) {
            throw new Refused(KvError.KEY_NOT_FOUND);
        }
    }

    private void check(RangeRequest range) throws Refused {
        if (range.getRevision() > revision()) {
            throw new Refused(KvError.FUTURE_REVISION);
        }
        if (range.getRevision() > 0 && range.getRevision() < compacted) {
            throw new Refused(KvError.COMPACTED);
        }
    }

    private PutResponse put(PutRequest put) {
        String key = put.getKey().toStringUtf8();
        KeyValue before = now.get(key);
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
        now.put(key, after.build());
        changes.add(event.build());
        return response.setHeader(header(headerRevision())).build();
    }

    private DeleteRangeResponse delete(DeleteRangeRequest delete) {
        NavigableMap<String, KeyValue> gone =
                select(now, delete.getKey().toStringUtf8(), delete.getRangeEnd().toStringUtf8());
        DeleteRangeResponse.Builder response = DeleteRangeResponse.newBuilder().setDeleted(gone.size());
        for (KeyValue kv : gone.values()) {
            changes.add(deletionOf(kv));
            if (delete.getPrevKv()) {
                response.addPrevKvs(kv);
            }
        }
        gone.clear();
        return response.setHeader(header(headerRevision())).build();
    }

    private TxnResponse txn(TxnRequest txn) throws Refused {
        boolean succeeded = txn.getCompareList().stream().allMatch(this::holds);
        List<RequestOp> ops = succeeded ? txn.getSuccessList() : txn.getFailureList();
        for (RequestOp op : ops) {
            if (op.hasRequestPut()) {
                checkPrevious(op.getRequestPut());
                checkLease(op.getRequestPut());
            } else if (op.hasRequestRange()) {
                check(op.getRequestRange());
            }
        }
        TxnResponse.Builder response = TxnResponse.newBuilder().setSucceeded(succeeded);
        for (RequestOp op : ops) {
            response.addResponses(execute(op));
        }
        return response.setHeader(header(headerRevision())).build();
    }

    private ResponseOp execute(RequestOp op) {
        ResponseOp.Builder answer = ResponseOp.newBuilder();
        if (op.hasRequestPut()) {
            answer.setResponsePut(put(op.getRequestPut()));
        } else if (op.hasRequestDeleteRange()) {
            answer.setResponseDeleteRange(delete(op.getRequestDeleteRange()));
        } else {
            RangeRequest range = op.getRequestRange();
            var content = range.getRevision() > 0 ? contents.get((int) range.getRevision()) : now;
            answer.setResponseRange(range(range, content, headerRevision()));
        }
        return answer.build();
    }

    private boolean holds(Compare compare) {
        KeyValue kv = now.getOrDefault(compare.getKey().toStringUtf8(), KeyValue.getDefaultInstance());
        if (compare.getTarget() == Compare.CompareTarget.VALUE) {
            return kv.getVersion() != 0 && kv.getValue().equals(compare.getValue());
        }
        long found = 0;
        long wanted = 0;
        switch (compare.getTarget()) {
            case VERSION -> {
                found = kv.getVersion();
                wanted = compare.getVersion();
            }
            case MOD -> {
                found = kv.getModRevision();
                wanted = compare.getModRevision();
            }
            case LEASE -> {
                found = kv.getLease();
                wanted = compare.getLease();
            }
            default -> throw new IllegalArgumentException("the model does not compare " + compare.getTarget());
        }
        return switch (compare.getResult()) {
            case EQUAL -> found == wanted;
            case NOT_EQUAL -> found != wanted;
            case GREATER -> found > wanted;
            default -> found < wanted;
        };
    }

    private CompactionResponse compact(long revision) throws Refused {
        if (revision <= compacted) {
            throw new Refused(KvError.COMPACTED);
        }
        if (revision > revision()) {
            throw new Refused(KvError.FUTURE_REVISION);
        }
        compacted = revision;
        return CompactionResponse.newBuilder().setHeader(header(revision())).build();
    }

    private static RangeResponse range(RangeRequest range, NavigableMap<String, KeyValue> content, long revision) {
        var found = select(
                content, range.getKey().toStringUtf8(), range.getRangeEnd().toStringUtf8());
        RangeResponse.Builder response =
                RangeResponse.newBuilder().setHeader(header(revision)).setCount(found.size());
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

    private static NavigableMap<String, KeyValue> select(
            NavigableMap<String, KeyValue> content, String key, String end) {
        if (end.isEmpty()) {
            return content.subMap(key, true, key, true);
        }
        return end.equals("\0") ? content.tailMap(key, true) : content.subMap(key, true, end, false);
    }
}
