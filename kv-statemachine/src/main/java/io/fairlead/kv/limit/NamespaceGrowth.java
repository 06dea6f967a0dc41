package io.fairlead.kv.limit;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.fairlead.kv.internal.Internal;
import io.fairlead.kv.proto.AtomicWriteRequest;
import io.fairlead.kv.proto.DeleteRangeRequest;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.TxnRequest;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Computes what a write would add to each namespace. */
public final class NamespaceGrowth {
    private NamespaceGrowth() {}

    /** Returns an upper bound without reading the store: every put of both branches counts as a new key. */
    public static Map<String, NamespaceUsage> atMost(MessageLite write) {
        Map<String, NamespaceUsage> sums = new TreeMap<>();
        visit(write, null, (key, size) -> {
            if (size > 0) {
                NamespaceUsage.count(sums, key.toByteArray(), 1, size);
            }
        });
        return sums;
    }

    /**
     * Returns the net growth, in the order of the names. Deletions of ranges are not subtracted.
     *
     * @param holds evaluates the comparisons of a transaction
     * @param storedSize returns the size of a key and its value, or 0 if the key does not exist
     */
    public static Map<String, NamespaceUsage> of(
            MessageLite write, Predicate<TxnRequest> holds, ToLongFunction<ByteString> storedSize) {
        return of(write, holds, storedSize, true);
    }

    /** Like {@link #of(MessageLite, Predicate, ToLongFunction)}, with or without the keys of stores. */
    @Internal
    public static Map<String, NamespaceUsage> of(
            MessageLite write,
            Predicate<TxnRequest> holds,
            ToLongFunction<ByteString> storedSize,
            boolean countsStores) {
        Map<ByteString, Long> sizes = new HashMap<>();
        visit(write, holds, sizes::put);
        sizes.keySet().removeIf(key -> !countsStores && NamespaceUsage.STORES.contains(key.toByteArray()));
        Map<String, NamespaceUsage> sums = new TreeMap<>();
        sizes.forEach((key, size) -> {
            long before = storedSize.applyAsLong(key);
            NamespaceUsage.count(
                    sums, key.toByteArray(), (long) Long.signum(size) - Long.signum(before), size - before);
        });
        return sums;
    }

    /** Returns whether a write may put the record of an instance. */
    public static boolean putsInstance(MessageLite write) {
        return puts(write, DefaultLimit.INSTANCES);
    }

    /** Returns whether a write may put a document, or one of its versions, canary releases or change requests. */
    @Internal
    public static boolean putsDocument(MessageLite write) {
        return puts(write, DefaultLimit.CONFIG_RECORDS);
    }

    private static boolean puts(MessageLite write, DefaultLimit records) {
        boolean[] found = {false};
        visit(write, null, (key, size) -> found[0] |= size > 0 && NamespaceUsage.isAmong(records, key.toByteArray()));
        return found[0];
    }

    /** Visits each written key of the server with its new size, which is 0 for a deletion. */
    private static void visit(
            MessageLite write, @Nullable Predicate<TxnRequest> holds, BiConsumer<ByteString, Long> visitor) {
        if (write instanceof PutRequest put) {
            if (put.getKey().startsWith(Limits.SYSTEM_PREFIX) && !put.getIgnoreValue()) {
                visitor.accept(
                        put.getKey(),
                        (long) put.getKey().size() + put.getValue().size());
            }
        } else if (write instanceof DeleteRangeRequest delete) {
            if (delete.getKey().startsWith(Limits.SYSTEM_PREFIX)
                    && delete.getRangeEnd().isEmpty()) {
                visitor.accept(delete.getKey(), 0L);
            }
        } else if (write instanceof AtomicWriteRequest atomic) {
            visit(atomic.getTxn(), holds, visitor);
        } else if (write instanceof TxnRequest txn) {
            boolean succeeds = holds == null || holds.test(txn);
            for (int i = 0; succeeds && i < txn.getSuccessCount(); i++) {
                visit(txn.getSuccess(i), holds, visitor);
            }
            for (int i = 0; (holds == null || !succeeds) && i < txn.getFailureCount(); i++) {
                visit(txn.getFailure(i), holds, visitor);
            }
        } else if (write instanceof RequestOp op) {
            visit(
                    op.hasRequestTxn()
                            ? op.getRequestTxn()
                            : op.hasRequestPut() ? op.getRequestPut() : op.getRequestDeleteRange(),
                    holds,
                    visitor);
        }
    }
}
