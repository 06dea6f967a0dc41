package io.fairlead.server.adapter.etcd;

import com.google.protobuf.UnsafeByteOperations;
import io.fairlead.kv.KvBackup;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.proto.SnapshotRequest;
import io.fairlead.kv.proto.SnapshotResponse;
import io.fairlead.server.common.Failures;
import io.fairlead.server.common.Hashes;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import io.fairlead.server.replica.ReplicaException;
import io.fairlead.server.rpc.Code;
import io.fairlead.server.rpc.Requests;
import io.fairlead.server.rpc.Responses;
import io.fairlead.server.rpc.RpcError;
import io.fairlead.server.rpc.Rpcs;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * etcd's Snapshot method. Streams this member's data in chunks, as a file for {@code etcdctl snapshot restore},
 * followed by its SHA-256. The file is generated at the pace of the client.
 *
 * <p><b>Threads:</b> any.
 */
final class SnapshotService {
    private static final int BLOB_BYTES = 32 << 10;

    /** A transfer that has been idle for this long may be aborted to admit a new one. */
    private static final long MAX_IDLE_NANOS = Duration.ofMinutes(1).toNanos();

    private static final RpcError IDLE = new RpcError(
            Code.RESOURCE_EXHAUSTED,
            "snapshot transfer aborted to admit another one: the client read nothing for 1 minute, and another"
                    + " download was waiting");

    private final Replica replica;
    private final List<Transfer> transfers = new ArrayList<>();

    /** Creates the service for {@code replica}. */
    SnapshotService(Replica replica) {
        this.replica = replica;
    }

    /** Registers this service's method. */
    void addTo(Rpcs rpcs) {
        rpcs.streaming(
                "etcdserverpb.Maintenance/Snapshot",
                SnapshotRequest.getDefaultInstance(),
                SnapshotResponse.getDefaultInstance(),
                Transfer::new);
    }

    /** Admits a transfer, aborting an idle one if necessary. Returns false if all slots are in use. */
    private boolean admit(Transfer next) {
        Optional<Transfer> idle = Optional.empty();
        synchronized (transfers) {
            // Each transfer keeps old versions in the store.
            if (EtcdLimits.SNAPSHOT_DOWNLOADS.isExceededBy(transfers.size() + 1L)) {
                idle = transfers.stream()
                        .max(Comparator.comparingLong(Transfer::idleNanos))
                        .filter(transfer -> transfer.idleNanos() > MAX_IDLE_NANOS);
                if (idle.isEmpty()) {
                    return false;
                }
                transfers.remove(idle.get());
            }
            transfers.add(next);
        }
        idle.ifPresent(transfer -> transfer.responses.fail(IDLE));
        return true;
    }

    /** Not UNAVAILABLE, which etcd's client would retry forever without showing the cause. */
    private static void refuse(String cause) {
        throw new RequestException(new RpcError(Code.FAILED_PRECONDITION, cause));
    }

    private static RpcError errorOf(Throwable failure) {
        return Failures.unwrap(failure) instanceof ReplicaException known
                        && known.reason() == ReplicaException.Reason.STOPPED
                ? new RpcError(Code.FAILED_PRECONDITION, "cannot take a backup: " + known.getMessage())
                : EtcdErrors.of(failure);
    }

    private void unregister(Transfer transfer) {
        synchronized (transfers) {
            transfers.remove(transfer);
        }
    }

    /**
     * One snapshot transfer.
     *
     * <p><b>Threads:</b> one step at a time, each starting the next; {@link #closed} may run concurrently.
     */
    private final class Transfer implements Requests<SnapshotRequest> {
        private final Caller caller;
        private final Responses responses;
        private final MessageDigest digest = Hashes.sha256();
        private boolean hasStarted;
        private long remainingBytes;
        private volatile long lastProgressNanos = System.nanoTime();

        private @Nullable KvBackup backup; // guarded by this
        private boolean isClosed; // guarded by this

        Transfer(Caller caller, Responses responses) {
            this.caller = caller;
            this.responses = responses;
        }

        long idleNanos() {
            return System.nanoTime() - lastProgressNanos;
        }

        @Override
        public void next(SnapshotRequest request) {
            if (hasStarted) {
                return;
            }
            hasStarted = true;
            CompletionStage<KvBackup> opened = replica.read(
                            caller, Need.ROOT, Freshness.LOCAL, Length.SHORT, store -> takePlace())
                    .thenCompose(admitted -> replica.catchUp().backupRefusal())
                    .thenAccept(refusal -> refusal.ifPresent(SnapshotService::refuse))
                    .thenCompose(accepted -> replica.members(Caller.SERVER, Freshness.LOCAL))
                    .thenCompose(members -> read(store -> retain(store.backup(members, BLOB_BYTES))));
            then(opened, this::measure);
        }

        private <T> CompletionStage<T> read(Function<KvStore, T> step) {
            return replica.read(caller, Need.NOTHING, Freshness.LOCAL, Length.LONG, step);
        }

        /** Continues with the result of a step, or ends the call with its failure. */
        private <T> void then(CompletionStage<T> step, Consumer<T> next) {
            step.whenComplete((result, failure) -> {
                if (failure != null) {
                    responses.fail(errorOf(failure));
                } else {
                    next.accept(result);
                }
            });
        }

        private boolean takePlace() {
            if (!admit(this)) {
                throw new RequestException(EtcdErrors.TOO_MANY_REQUESTS);
            }
            if (isClosed()) {
                unregister(this); // The call ended during the permission check.
            }
            return true;
        }

        /** Takes ownership of an opened backup, or closes it if the call is already closed. */
        private synchronized KvBackup retain(KvBackup opened) {
            if (isClosed) {
                opened.close();
            } else {
                backup = opened;
            }
            return opened;
        }

        private synchronized boolean isClosed() {
            return isClosed;
        }

        private void measure(KvBackup opened) {
            lastProgressNanos = System.nanoTime(); // not idle: the client has nothing to read yet
            then(read(store -> opened.measure()), hasMore -> {
                if (hasMore) {
                    measure(opened);
                } else if (!isClosed()) {
                    remainingBytes = opened.bytes();
                    send(opened);
                }
            });
        }

        private void send(KvBackup opened) {
            lastProgressNanos = System.nanoTime();
            then(read(store -> messages(opened.next())), messages -> {
                messages.forEach(responses::send);
                if (remainingBytes > 0) {
                    responses.whenDrained(() -> send(opened));
                } else {
                    responses.send(message(digest.digest()));
                    responses.end();
                }
            });
        }

        private List<byte[]> messages(List<byte[]> blobs) {
            List<byte[]> messages = new ArrayList<>(blobs.size());
            for (byte[] blob : blobs) {
                digest.update(blob);
                remainingBytes -= blob.length;
                messages.add(message(blob));
            }
            return messages;
        }

        private byte[] message(byte[] blob) {
            return SnapshotResponse.newBuilder()
                    .setRemainingBytes(remainingBytes)
                    .setBlob(UnsafeByteOperations.unsafeWrap(blob))
                    .setVersion(KvBackup.VERSION)
                    .build()
                    .toByteArray();
        }

        @Override
        public void closed() {
            KvBackup held;
            synchronized (this) {
                isClosed = true;
                held = backup;
                backup = null;
            }
            if (held != null) {
                held.close();
            }
            unregister(this);
        }
    }
}
