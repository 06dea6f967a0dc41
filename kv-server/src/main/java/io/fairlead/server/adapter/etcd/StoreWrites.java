package io.fairlead.server.adapter.etcd;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KvCommand;
import io.fairlead.kv.KvError;
import io.fairlead.kv.KvRequests;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.keys.SystemKeys;
import io.fairlead.kv.proto.AddRequest;
import io.fairlead.kv.proto.AtomicWriteRequest;
import io.fairlead.kv.proto.LeaseGrantRequest;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.ResponseHeader;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.proto.TxnResponse;
import io.fairlead.kv.remote.StoreUpdate;
import io.fairlead.kv.remote.StoreWrite;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** Validates the writes of {@link StoreService}, and proposes them. An invalid one causes a {@link RequestException}. */
record StoreWrites(Replica replica, LeaseOperations leases, int maxTxnOps) {
    private static final ByteString SYSTEM_KEYS = ByteString.copyFromUtf8(SystemKeys.ROOT);
    private static final ByteString STORE_KEYS = ByteString.copyFromUtf8(SystemKeys.STORES);

    CompletionStage<KvResult> write(Caller caller, StoreWrite write) {
        return switch (write.getCommandCase()) {
            case UPDATE -> update(caller, write.getUpdate());
            case ADD -> add(caller, write.getAdd());
            case TXN -> {
                require(KvRequests.validate(write.getTxn(), maxTxnOps));
                yield KvService.chargingEntries(
                        replica, write.getTxn(), () -> replica.write(caller, KvCommand.Kind.TXN, write.getTxn()));
            }
            case DELETE_RANGE -> {
                require(KvRequests.validate(write.getDeleteRange()));
                yield replica.write(caller, KvCommand.Kind.DELETE_RANGE, write.getDeleteRange());
            }
            case LEASE_GRANT ->
                leases.grant(
                                caller,
                                write.getLeaseGrant().getID(),
                                write.getLeaseGrant().getTTL())
                        .thenApply(granted -> KvResult.of(
                                granted.getHeader().getRevision(),
                                granted.toBuilder().clearHeader().build().toByteArray()));
            case LEASE_REVOKE -> leases.revoke(caller, write.getLeaseRevoke().getID());
            case COMMAND_NOT_SET -> throw StoreService.invalid("the write has no command that this server knows");
        };
    }

    /** Atomic writes skip the checks of the server's own records, so these must stay out of reach. */
    private CompletionStage<KvResult> update(Caller caller, StoreUpdate update) {
        TxnRequest txn = update.getTxn();
        require(KvRequests.validate(txn, maxTxnOps));
        if (txn.getFailureCount() > 0 || !txn.getSuccessList().stream().allMatch(StoreWrites::concernsOneUserKey)) {
            throw StoreService.invalid(
                    "an update has no failure branch, and uses only single keys outside " + SystemKeys.ROOT);
        }
        Set<Long> attached = new HashSet<>();
        for (RequestOp operation : txn.getSuccessList()) {
            attached.add(operation.getRequestPut().getLease());
            if (operation.getSerializedSize() > replica.admission().sizes().maxRequestBytes()) {
                throw new RequestException(EtcdErrors.of(
                        KvResult.failed(KvError.REQUEST_TOO_LARGE, "an entry exceeds --max-request-bytes")));
            }
        }
        for (LeaseGrantRequest grant : update.getGrantsList()) {
            if (grant.getID() >= 0
                    || !attached.remove(grant.getID())
                    || !grant.getHolder().isEmpty()) {
                throw StoreService.invalid("each lease of an update needs its own negative ID, a put, and no holder");
            }
        }
        return KvService.chargingEntries(
                replica,
                txn,
                () -> replica.write(
                        caller,
                        KvCommand.Kind.ATOMIC_WRITE,
                        AtomicWriteRequest.newBuilder()
                                .setTxn(txn)
                                .addAllGrants(update.getGrantsList())
                                .addAllAdditions(update.getAdditionsList())
                                .addAllCounterCompares(update.getCounterComparesList())
                                .setReleasesEntryLeases(true)
                                .build()));
    }

    private static boolean isUserKey(ByteString key) {
        return !key.startsWith(SYSTEM_KEYS) || key.startsWith(STORE_KEYS);
    }

    private static boolean concernsOneUserKey(RequestOp operation) {
        return switch (operation.getRequestCase()) {
            case REQUEST_PUT ->
                isUserKey(operation.getRequestPut().getKey())
                        && !operation.getRequestPut().getIgnoreValue();
            case REQUEST_DELETE_RANGE ->
                isUserKey(operation.getRequestDeleteRange().getKey())
                        && operation.getRequestDeleteRange().getRangeEnd().isEmpty();
            case REQUEST_RANGE ->
                operation.getRequestRange().getRangeEnd().isEmpty()
                        && operation.getRequestRange().getRevision() == 0;
            case REQUEST_TXN, REQUEST_NOT_SET -> false;
        };
    }

    /** Unlike the command {@code ADD}, an update is subject to ordinary permissions, limits and auditing. */
    private CompletionStage<KvResult> add(Caller caller, AddRequest add) {
        ByteString delta = ByteString.copyFrom(
                ByteBuffer.allocate(Long.BYTES).putLong(add.getDelta()).array());
        StoreUpdate.Builder update = StoreUpdate.newBuilder().addAdditions(0);
        update.getTxnBuilder()
                .addSuccess(RequestOp.newBuilder()
                        .setRequestPut(
                                PutRequest.newBuilder().setKey(add.getKey()).setValue(delta)))
                .addSuccess(RequestOp.newBuilder()
                        .setRequestRange(RangeRequest.newBuilder().setKey(add.getKey())));
        return update(caller, update.build()).thenApply(result -> {
            if (result.isError()) {
                return result;
            }
            TxnResponse response = result.toMessage(ResponseHeader.getDefaultInstance(), TxnResponse.parser());
            return KvResult.of(
                    result.revision(),
                    response.getResponses(1)
                            .getResponseRange()
                            .getKvs(0)
                            .getValue()
                            .toByteArray());
        });
    }

    private static void require(Optional<KvError> invalid) {
        if (invalid.isPresent()) {
            throw new RequestException(EtcdErrors.of(invalid.get()));
        }
    }
}
