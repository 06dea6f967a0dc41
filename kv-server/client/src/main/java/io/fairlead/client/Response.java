package io.fairlead.client;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.http.HttpHeaders;
import java.net.http.HttpTimeoutException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP response, and its body as a stream. The JDK's own stream has no read timeout, so it would wait forever for a
 * member that has stopped responding.
 *
 * <p><b>Threads:</b> one reads; any may close it.
 */
final class Response extends InputStream implements Flow.Subscriber<List<ByteBuffer>> {
    private static final int MAX_TEXT_BYTES = 64 << 20;
    private static final ByteBuffer END = ByteBuffer.allocate(0);
    private static final ByteBuffer REQUEST_MORE = ByteBuffer.allocate(0);

    private final int status;
    private final HttpHeaders headers;
    private final Duration readTimeout;
    private final BlockingQueue<ByteBuffer> buffers = new LinkedBlockingQueue<>();
    private final CompletableFuture<Flow.Subscription> subscription = new CompletableFuture<>();
    private volatile @Nullable IOException failure;
    private ByteBuffer current = ByteBuffer.allocate(0);

    Response(int status, HttpHeaders headers, Duration readTimeout) {
        this.status = status;
        this.headers = headers;
        this.readTimeout = readTimeout;
    }

    /** Empty if the response has no such header. */
    String header(String name) {
        return headers.firstValue(name).orElse("");
    }

    int status() {
        return status;
    }

    /** Fails unless the response has a status, and a content type that starts with a text. */
    Response expect(int expectedStatus, String type) throws IOException {
        if (status != expectedStatus || !header("content-type").startsWith(type)) {
            throw new IOException("unexpected response with status " + status
                    + "; this is not the client URL of a Fairlead member, or the member is too old");
        }
        return this;
    }

    String text() throws IOException {
        return new String(readNBytes(MAX_TEXT_BYTES), StandardCharsets.UTF_8);
    }

    @Override
    public int read() throws IOException {
        return fill() ? current.get() & 0xFF : -1;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        if (length > 0 && !fill()) {
            return -1;
        }
        int count = Math.min(length, current.remaining());
        current.get(target, offset, count);
        return count;
    }

    private boolean fill() throws IOException {
        try {
            while (!current.hasRemaining() && current != END) {
                ByteBuffer next = buffers.poll(readTimeout.toMillis(), TimeUnit.MILLISECONDS);
                if (next == null) {
                    throw new HttpTimeoutException("no data for " + readTimeout.toSeconds() + " s");
                }
                if (next == REQUEST_MORE) {
                    subscription.join().request(1);
                }
                current = next;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
        IOException cause = failure;
        if (current == END && cause != null) {
            throw cause;
        }
        return current != END;
    }

    /** Closes the connection unless the whole body has arrived, and wakes the reader. */
    @Override
    public void close() {
        CompletableFuture<Void> unused = subscription.thenAccept(Flow.Subscription::cancel);
        buffers.add(END);
    }

    @Override
    public void onSubscribe(Flow.Subscription started) {
        subscription.complete(started);
        started.request(1);
    }

    @Override
    public void onNext(List<ByteBuffer> item) {
        buffers.addAll(item);
        buffers.add(REQUEST_MORE);
    }

    @Override
    public void onError(Throwable cause) {
        failure = new IOException("the connection was closed", cause);
        buffers.add(END);
    }

    @Override
    public void onComplete() {
        buffers.add(END);
    }
}
