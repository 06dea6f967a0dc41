package io.fairlead.kv;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import io.fairlead.kv.apply.AdmissionChecker;
import io.fairlead.kv.apply.AdmissionChecker.Effect;
import io.fairlead.kv.apply.AlarmExecutor;
import io.fairlead.kv.apply.AtomicWriteExecutor;
import io.fairlead.kv.apply.AuthExecutor;
import io.fairlead.kv.apply.ComparisonExecutor;
import io.fairlead.kv.apply.KeyExecutor;
import io.fairlead.kv.apply.LeaseExecutor;
import io.fairlead.kv.apply.ProtectionChecker;
import io.fairlead.kv.apply.SelfServiceRules;
import io.fairlead.kv.apply.SessionExecutor;
import io.fairlead.kv.apply.StoreWriter;
import io.fairlead.kv.apply.TreeExecutor;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.proto.AddRequest;
import io.fairlead.kv.proto.AlarmRequest;
import io.fairlead.kv.proto.AtomicWriteRequest;
import io.fairlead.kv.proto.ChangeAccessRequest;
import io.fairlead.kv.proto.ChangeAuthRequest;
import io.fairlead.kv.proto.CheckpointLeasesRequest;
import io.fairlead.kv.proto.CompactionRequest;
import io.fairlead.kv.proto.CompareStoresRequest;
import io.fairlead.kv.proto.DeleteRangeRequest;
import io.fairlead.kv.proto.ExpireLeasesRequest;
import io.fairlead.kv.proto.LeaseClockRequest;
import io.fairlead.kv.proto.LeaseGrantRequest;
import io.fairlead.kv.proto.LeaseHoldersRequest;
import io.fairlead.kv.proto.LeaseRevokeRequest;
import io.fairlead.kv.proto.PublishMemberRequest;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.QuotaAlarmRequest;
import io.fairlead.kv.proto.RaiseFeatureLevelRequest;
import io.fairlead.kv.proto.SessionRequest;
import io.fairlead.kv.proto.SetTokenKeyRequest;
import io.fairlead.kv.proto.StoreHashRequest;
import io.fairlead.kv.proto.TokenUsesRequest;
import io.fairlead.kv.proto.TreeRequest;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.remote.WriteNumber;
import io.fairlead.kv.table.WriteSessionTable;
import io.fairlead.kv.tree.TreeWrites;
import io.fairlead.kv.wire.MalformedMessageException;
import io.fairlead.raft.spi.Command;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;

/**
 * Decodes commands, checks alarms and permissions, and passes each command to its executor. Every command, even a
 * malformed one, has the same result on all members.
 *
 * <p><b>Threads:</b> the applier thread only.
 */
final class CommandDispatcher {
    private final StoreWriter store;
    private final AdmissionChecker admission;
    private final ProtectionChecker protection;
    private final KeyExecutor keys;
    private final LeaseExecutor leases;
    private final AlarmExecutor alarms;
    private final ComparisonExecutor comparisons;
    private final AuthExecutor auth;
    private final SelfServiceRules access;
    private final TreeExecutor tree;
    private final AtomicWriteExecutor atomicWrites;
    private final LongConsumer captureForComparison;
    private final Runnable writeBatch;

    /**
     * Creates a dispatcher that writes to {@code store}.
     *
     * @param writeBatch writes the store's pending batch to RocksDB
     * @param captureForComparison captures the state in RocksDB for the corruption check at the given log index
     */
    CommandDispatcher(StoreWriter store, Runnable writeBatch, LongConsumer captureForComparison) {
        this.store = store;
        this.writeBatch = writeBatch;
        this.captureForComparison = captureForComparison;
        admission = new AdmissionChecker(store, writeBatch);
        protection = new ProtectionChecker(store);
        keys = new KeyExecutor(store, writeBatch);
        leases = new LeaseExecutor(store, writeBatch);
        alarms = new AlarmExecutor(store);
        comparisons = new ComparisonExecutor(store);
        auth = new AuthExecutor(store);
        access = new SelfServiceRules(store, auth);
        tree = new TreeExecutor(store);
        atomicWrites = new AtomicWriteExecutor(store, keys, writeBatch);
    }

    /**
     * Applies a command; a response of more than {@code maxResponseBytes} is left out.
     *
     * @throws UnsupportedFeatureException if only a newer release can apply it; nothing has changed then
     */
    KvResult apply(Command command, int maxResponseBytes) {
        try {
            KvCommand decoded = KvCommand.decode(command.payload());
            WriteNumber number = decoded.number();
            if (number == null) {
                return apply(decoded, command, maxResponseBytes);
            }
            return store.featureLevel().supports(Feature.NUMBERED_WRITES)
                    ? store.writeSessions()
                            .apply(number, () -> apply(decoded, command, WriteSessionTable.MAX_RESPONSE_BYTES))
                    : KvResult.failed(KvError.NOT_CAPABLE);
        } catch (MalformedMessageException e) {
            return KvResult.failed(KvError.MALFORMED_COMMAND);
        }
    }

    private KvResult apply(KvCommand decoded, Command command, int maxResponseBytes) {
        try {
            if (decoded.kind().featureLevel() > store.featureLevel().current().number()) {
                // Members that run an earlier release also skip this command.
                return KvResult.failed(KvError.NOT_CAPABLE);
            }
            MessageLite request = decoded.parseRequest();
            if (store.mvccWriter().skippedRevisions().isProvisional()
                    && decoded.origin().clockMillis() != 0) {
                skipRevisions(decoded.origin().clockMillis());
            }
            store.tokenBase()
                    .onCommand(
                            decoded.origin().clockMillis(), store.mvccWriter().revision());
            Optional<KvError> rejection = admission.checkAlarms(classifyStoreEffect(decoded.kind(), request));
            String user = "";
            if (rejection.isEmpty()
                    && admission.requiresPermissionCheck(decoded.origin().authRevision())) {
                user = decoded.origin().user();
                rejection = admission.checkPermissions(user, requiredPermissions(decoded.kind(), request), request);
            }
            if (rejection.isPresent()) {
                return KvResult.failed(rejection.get());
            }
            String refusal = protection.check(decoded.kind() == KvCommand.Kind.REVIEWED_WRITE, request);
            if (refusal != null) {
                return KvResult.failed(KvError.PERMISSION_DENIED, refusal);
            }
            store.leaseClock().setCommandTerm(command.term());
            long newest = store.mvccWriter().revision();
            KvResult result = execute(decoded, request, user, command, maxResponseBytes);
            if (store.mvccWriter().revision() > newest) {
                store.revisionTimes().recordTime(newest + 1, decoded.origin().clockMillis());
            }
            return result;
        } catch (MalformedMessageException | InvalidProtocolBufferException e) {
            return KvResult.failed(KvError.MALFORMED_COMMAND);
        }
    }

    private static Effect classifyStoreEffect(KvCommand.Kind kind, MessageLite request) {
        return switch (kind) {
            case PUT, LEASE_GRANT, TXN, TREE, ATOMIC_WRITE, REVIEWED_WRITE, ADD ->
                KvCommand.grows(kind, request) ? Effect.GROWS : Effect.CHANGES;
            case DELETE_RANGE, COMPACTION, LEASE_REVOKE, LEASE_EXPIRE -> Effect.CHANGES;
            case LEASE_HOLDERS ->
                ((LeaseHoldersRequest) request).getEndedCount() > 0 ? Effect.CHANGES : Effect.METADATA_ONLY;
            case ALARM,
                    QUOTA_ALARM,
                    LEASE_CHECKPOINT,
                    LEASE_CLOCK,
                    TOKEN_USES,
                    MEMBER_PUBLISH,
                    STORE_COMPARE,
                    STORE_HASH,
                    AUTH,
                    ACCESS,
                    SET_TOKEN_KEY,
                    SESSION,
                    RAISE_FEATURE_LEVEL,
                    SKIP_REVISIONS -> Effect.METADATA_ONLY;
        };
    }

    /** Returns the permissions that the user who proposed a command must have. */
    private static Need requiredPermissions(KvCommand.Kind kind, MessageLite request) {
        return switch (kind) {
            case PUT -> Need.of((PutRequest) request);
            case DELETE_RANGE -> Need.of((DeleteRangeRequest) request);
            case TXN -> Need.of((TxnRequest) request);
            case TREE -> TreeWrites.requiredPermissions(((TreeRequest) request).getWritesList());
            case ATOMIC_WRITE, REVIEWED_WRITE -> Need.of((AtomicWriteRequest) request);
            case LEASE_GRANT -> Need.SESSION;
            case AUTH, ACCESS -> Need.CREDENTIALS; // SelfServiceRules checks the rest.
            case LEASE_REVOKE -> Need.ofLease(((LeaseRevokeRequest) request).getID());
            case ALARM -> ((AlarmRequest) request).getAction() == AlarmRequest.AlarmAction.GET ? Need.USER : Need.ROOT;
            case COMPACTION,
                    ADD,
                    QUOTA_ALARM,
                    LEASE_EXPIRE,
                    LEASE_CHECKPOINT,
                    LEASE_CLOCK,
                    LEASE_HOLDERS,
                    TOKEN_USES,
                    MEMBER_PUBLISH,
                    STORE_COMPARE,
                    STORE_HASH,
                    SET_TOKEN_KEY,
                    SESSION,
                    RAISE_FEATURE_LEVEL,
                    SKIP_REVISIONS -> Need.ROOT;
        };
    }

    private KvResult execute(
            KvCommand decoded, MessageLite request, String user, Command command, int maxResponseBytes) {
        return switch (decoded.kind()) {
            case PUT -> keys.put((PutRequest) request, maxResponseBytes);
            case DELETE_RANGE -> keys.deleteRange((DeleteRangeRequest) request, maxResponseBytes);
            case TXN -> keys.executeTxn((TxnRequest) request, maxResponseBytes);
            case ADD -> keys.add((AddRequest) request);
            case COMPACTION -> keys.compact((CompactionRequest) request);
            case ALARM -> alarms.execute((AlarmRequest) request);
            case QUOTA_ALARM -> alarms.execute((QuotaAlarmRequest) request);
            case LEASE_GRANT -> leases.grant((LeaseGrantRequest) request, user);
            case LEASE_REVOKE -> leases.revoke(((LeaseRevokeRequest) request).getID());
            case LEASE_EXPIRE -> leases.expire((ExpireLeasesRequest) request, command.term());
            case LEASE_CHECKPOINT -> leases.checkpointRemainingTtls((CheckpointLeasesRequest) request, command.term());
            case LEASE_CLOCK -> leases.advanceClock((LeaseClockRequest) request, command.term());
            case LEASE_HOLDERS -> leases.changeHolders((LeaseHoldersRequest) request);
            case TOKEN_USES -> {
                ((TokenUsesRequest) request).getUsesList().forEach(store.auth()::recordUse);
                yield KvResult.of(store.mvccWriter().revision());
            }
            case MEMBER_PUBLISH -> {
                store.members().storeAttributes((PublishMemberRequest) request);
                yield KvResult.of(store.mvccWriter().revision());
            }
            case STORE_COMPARE -> {
                writeBatch.run(); // Members batch commands differently; write now so that all hash the same state.
                captureForComparison.accept(command.index());
                yield comparisons.beginComparison((CompareStoresRequest) request, command.index());
            }
            case STORE_HASH -> comparisons.recordHash((StoreHashRequest) request);
            case TREE -> {
                TreeRequest writes = (TreeRequest) request;
                yield writes.getTerm() == 0 || writes.getTerm() == command.term()
                        ? tree.execute(writes, user, command.awaited())
                        : KvResult.failed(KvError.LEADER_CHANGED);
            }
            case AUTH -> access.execute((ChangeAuthRequest) request, user);
            case ACCESS -> access.execute((ChangeAccessRequest) request, user);
            case SET_TOKEN_KEY -> {
                if (auth.setTokenKey(((SetTokenKeyRequest) request).getTokenKey())) {
                    comparisons.onStoresRepaired();
                }
                yield KvResult.of(store.mvccWriter().revision());
            }
            case ATOMIC_WRITE, REVIEWED_WRITE ->
                atomicWrites.execute((AtomicWriteRequest) request, user, command.term(), maxResponseBytes);
            case SESSION -> new SessionExecutor(store).execute((SessionRequest) request);
            case RAISE_FEATURE_LEVEL -> raiseFeatureLevel(((RaiseFeatureLevelRequest) request).getLevel());
            case SKIP_REVISIONS -> skipRevisions(decoded.origin().clockMillis());
        };
    }

    private KvResult skipRevisions(long clockMillis) {
        long revision = store.mvccWriter().revision();
        long next = RestoredRevisions.nextRevisionAfterRestore(revision, clockMillis);
        store.mvccWriter().skipRevisions(next - revision, false);
        store.revisionTimes().recordTime(next, clockMillis);
        return KvResult.of(next);
    }

    private KvResult raiseFeatureLevel(int level) {
        if (Integer.compareUnsigned(level, FeatureLevel.SUPPORTED) > 0) {
            throw new UnsupportedFeatureException("cluster feature level " + Integer.toUnsignedString(level));
        }
        store.raiseFeatureLevel(level);
        return KvResult.of(store.mvccWriter().revision());
    }

    /** Returns and clears the store hashes that were found to differ from the majority since the last call. */
    List<StoreHashRequest> takeMismatches() {
        return comparisons.takeMismatches();
    }
}
