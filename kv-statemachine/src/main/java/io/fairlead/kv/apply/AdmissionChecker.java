package io.fairlead.kv.apply;

import com.google.protobuf.MessageLite;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvError;
import io.fairlead.kv.auth.Accounts;
import io.fairlead.kv.auth.AttachedKeys;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.limit.Limits;
import io.fairlead.kv.proto.AlarmType;
import io.fairlead.kv.proto.AtomicWriteRequest;
import io.fairlead.kv.proto.DeleteRangeRequest;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.table.AlarmTable;
import io.fairlead.kv.table.RaisedAlarms;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Checks alarms and permissions before a command is executed.
 *
 * <p><b>Threads:</b> the applier thread only.
 */
public final class AdmissionChecker {
    private final AlarmTable alarms;
    private final Accounts accounts;
    private final AttachedKeys attached;
    private final Limits limits;

    /** The effect of a command on the store, which determines the alarms that block it. */
    public enum Effect {
        /** The command may enlarge the store. The NOSPACE and CORRUPT alarms block it. */
        GROWS,
        /** The command changes data without enlarging the store. Only the CORRUPT alarm blocks it. */
        CHANGES,
        /** The command changes only metadata, such as alarms or users. No alarm blocks it. */
        METADATA_ONLY
    }

    /**
     * Creates a checker for the current state of {@code store}.
     *
     * @param writeBatch writes the store's pending batch to RocksDB
     */
    public AdmissionChecker(StoreWriter store, Runnable writeBatch) {
        alarms = store.alarms();
        accounts = store.auth().accounts();
        limits = store.limits().limits();
        attached = store.leases().attachedKeyLookup(writeBatch);
    }

    /**
     * Returns whether a command needs a permission check. Internal commands, whose {@code authRevision} is 0, never do.
     */
    public boolean requiresPermissionCheck(long authRevision) {
        return authRevision != 0 && accounts.isEnabled();
    }

    /**
     * Returns the error if the user lacks permission for a command. Changing a limit requires the root role, so that a
     * user who may write all keys cannot raise their own limits.
     */
    public Optional<KvError> checkPermissions(String user, Need need, MessageLite request) {
        return accounts.refusal(user, need, attached)
                .or(() -> modifiesLimitKeys(request) ? accounts.refusal(user, Need.ROOT, attached) : Optional.empty());
    }

    private boolean modifiesLimitKeys(MessageLite request) {
        if (request instanceof PutRequest put) {
            return Limits.isLimit(put.getKey());
        }
        if (request instanceof DeleteRangeRequest delete) {
            return limits.canBeChangedBy(KeyRange.of(
                    delete.getKey().toByteArray(), delete.getRangeEnd().toByteArray()));
        }
        if (request instanceof AtomicWriteRequest write) {
            return modifiesLimitKeys(write.getTxn())
                    || write.getRemovalsList().stream().anyMatch(removal -> Limits.isLimit(removal.getKey()));
        }
        return request instanceof TxnRequest txn
                && Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
                        .anyMatch(op -> modifiesLimitKeys(
                                switch (op.getRequestCase()) {
                                    case REQUEST_PUT -> op.getRequestPut();
                                    case REQUEST_DELETE_RANGE -> op.getRequestDeleteRange();
                                    case REQUEST_TXN -> op.getRequestTxn();
                                    case REQUEST_RANGE, REQUEST_NOT_SET -> op;
                                }));
    }

    /** Returns the error if an active alarm blocks commands with this effect. */
    public Optional<KvError> checkAlarms(Effect effect) {
        RaisedAlarms raised = alarms.activeAlarms();
        if (raised.alarms().isEmpty() || effect == Effect.METADATA_ONLY) {
            return Optional.empty();
        }
        if (raised.has(AlarmType.CORRUPT)) {
            return Optional.of(KvError.CORRUPT);
        }
        return effect == Effect.GROWS && raised.has(AlarmType.NOSPACE)
                ? Optional.of(KvError.NO_SPACE)
                : Optional.empty();
    }
}
