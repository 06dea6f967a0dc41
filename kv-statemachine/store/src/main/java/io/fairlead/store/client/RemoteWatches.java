package io.fairlead.store.client;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvError;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.local.Backend;
import io.fairlead.kv.local.KeyMap;
import io.fairlead.kv.proto.WatchCancelRequest;
import io.fairlead.kv.proto.WatchCreateRequest;
import io.fairlead.kv.proto.WatchRequest;
import io.fairlead.kv.proto.WatchResponse;
import io.fairlead.kv.remote.LockWatch;
import io.fairlead.kv.remote.StoreResult;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs subscriptions and lock watches. On a server without sessions, each subscription has a stream to itself, so that
 * it can pause. Those streams are reused,
 * because each wait for a lock needs one, and servers and proxies limit how many a client may reset.
 *
 * <p>A slow subscriber is interrupted, and later continues from the server's history. Unread events would make the server
 * hold back the other responses of the connection. It pauses only within a revision, which cannot be continued.
 *
 * <p><b>Threads:</b> any thread may call the public methods. The rest runs on the event loop.
 */
public final class RemoteWatches {
    private static final int MAX_IDLE_STREAMS = 128;
    private static final Duration RETRY_DELAY = Duration.ofMillis(100);

    private final Connector connector;
    private final Function<KvResult, RuntimeException> toException;
    private final LongConsumer onRevision;
    private final Set<Watcher> waiting = new LinkedHashSet<>();
    private final Deque<WatchCall> idle = new ArrayDeque<>();
    private @Nullable ServerLink ready;
    private volatile boolean hasLockWatches = true;
    private long lastId;
    private int generation;

    /** {@code onRevision} is told the revision of events before they are delivered. */
    public RemoteWatches(
            Connector connector, Function<KvResult, RuntimeException> toException, LongConsumer onRevision) {
        this.connector = connector;
        this.toException = toException;
        this.onRevision = onRevision;
    }

    /** Implements {@link Backend#watch}. */
    public Backend.Subscription watch(KeyRange range, long fromRevision, Backend.Subscriber subscriber) {
        Watcher watcher = new Watcher(
                WatchCreateRequest.newBuilder()
                        .setKey(ByteString.copyFrom(range.from()))
                        .setRangeEnd(KeyMap.endOf(range))
                        .setStartRevision(fromRevision)
                        .setFragment(true),
                subscriber);
        connector.execute(watcher::start);
        return watcher;
    }

    /** Implements {@link Backend#watchLock}, but calls back on the event loop. The revision 0 means deleted. */
    public @Nullable Runnable watchLock(LockWatch request, LongConsumer onFirstAt, Runnable onInterrupted) {
        if (!hasLockWatches) {
            return null;
        }
        LockCall call = new LockCall(request, onFirstAt, onInterrupted);
        connector.execute(call::start);
        return () -> connector.execute(call::cancel);
    }

    /** Keeps later subscriptions off the existing streams, which have the previous token. */
    public void onTokenChanged() {
        connector.execute(() -> {
            generation++;
            idle.forEach(call -> call.link.cancel(call));
            idle.clear();
        });
    }

    /** Sets the connection for new subscriptions. After a change of the history, their owners make new ones. */
    void use(@Nullable ServerLink link, boolean continuesHistory) {
        ready = link;
        if (link != null) {
            hasLockWatches = link.hasSessions();
        }
        List<Watcher> started = continuesHistory ? List.copyOf(waiting) : List.of();
        waiting.clear();
        started.forEach(Watcher::start);
    }

    private final class Watcher implements Backend.Subscription {
        private final WatchCreateRequest.Builder request;
        private final Backend.Subscriber subscriber;
        private @Nullable WatchCall call;

        Watcher(WatchCreateRequest.Builder request, Backend.Subscriber subscriber) {
            this.request = request;
            this.subscriber = subscriber;
        }

        void start() {
            ServerLink link = ready;
            if (link == null) {
                waiting.add(this);
                return;
            }
            WatchRequest create = WatchRequest.newBuilder()
                    .setCreateRequest(request.setWatchId(++lastId))
                    .build();
            WatchCall reused = idle.poll();
            WatchCall used = reused == null ? new WatchCall(link, create) : reused;
            used.watcher = this;
            used.unconfirmed++;
            call = used;
            if (reused == null) {
                link.start(used);
            } else {
                used.link.connection.send(used, create);
            }
        }

        @Override
        public void resume() {
            connector.execute(() -> {
                if (call != null) {
                    call.link.resume(call);
                }
            });
        }

        @Override
        public void close() {
            connector.execute(this::release);
        }

        private void release() {
            waiting.remove(this);
            WatchCall used = call;
            if (used == null) {
                return;
            }
            call = null;
            used.watcher = null;
            if (used.stream == null || used.openedIn != generation || idle.size() == MAX_IDLE_STREAMS) {
                used.link.cancel(used);
            } else {
                used.link.connection.send(
                        used,
                        WatchRequest.newBuilder()
                                .setCancelRequest(
                                        WatchCancelRequest.newBuilder().setWatchId(request.getWatchId()))
                                .build());
                // Not now, because the connection may be in the middle of accounting for a frame.
                connector.execute(() -> used.link.resume(used));
                idle.add(used);
            }
        }

        void onResponse(WatchCall from, WatchResponse response) {
            if (response.getCanceled()) {
                release();
                if (response.getCompactRevision() != 0) {
                    subscriber.onCompacted();
                } else {
                    subscriber.onFailed(toException.apply(errorOf(response.getCancelReason())));
                }
            } else if (response.getEventsCount() > 0) {
                onRevision.accept(response.getHeader().getRevision());
                boolean wasReady = subscriber.isReady();
                subscriber.onEvents(response.getEventsList(), response.getFragment());
                if (response.getFragment()) {
                    from.isPaused |= !subscriber.isReady();
                } else if (!wasReady) {
                    release();
                    subscriber.onInterrupted();
                }
            }
        }
    }

    private static KvResult errorOf(String cancelReason) {
        return Arrays.stream(KvError.values())
                .filter(error -> cancelReason.endsWith(error.message()))
                .findFirst()
                .map(KvResult::failed)
                .orElseGet(() -> KvResult.failed(KvError.LIMIT_EXCEEDED, cancelReason));
    }

    private final class WatchCall extends GrpcCall {
        private final ServerLink link;
        private final int openedIn = generation;
        private @Nullable Watcher watcher;

        /** The create requests without a response. A refusal has no watch ID, so only its position identifies it. */
        private int unconfirmed;

        WatchCall(ServerLink link, WatchRequest first) {
            super("/etcdserverpb.Watch/Watch", first);
            this.link = link;
        }

        @Override
        boolean isStreaming() {
            return true;
        }

        @Override
        void onMessage(byte[] message) throws IOException {
            WatchResponse response = WatchResponse.parseFrom(message);
            unconfirmed -= response.getCreated() ? 1 : 0;
            Watcher current = watcher;
            if (current != null
                    && (response.getCreated()
                            ? unconfirmed == 0
                            : response.getWatchId() == current.request.getWatchId())) {
                current.onResponse(this, response);
            }
        }

        @Override
        void onFailed(CallStatus status) {
            idle.remove(this);
            Watcher current = watcher;
            if (current != null) {
                current.call = null;
                connector.schedule(RETRY_DELAY, current.subscriber::onInterrupted);
            }
        }
    }

    private final class LockCall extends GrpcCall {
        private static final int REFUSED_DELAY_FACTOR = 10;

        private final LongConsumer onFirstAt;
        private final Runnable onInterrupted;
        private @Nullable ServerLink link;

        LockCall(LockWatch request, LongConsumer onFirstAt, Runnable onInterrupted) {
            super("", request);
            this.onFirstAt = onFirstAt;
            this.onInterrupted = onInterrupted;
        }

        void start() {
            if (ready == null || !ready.hasSessions()) {
                connector.schedule(RETRY_DELAY, onInterrupted);
            } else {
                link = ready;
                link.start(this);
            }
        }

        void cancel() {
            if (link != null) {
                link.cancel(this);
            }
        }

        @Override
        boolean isStreaming() {
            return true;
        }

        @Override
        void onMessage(byte[] message) throws IOException {
            long revision = StoreResult.parseFrom(message).getRevision();
            onRevision.accept(revision);
            onFirstAt.accept(revision);
        }

        @Override
        void onFailed(CallStatus status) {
            connector.schedule(
                    RETRY_DELAY.multipliedBy(status.code() == CallStatus.UNAVAILABLE ? 1 : REFUSED_DELAY_FACTOR),
                    onInterrupted);
        }
    }
}
