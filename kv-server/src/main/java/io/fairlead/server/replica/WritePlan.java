package io.fairlead.server.replica;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.ByteString;
import io.fairlead.kv.Feature;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvError;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.limit.DefaultLimit;
import io.fairlead.kv.limit.Limit;
import io.fairlead.kv.limit.Limit.Kind;
import io.fairlead.kv.limit.Limits;
import io.fairlead.kv.limit.NamespaceUsage;
import io.fairlead.kv.limit.Usage;
import io.fairlead.kv.proto.AtomicWriteRequest;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.ResponseHeader;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.proto.TxnResponse;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Checks the writes of a request that takes several log entries, so that a refusal comes before the first one.
 * {@linkplain #add Add} all writes, {@link #verify} their totals, and then write as {@link #caller}. The plan reserves
 * nothing: concurrent writers or a lost leader can still make a write fail.
 *
 * <p><b>Threads:</b> any; one step at a time.
 */
public final class WritePlan {
    /** What a write adds to the store in addition to its own bytes, as the quota estimates it. */
    private static final int RECORD_BYTES = 256;

    /** How much one read counts before it lets other reads run, at {@link #RECORD_BYTES} more per key. */
    private static final int COUNTED_BYTES_PER_READ = 512 << 10;

    private final Replica replica;
    private final Caller client;
    private final Caller caller;
    private final Map<Limit, Usage> growth = new HashMap<>();

    /** The most that the writes add at any point, for each stored limit whose usage has to be counted. */
    private final Map<Limit, Usage> peaks = new HashMap<>();

    private final Map<String, NamespaceUsage> namespaceGrowth = new HashMap<>();
    private boolean isCounted;
    private int writeCount;
    private long leases;
    private long storeBytes;
    private long indexBytes;

    /** The caller of a request that has been counted toward the rate limits, which must not stop it halfway. */
    static final class CountedCaller extends ForwardingCaller {
        CountedCaller(Caller client) {
            super(client);
        }
    }

    /** Returns a caller without a rate limit, for the further steps of a request whose first step has been counted. */
    public static Caller counted(Caller client) {
        return client == Caller.SERVER ? client : new CountedCaller(client);
    }

    /** Creates an empty plan for one request. */
    public WritePlan(Replica replica, Caller client) {
        this.replica = replica;
        this.client = client;
        this.caller = new CountedCaller(client);
    }

    /** The caller for the steps of the request. It has no rate limit: the first {@link #add} counts for all of them. */
    public Caller caller() {
        return caller;
    }

    /** Adds at least one write, in order. Fails as they would, if the caller lacks a permission or a limit refuses them. */
    public CompletionStage<?> add(List<AtomicWriteRequest> writes) {
        AtomicWriteRequest checked = writes.stream()
                .filter(write -> !replica.allows(client, Need.of(write)))
                .findFirst()
                // A change of health must not take the other writes past a rate limit.
                .or(() -> writes.stream()
                        .filter(write -> !write.getChangesHealth())
                        .findFirst())
                .orElse(writes.get(0));
        Caller reader = isCounted ? caller : client;
        isCounted |= !checked.getChangesHealth();
        return replica.read(reader, Need.of(checked), Freshness.LOCAL, Length.LONG, store -> {
            writes.forEach(write -> add(store, write));
            return true;
        });
    }

    private void add(KvStore store, AtomicWriteRequest write) {
        writeCount++;
        if (write.getChangesHealth() && replica.supports(Feature.HEALTH_EXEMPTION)) {
            return;
        }
        replica.admission().checkSize(write);
        Limits limits = store.limits();
        leases += write.getGrantsCount();
        if (write.getGrantsCount() > 0
                && limits.usage(DefaultLimit.CLUSTER).keys() + leases
                        > limits.effective(DefaultLimit.CLUSTER).max(Kind.LEASES)) {
            throw refusal(limits.exceeded(DefaultLimit.CLUSTER, Kind.LEASES));
        }
        if (!write.getIgnoresQuota() && write.getTxn().getSuccessCount() > 0) {
            storeBytes += write.getSerializedSize() + RECORD_BYTES;
            replica.admission()
                    .namespaces
                    .growth(write.getTxn().toBuilder().clearCompare().build())
                    .forEach((namespace, added) -> namespaceGrowth.merge(namespace, added, NamespaceUsage::plus));
        }
        indexBytes += replica.admission().indexes.checkRoom(write, indexBytes);
        add(store, write.getTxn().getSuccessList(), write.getIgnoresQuota());
    }

    private void add(KvStore store, List<RequestOp> operations, boolean isStatus) {
        for (RequestOp operation : operations) {
            if (operation.hasRequestPut()) {
                add(store, operation.getRequestPut(), isStatus);
            } else if (operation.hasRequestTxn()) {
                TxnRequest txn = operation.getRequestTxn();
                add(store, holds(store, txn) ? txn.getSuccessList() : txn.getFailureList(), isStatus);
            }
        }
    }

    /** Evaluates the comparisons of a transaction. */
    static boolean holds(KvStore store, TxnRequest txn) {
        return RefusedException.throwIfError(store.txn(TxnRequest.newBuilder()
                        .addAllCompare(txn.getCompareList())
                        .build()))
                .toMessage(ResponseHeader.getDefaultInstance(), TxnResponse.parser())
                .getSucceeded();
    }

    /** Follows the rules of the state machine: a write that adds nothing is accepted even above a limit. */
    private void add(KvStore store, PutRequest put, boolean isStatus) {
        Limits limits = store.limits();
        byte[] key = put.getKey().toByteArray();
        DefaultLimit covering = DefaultLimit.covering(key);
        List<Limit> stored = limits.covering(KeyRange.of(key));
        if (covering == null && stored.isEmpty()) {
            return;
        }
        long size = (long) key.length + put.getValue().size();
        long before = store.storedSize(put.getKey());
        Usage added = new Usage(before == 0 ? 1 : 0, size - before);
        if (covering != null && !isStatus) {
            Limit limit = limits.effective(covering);
            if (size > Math.max(before, limit.max(Kind.ITEM))) {
                throw refusal(limits.exceeded(covering, Kind.ITEM));
            }
            Kind exceeded = exceededTotal(limit, limits.usage(covering), grow(limit, added));
            if (exceeded != null) {
                throw refusal(limits.exceeded(covering, exceeded));
            }
        }
        for (Limit limit : stored) {
            if (covering == null || !limits.overrides(limit, covering)) {
                if (!isStatus && size > Math.max(before, limit.max(Kind.ITEM))) {
                    throw refusal(KvResult.failed(KvError.ITEM_TOO_LARGE, limit.exceeded(Kind.ITEM)));
                }
                Usage sum = grow(limit, added);
                if ((sum.keys() > 0 && limit.isLimited(Kind.KEYS))
                        || (sum.bytes() > 0 && limit.isLimited(Kind.BYTES))) {
                    peaks.merge(limit, sum, (peak, now) -> new Usage(now.keys(), Math.max(peak.bytes(), now.bytes())));
                }
            }
        }
    }

    private Usage grow(Limit limit, Usage added) {
        return growth.merge(limit, added, (sum, more) -> sum.plus(more.keys(), more.bytes()));
    }

    private static @Nullable Kind exceededTotal(Limit limit, Usage usage, Usage added) {
        if (added.keys() > 0 && usage.keys() + added.keys() > limit.max(Kind.KEYS)) {
            return Kind.KEYS;
        }
        return added.bytes() > 0 && usage.bytes() + added.bytes() > limit.max(Kind.BYTES) ? Kind.BYTES : null;
    }

    /** Fails unless all writes together fit into the quotas of their prefixes, of their namespaces and of the store. */
    public CompletionStage<?> verify() {
        CompletionStage<?> done = completedFuture(true);
        if (writeCount <= 1) {
            return done; // The store checks a single write itself.
        }
        for (Map.Entry<Limit, Usage> peak : peaks.entrySet()) {
            Limit limit = peak.getKey();
            byte[] from = limit.range().from();
            byte[] to = limit.range().to();
            RangeRequest.Builder range = RangeRequest.newBuilder()
                    .setKey(ByteString.copyFrom(from.length == 0 ? new byte[1] : from))
                    .setRangeEnd(ByteString.copyFrom(to == null ? new byte[1] : to))
                    .setKeysOnly(!limit.isLimited(Kind.BYTES));
            done = done.thenCompose(any -> count(range, Usage.NONE)).thenAccept(usage -> {
                Kind exceeded = exceededTotal(limit, usage, peak.getValue());
                if (exceeded != null) {
                    throw refusal(KvResult.failed(KvError.LIMIT_EXCEEDED, limit.exceeded(exceeded)));
                }
            });
        }
        if (storeBytes == 0) {
            return done;
        }
        WriteAdmission admission = replica.admission();
        done = done.thenCompose(any -> admission.namespaces.verify(namespaceGrowth));
        return namespaceGrowth.values().stream().anyMatch(added -> added.configBytes() > 0)
                ? done.thenCompose(any -> admission.awaitDocumentSpace(storeBytes, completedFuture(true)))
                : done.thenCompose(any -> admission.awaitPlannedSpace(storeBytes));
    }

    /** Adds the keys of a range to {@code counted}. Only the state machine has this sum, and only once it has needed it. */
    private CompletionStage<Usage> count(RangeRequest.Builder rest, Usage counted) {
        return ServerReads.localLong(replica, store -> {
                    RangeCursor cursor = new RangeCursor(store, rest, 0);
                    Usage sum = counted;
                    for (long read = 0; read < COUNTED_BYTES_PER_READ; ) {
                        KeyValue entry = cursor.next();
                        if (entry == null) {
                            return completedFuture(sum);
                        }
                        long size =
                                (long) entry.getKey().size() + entry.getValue().size();
                        sum = Limits.isLimit(entry.getKey()) ? sum : sum.plus(1, size);
                        read += size + RECORD_BYTES;
                    }
                    KeyValue next = cursor.peek();
                    return next == null ? completedFuture(sum) : count(rest.setKey(next.getKey()), sum);
                })
                .thenCompose(sum -> sum);
    }

    private static RefusedException refusal(KvResult failed) {
        return RefusedException.of(StoreLimits.counted(failed).error(), failed.errorMessage());
    }
}
