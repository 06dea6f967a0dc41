package io.fairlead.server.replica;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvCommand;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.proto.Compare;
import io.fairlead.kv.proto.DeleteRangeRequest;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.LeaseGrantRequest;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RangeResponse;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.ResponseHeader;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.proto.TxnResponse;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** Helpers that build and execute store requests, for services and protocol adapters that keep their own keys. */
public final class StoreOps {
    private StoreOps() {}

    /** Holds if a key was last modified at this revision; with 0, if the key does not exist. */
    public static Compare unchanged(String name, long modRevision) {
        return unchanged(ByteString.copyFromUtf8(name), modRevision);
    }

    /** Like {@link #unchanged(String, long)}. */
    public static Compare unchanged(ByteString key, long modRevision) {
        return Compare.newBuilder()
                .setKey(key)
                .setTarget(Compare.CompareTarget.MOD)
                .setResult(Compare.CompareResult.EQUAL)
                .setModRevision(modRevision)
                .build();
    }

    /** Holds if no key that a bounded range has now was written after a revision. It does not notice deletions. */
    public static Compare unchangedSince(KeyRange range, long revision) {
        return Compare.newBuilder()
                .setKey(ByteString.copyFrom(range.from()))
                .setRangeEnd(ByteString.copyFrom(requireNonNull(range.to())))
                .setTarget(Compare.CompareTarget.MOD)
                .setResult(Compare.CompareResult.LESS)
                .setModRevision(revision + 1)
                .build();
    }

    /** Holds if a key exists. */
    public static Compare exists(String name) {
        return unchanged(name, 0).toBuilder()
                .setResult(Compare.CompareResult.GREATER)
                .build();
    }

    /** A nested transaction. Its condition is evaluated on the state before the outermost transaction. */
    public static RequestOp branch(Compare condition, List<RequestOp> then, List<RequestOp> otherwise) {
        return RequestOp.newBuilder()
                .setRequestTxn(TxnRequest.newBuilder()
                        .addCompare(condition)
                        .addAllSuccess(then)
                        .addAllFailure(otherwise))
                .build();
    }

    /** Sets a key; {@code lease} is 0 for none. */
    public static RequestOp put(String name, ByteString value, long lease) {
        return put(ByteString.copyFromUtf8(name), value, lease);
    }

    /** Like {@link #put(String, ByteString, long)}. */
    public static RequestOp put(ByteString key, ByteString value, long lease) {
        return RequestOp.newBuilder()
                .setRequestPut(
                        PutRequest.newBuilder().setKey(key).setValue(value).setLease(lease))
                .build();
    }

    /** Deletes a key. */
    public static RequestOp delete(String name) {
        return RequestOp.newBuilder()
                .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(name)))
                .build();
    }

    /** A range request for one key. */
    public static RangeRequest.Builder key(String name) {
        return RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(name));
    }

    /** A range request for all keys with a non-empty prefix. */
    public static RangeRequest.Builder prefix(String prefix) {
        return key(prefix)
                .setRangeEnd(ByteString.copyFrom(requireNonNull(range(prefix).to())));
    }

    /** The range of all keys with a prefix. */
    public static KeyRange range(String prefix) {
        return KeyRange.ofPrefix(prefix.getBytes(UTF_8));
    }

    /** Executes a range request. Throws a {@link RefusedException} if the store rejects it. */
    public static RangeResponse read(KvStore store, RangeRequest.Builder request) {
        return RefusedException.throwIfError(store.range(request.build()))
                .toMessage(ResponseHeader.getDefaultInstance(), RangeResponse.parser());
    }

    /** Passes the keys of a range at one revision to {@code visitor}. Throws a {@link RefusedException} if it cannot be read. */
    public static void scan(KvStore store, KeyRange range, long revision, Consumer<KeyValue> visitor) {
        RefusedException.throwIfError(store.scan(range, revision, visitor));
    }

    /**
     * Executes a transaction. Fails with a {@link RefusedException} if the store rejects it, but not if a compare
     * fails.
     */
    public static CompletionStage<TxnResponse> transact(Replica replica, Caller caller, TxnRequest.Builder txn) {
        return replica.write(caller, KvCommand.Kind.TXN, txn.build())
                .thenApply(result -> RefusedException.throwIfError(result)
                        .toMessage(ResponseHeader.getDefaultInstance(), TxnResponse.parser()));
    }

    /** Grants a lease and returns its id. */
    public static CompletionStage<Long> grantLease(Replica replica, Caller caller, long seconds) {
        long id = replica.randomId();
        LeaseGrantRequest request = LeaseGrantRequest.newBuilder()
                .setID(id)
                .setTTL(seconds)
                .setHolder(replica.tokenLeases().holderOf(caller))
                .build();
        return replica.write(caller, KvCommand.Kind.LEASE_GRANT, request).thenApply(result -> {
            RefusedException.throwIfError(result);
            return id;
        });
    }
}
