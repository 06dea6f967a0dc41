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
 * Runs subscriptions on etcd's Watch service. Each has a stream to itself, so that it can pause. Streams are reused,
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
    private @Nullable GrpcConnection ready;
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

    /** Keeps later subscriptions off the existing streams, which have the previous token. */
    public void onTokenChanged() {
        connector.execute(() -> {
            generation++;
            idle.forEach(call -> call.connection.cancel(call));
            idle.clear();
        });
    }

    /** Sets the connection for new subscriptions. After a change of the history, their owners make new ones. */
    void use(@Nullable GrpcConnection connection, boolean continuesHistory) {
        ready = connection;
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
            GrpcConnection connection = ready;
            if (connection == null) {
                waiting.add(this);
                return;
            }
            WatchRequest create = WatchRequest.newBuilder()
                    .setCreateRequest(request.setWatchId(++lastId))
                    .build();
            WatchCall reused = idle.poll();
            WatchCall used = reused == null ? new WatchCall(connection, create) : reused;
            used.watcher = this;
            used.unconfirmed++;
            call = used;
            if (reused == null) {
                connection.start(used);
            } else {
                used.connection.send(used, create);
            }
        }

        @Override
        public void resume() {
            connector.execute(() -> {
                if (call != null) {
                    call.connection.resume(call);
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
                used.connection.cancel(used);
            } else {
                used.connection.send(
                        used,
                        WatchRequest.newBuilder()
                                .setCancelRequest(
                                        WatchCancelRequest.newBuilder().setWatchId(request.getWatchId()))
                                .build());
                // Not now, because the connection may be in the middle of accounting for a frame.
                connector.execute(() -> used.connection.resume(used));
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
        private final GrpcConnection connection;
        private final int openedIn = generation;
        private @Nullable Watcher watcher;

        /** The create requests without a response. A refusal has no watch ID, so only its position identifies it. */
        private int unconfirmed;

        WatchCall(GrpcConnection connection, WatchRequest first) {
            super("/etcdserverpb.Watch/Watch", first);
            this.connection = connection;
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
}
