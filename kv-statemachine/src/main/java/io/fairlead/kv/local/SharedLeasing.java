package io.fairlead.kv.local;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.fairlead.kv.KvCommand;
import io.fairlead.kv.proto.Compare;
import io.fairlead.kv.proto.TxnRequest;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Attaches all requests to the member's lease, so that acquiring and releasing take one log entry each.
 *
 * <p>The lease outlives a request, so a write that commits after its request was withdrawn would hold the lock forever.
 * Each write therefore requires that the lease's <i>guard key</i> has not changed since it was sent, and withdrawing a
 * write with an unknown outcome changes that key. A backend that orders its writes needs no guard.
 *
 * <p>Keys are reused, because RocksDB would otherwise skip over the deleted key of every earlier request when it looks
 * for the first one. A failed write starts a new generation of keys, so that it cannot affect a later request.
 */
final class SharedLeasing implements LockLeasing {
    private final Backend member;
    private final MemberLease memberLease;
    private final ByteString guardPrefix;
    private final String instance;
    private final Map<ByteString, BitSet> usedSlots = new HashMap<>();
    private long generation;
    private @Nullable CompletableFuture<LocalLease> awaited;
    private List<CompletableFuture<LocalLease>> waiting = new ArrayList<>();

    SharedLeasing(Backend member, MemberLease memberLease, ByteString guardPrefix, String instance) {
        this.instance = instance;
        this.member = member;
        this.memberLease = memberLease;
        this.guardPrefix = guardPrefix;
    }

    /** Serves callers in their order. The dependents of a pending future would run in reverse. */
    @Override
    @SuppressWarnings("ReferenceEquality") // The same pending request.
    public CompletionStage<LocalLease> lease() {
        CompletableFuture<LocalLease> current = memberLease.current();
        if (current.isDone()) {
            return current;
        }
        if (current != awaited) {
            List<CompletableFuture<LocalLease>> callers = new ArrayList<>();
            awaited = current;
            waiting = callers;
            var unused = current.whenComplete((lease, failure) -> {
                for (CompletableFuture<LocalLease> caller : callers) {
                    if (failure == null) {
                        caller.complete(lease);
                    } else {
                        caller.completeExceptionally(failure);
                    }
                }
                callers.clear();
            });
        }
        CompletableFuture<LocalLease> result = new CompletableFuture<>();
        waiting.add(result);
        return result;
    }

    @Override
    public boolean ownsQueues() {
        return true;
    }

    @Override
    public Ticket newTicket(ByteString prefix, LocalLease lease) {
        return new Slot(prefix, lease);
    }

    private final class Slot implements Ticket {
        private final ByteString prefix;
        private final LocalLease lease;
        private final BitSet used;
        private final int number;
        private final ByteString key;
        private final ByteString guardKey;
        private final boolean needsGuard = !member.ordersWrites();
        private final CompletableFuture<Void> freed = new CompletableFuture<>();
        private volatile boolean wasMissing;

        Slot(ByteString prefix, LocalLease lease) {
            this.prefix = prefix;
            this.lease = lease;
            used = usedSlots.computeIfAbsent(prefix, absent -> new BitSet());
            number = used.nextClearBit(0);
            used.set(number);
            key = LockKeys.keyOf(prefix, lease.id()).concat(ByteString.copyFromUtf8("-" + generation + "-" + number));
            guardKey = LockKeys.keyOf(guardPrefix, lease.id());
        }

        @Override
        public ByteString key() {
            return key;
        }

        @Override
        public ByteString value() {
            return new LockOwner(instance, member.clock().wallMillis()).encode();
        }

        @Override
        public List<Compare> guards() {
            if (!needsGuard) {
                return List.of();
            }
            return List.of(Compare.newBuilder()
                    .setKey(guardKey)
                    .setTarget(Compare.CompareTarget.MOD)
                    .setResult(Compare.CompareResult.LESS)
                    .setModRevision(member.revision() + 1)
                    .build());
        }

        @Override
        public CompletionStage<Void> remove(Written written) {
            if (written == Written.NO) {
                free();
                return freed;
            }
            if (written == Written.UNKNOWN && needsGuard) {
                generation++;
                writeUntilDone(
                        KvCommand.Kind.TXN,
                        TxnRequest.newBuilder()
                                .addSuccess(LockKeys.put(guardKey, ByteString.EMPTY, lease.id()))
                                .addSuccess(LockKeys.delete(key))
                                .build());
            }
            // An overloaded member accepts this, unlike the transaction above.
            writeUntilDone(KvCommand.Kind.DELETE_RANGE, LockKeys.delete(key).getRequestDeleteRange());
            return freed;
        }

        @Override
        public boolean wasMissing() {
            return wasMissing;
        }

        private void writeUntilDone(KvCommand.Kind kind, MessageLite request) {
            if (!lease.isValid()) {
                free(); // The revocation of the lease removes the key.
                return;
            }
            WorkerSteps.after(
                    member,
                    member.write(kind, request),
                    result -> {
                        if (WorkerSteps.isCleanedUp(result)) {
                            // The response to a deletion of nothing has no field.
                            wasMissing = !freed.isDone() && !result.isError() && result.body().length == 0;
                            free();
                        } else {
                            retry(kind, request);
                        }
                    },
                    failure -> retry(kind, request));
        }

        private void retry(KvCommand.Kind kind, MessageLite request) {
            generation++;
            free();
            member.worker().schedule(WorkerSteps.RETRY_NANOS, () -> writeUntilDone(kind, request));
        }

        private void free() {
            if (!freed.isDone()) {
                used.clear(number);
                if (used.isEmpty()) {
                    usedSlots.remove(prefix);
                }
                freed.complete(null);
            }
        }
    }
}
