package io.fairlead.kv.local;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KvCommand;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.proto.AtomicWriteRequest;
import io.fairlead.kv.proto.Compare;
import io.fairlead.kv.proto.DeleteRangeRequest;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.proto.TxnResponse;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Conditions and changes of stored keys that become one log entry.
 *
 * <p><b>Threads:</b> one at a time. No method blocks.
 */
public final class MapWrite {
    private final Backend member;
    private final AtomicWriteRequest.Builder write = AtomicWriteRequest.newBuilder();
    private final TxnRequest.Builder txn = TxnRequest.newBuilder();

    /**
     * The result of a write.
     *
     * @param succeeded whether the conditions held
     * @param removed whether the first change removed a key
     * @param revision the revision of the store after the write
     */
    public record Outcome(boolean succeeded, boolean removed, long revision) {}

    /** Creates a write without conditions or changes. */
    public MapWrite(Backend member) {
        this.member = member;
    }

    /** Adds a condition. */
    public MapWrite require(Compare condition) {
        txn.addCompare(condition);
        return this;
    }

    /** Adds the condition that a counter has a value. One that does not exist has 0. This needs what {@link #add} does. */
    public MapWrite requireCounter(Compare hasValue) {
        write.addCounterCompares(txn.getCompareCount());
        return require(hasValue);
    }

    /** Returns the condition that a key was last written at a revision, or does not exist if that is 0. */
    public static Compare hasRevision(ByteString key, long revision) {
        return Compare.newBuilder()
                .setKey(key)
                .setTarget(Compare.CompareTarget.MOD)
                .setModRevision(revision)
                .build();
    }

    /** Returns the condition that a key exists and has a value. */
    public static Compare hasValue(ByteString key, ByteString value) {
        return Compare.newBuilder()
                .setKey(key)
                .setTarget(Compare.CompareTarget.VALUE)
                .setValue(value)
                .build();
    }

    /** Sets a key that ends with a lease, or is permanent if that is 0. */
    public MapWrite put(ByteString key, ByteString value, long lease) {
        return put(PutRequest.newBuilder().setKey(key).setValue(value).setLease(lease));
    }

    private MapWrite put(PutRequest.Builder put) {
        txn.addSuccess(RequestOp.newBuilder().setRequestPut(put));
        return this;
    }

    /** Sets a key and keeps its lease. A condition must ensure that the key exists. */
    public MapWrite update(ByteString key, ByteString value) {
        return put(PutRequest.newBuilder().setKey(key).setValue(value).setIgnoreLease(true));
    }

    /** Sets a key that expires. This needs {@link #commitWithEntryLeases}. */
    public MapWrite putExpiring(ByteString key, ByteString value, long seconds) {
        // The previous lease is not reused, because the leader may already have proposed its expiry.
        long lease = -ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
        write.addGrantsBuilder().setID(lease).setTTL(seconds);
        return put(key, value, lease);
    }

    /** Adds to a counter. This needs {@link #commitWithEntryLeases}, and {@code Feature.STORE_CLIENTS}. */
    public MapWrite add(ByteString key, ByteString delta) {
        write.addAdditions(txn.getSuccessCount());
        return put(key, delta, 0);
    }

    /** Removes a key if it exists. */
    public MapWrite remove(ByteString key) {
        txn.addSuccess(RequestOp.newBuilder()
                .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(key)));
        return this;
    }

    /** Applies the write as a plain transaction, which works at every feature level and ends no lease. */
    public CompletionStage<Outcome> commit() {
        return member.write(KvCommand.Kind.TXN, txn.build()).thenApply(this::outcome);
    }

    /**
     * Applies the write, and ends the leases of the expiring keys that it replaces or removes. Every negative lease ID
     * of these keys must come from {@link #putExpiring}, so this is not for keys that etcd clients can write.
     */
    public CompletionStage<Outcome> commitWithEntryLeases() {
        return member.write(
                        KvCommand.Kind.ATOMIC_WRITE,
                        write.setTxn(txn).setEndsEntryLeases(true).build())
                .thenApply(this::outcome);
    }

    private Outcome outcome(KvResult result) {
        TxnResponse response = KeyMap.parse(member, result, TxnResponse.parser());
        boolean removed = response.getResponsesCount() > 0
                && response.getResponses(0).getResponseDeleteRange().getDeleted() > 0;
        return new Outcome(response.getSucceeded(), removed, result.revision());
    }
}
