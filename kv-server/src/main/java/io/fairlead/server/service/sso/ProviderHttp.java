package io.fairlead.server.service.sso;

import com.nimbusds.oauth2.sdk.http.HTTPRequest;
import com.nimbusds.oauth2.sdk.http.HTTPResponse;
import io.fairlead.server.StartException;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.tls.OptionFile;
import io.fairlead.server.tls.TrustStoreLoader;
import java.io.ByteArrayOutputStream;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends requests to the provider. Unlike the library's own sender, it bounds the total time and size of a response. */
final class ProviderHttp {
    /** For the start of a sign-in. It is shorter than kvctl's timeout, so that kvctl can show the cause. */
    static final int START_SECONDS = 4;
    /** For requests in which the provider may have to query its directory. */
    static final int CLAIMS_SECONDS = 15;
    /** A refresh that times out may lose the only valid refresh token, and no client waits for it. */
    static final int REFRESH_SECONDS = 60;

    private static final Logger LOG = LoggerFactory.getLogger(ProviderHttp.class);
    private static final int MAX_RESPONSE_BYTES = 1 << 20;

    private final HttpClient client;
    private final HttpClient proxyClient;
    private final Optional<EnvironmentProxy> proxy;

    /** Earlier releases ignored {@code HTTPS_PROXY}, so it may name a proxy that cannot reach an internal provider. */
    private volatile boolean prefersProxy = true;

    ProviderHttp(OptionFile caFile, Map<String, String> environment) {
        proxy = EnvironmentProxy.of(environment);
        try {
            SSLContext tls = SSLContext.getInstance("TLS");
            tls.init(null, new TrustManager[] {TrustStoreLoader.read(caFile)}, null);
            HttpClient.Builder builder =
                    HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).sslContext(tls);
            client = builder.build();
            proxyClient = proxy.map(one -> builder.proxy(one).build()).orElse(client);
        } catch (GeneralSecurityException e) {
            throw new StartException(caFile + " cannot be used: " + e.getMessage(), e);
        }
    }

    /** Returns the body of a successful response. It is safe to repeat, so it also finds out whether the proxy is the way. */
    String get(URI uri) {
        boolean usesProxy = prefersProxy && hasProxyFor(uri);
        try {
            return get(uri, usesProxy);
        } catch (WebException first) {
            if (!hasProxyFor(uri)) {
                throw first;
            }
            try {
                String body = get(uri, !usesProxy);
                prefersProxy = !usesProxy;
                LOG.warn(
                        "the identity provider is now called {} HTTPS_PROXY: cause={}",
                        usesProxy ? "without" : "through",
                        first.getMessage());
                return body;
            } catch (WebException second) {
                throw first;
            }
        }
    }

    private String get(URI uri, boolean usesProxy) {
        HTTPResponse response = send(new HTTPRequest(HTTPRequest.Method.GET, uri), START_SECONDS, usesProxy);
        if (!response.indicatesSuccess()) {
            throw unavailable(uri, "status " + response.getStatusCode());
        }
        return response.getBody();
    }

    /** Blocks until the response is complete. Follows no redirect. Throws a {@link WebException} if the provider is down. */
    HTTPResponse send(HTTPRequest request, int timeoutSeconds) {
        return send(request, timeoutSeconds, prefersProxy && hasProxyFor(request.getURI()));
    }

    private HTTPResponse send(HTTPRequest request, int timeoutSeconds, boolean usesProxy) {
        URI uri = request.getURI();
        if (!SsoOption.isSecure(uri.toString())) {
            throw unavailable(uri, "the URL does not use https");
        }
        HttpRequest.Builder sent = HttpRequest.newBuilder(uri)
                .method(
                        request.getMethod().name(),
                        HttpRequest.BodyPublishers.ofString(Objects.requireNonNullElse(request.getBody(), "")));
        request.getHeaderMap().forEach((name, values) -> values.forEach(value -> sent.header(name, value)));
        proxy.filter(any -> usesProxy)
                .flatMap(EnvironmentProxy::authorization)
                .ifPresent(value -> sent.header("Proxy-Authorization", value));
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        var pending = (usesProxy ? proxyClient : client)
                .sendAsync(sent.build(), HttpResponse.BodyHandlers.ofByteArrayConsumer(chunk -> {
                    if (body.size() <= MAX_RESPONSE_BYTES) {
                        chunk.ifPresent(body::writeBytes);
                    }
                }));
        try {
            HttpResponse<Void> received = pending.get(timeoutSeconds, TimeUnit.SECONDS);
            if (body.size() > MAX_RESPONSE_BYTES) {
                throw unavailable(uri, "the response is larger than 1 MiB");
            }
            if (received.statusCode() == 407) {
                throw unavailable(
                        uri,
                        "the proxy requires valid credentials; put them into HTTPS_PROXY, and start Java with -Djdk.http.auth.tunneling.disabledSchemes=");
            }
            if (received.statusCode() >= 500 || received.statusCode() == 429) {
                throw unavailable(uri, "status " + received.statusCode());
            }
            HTTPResponse response = new HTTPResponse(received.statusCode());
            received.headers().map().forEach((name, values) -> response.setHeader(name, values.toArray(String[]::new)));
            response.setBody(body.toString(StandardCharsets.UTF_8));
            return response;
        } catch (ExecutionException e) {
            throw unavailable(
                    uri,
                    e.getCause() instanceof ConnectException
                            ? "cannot connect"
                            : e.getCause() + (e.getCause() instanceof SSLException ? "; check --oidc-ca-file" : ""));
        } catch (TimeoutException e) {
            throw unavailable(uri, "no response within " + timeoutSeconds + " s");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new WebException(503, "this member is stopping");
        } finally {
            pending.cancel(true);
        }
    }

    private boolean hasProxyFor(URI uri) {
        return proxy.isPresent() && proxy.get().appliesTo(uri);
    }

    private WebException unavailable(URI uri, String cause) {
        return failure("the identity provider is unavailable at " + uri
                + (prefersProxy && hasProxyFor(uri) ? " through HTTPS_PROXY" : "") + ": " + cause);
    }

    /** The status is not 5xx, for which clients and load balancers would blame this member and try the others. */
    static WebException failure(String message) {
        return new WebException(424, message);
    }
}
