package io.fairlead.server.service.registry;

import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvError;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.auth.Rights;
import io.fairlead.kv.watch.WatchEvents;
import io.fairlead.kv.watch.WatchListener;
import io.fairlead.kv.watch.WatchSpec;
import io.fairlead.kv.watch.WatchStream;
import io.fairlead.raft.spi.Worker;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.RefusedException;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Streams instance events to one listener, from any revision that has not been compacted. No event is lost or
 * duplicated, and the events of one revision are delivered together. Only events that the stream's owner may read at
 * the time are delivered.
 *
 * <p><b>Threads:</b> the listener is called on the watch thread; the methods may be called on any.
 */
public final class RegistryEventStream implements AutoCloseable {
    private static final long CHECK_NANOS = 1_000_000_000;

    private final Replica replica;
    private final Worker worker;
    private final Caller owner;
    private final KeyRange range;
    private final Need need;
    private final LastBatch lastBatch;
    private final Listener listener;
    private final WatchStream stream;
    private volatile boolean hasEnded;

    /** Receives the events. Must not block. */
    public interface Listener {
        /** Whether the listener can accept more events. If not, delivery pauses until {@link RegistryEventStream#resume}. */
        boolean isReady();

        /** Receives events in revision order. */
        void onEvents(List<RegistryEvent> events);

        /** Called when the stream has failed. No more events follow. */
        void onError(RuntimeException reason);
    }

    /** Lets the streams that receive the same batch parse it once. <b>Threads:</b> the watch thread. */
    static final class LastBatch {
        private WeakReference<@Nullable WatchEvents> source = new WeakReference<>(null);
        private WeakReference<@Nullable List<RegistryEvent>> parsed = new WeakReference<>(null);
    }

    RegistryEventStream(
            Replica replica,
            Worker worker,
            LastBatch lastBatch,
            Caller caller,
            Need need,
            KeyRange range,
            long fromRevision,
            Listener listener) {
        this.replica = replica;
        this.worker = worker;
        this.owner = replica.ownerOf(caller);
        this.range = range;
        this.need = need;
        this.lastBatch = lastBatch;
        this.listener = listener;
        this.stream = replica.watch(owner, any -> need, new WatchForwarder());
        stream.create(new WatchSpec(range, fromRevision, true, true, true, 0, false));
    }

    /** The watch checks permissions only before an event, but an idle stream must also end with its owner. */
    private void scheduleCheck(long watchId) {
        WeakReference<RegistryEventStream> weak = new WeakReference<>(this); // A timer must not keep a closed stream.
        worker.schedule(CHECK_NANOS, () -> check(weak.get(), watchId));
    }

    private static void check(@Nullable RegistryEventStream events, long watchId) {
        if (events == null || events.hasEnded) {
            return;
        }
        if (events.replica.allows(events.owner, events.need)) {
            events.scheduleCheck(watchId);
        } else {
            events.stream.cancel(watchId);
        }
    }

    /** Resumes delivery after the listener has become ready again. */
    public void resume() {
        stream.resume();
    }

    @Override
    public void close() {
        hasEnded = true;
        stream.close();
    }

    private final class WatchForwarder implements WatchListener {
        @Override
        public boolean isReady() {
            return listener.isReady();
        }

        @Override
        public void changed(long watchId, WatchEvents events) {
            List<RegistryEvent> registryEvents = events.equals(lastBatch.source.get()) ? lastBatch.parsed.get() : null;
            if (registryEvents == null) {
                registryEvents = events.events().stream()
                        .map(event -> InstanceLoader.toRegistryEvent(event, RegistryEventStream.this::timeOf))
                        .filter(Objects::nonNull)
                        .toList();
                lastBatch.source = new WeakReference<>(events);
                lastBatch.parsed = new WeakReference<>(registryEvents);
            }
            Rights rights = replica.rights(owner);
            if (!rights.mayRead(range)) {
                registryEvents = registryEvents.stream()
                        .filter(event ->
                                rights.mayRead(event.instance().instance().key().range()))
                        .toList();
            }
            if (!registryEvents.isEmpty()) {
                listener.onEvents(registryEvents);
            }
        }

        @Override
        public void compacted(long watchId, long compactedRevision) {
            end(KvError.COMPACTED);
        }

        @Override
        public void denied(KvError reason, long revision) {
            end(reason);
        }

        @Override
        public void endedByRights(long watchId, KvError reason, long revision) {
            end(reason);
        }

        @Override
        public void tooMany(String limit, long revision) {
            end(KvError.LIMIT_EXCEEDED);
        }

        private void end(KvError reason) {
            hasEnded = true;
            listener.onError(RefusedException.of(reason));
        }

        @Override
        public void created(long watchId, long revision) {
            scheduleCheck(watchId);
        }

        @Override
        public void refused(Refusal refusal, long revision) {
            end(KvError.MALFORMED_COMMAND);
        }

        @Override
        public void cancelled(long watchId, long revision) {
            end(
                    replica.user(owner).isEmpty()
                            ? KvError.INVALID_AUTH_TOKEN
                            : replica.rights(owner).denial());
        }

        @Override
        public void progress(long watchId, long revision) {}
    }

    private long timeOf(long revision) {
        @Nullable Long time = replica.read(
                        Caller.SERVER, Need.NOTHING, Freshness.LOCAL, Length.SHORT, store -> store.timeOf(revision))
                .toCompletableFuture()
                .getNow(0L);
        return time == null ? 0 : time;
    }
}
