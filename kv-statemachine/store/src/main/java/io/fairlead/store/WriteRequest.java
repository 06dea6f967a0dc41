package io.fairlead.store;

import com.google.protobuf.MessageLite;
import io.fairlead.kv.KvCommand;
import io.fairlead.kv.KvError;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.space.Quota;
import io.fairlead.raft.RaftException;
import io.fairlead.raft.RaftGroup;
import io.fairlead.store.StoreException.Reason;
import java.util.concurrent.atomic.LongAccumulator;

/** A command on its way through the quota and the log. <b>Threads:</b> any. */
final class WriteRequest extends ReplicaRequest<KvResult> implements RaftGroup.ProposalCallback<KvResult> {
    private final KvCommand.Kind kind;
    private final MessageLite message;
    private final LongAccumulator revision;

    WriteRequest(PendingRequests<Replica> owner, KvCommand.Kind kind, MessageLite message, LongAccumulator revision) {
        super(owner, true, message.getSerializedSize());
        this.kind = kind;
        this.message = message;
        this.revision = revision;
    }

    @Override
    boolean isEssential() {
        return kind == KvCommand.Kind.LEASE_REVOKE || kind == KvCommand.Kind.DELETE_RANGE;
    }

    @Override
    void attempt(Replica replica) {
        Quota quota = replica.maintenance.quota();
        if (quota.tryAdmit(kind, message)) {
            propose(replica);
            return;
        }
        var unused = quota.awaitSpace(message).whenComplete((outcome, failure) -> {
            if (outcome == Quota.Outcome.ADMITTED) {
                propose(replica);
            } else if (outcome == Quota.Outcome.FULL && quota.isGrowthLimited()) {
                // No alarm, because the disks of the other members may have space.
                fail(new StoreException(Reason.NO_SPACE, DiskSpace.NEARLY_FULL));
            } else if (outcome == Quota.Outcome.FULL) {
                // The command was not proposed, whatever becomes of the alarm.
                var unusedAlarm = quota.raiseAlarmAndReject(message)
                        .whenComplete((result, alarmFailure) -> succeed(KvResult.failed(KvError.NO_SPACE)));
            } else {
                fail(new StoreException(Reason.OVERLOADED, "the store is out of space and is discarding history"));
            }
        });
    }

    private void propose(Replica replica) {
        replica.group.propose(replica.group.newProposal(Replica.encode(kind, message)), this);
    }

    @Override
    public boolean isCancelled() {
        return isDone();
    }

    @Override
    public void onApplied(long index, KvResult result) {
        revision.accumulate(result.revision());
        succeed(result);
    }

    @Override
    public void onFailed(RaftException failure) {
        attemptFailed(failure);
    }
}
