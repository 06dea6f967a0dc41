package io.fairlead.client;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Flow;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** The JDK's HTTP client with one thread, which {@link #close} ends on every Java version. <b>Threads:</b> any. */
final class Http implements AutoCloseable {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);

    private final HttpClient client;
    private final @Nullable SSLContext tls;
    private final @Nullable Thread selector;
    private final Map<String, Http> byHost = new HashMap<>();
    private boolean isClosed;

    Http(@Nullable SSLContext tls) {
        this.tls = tls;
        HttpClient.Builder builder = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(CONNECT_TIMEOUT)
                .executor(Runnable::run); // Its tasks only pass buffers to the thread that waits for them.
        client = (tls == null ? builder : builder.sslContext(tls)).build();
        selector = Runtime.version().feature() >= 21 ? null : findSelector(client);
    }

    /** Before Java 21 the client cannot be closed, but it stops when its thread is interrupted. Both show the same ID. */
    private static @Nullable Thread findSelector(HttpClient client) {
        String name = client.toString().replaceFirst(".*\\((\\d+)\\)", "HttpClient-$1-SelectorManager");
        Thread[] threads = new Thread[2 * Thread.activeCount() + 64];
        return Arrays.stream(threads, 0, Thread.enumerate(threads))
                .filter(thread -> thread.getName().equals(name))
                .findFirst()
                .orElse(null);
    }

    /** A client for TLS connections to the IP addresses of a host. It is closed with this one. */
    synchronized Http verifying(String host) throws IOException {
        if (isClosed) {
            throw new IOException("the client is closed");
        }
        return byHost.computeIfAbsent(
                host,
                any -> new Http(new NamedTlsContext(
                        tls == null && host.contains("_") ? TlsLoader.ofJvm() : client::sslContext, host)));
    }

    /** Returns when the headers have arrived. The caller must close the response. */
    Response send(HttpRequest request, Duration readTimeout) throws IOException {
        try {
            HttpResponse<Flow.Publisher<List<ByteBuffer>>> head =
                    client.send(request, HttpResponse.BodyHandlers.ofPublisher());
            Response response = new Response(head.statusCode(), head.headers(), readTimeout);
            head.body().subscribe(response);
            return response;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        byHost.values().forEach(Http::close);
        if (selector != null) {
            selector.interrupt();
            Worker.join(selector);
        } else if (Runtime.version().feature() >= 21) {
            try {
                HttpClient.class.getMethod("shutdownNow").invoke(client);
                HttpClient.class.getMethod("awaitTermination", Duration.class).invoke(client, CONNECT_TIMEOUT);
            } catch (ReflectiveOperationException e) {
                if (!(e.getCause() instanceof InterruptedException)) {
                    throw new IllegalStateException("cannot close the HTTP client", e);
                }
                Thread.currentThread().interrupt();
            }
        }
    }
}
