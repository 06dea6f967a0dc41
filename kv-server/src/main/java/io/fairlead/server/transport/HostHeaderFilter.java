package io.fairlead.server.transport;

import io.netty.util.NetUtil;
import io.vertx.core.Handler;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.net.HostAndPort;
import io.vertx.core.net.SocketAddress;
import java.util.Locale;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Rejects plaintext HTTP requests whose host is not on the allow list, to prevent DNS rebinding. Otherwise a website
 * could point its own name at an address that only its visitors can reach, and bypass the same-origin policy. TLS
 * requests need no check, because the member's certificate must match the name.
 *
 * <p><b>Threads:</b> event loops.
 */
final class HostHeaderFilter implements Handler<HttpServerRequest> {
    private static final int MISDIRECTED = 421;
    private static final int MAX_HOST_CHARS = 253;

    private final Set<String> allowedHosts;
    private final Predicate<HttpServerRequest> isChecked;
    private final String remedy;
    private final Handler<HttpServerRequest> next;

    private HostHeaderFilter(
            Set<String> allowedHosts,
            Predicate<HttpServerRequest> isChecked,
            String remedy,
            Handler<HttpServerRequest> next) {
        this.allowedHosts =
                allowedHosts.stream().map(name -> name.toLowerCase(Locale.ROOT)).collect(Collectors.toSet());
        this.isChecked = isChecked;
        this.remedy = remedy;
        this.next = next;
    }

    /** Checks all clients, as etcd does. */
    static HostHeaderFilter forAllClients(Set<String> allowedHosts, Handler<HttpServerRequest> next) {
        return new HostHeaderFilter(
                allowedHosts, request -> true, "add it to --host-whitelist, or use a name from that list", next);
    }

    /** Checks only browsers that connect directly over loopback while authentication is disabled. */
    static HostHeaderFilter forLocalBrowsers(
            Set<String> allowedHosts, BooleanSupplier isAuthEnabled, Handler<HttpServerRequest> next) {
        return new HostHeaderFilter(
                allowedHosts,
                request -> isFromBrowser(request)
                        && isOverLoopback(request)
                        && !cannotBeRebound(hostOf(request))
                        && !isProxied(request)
                        && !isAuthEnabled.getAsBoolean(),
                "use localhost, enable authentication, or add the name to --host-whitelist, as in"
                        + " --host-whitelist auto,NAME",
                next);
    }

    @Override
    public void handle(HttpServerRequest request) {
        if (request.isSSL() || !isChecked.test(request) || allowedHosts.contains(hostOf(request))) {
            next.handle(request);
        } else {
            String name = hostOf(request);
            OpsEndpoints.respond(
                    request,
                    MISDIRECTED,
                    OpsEndpoints.TEXT,
                    "Host '" + name.substring(0, Math.min(name.length(), MAX_HOST_CHARS)) + "' is not allowed: "
                            + remedy + ".\n");
        }
    }

    private static String hostOf(HttpServerRequest request) {
        HostAndPort authority = request.authority();
        return authority == null ? "" : authority.host().toLowerCase(Locale.ROOT);
    }

    /**
     * A same-origin GET over plain HTTP has neither Origin nor Sec-Fetch headers, and in some browsers a script can
     * replace User-Agent. No script can remove Accept-Language or Accept-Encoding. Node.js sends both too, but with
     * Sec-Fetch-Mode, which a script cannot add.
     */
    private static boolean isFromBrowser(HttpServerRequest request) {
        String agent = request.getHeader("user-agent");
        return has(request, "origin")
                || has(request, "sec-fetch-site")
                || (has(request, "accept-language")
                        && has(request, "accept-encoding")
                        && !has(request, "sec-fetch-mode"))
                || (agent != null
                        && agent.startsWith("Mozilla/")
                        && !agent.contains("PowerShell")
                        && !agent.contains("(compatible;"));
    }

    /** Tests the connection, not the listen address, so that it covers a member that listens on all interfaces. */
    private static boolean isOverLoopback(HttpServerRequest request) {
        SocketAddress local = request.localAddress();
        String address = local == null ? null : local.hostAddress();
        return address != null && (address.startsWith("127.") || address.matches("[0:]+:1(%.*)?"));
    }

    private static boolean cannotBeRebound(String host) {
        return host.equals("localhost")
                || host.endsWith(".localhost")
                || NetUtil.isValidIpV4Address(host)
                || NetUtil.isValidIpV6Address(host);
    }

    /**
     * Whether a reverse proxy on this machine sent the request. A rebinding page can add forwarding headers itself, so
     * they count only together with something that it cannot forge.
     */
    private static boolean isProxied(HttpServerRequest request) {
        if (request.version() == HttpVersion.HTTP_1_0 || has(request, "via")) {
            return true;
        }
        HostAndPort authority = request.authority();
        SocketAddress local = request.localAddress();
        if (authority == null || local == null) {
            return false;
        }
        boolean isOtherPort = (authority.port() < 0 ? 80 : authority.port()) != local.port();
        boolean isForwarded = Stream.of(
                        "forwarded", "x-forwarded-for", "x-forwarded-host", "x-forwarded-proto", "x-real-ip")
                .anyMatch(header -> has(request, header));
        // This connection has no TLS, so if the browser uses TLS, a proxy has terminated it.
        String origin = request.getHeader("origin");
        if (origin == null ? has(request, "sec-fetch-site") : origin.startsWith("https://")) {
            return isOtherPort || isForwarded;
        }
        // A tunnel, such as ssh -L, changes the port too, but passes on the browser's Connection header.
        boolean isTunneled = authority.port() >= 0 && "keep-alive".equals(request.getHeader("connection"));
        return isOtherPort && isForwarded && !isTunneled;
    }

    private static boolean has(HttpServerRequest request, String header) {
        return request.headers().contains(header);
    }
}
