package io.fairlead.server.service.sso;

import io.fairlead.server.common.CidrRange;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Selects a proxy by {@code HTTPS_PROXY} and {@code NO_PROXY}, which the JDK ignores. Immutable. */
final class EnvironmentProxy extends ProxySelector {
    private static final Logger LOG = LoggerFactory.getLogger(EnvironmentProxy.class);
    private static final Pattern IP_ADDRESS =
            Pattern.compile("((25[0-5]|2[0-4]\\d|1?\\d?\\d)(\\.(?!$)|$)){4}|\\[?[0-9a-f]*:[0-9a-f]*:[0-9a-f:.]*]?");

    private final URI proxy;
    private final List<String> exceptions;

    private EnvironmentProxy(URI proxy, String exceptions) {
        this.proxy = proxy;
        this.exceptions = List.of(exceptions.toLowerCase(Locale.ROOT).split("[,\\s]+", -1));
    }

    /** Returns empty if the JVM's settings apply: they name a proxy, or the environment has no usable one. */
    static Optional<EnvironmentProxy> of(Map<String, String> environment) {
        String url = variable(environment, "HTTPS_PROXY");
        if (url.isEmpty() || System.getProperty("https.proxyHost") != null) {
            return Optional.empty();
        }
        try {
            URI proxy = new URI(url.contains("://") ? url : "http://" + url);
            if ("http".equalsIgnoreCase(proxy.getScheme()) && proxy.getHost() != null && proxy.getPort() <= 65_535) {
                return Optional.of(new EnvironmentProxy(proxy, variable(environment, "NO_PROXY")));
            }
        } catch (URISyntaxException e) {
            // Its message could contain a password.
        }
        LOG.warn("HTTPS_PROXY is not used for the identity provider: it must have the form http://HOST:PORT");
        return Optional.empty();
    }

    private static String variable(Map<String, String> environment, String name) {
        String value = environment.getOrDefault(name, "");
        return (value.isBlank() ? environment.getOrDefault(name.toLowerCase(Locale.ROOT), "") : value).strip();
    }

    boolean appliesTo(URI uri) {
        String host = String.valueOf(uri.getHost()).toLowerCase(Locale.ROOT);
        String port = ":" + (uri.getPort() < 0 ? 443 : uri.getPort());
        return "https".equals(uri.getScheme())
                && !SsoOption.LOOPBACK.matcher(host).matches()
                && exceptions.stream().noneMatch(one -> covers(one.replaceFirst(port + "$", ""), host));
    }

    private static boolean covers(String exception, String host) {
        InetAddress address = addressOf(host);
        if (address == null || exception.equals("*")) {
            return exception.equals("*") || ("." + host).endsWith("." + exception.replaceFirst("^\\*?\\.", ""));
        }
        return CidrRange.parse(exception, EnvironmentProxy::addressOf)
                .filter(range -> range.contains(address))
                .isPresent();
    }

    private static @Nullable InetAddress addressOf(String text) {
        return CidrRange.parseAddress(text, IP_ADDRESS);
    }

    /** The value of {@code Proxy-Authorization}, if the URL has credentials. */
    Optional<String> authorization() {
        return Optional.ofNullable(proxy.getUserInfo())
                .map(user -> "Basic " + Base64.getEncoder().encodeToString(user.getBytes(StandardCharsets.UTF_8)));
    }

    @Override
    public List<Proxy> select(URI uri) {
        int port = proxy.getPort() < 0 ? 80 : proxy.getPort();
        return List.of(
                appliesTo(uri)
                        ? new Proxy(Proxy.Type.HTTP, InetSocketAddress.createUnresolved(proxy.getHost(), port))
                        : Proxy.NO_PROXY);
    }

    @Override
    public void connectFailed(URI uri, SocketAddress address, IOException failure) {
        // There is no other proxy to try, and the request reports the failure.
    }
}
