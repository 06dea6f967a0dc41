package io.fairlead.server.adapter.etcd;

import io.fairlead.kv.Feature;
import io.fairlead.kv.KvError;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.remote.StoreResult;
import io.fairlead.kv.remote.StoreWrite;
import io.fairlead.kv.remote.WriteNumber;
import io.fairlead.server.common.Failures;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.NumberedCaller;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.ReplicaException;
import io.fairlead.server.rpc.Code;
import io.fairlead.server.rpc.RpcError;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Proposes the numbered writes of one stream in order. Each names the previous one that the log must have, so that a
 * lost write is not overtaken. A write that is refused for good needs no log entry, and its successor does not name it.
 *
 * <p><b>Threads:</b> any. One at a time admits writes, without the lock.
 */
final class NumberedWrites {
    private final Replica replica;
    private final StoreWrites writes;
    private final StoreLockWatches locks;
    private final Caller caller;
    private final Deque<Attempt> queue = new ArrayDeque<>();
    private boolean isDraining;
    private boolean isAdmitting;
    private long previous;

    NumberedWrites(StoreService service, Caller caller) {
        replica = service.replica();
        writes = service.writes();
        locks = service.locks();
        this.caller = caller;
    }

    /** The stage fails if the client is to send the write again. A refusal is part of the result. */
    CompletionStage<StoreResult> write(StoreWrite write) {
        StoreService.require(replica, Feature.NUMBERED_WRITES);
        WriteNumber number = write.getNumber();
        if (number.getOldestPending() < 1
                || number.getNumber() < number.getOldestPending()
                || number.getPrevious() != 0
                || number.getIsCancelled()
                || number.getUnknownFields().getSerializedSize() > 0
                || (write.hasLeaseGrant() && write.getLeaseGrant().getID() == 0)) {
            throw StoreService.invalid(
                    "a numbered write needs 1 <= oldest_pending <= number, an ID for its lease, and no field that is unknown or set by the server");
        }
        Attempt attempt = new Attempt(write);
        synchronized (this) {
            queue.add(attempt);
        }
        drain();
        return attempt.result;
    }

    private void drain() {
        for (Attempt next = take(false); next != null; next = take(true)) {
            next.start();
        }
    }

    private synchronized @Nullable Attempt take(boolean continues) {
        if (isDraining && !continues) {
            return null;
        }
        Attempt next = isAdmitting ? null : queue.poll();
        isDraining = next != null;
        if (next != null) {
            isAdmitting = true;
            // The client has given up on the previous write, or starts again with its oldest one.
            if (previous < next.number.getOldestPending() || previous >= next.number.getNumber()) {
                previous = 0;
            }
            next.number.setPrevious(previous);
        }
        return next;
    }

    private static boolean isFinal(RpcError error) {
        return error.code() != Code.ABORTED && error.code() != Code.UNAVAILABLE;
    }

    private final class Attempt {
        final CompletableFuture<StoreResult> result = new CompletableFuture<>();
        final WriteNumber.Builder number;
        private final StoreWrite write;
        private boolean isAdmitted;

        Attempt(StoreWrite write) {
            this.write = write;
            number = write.getNumber().toBuilder();
        }

        void start() {
            submit(numbered -> writes.write(numbered, write), null);
        }

        private void submit(Function<NumberedCaller, CompletionStage<KvResult>> call, @Nullable RpcError refusal) {
            NumberedCaller numbered = new NumberedCaller(
                    caller, number.build(), locks.mustWait(write.getTxn()), () -> endAdmission(true));
            var unused = CompletableFuture.completedFuture(numbered)
                    .thenCompose(call)
                    .thenApply(StoreService::resultOf)
                    .whenComplete((applied, failure) -> {
                        if (failure == null) {
                            result.complete(applied);
                        } else if (numbered.isProposed() || refusal != null) {
                            onFailedInLog(failure, refusal);
                        } else {
                            onRefused(StoreService.errorOf(failure));
                        }
                    });
        }

        /** Only the log can tell whether an earlier attempt has been applied. */
        private void onRefused(RpcError error) {
            if (!isFinal(error)) {
                retry(error);
            } else if (number.getIsRepeated()) {
                number.setIsCancelled(true);
                submit(replica::cancelWrite, error);
            } else {
                refuse(error);
                endAdmission(false);
            }
        }

        private void onFailedInLog(Throwable failure, @Nullable RpcError refusal) {
            RpcError error = StoreService.errorOf(failure);
            if (Failures.unwrap(failure) instanceof ReplicaException lost) {
                retry(new RpcError(lost.isSafeToRetry() ? Code.ABORTED : Code.UNAVAILABLE, error.message()));
            } else if (error.message().equals(KvError.LEADER_CHANGED.message())) {
                retry(new RpcError(Code.ABORTED, "an earlier write has not been applied"));
            } else if (error.message().equals(KvError.WRITE_SKIPPED.message())) {
                refuse(Objects.requireNonNullElse(refusal, error));
            } else if (error.code() == Code.INTERNAL
                    || (number.getIsRepeated() && error.message().equals(KvError.RESULT_DROPPED.message()))) {
                refuse(new RpcError(
                        Code.UNKNOWN, Objects.requireNonNullElse(refusal, error).message()));
            } else {
                refuse(error);
            }
        }

        private void retry(RpcError error) {
            result.completeExceptionally(new RequestException(error));
            endAdmission(true);
        }

        private void refuse(RpcError error) {
            result.complete(StoreResult.newBuilder()
                    .setRefusal(StoreService.toProto(error))
                    .build());
        }

        private void endAdmission(boolean mustPrecedeNext) {
            synchronized (NumberedWrites.this) {
                if (isAdmitted) {
                    return;
                }
                isAdmitted = true;
                isAdmitting = false;
                previous = mustPrecedeNext ? write.getNumber().getNumber() : previous;
            }
            drain();
        }
    }
}
