package io.fairlead.store;

import com.google.protobuf.MessageLite;
import io.fairlead.kv.Feature;
import io.fairlead.kv.KvCommand;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.local.KeyLayout;
import io.fairlead.kv.local.LocalMember;
import io.fairlead.kv.mvcc.StoreClosedException;
import io.fairlead.kv.proto.AlarmType;
import io.fairlead.kv.proto.AtomicWriteRequest;
import io.fairlead.kv.proto.LeaseGrantRequest;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.remote.ReplicationState;
import io.fairlead.kv.rocks.StorageException;
import io.fairlead.kv.watch.WatchListener;
import io.fairlead.kv.watch.WatchSpec;
import io.fairlead.kv.watch.WatchStream;
import io.fairlead.raft.Consistency;
import io.fairlead.raft.GroupStoppedException;
import io.fairlead.raft.RaftException;
import io.fairlead.raft.runtime.ThreadWorkers;
import io.fairlead.raft.spi.Worker;
import io.fairlead.store.StoreException.Reason;
import java.io.IOException;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The member behind a {@link FairleadStore}. <b>Threads:</b> any. Only {@link #open} and {@link #close} block. */
final class StoreMember extends StoreBackend implements LocalMember {

    private static final Logger LOG = LoggerFactory.getLogger(StoreMember.class);

    final StoreSettings settings;
    final PendingRequests<Replica> requests;
    private final DiskSpace disk;
    final StoreMetrics metrics = new StoreMetrics();

    private final MemberLifecycle lifecycle;
    private final Worker scanner = new ThreadWorkers(THREAD_PREFIX).start("scan");
    private final LongAccumulator revision = new LongAccumulator(Math::max, 0);

    private StoreMember(StoreSettings settings, StoreDirectory directory) {
        super(KeyLayout.EMBEDDED);
        disk = directory.disk();
        this.settings = settings;
        lifecycle = new MemberLifecycle(settings, directory, metrics, this::notifyRestarted, this::onFailed);
        requests = new PendingRequests<>(
                worker(), settings.requestTimeout(), lifecycle::replica, Replica::isReady, lifecycle::problem);
    }

    static StoreMember open(StoreSettings settings) {
        RocksDbCheck.load();
        try {
            StoreMember member = new StoreMember(settings, new StoreDirectory(settings));
            try {
                member.lifecycle.start();
                return member;
            } catch (IOException | RuntimeException | Error e) {
                member.close();
                member.endThreads(Set.of());
                throw e;
            }
        } catch (IOException | RuntimeException e) {
            throw Failures.of(e);
        }
    }

    /** Stops serving, because the member has failed or was removed. */
    void onFailed(StoreException cause) {
        if (cause.reason() != Reason.REMOVED) {
            LOG.error("the store has stopped: directory={}", settings.directory(), cause);
        }
        stop(cause);
        requests.stop(cause);
    }

    @Override
    public CompletionStage<KvResult> write(KvCommand.Kind kind, MessageLite request) {
        if (request.getSerializedSize() > StoreSettings.MAX_REQUEST_BYTES) {
            return CompletableFuture.failedFuture(new StoreException(
                    Reason.TOO_LARGE, "the request is larger than " + StoreSettings.MAX_REQUEST_BYTES + " bytes"));
        }
        // Only locks and the member's lease use these two commands. A full store needs them for a task that cleans up.
        return switch (kind) {
            case TXN -> writeIgnoringQuota(AtomicWriteRequest.newBuilder().setTxn((TxnRequest) request));
            case LEASE_GRANT ->
                writeIgnoringQuota(AtomicWriteRequest.newBuilder().addGrants((LeaseGrantRequest) request));
            default -> requests.submit(new WriteRequest(requests, kind, request, revision));
        };
    }

    private CompletionStage<KvResult> writeIgnoringQuota(AtomicWriteRequest.Builder request) {
        return write(KvCommand.Kind.ATOMIC_WRITE, request.setIgnoresQuota(true).build());
    }

    @Override
    CompletionStage<Boolean> whenUpgraded() {
        return requests.submit(new ReplicaRequest<Boolean>(requests, false, 0) {
            @Override
            void attempt(Replica replica) {
                if (replica.store.supports(Feature.STORE_CLIENTS)) {
                    succeed(true);
                } else {
                    retry(new StoreException(
                            Reason.REJECTED,
                            "this operation needs feature level " + Feature.STORE_CLIENTS.level()
                                    + ": upgrade and start all members"));
                }
            }
        });
    }

    @Override
    public <T> CompletionStage<T> read(boolean linearizable, boolean scans, Function<KvStore, T> reader) {
        return requests.submit(new ReplicaRequest<T>(requests, false, 0) {
            @Override
            boolean canStart(Replica replica) {
                return linearizable ? replica.isReady() : replica.hasData(revision.get());
            }

            @Override
            void attempt(Replica replica) {
                if (linearizable) {
                    var unused = replica.group
                            .readBarrier(Consistency.LINEARIZABLE)
                            .whenComplete((index, failure) -> {
                                if (failure == null) {
                                    dispatch(replica);
                                } else {
                                    attemptFailed(failure);
                                }
                            });
                } else {
                    dispatch(replica);
                }
            }

            private void dispatch(Replica replica) {
                if (scans) {
                    scanner.execute(() -> readFrom(replica));
                } else {
                    readFrom(replica);
                }
            }

            private void readFrom(Replica replica) {
                try {
                    if (replica.isFenced()) {
                        attemptFailed(new GroupStoppedException("the member has stopped", RaftException.Effect.NONE));
                    } else if (!isDone()) {
                        T value = reader.apply(replica.store);
                        revision.accumulate(replica.store.currentRevision());
                        succeed(value);
                    }
                } catch (RuntimeException | Error e) {
                    attemptFailed(e);
                }
            }
        });
    }

    @Override
    public CompletionStage<Long> renew(long lease) {
        return requests.submit(new ReplicaRequest<Long>(requests, false, 0) {
            @Override
            boolean isEssential() {
                return true;
            }

            @Override
            boolean canStart(Replica replica) {
                return !replica.isFenced(); // The leader answers, so a member that is being repaired keeps its locks.
            }

            @Override
            void attempt(Replica replica) {
                var unused = replica.maintenance.leases().renew(lease).whenComplete(this::finish);
            }
        });
    }

    @Override
    public long revision() {
        return Math.max(revision.get(), peek(KvStore::currentRevision, 0L));
    }

    /** Reads a figure of the store without waiting, if the store is open. */
    <T> T peek(Function<KvStore, T> reader, T otherwise) {
        Replica replica = replica();
        try {
            return replica == null || replica.isFenced() ? otherwise : reader.apply(replica.store);
        } catch (StoreClosedException | StorageException e) {
            return otherwise;
        }
    }

    @Override
    public WatchStream watch(WatchListener listener) {
        Replica replica = replica();
        return replica == null || replica.isFenced() ? new SilentStream() : replica.watches.open(listener);
    }

    @Nullable Replica replica() {
        return lifecycle.replica();
    }

    @Override
    public boolean isReady() {
        Replica replica = replica();
        return replica != null && replica.isReady();
    }

    @Override
    String problem() {
        if (peek(store -> store.hasAlarm(AlarmType.CORRUPT), false)) {
            return "the members have different data, and no majority agrees: restore a backup";
        }
        String problem = lifecycle.problem();
        if (!problem.isEmpty()) {
            return problem;
        }
        if (peek(store -> store.hasAlarm(AlarmType.NOSPACE), false)) {
            return "the store has reached maxBytes";
        }
        return disk.isNearlyFull(peek(KvStore::dbSizeInUseBytes, 0L)) ? DiskSpace.NEARLY_FULL : "";
    }

    @Override
    String address() {
        return settings.address();
    }

    @Override
    ReplicationState replication() {
        Replica replica = replica();
        return replica == null ? ReplicationState.getDefaultInstance() : replica.replication();
    }

    @Override
    void addMetrics(Map<String, Number> values) {
        metrics.addTo(values);
        values.put("store.compacted_revision", Math.max(0, peek(KvStore::compactedRevision, 0L)));
        values.put("store.keys", peek(KvStore::keyCount, 0L));
        values.put("store.bytes", peek(KvStore::dbSizeInUseBytes, 0L));
        values.put("store.max_bytes", settings.maxBytes());
        values.put("store.disk_free_bytes", disk.lastFreeBytes());
        values.put("store.pending_operations", (long) requests.size());
    }

    @Override
    void close() {
        StoreException cause = new StoreException(Reason.CLOSED, "the store is closed");
        stop(cause);
        requests.stop(cause);
        scanner.close();
        lifecycle.close();
    }

    @Override
    boolean usesNetwork() {
        return !settings.address().isEmpty();
    }

    /** The stream of a store that is not open. Its owner opens another one after the restart. */
    private static final class SilentStream implements WatchStream {
        @Override
        public void create(long watchId, WatchSpec spec) {}

        @Override
        public void cancel(long watchId) {}

        @Override
        public void requestProgress() {}

        @Override
        public void resume() {}

        @Override
        public void close() {}
    }
}
