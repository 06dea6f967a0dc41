package io.fairlead.kv.apply;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.fairlead.kv.Feature;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.keys.SystemKeys;
import io.fairlead.kv.limit.DefaultLimit;
import io.fairlead.kv.proto.AddRequest;
import io.fairlead.kv.proto.AtomicWriteRequest;
import io.fairlead.kv.proto.DeleteRangeRequest;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.TxnRequest;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Refuses every write to a protected configuration namespace, and to the records of protection and review, unless it is a
 * {@code REVIEWED_WRITE}. No protocol lets a client send that command. The user does not matter, so the
 * rule also holds for root, for the server and without authentication.
 *
 * <p>The end of a lease needs no check, because a namespace is protected only if none of its keys has a lease.
 *
 * <p><b>Threads:</b> the applier thread only.
 */
public final class ProtectionChecker {
    /** A key with this prefix protects all keys that start with its value. The rest of the key is the namespace. */
    public static final String PROTECTIONS = SystemKeys.REVIEW_PROTECTIONS;

    private static final ByteString RECORDS_PREFIX = ByteString.copyFromUtf8(SystemKeys.REVIEW_ROOT);
    private static final KeyRange RECORDS_RANGE = KeyRange.ofPrefix(RECORDS_PREFIX.toByteArray());
    private static final String RECORDS_REFUSAL = "the keys below " + SystemKeys.REVIEW_ROOT
            + " can be changed only through /config/v1/change-requests and /config/v1/protection";

    private final StoreWriter store;

    /** The protected namespaces by key prefix. No prefix contains another. */
    private final NavigableMap<byte[], String> namespaces = new TreeMap<>(Arrays::compareUnsigned);

    private boolean isLoaded;

    /** Creates a checker for the current state of {@code store}. */
    public ProtectionChecker(StoreWriter store) {
        this.store = store;
    }

    /** Returns why the command that is about to be executed is refused; null if it is not. */
    public @Nullable String check(boolean isReviewed, MessageLite request) {
        if (isReviewed) {
            isLoaded = false;
            return null;
        }
        if (!isLoaded) {
            if (!store.featureLevel().supports(Feature.CHANGE_REQUESTS)) {
                return null;
            }
            load();
        }
        return check(request);
    }

    private void load() {
        namespaces.clear();
        store.mvccWriter().scan(KeyRange.ofPrefix(PROTECTIONS.getBytes(UTF_8)), 0, true, version -> {
            // Any other record was written by a client at an earlier feature level.
            if (version.lease() == 0 && DefaultLimit.covering(version.value()) == DefaultLimit.CONFIG_RECORDS) {
                namespaces.put(version.value(), new String(version.key(), UTF_8).substring(PROTECTIONS.length()));
            }
            return true;
        });
        isLoaded = true;
    }

    private @Nullable String check(MessageLite request) {
        if (request instanceof PutRequest put) {
            return checkPut(put.getKey());
        }
        if (request instanceof DeleteRangeRequest delete) {
            return checkRange(delete.getKey(), delete.getRangeEnd());
        }
        if (request instanceof TxnRequest txn) {
            String refusal = checkBranch(txn.getSuccessList());
            return refusal != null ? refusal : checkBranch(txn.getFailureList());
        }
        if (request instanceof AtomicWriteRequest write) {
            String refusal = check(write.getTxn());
            for (int i = 0; refusal == null && i < write.getRemovalsCount(); i++) {
                refusal = checkPut(write.getRemovals(i).getKey());
            }
            return refusal;
        }
        return request instanceof AddRequest add ? checkPut(add.getKey()) : null;
    }

    private @Nullable String checkBranch(List<RequestOp> branch) {
        String refusal = null;
        for (int i = 0; refusal == null && i < branch.size(); i++) {
            RequestOp op = branch.get(i);
            refusal = switch (op.getRequestCase()) {
                case REQUEST_PUT -> check(op.getRequestPut());
                case REQUEST_DELETE_RANGE -> check(op.getRequestDeleteRange());
                case REQUEST_TXN -> check(op.getRequestTxn());
                case REQUEST_RANGE, REQUEST_NOT_SET -> null;
            };
        }
        return refusal;
    }

    /** Records cannot be put even while nothing is protected, or an approval could be forged in advance. */
    private @Nullable String checkPut(ByteString key) {
        if (key.isEmpty() || key.byteAt(0) != '@') {
            return null;
        }
        return key.startsWith(RECORDS_PREFIX) ? RECORDS_REFUSAL : checkRange(key, ByteString.EMPTY);
    }

    private @Nullable String checkRange(ByteString key, ByteString end) {
        if (namespaces.isEmpty()) {
            return null;
        }
        KeyRange range = KeyRange.of(key.toByteArray(), end.toByteArray());
        if (range.isEmpty()) {
            return null;
        }
        byte[] to = range.to();
        Map.Entry<byte[], String> last = to == null ? namespaces.lastEntry() : namespaces.lowerEntry(to);
        if (last != null && range.overlaps(KeyRange.ofPrefix(last.getKey()))) {
            return "the namespace '" + last.getValue() + "' is protected and requires an approved change request";
        }
        return range.overlaps(RECORDS_RANGE) ? RECORDS_REFUSAL : null;
    }
}
