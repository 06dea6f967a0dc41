package io.fairlead.kv.local;

import com.google.protobuf.MessageLite;
import io.fairlead.kv.KvCommand;
import io.fairlead.kv.KvOptions;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.KvStateMachine;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.VirtualTime;
import io.fairlead.kv.proto.LeaseGrantRequest;
import io.fairlead.kv.proto.LeaseRevokeRequest;
import io.fairlead.kv.watch.WatchListener;
import io.fairlead.kv.watch.WatchStream;
import io.fairlead.raft.spi.Clock;
import io.fairlead.raft.spi.Command;
import io.fairlead.raft.spi.Worker;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Members in virtual time that share one real store. A lease expires at the earliest time that a leader may choose. */
final class VirtualMembers implements AutoCloseable {
    static final Duration TTL = Duration.ofSeconds(10);
    private static final long REQUEST_TIMEOUT_NANOS = 5_000_000_000L;

    final VirtualTime time = new VirtualTime();
    final KvStateMachine machine;
    private final Worker network = time.new Machine().start("network");
    private final Map<Long, Worker.Timer> expiries = new HashMap<>();
    long logEntries;
    boolean expiresLeases = true;

    VirtualMembers(Path directory) {
        machine = KvStateMachine.open(directory, KvOptions.defaults());
        machine.watches().start(time.new Machine());
    }

    KvResult apply(KvCommand.Kind kind, MessageLite request) {
        KvResult result = machine.apply(
                new Command(++logEntries, 1, KvCommand.encode(kind, KvCommand.Origin.NONE, request), true));
        if (request instanceof LeaseGrantRequest grant) {
            extend(grant.getID());
        }
        return result;
    }

    private long extend(long lease) {
        if (machine.store().lease(lease).isEmpty()) {
            return 0;
        }
        expiries.getOrDefault(lease, () -> {}).cancel();
        expiries.put(lease, network.schedule(TTL.toNanos(), () -> {
            if (expiresLeases) {
                apply(
                        KvCommand.Kind.LEASE_REVOKE,
                        LeaseRevokeRequest.newBuilder().setID(lease).build());
            }
        }));
        return TTL.toSeconds();
    }

    @Override
    public void close() {
        machine.close();
    }

    /** A member with faults that the test controls. */
    final class Member implements LocalMember {
        final MemberLease lease;
        final LocalLocks locks = new LocalLocks(this);

        /** Writes that have failed, and that the test can commit later. */
        final List<Runnable> lateWrites = new ArrayList<>();

        private final Worker worker = time.new Machine().start("member");
        private final Set<Listener> listeners = new LinkedHashSet<>();
        private final List<WatchStream> streams = new ArrayList<>();
        private @Nullable RuntimeException stopCause;
        boolean isIsolated;
        boolean areCallbacksBlocked;
        int writesToFail;
        int reads;
        long responseNanos = 1_000_000;

        /** Moves the clock without running timers, as at the end of a pause. */
        long pausedNanos;

        Member() {
            lease = new MemberLease(this, TTL);
        }

        void restart() {
            streams.forEach(WatchStream::close);
            streams.clear();
            List.copyOf(listeners).forEach(Listener::onRestarted);
        }

        void stop(RuntimeException cause) {
            stopCause = cause;
            List.copyOf(listeners).forEach(listener -> listener.onStopped(cause));
            worker.close();
        }

        int listenerCount() {
            return listeners.size();
        }

        private <T> CompletionStage<T> call(Supplier<T> action) {
            CompletableFuture<T> response = new CompletableFuture<>();
            if (isIsolated) {
                network.schedule(
                        REQUEST_TIMEOUT_NANOS,
                        () -> response.completeExceptionally(new IllegalStateException("no leader")));
            } else {
                T result = action.get();
                network.schedule(responseNanos, () -> response.complete(result));
            }
            return response;
        }

        @Override
        public CompletionStage<KvResult> write(KvCommand.Kind kind, MessageLite request) {
            if (writesToFail > 0 && kind != KvCommand.Kind.LEASE_GRANT) {
                writesToFail--;
                lateWrites.add(() -> apply(kind, request));
                return CompletableFuture.failedFuture(new IllegalStateException("outcome unknown"));
            }
            return call(() -> apply(kind, request));
        }

        @Override
        public <T> CompletionStage<T> read(boolean linearizable, boolean scans, Function<KvStore, T> reader) {
            reads++;
            return call(() -> reader.apply(machine.store()));
        }

        @Override
        public CompletionStage<Long> renew(long id) {
            return call(() -> extend(id));
        }

        @Override
        public long revision() {
            return machine.store().currentRevision();
        }

        @Override
        public WatchStream watch(WatchListener listener) {
            WatchStream stream = machine.watches().openInternal(listener);
            streams.add(stream);
            return stream;
        }

        @Override
        public RuntimeException unavailable(String message) {
            return new IllegalStateException(message);
        }

        @Override
        public RuntimeException toException(KvResult error) {
            return new IllegalStateException(error.errorMessage());
        }

        @Override
        public Worker worker() {
            return worker;
        }

        @Override
        public Clock clock() {
            return new Clock() {
                @Override
                public long nanoTime() {
                    return time.nanoTime() + pausedNanos;
                }

                @Override
                public long wallMillis() {
                    return time.wallMillis();
                }
            };
        }

        @Override
        public Executor callbacks() {
            return task ->
                    network.schedule(areCallbacksBlocked ? Duration.ofDays(1).toNanos() : 1_000_000, task);
        }

        @Override
        public Executor urgentCallbacks() {
            return network::execute;
        }

        @Override
        public void addListener(Listener listener) {
            if (stopCause == null) {
                listeners.add(listener);
            } else {
                listener.onStopped(stopCause);
            }
        }

        @Override
        public void removeListener(Listener listener) {
            listeners.remove(listener);
        }
    }
}
