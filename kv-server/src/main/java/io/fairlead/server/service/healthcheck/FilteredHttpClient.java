package io.fairlead.server.service.healthcheck;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.fairlead.server.common.Failures;
import io.fairlead.server.service.registry.CheckTarget;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.util.NetUtil;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Posts to URLs that users have chosen, under the rules of health checks. A name is resolved once, and the address that the
 * filter has allowed is the one that is connected to. Redirects are not followed.
 *
 * <p><b>Threads:</b> any. It has its own, from the first request on, so that it never delays a probe.
 */
public final class FilteredHttpClient implements AutoCloseable {
    /** What {@link #describe} returns for a timeout. */
    public static final String TIMED_OUT = ProbeConnector.TIMED_OUT;

    private static final int MAX_ADDRESSES = 4;

    private final ProbeAddressFilter filter;
    private final HostResolver resolver = new HostResolver(InetAddress::getAllByName);
    private final MemberAddressCache members;
    private @Nullable ProbeConnector connector;
    private boolean isClosed;

    /** A request. {@code ca} has the only CAs to trust, in PEM, or is empty for those of the JVM. */
    public record Post(CheckTarget target, String ca, Map<String, String> headers, String body, boolean readsBody) {
        @Override
        public String toString() {
            return "POST " + target;
        }
    }

    /** A response. The header and the beginning of the body may be empty. */
    public record Response(int status, String retryAfter, String body) {}

    /** Creates a client for the addresses that {@code filter} allows. */
    public FilteredHttpClient(ProbeAddressFilter filter, MemberPorts ports) {
        this.filter = filter;
        this.members = new MemberAddressCache(() -> ports.resolve(resolver));
    }

    private synchronized ProbeConnector connector() {
        if (isClosed) {
            throw new RejectedExecutionException("the member is stopping");
        }
        if (connector == null) {
            connector = new ProbeConnector();
        }
        return connector;
    }

    /** Returns why a target is blocked, if its host is an address. It does not resolve or contact the target. */
    public CompletionStage<Optional<String>> refusalOfLiteral(CheckTarget target) {
        InetAddress literal = NetUtil.createInetAddressFromIpAddressString(target.host());
        return literal == null
                ? completedFuture(Optional.empty())
                : members.get().thenApply(known -> refusal(new InetSocketAddress(literal, target.port()), known));
    }

    private Optional<String> refusal(InetSocketAddress endpoint, MemberAddresses known) {
        return filter.rejectionReason(endpoint, known, false)
                .map(reason -> "the address is blocked, as it is for health checks: " + reason);
    }

    /** Sends a request on a new connection. Each {@code owner} has its own share of the threads for DNS lookups. */
    public CompletionStage<Response> post(Object owner, Post post, Duration timeout) {
        return members.get().thenCompose(known -> {
            long deadlineNanos = System.nanoTime() + timeout.toNanos();
            HttpHeaders headers = new DefaultHttpHeaders();
            post.headers.forEach(headers::set);
            HttpProbe.Request request = new HttpProbe.Request("POST", post.target, headers, post.body);
            return resolver.resolve(owner, post.target.host(), timeout.toNanos())
                    .thenCompose(addresses -> connect(post, addresses, known, deadlineNanos))
                    .thenCompose(channel ->
                            HttpProbe.send(channel, request, post.readsBody ? timeout.toMillis() : 0, deadlineNanos))
                    .thenApply(response -> new Response(response.status(), response.retryAfter(), response.body()));
        });
    }

    private CompletionStage<Channel> connect(
            Post post, List<InetAddress> addresses, MemberAddresses known, long deadlineNanos) {
        List<InetSocketAddress> endpoints = addresses.stream()
                .map(one -> new InetSocketAddress(one, post.target.port()))
                .toList();
        List<InetSocketAddress> allowed = endpoints.stream()
                .filter(one -> refusal(one, known).isEmpty())
                .limit(MAX_ADDRESSES)
                .toList();
        if (allowed.isEmpty()) {
            return CompletableFuture.failedFuture(new IOException(
                    endpoints.isEmpty()
                            ? "no address was found for the host"
                            : refusal(endpoints.get(0), known).orElseThrow()));
        }
        ProbeConnector opener = connector();
        return opener.connect(allowed, deadlineNanos).thenCompose(channel -> {
            if (!post.target.isHttps()) {
                return completedFuture(channel);
            }
            return post.ca.isEmpty()
                    ? opener.secure(channel, post.target.host(), false, false, deadlineNanos)
                    : ProbeConnector.secure(channel, post.target.host(), () -> trusting(post.ca), deadlineNanos);
        });
    }

    private static SslContext trusting(String ca) {
        try {
            return SslContextBuilder.forClient()
                    .sslProvider(SslProvider.JDK)
                    .endpointIdentificationAlgorithm("HTTPS")
                    .trustManager(certificatesIn(ca))
                    .build();
        } catch (SSLException e) {
            throw new IllegalStateException("cannot set up TLS", e);
        }
    }

    /** Returns the certificates in a PEM text; none if it is invalid. */
    public static List<X509Certificate> certificatesIn(String pem) {
        try {
            return CertificateFactory.getInstance("X.509")
                    .generateCertificates(new ByteArrayInputStream(pem.getBytes(UTF_8)))
                    .stream()
                    .map(X509Certificate.class::cast)
                    .toList();
        } catch (CertificateException e) {
            return List.of();
        }
    }

    /** Describes a failure of {@link #post}, without the path or the response. The result is not empty. */
    public static String describe(Throwable failure) {
        String text = ProbeConnector.describe(Failures.unwrap(failure));
        if (text.contains("PKIX path building failed")) {
            return "the certificate is not signed by a trusted CA";
        }
        return text.isEmpty() ? "the request failed" : text;
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        resolver.close();
        if (connector != null) {
            connector.close();
        }
    }
}
