package io.fairlead.server.service.registry;

import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvError;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.auth.Rights;
import io.fairlead.kv.watch.WatchEvents;
import io.fairlead.kv.watch.WatchSpec;
import io.fairlead.kv.watch.WatchStream;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.ChangeListener;
import io.fairlead.server.replica.ClientWatch;
import io.fairlead.server.replica.RefusedException;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.ServerReads;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Streams instance events to one listener, from any revision that has not been compacted. No event is lost or
 * duplicated, and the events of one revision are delivered together. Only events that the stream's owner may read at
 * the time are delivered.
 *
 * <p><b>Threads:</b> the listener is called as in a {@link ClientWatch}; the methods may be called on any.
 */
public final class RegistryEventStream implements AutoCloseable {
    private final Replica replica;
    private final Caller owner;
    private final KeyRange range;
    private final LastBatch lastBatch;
    private final Listener listener;
    private final WatchStream stream;

    /** Receives the events. Must not block. */
    public interface Listener {
        /** Whether the listener can accept more events. If not, delivery pauses until {@link RegistryEventStream#resume}. */
        boolean isReady();

        /** Called when the stream has passed the checks of permissions and limits, before any event. */
        void onStart();

        /** Receives events in revision order. */
        void onEvents(List<RegistryEvent> events);

        /** Called when the stream has failed. No more events follow. */
        void onError(RuntimeException reason);
    }

    /** Lets the streams that receive the same batch parse it once. <b>Threads:</b> {@code client-events}. */
    static final class LastBatch {
        private WeakReference<@Nullable WatchEvents> source = new WeakReference<>(null);
        private WeakReference<@Nullable List<RegistryEvent>> parsed = new WeakReference<>(null);
    }

    RegistryEventStream(
            Replica replica,
            LastBatch lastBatch,
            Caller caller,
            Need need,
            KeyRange range,
            long fromRevision,
            Listener listener) {
        this.replica = replica;
        this.owner = replica.ownerOf(caller);
        this.range = range;
        this.lastBatch = lastBatch;
        this.listener = listener;
        this.stream = ClientWatch.open(new WatchForwarder(), forwarder -> replica.watch(owner, any -> need, forwarder));
        stream.create(new WatchSpec(range, fromRevision, true, true, true, 0, false));
    }

    /** Resumes delivery after the listener has become ready again. */
    public void resume() {
        stream.resume();
    }

    @Override
    public void close() {
        stream.close();
    }

    private final class WatchForwarder implements ChangeListener {
        /** Closing is asynchronous, and a later event would let the client resume beyond the one that it has missed. */
        private boolean hasEnded;

        @Override
        public boolean isReady() {
            return listener.isReady();
        }

        @Override
        public void changed(long watchId, WatchEvents events) {
            if (hasEnded) {
                return;
            }
            List<RegistryEvent> registryEvents = events.equals(lastBatch.source.get()) ? lastBatch.parsed.get() : null;
            if (registryEvents == null) {
                try {
                    registryEvents = events.events().stream()
                            .map(event -> InstanceLoader.toRegistryEvent(event, RegistryEventStream.this::timeOf))
                            .filter(Objects::nonNull)
                            .toList();
                } catch (RefusedException compacted) {
                    end(compacted);
                    return;
                }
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
        public void permissionRevoked(long watchId, KvError reason, long revision) {
            end(reason);
        }

        @Override
        public void limitExceeded(String limit, long revision) {
            end(RefusedException.of(KvError.LIMIT_EXCEEDED, limit));
        }

        private void end(KvError reason) {
            end(RefusedException.of(reason));
        }

        private void end(RefusedException reason) {
            hasEnded = true;
            stream.close();
            listener.onError(reason);
        }

        @Override
        public void created(long watchId, long revision) {
            listener.onStart();
        }

        @Override
        public void refused(Refusal refusal, long revision) {
            end(KvError.MALFORMED_COMMAND);
        }
    }

    private long timeOf(long revision) {
        @Nullable Long time = ServerReads.localShort(replica, store -> store.timeOf(revision))
                .toCompletableFuture()
                .getNow(0L);
        return time == null ? 0 : time;
    }
}
