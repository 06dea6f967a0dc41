package io.fairlead.store.client;

import io.fairlead.kv.remote.ServerState;
import io.fairlead.kv.remote.StoreResult;
import io.fairlead.kv.remote.StoreWrite;
import io.fairlead.kv.remote.WriteNumber;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Numbers the writes of a client, and sends them in order until each has a result. After a failure or a change of
 * servers, it starts again with the oldest one. The cluster applies each number once.
 *
 * <p><b>Threads:</b> any thread may call the public methods. The rest runs on the event loop.
 */
public final class WriteSession {
    /** Keeps the results in flight within what the cluster stores for a session, and probes from waiting long. */
    private static final int WINDOW_BYTES = 240 << 10;

    private static final int WRITE_OVERHEAD_BYTES = 448;
    private static final Duration RETRY_DELAY = Duration.ofMillis(50);

    private final Connector connector;
    private final Runnable checkServer;
    private final Deque<Write> unsent = new ArrayDeque<>();

    /** Begins with the oldest write that still needs its result. */
    private final Deque<Write> sent = new ArrayDeque<>();

    private long id = new SecureRandom().nextLong();
    private long lastNumber;
    private long numberedWrites;
    private long sentBytes;
    private @Nullable ServerLink link;
    private boolean isLinkUsable;
    private boolean isDelayed;
    private volatile boolean isEnabled;

    /** Receives the outcome of a write. */
    public interface Listener {
        /** Returns whether the outcome is no longer needed. */
        boolean isDone();

        /** Called with the response. */
        void onResult(StoreResult result);

        /** Called if the write had no effect, or with {@link CallStatus#UNKNOWN}. */
        void onRefused(CallStatus status);
    }

    WriteSession(Connector connector, Runnable checkServer) {
        this.connector = connector;
        this.checkServer = checkServer;
    }

    /** Returns whether the cluster is known to support numbered writes. */
    public boolean isEnabled() {
        return isEnabled;
    }

    /** Queues a write. */
    public Write submit(StoreWrite request, Listener listener) {
        Write write = new Write(request, listener);
        connector.execute(() -> {
            unsent.add(write);
            sendMore();
        });
        return write;
    }

    /** Called after each successful probe. A restored cluster may have a write without knowing its number. */
    void onState(ServerState state, boolean continuesHistory) {
        isEnabled = state.hasNumberedWrites();
        numberedWrites = state.getNumberedWrites();
        if (!continuesHistory) {
            rewind();
            id = new SecureRandom().nextLong();
            for (Write write : unsent) {
                write.listener.onRefused(new CallStatus(
                        write.abandon() ? CallStatus.UNKNOWN : CallStatus.ABORTED,
                        "the cluster was restored or created again"));
            }
        }
    }

    /** Sets the server. While there is none, the previous one can still deliver results. */
    void use(@Nullable ServerLink next) {
        isLinkUsable = next != null;
        if (next != null && !next.equals(link)) {
            link = next;
            rewind();
        }
        sendMore();
    }

    private void rewind() {
        while (!sent.isEmpty()) {
            sent.getLast().latest = null;
            unsent.addFirst(sent.removeLast());
        }
        sentBytes = 0;
    }

    private void sendMore() {
        while (!sent.isEmpty() && sent.getFirst().isOver()) {
            sentBytes -= sent.removeFirst().bytes;
        }
        for (Write next = unsent.peek(); next != null; next = unsent.peek()) {
            if (next.isOver()) {
                unsent.remove();
            } else if (link != null
                    && isLinkUsable
                    && isEnabled
                    && !isDelayed
                    && sentBytes + next.bytes <= WINDOW_BYTES) {
                sent.add(unsent.remove());
                sentBytes += next.bytes;
                next.sendTo(link);
            } else {
                return;
            }
        }
    }

    private void retryLater() {
        rewind();
        isDelayed = true;
        checkServer.run();
        connector.schedule(RETRY_DELAY, () -> {
            isDelayed = false;
            sendMore();
        });
    }

    /** One write, through all of its attempts. */
    public final class Write {
        private final StoreWrite request;
        private final Listener listener;
        private final int bytes;
        private final WriteNumber.Builder number = WriteNumber.newBuilder();
        private @Nullable Attempt latest;

        // Guarded by this, so that no attempt starts after the caller was told that the write had no effect.
        private int openAttempts;
        private boolean isAbandoned;

        private Write(StoreWrite request, Listener listener) {
            this.request = request;
            this.listener = listener;
            int size = WRITE_OVERHEAD_BYTES + request.getSerializedSize();
            // A write on its own stream takes the whole window, so that it keeps its place in the order.
            bytes = size > ServerLink.MAX_SHARED_BYTES ? WINDOW_BYTES : size;
        }

        /** Rules out further attempts, and returns whether an earlier one may have an effect. */
        public synchronized boolean abandon() {
            isAbandoned = true;
            connector.execute(WriteSession.this::sendMore);
            return openAttempts > 0;
        }

        private synchronized boolean isOver() {
            return isAbandoned || listener.isDone();
        }

        private void sendTo(ServerLink server) {
            synchronized (this) {
                if (isAbandoned) {
                    return;
                }
                number.setIsRepeated(openAttempts++ > 0);
            }
            if (number.getNumber() == 0) {
                number.setSession(id).setNumber(++lastNumber).setSentAfter(numberedWrites);
            }
            number.setOldestPending(Math.max(1, sent.getFirst().number.getNumber()));
            latest = new Attempt(request.toBuilder().setNumber(number).build());
            server.start(latest);
        }

        private final class Attempt extends GrpcCall {
            Attempt(StoreWrite numbered) {
                super(UnaryCall.SERVICE + "Write", numbered);
            }

            @Override
            boolean isStreaming() {
                return false;
            }

            @Override
            boolean writes() {
                return true;
            }

            @Override
            void onMessage(byte[] message) throws IOException {
                if (latest != this) {
                    return;
                }
                StoreResult result = StoreResult.parseFrom(message);
                if (result.hasRefusal()) {
                    listener.onRefused(new CallStatus(
                            result.getRefusal().getCode(), result.getRefusal().getMessage()));
                } else {
                    listener.onResult(result);
                }
                sendMore();
            }

            @Override
            void onFailed(CallStatus status) {
                if (status.code() == CallStatus.ABORTED) {
                    synchronized (Write.this) {
                        openAttempts--;
                    }
                }
                if (latest != this) {
                    return;
                }
                if (status.isRefusal() && !number.getIsRepeated()) {
                    listener.onRefused(status);
                    sendMore();
                } else {
                    retryLater();
                }
            }
        }
    }
}
