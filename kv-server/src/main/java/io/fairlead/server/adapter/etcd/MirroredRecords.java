package io.fairlead.server.adapter.etcd;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KvCommand;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.keys.LockPatterns;
import io.fairlead.kv.keys.SystemKeys;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import io.fairlead.server.replica.ServerReads;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;

/**
 * Stores another cluster's change requests, protections and webhooks below {@link SystemKeys#MIRRORED}, where they have
 * no effect. {@code etcdctl make-mirror} cannot skip keys, and stops at the first error. Under their own keys, the
 * records would forge approvals, lock the mirror out of a protected namespace, and send each event a second time.
 *
 * <p>Only what a mirror sends is redirected: a put, or an unconditional transaction. The store refuses other writes to
 * the records of reviews. <b>Threads:</b> any.
 */
final class MirroredRecords {
    private static final ByteString REVIEWS = ByteString.copyFromUtf8(SystemKeys.REVIEW_ROOT);
    private static final ByteString WEBHOOKS = ByteString.copyFromUtf8(SystemKeys.WEBHOOKS_ROOT);
    private static final ByteString COPIES = ByteString.copyFromUtf8(SystemKeys.MIRRORED);
    private static final Pattern REVIEW_KEY = Pattern.compile(String.join(
            "|",
            SystemKeys.REVIEW_LAST_ID,
            SystemKeys.REVIEW_IDS + "\\d+",
            SystemKeys.REVIEW_REQUESTS + "[^/]+/\\d+",
            SystemKeys.REVIEW_PROTECTIONS + "(?s:.+)"));

    private MirroredRecords() {}

    /** Returns the put of a record's copy, and any other put unchanged. */
    static PutRequest redirect(PutRequest put) {
        return isRedirected(put) ? put.toBuilder().setKey(copyOf(put.getKey())).build() : put;
    }

    /** Writes a transaction, with copies in the place of records. */
    static CompletionStage<KvResult> write(Replica replica, Caller caller, TxnRequest txn) {
        if (txn.getCompareCount() > 0 || txn.getSuccessList().stream().noneMatch(MirroredRecords::writesRecord)) {
            return replica.write(caller, KvCommand.Kind.TXN, txn);
        }
        return ServerReads.read(replica, Freshness.LINEARIZABLE, Length.LONG, store -> redirectAll(txn, store))
                .thenCompose(redirected -> replica.write(caller, KvCommand.Kind.TXN, redirected));
    }

    /** A deletion for which there is no copy means this cluster's own record. */
    private static TxnRequest redirectAll(TxnRequest txn, KvStore store) {
        TxnRequest.Builder redirected = txn.toBuilder();
        for (RequestOp.Builder op : redirected.getSuccessBuilderList()) {
            if (op.hasRequestPut()) {
                op.setRequestPut(redirect(op.getRequestPut()));
            } else if (writesRecord(op.build())) {
                ByteString copy = copyOf(op.getRequestDeleteRange().getKey());
                if (store.storedSize(copy) > 0) {
                    op.getRequestDeleteRangeBuilder().setKey(copy);
                }
            }
        }
        return redirected.build();
    }

    private static boolean writesRecord(RequestOp op) {
        return op.hasRequestPut()
                ? isRedirected(op.getRequestPut())
                : op.getRequestDeleteRange().getRangeEnd().isEmpty()
                        && (isRecord(op.getRequestDeleteRange().getKey())
                                || LockPatterns.isStoreRequest(
                                        op.getRequestDeleteRange().getKey()));
    }

    /** The copy of a store's lock request has no lease, and would hold the lock forever. */
    private static boolean isRedirected(PutRequest put) {
        return isRecord(put.getKey())
                || (put.getLease() == 0 && !put.getIgnoreLease() && LockPatterns.isStoreRequest(put.getKey()));
    }

    private static boolean isRecord(ByteString key) {
        // The first byte rules out ordinary keys without an allocation.
        return !key.isEmpty()
                && key.byteAt(0) == '@'
                && (key.startsWith(WEBHOOKS)
                        || (key.startsWith(REVIEWS)
                                && REVIEW_KEY.matcher(key.toStringUtf8()).matches()));
    }

    private static ByteString copyOf(ByteString key) {
        // A lock stays below its key prefix, which may be all that the mirror can write.
        return isRecord(key)
                ? COPIES.concat(key.substring(SystemKeys.ROOT.length()))
                : ByteString.copyFromUtf8(
                        key.toStringUtf8().replaceFirst("/locks(/[^/]*/[^/]*)$", "/mirrored-locks$1"));
    }
}
