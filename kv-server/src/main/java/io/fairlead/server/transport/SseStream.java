package io.fairlead.server.transport;

import io.fairlead.server.api.http.EventSink;
import io.vertx.core.Context;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerResponse;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A server-sent events response that stays open until the client disconnects. An idle stream sends a comment
 * periodically, so that proxies do not close it and a vanished client is detected.
 *
 * <p><b>Threads:</b> any; writes happen on the connection's event loop.
 */
final class SseStream implements EventSink {
    private static final int HIGH_WATERMARK_BYTES = 256 << 10;
    private static final long KEEP_ALIVE_MILLIS = TimeUnit.SECONDS.toMillis(15);

    private final HttpServerResponse response;
    private final Context context;
    private final UnreadResponses.Client unread;
    private final Runnable onEnded;
    private final AtomicInteger pendingBytes = new AtomicInteger();
    private final long timer;
    private volatile Runnable whenReady = () -> {};
    private boolean hasSent;

    /** Starts the stream. Called on the event loop. */
    SseStream(HttpServerResponse response, Context context, UnreadResponses.Client unread, Runnable onEnded) {
        this.unread = unread;
        this.onEnded = onEnded;
        this.response = response;
        this.context = context;
        response.setChunked(true);
        response.putHeader("x-accel-buffering", "no"); // nginx would hold the events back
        write(counted(": \n\n")); // sends the response headers immediately
        timer = context.owner().setPeriodic(KEEP_ALIVE_MILLIS, id -> {
            if (!hasSent) {
                write(counted(": \n\n"));
            }
            hasSent = false;
        });
    }

    @Override
    public boolean isReady() {
        return pendingBytes.get() < HIGH_WATERMARK_BYTES;
    }

    @Override
    public void whenReady(Runnable action) {
        whenReady = action;
    }

    @Override
    public void send(String text) {
        Buffer bytes = counted(text);
        context.runOnContext(now -> {
            hasSent = true;
            write(bytes);
        });
    }

    private Buffer counted(String text) {
        Buffer bytes = Buffer.buffer(text);
        pendingBytes.addAndGet(bytes.length());
        unread.add(bytes.length());
        return bytes;
    }

    private void write(Buffer bytes) {
        if (response.ended() || response.closed()) {
            return;
        }
        response.write(bytes).onComplete(taken -> {
            unread.markProgress(bytes.length());
            unread.remove(bytes.length());
            int before = pendingBytes.getAndAdd(-bytes.length());
            if (before >= HIGH_WATERMARK_BYTES && before - bytes.length() < HIGH_WATERMARK_BYTES) {
                whenReady.run();
            }
        });
    }

    /** Cancels the keep-alive timer after the client has disconnected or the response has ended. */
    void stopKeepAlive() {
        context.owner().cancelTimer(timer);
    }

    @Override
    public void end() {
        context.runOnContext(now -> {
            stopKeepAlive();
            if (!response.ended() && !response.closed()) {
                response.end().onComplete(written -> onEnded.run());
            }
        });
    }
}
