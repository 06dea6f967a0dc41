package io.fairlead.kv.limit;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.limit.Limit.Kind;
import io.fairlead.kv.proto.LeaseGrantRequest;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.TreeOp;
import io.fairlead.kv.proto.TreeRequest;
import io.fairlead.kv.proto.TxnRequest;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * Checks a request against the default limits before it is proposed. This is the fallback below feature level 2, where
 * the state machine may not refuse it. It is approximate: it does not see concurrent writes, and cannot tell a status
 * update from another change, so an existing key may always grow a little.
 */
public final class ProposalCheck {
    private final Limits limits;
    private final ToLongFunction<ByteString> storedSize;

    /** {@code storedSize} returns the size of a key and its value, or 0 if the key does not exist. */
    public ProposalCheck(Limits limits, ToLongFunction<ByteString> storedSize) {
        this.limits = limits;
        this.storedSize = storedSize;
    }

    /** Returns the error for a request that exceeds a default limit. */
    public Optional<KvResult> refusal(MessageLite request) {
        if (request instanceof PutRequest put) {
            return refusal(put);
        }
        if (request instanceof TxnRequest txn) {
            return Stream.of(txn.getSuccessList(), txn.getFailureList())
                    .flatMap(List::stream)
                    .flatMap(op -> refusal(op).stream())
                    .findFirst();
        }
        if (request instanceof TreeRequest tree) {
            boolean creates = tree.getWritesList().stream()
                    .flatMap(write -> write.getOpsList().stream())
                    .anyMatch(op -> op.getType() == TreeOp.Type.CREATE);
            return creates ? checkCapacityForNewKey(DefaultLimit.ZNODES, tree.getSerializedSize()) : Optional.empty();
        }
        return request instanceof LeaseGrantRequest ? limits.leaseRefusal() : Optional.empty();
    }

    private Optional<KvResult> refusal(RequestOp op) {
        return op.hasRequestTxn() ? refusal(op.getRequestTxn()) : refusal(op.getRequestPut());
    }

    private Optional<KvResult> refusal(PutRequest put) {
        ByteString key = put.getKey();
        DefaultLimit covering = key.startsWith(Limits.SYSTEM_PREFIX) ? DefaultLimit.covering(key.toByteArray()) : null;
        if (covering == null || DefaultLimit.overriddenBy(key.toByteArray()) != null) {
            return Optional.empty();
        }
        long size = (long) key.size() + put.getValue().size();
        Optional<KvResult> ifNew = size > limits.effective(covering).max(Kind.ITEM)
                ? Optional.of(limits.exceeded(covering, Kind.ITEM))
                : checkCapacityForNewKey(covering, size);
        return ifNew.filter(any -> {
            long before = storedSize.applyAsLong(key);
            return before == 0 || size > before + Limits.STATUS_BYTES;
        });
    }

    private Optional<KvResult> checkCapacityForNewKey(DefaultLimit covering, long size) {
        Limit limit = limits.effective(covering);
        Usage usage = limits.usage(covering);
        if (usage.keys() >= limit.max(Kind.KEYS)) {
            return Optional.of(limits.exceeded(covering, Kind.KEYS));
        }
        return usage.bytes() + size > limit.max(Kind.BYTES)
                ? Optional.of(limits.exceeded(covering, Kind.BYTES))
                : Optional.empty();
    }
}
