package io.fairlead.server.replica;

import io.fairlead.kv.KvStore;
import io.fairlead.raft.Consistency;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.RaftStatus;
import io.fairlead.raft.message.RepairState;
import io.fairlead.server.limits.CallerExecutor;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Tracks whether this member {@linkplain Replica#hasCaughtUp has caught up} since it started. <b>Threads:</b> any. */
public final class CatchUp {
    private final Replica replica;
    private final RaftGroup<?> group;
    private final KvStore store;
    private final Authorizer authorizer;
    private volatile long servedIndex;
    private volatile boolean isComplete;
    private volatile boolean awaitsUsers;

    CatchUp(Replica replica, RaftGroup<?> group, KvStore store, Authorizer authorizer) {
        this.replica = replica;
        this.group = group;
        this.store = store;
        this.authorizer = authorizer;
    }

    boolean isComplete() {
        if (!isComplete) {
            RaftStatus status = group.status();
            // Entries that a leader has truncated were never committed. The status does not follow every applied entry.
            isComplete = status.repairState() == RepairState.INTACT
                    && group.readBarrier(Consistency.LOCAL)
                                    .exceptionally(stopped -> -1L)
                                    .toCompletableFuture()
                                    .getNow(-1L)
                            >= Math.min(servedIndex, status.lastIndex());
        }
        return isComplete;
    }

    void setServedIndex(long index) {
        servedIndex = Math.max(awaitsUsers ? 1 : 0, index);
        isComplete = false;
    }

    /** {@return whether this member has started with an empty or damaged disk, and has not resynchronized yet} */
    public boolean isInRepair() {
        return !isComplete && group.status().repairState() != RepairState.INTACT;
    }

    /** Keeps a member without data from serving clients as if authentication were disabled. Call it before they connect. */
    public void expectAuthentication() {
        if (isInRepair() || store.appliedIndex() == 0) {
            awaitsUsers = true;
            servedIndex = Math.max(1, servedIndex);
            authorizer.denyUntil(this::isComplete);
        }
    }

    /** Catches up if there is a quorum, then completes with the reason why a backup would be incomplete or corrupt, if any. */
    public CompletionStage<Optional<String>> backupRefusal() {
        return CallerExecutor.resume(new BackupCheck(group, store, this::isComplete, replica::isFenced).refusal());
    }

    /** The error for a request that needs an index which is not loaded yet, and may turn out not to fit the heap. */
    public ReplicaException loading(String index) {
        return isComplete() ? error("is still loading " + index + " into memory") : replica.incomplete();
    }

    ReplicaException error(String state) {
        return replica.refusals()
                .record(new ReplicaException(
                        ReplicaException.Reason.INCOMPLETE,
                        true,
                        "this member " + state + "; retry later or on another member"));
    }
}
