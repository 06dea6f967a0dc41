package io.fairlead.server.adapter.etcd;

import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvError;
import io.fairlead.kv.proto.Event;
import io.fairlead.kv.watch.WatchEvents;
import io.fairlead.kv.watch.WatchSpec;
import io.fairlead.kv.watch.WatchStream;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.ChangeListener;
import io.fairlead.server.replica.ClientWatch;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.rpc.Code;
import io.fairlead.server.rpc.RpcError;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * An internal watch on a key or range, from a start revision until it is closed.
 *
 * <p><b>Threads:</b> any thread may close it; events arrive as in a {@link ClientWatch}.
 */
final class KeyWatch implements ChangeListener, AutoCloseable {
    private final Consumer<Event> onEvent;
    private final Runnable onLost;
    private final Consumer<RpcError> onRejected;
    private final Predicate<Runnable> isReady;
    private final WatchStream stream;

    /**
     * Starts watching.
     *
     * @param onEvent called for each change
     * @param onLost called if events cannot be delivered, for example after a compaction; read the store again
     * @param onRejected called if the watch exceeds a limit
     * @param isReady returns whether more events can be accepted; if not, it must run its argument when they can
     */
    KeyWatch(
            Replica replica,
            Caller caller,
            KeyRange range,
            long startRevision,
            Consumer<Event> onEvent,
            Runnable onLost,
            Consumer<RpcError> onRejected,
            Predicate<Runnable> isReady) {
        this.onRejected = onRejected;
        this.isReady = isReady;
        this.onEvent = onEvent;
        this.onLost = onLost;
        this.stream = ClientWatch.open(this, listener -> replica.watch(caller, listener));
        stream.create(WatchSpec.of(range, startRevision));
    }

    @Override
    public boolean isReady() {
        return isReady.test(stream::resume);
    }

    @Override
    public void refused(Refusal refusal, long revision) {
        onLost.run();
    }

    @Override
    public void denied(KvError why, long revision) {
        onLost.run(); // The next read reports the error.
    }

    @Override
    public void permissionRevoked(long watchId, KvError why, long revision) {
        onLost.run();
    }

    @Override
    public void limitExceeded(String limit, long revision) {
        onRejected.accept(new RpcError(Code.RESOURCE_EXHAUSTED, limit));
    }

    @Override
    public void changed(long watchId, WatchEvents events) {
        events.events().forEach(onEvent);
    }

    @Override
    public void compacted(long watchId, long compactedRevision) {
        onLost.run();
    }

    @Override
    public void aborted() {
        onLost.run();
    }

    @Override
    public void close() {
        stream.close();
    }
}
