package io.fairlead.server.replica;

import static java.util.Objects.requireNonNull;

import io.fairlead.kv.KvError;
import io.fairlead.kv.watch.WatchEvents;
import io.fairlead.kv.watch.WatchListener;
import io.fairlead.kv.watch.WatchSpec;
import io.fairlead.kv.watch.WatchStream;
import io.fairlead.server.limits.CallerExecutor;
import io.fairlead.server.limits.WorkerPools;
import java.lang.ref.WeakReference;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A watch whose listener decodes or renders events for a client. That work would delay every other watcher and every
 * registration if it ran on the watch thread.
 *
 * <p><b>Threads:</b> the listeners of all such watches are called in order on the thread {@code client-events}, so they
 * may share state without a lock. Only {@link WatchListener#isReady} is called on the watch thread.
 *
 * <p><b>Memory:</b> while too many events are queued for that thread, the watchers pause and later catch up from the store.
 */
public final class ClientWatch implements WatchStream {
    private static final Logger LOG = LoggerFactory.getLogger(ClientWatch.class);

    private static final long MAX_QUEUED_BYTES = 4 << 20;
    private static final int CALL_BYTES = 128;
    private static final Executor THREAD = WorkerPools.single("client-events");
    private static final AtomicLong QUEUED_BYTES = new AtomicLong();

    /** The watchers of a range share a batch, so it counts once. */
    private static volatile WeakReference<@Nullable WatchEvents> lastBatch = new WeakReference<>(null);

    private final Executor executor = CallerExecutor.inheritedBy(THREAD);
    private final WatchListener listener;
    private volatile @Nullable WatchStream stream;
    private volatile boolean isClosed;

    private ClientWatch(WatchListener listener) {
        this.listener = listener;
    }

    /** Opens a watch with {@code opener}, which is one of the {@link Replica#watch} methods. */
    public static WatchStream open(WatchListener listener, Function<WatchListener, WatchStream> opener) {
        ClientWatch watch = new ClientWatch(listener);
        watch.stream = opener.apply(watch.new Forwarder());
        return watch;
    }

    private WatchStream stream() {
        return requireNonNull(stream);
    }

    @Override
    public void create(long watchId, WatchSpec spec) {
        stream().create(watchId, spec);
    }

    @Override
    public void cancel(long watchId) {
        stream().cancel(watchId);
    }

    @Override
    public void requestProgress() {
        stream().requestProgress();
    }

    @Override
    public void requestProgress(long revision) {
        stream().requestProgress(revision);
    }

    @Override
    public void resume() {
        stream().resume();
    }

    @Override
    public void close() {
        isClosed = true;
        stream().close();
    }

    private void enqueue(long eventBytes, Runnable call) {
        QUEUED_BYTES.addAndGet(CALL_BYTES + eventBytes);
        executor.execute(() -> {
            try {
                if (!isClosed) {
                    call.run();
                }
            } catch (RuntimeException e) {
                LOG.warn("closing a watch stream because its listener threw an exception", e);
                close();
                listener.aborted();
            } finally {
                QUEUED_BYTES.addAndGet(-CALL_BYTES - eventBytes);
            }
        });
    }

    private final class Forwarder implements WatchListener {
        @Override
        public boolean isReady() {
            if (QUEUED_BYTES.get() < MAX_QUEUED_BYTES) {
                return listener.isReady();
            }
            enqueue(0, ClientWatch.this::resume);
            return false;
        }

        @Override
        public void changed(long watchId, WatchEvents events) {
            boolean isCounted = lastBatch.refersTo(events);
            if (!isCounted) {
                lastBatch = new WeakReference<>(events);
            }
            enqueue(isCounted ? 0 : events.encoded().length, () -> listener.changed(watchId, events));
        }

        @Override
        public void created(long watchId, long revision) {
            enqueue(0, () -> listener.created(watchId, revision));
        }

        @Override
        public void refused(Refusal refusal, long revision) {
            enqueue(0, () -> listener.refused(refusal, revision));
        }

        @Override
        public void denied(KvError reason, long revision) {
            enqueue(0, () -> listener.denied(reason, revision));
        }

        @Override
        public void limitExceeded(String limit, long revision) {
            enqueue(0, () -> listener.limitExceeded(limit, revision));
        }

        @Override
        public void permissionRevoked(long watchId, KvError reason, long revision) {
            enqueue(0, () -> listener.permissionRevoked(watchId, reason, revision));
        }

        @Override
        public void compacted(long watchId, long compactedRevision) {
            enqueue(0, () -> listener.compacted(watchId, compactedRevision));
        }

        @Override
        public void cancelled(long watchId, long revision) {
            enqueue(0, () -> listener.cancelled(watchId, revision));
        }

        @Override
        public void progress(long watchId, long revision) {
            enqueue(0, () -> listener.progress(watchId, revision));
        }

        @Override
        public void aborted() {
            enqueue(0, listener::aborted);
        }

        @Override
        public void dequeued(int keyBytes) {
            enqueue(0, () -> listener.dequeued(keyBytes));
        }
    }
}
