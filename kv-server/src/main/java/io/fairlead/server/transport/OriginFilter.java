package io.fairlead.server.transport;

import io.vertx.core.Handler;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.net.HostAndPort;
import io.vertx.core.net.SocketAddress;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Enforces {@code --cors}, and responds to preflight requests. Omitting the CORS headers is not enough, because
 * browsers open WebSockets and send simple POSTs without a preflight request.
 *
 * <p><b>Threads:</b> event loops.
 */
final class OriginFilter implements Handler<HttpServerRequest> {
    private static final int FORBIDDEN = 403;
    private static final int MAX_QUOTED_CHARS = 300;
    private static final Pattern FORWARDED_HOST = Pattern.compile("(?i)(?:^|[;, ])host=\"?([^\";,]+)");

    /** Empty if all origins are allowed. */
    private final Set<String> allowedOrigins;

    private final Handler<HttpServerRequest> next;

    OriginFilter(Set<String> allowedOrigins, Handler<HttpServerRequest> next) {
        this.allowedOrigins =
                allowedOrigins.stream().map(OriginFilter::normalize).collect(Collectors.toUnmodifiableSet());
        this.next = next;
    }

    @Override
    public void handle(HttpServerRequest request) {
        String origin = request.getHeader("origin");
        if (allowedOrigins.isEmpty()) {
            allow(request, "*");
        } else {
            request.response().putHeader("vary", "origin");
            if (origin != null && allowedOrigins.contains(normalize(origin))) {
                allow(request, origin);
            } else if (isForeign(request, origin) && !isConsoleScript(request)) {
                OpsEndpoints.respond(
                        request,
                        FORBIDDEN,
                        OpsEndpoints.TEXT,
                        "Requests from this web page are not allowed: add its origin" + quoted(origin)
                                + " to --cors.\n");
                return;
            }
        }
        if (request.method().equals(HttpMethod.OPTIONS)) {
            request.response().end();
        } else {
            next.handle(request);
        }
    }

    /** The origin for a message: shortened, and percent-encoded except for the characters of a valid one. */
    private static String quoted(@Nullable String origin) {
        if (origin == null) {
            return "";
        }
        StringBuilder text = new StringBuilder(" (");
        for (int i = 0; i < origin.length() && text.length() < MAX_QUOTED_CHARS; i++) {
            char c = origin.charAt(i);
            boolean isPlain = c < 128 && (Character.isLetterOrDigit(c) || ":/.-_[]".indexOf(c) >= 0);
            text.append(isPlain ? String.valueOf(c) : "%%%02X".formatted((int) c));
        }
        return text.append(text.length() < MAX_QUOTED_CHARS ? ")" : "...)").toString();
    }

    /** Sends etcd's headers, and what browsers need in addition for the other APIs. */
    private static void allow(HttpServerRequest request, String origin) {
        HttpServerResponse response = request.response()
                .putHeader("access-control-allow-methods", "POST, GET, OPTIONS, PUT, DELETE")
                .putHeader("access-control-allow-origin", origin)
                .putHeader("access-control-allow-headers", "accept, content-type, authorization");
        if (request.getHeader("origin") == null) {
            return;
        }
        response.putHeader("access-control-expose-headers", "*");
        if (request.getHeader("access-control-request-method") != null) {
            response.putHeader("access-control-allow-methods", "POST, GET, OPTIONS, PUT, DELETE, PATCH");
            String requested = request.getHeader("access-control-request-headers");
            if (requested != null) {
                response.putHeader("access-control-allow-headers", requested);
            }
        }
    }

    private static boolean isForeign(HttpServerRequest request, @Nullable String origin) {
        return origin == null ? isEmbeddedByAnotherOrigin(request) : !isOwn(request, normalize(origin));
    }

    /** These files are public. Browsers load modules with an Origin, but without the console's own header. */
    private static boolean isConsoleScript(HttpServerRequest request) {
        String path = request.path();
        return isRead(request)
                && path != null
                && path.startsWith("/ui/")
                && (path.endsWith(".js") || path.endsWith(".mjs"));
    }

    /** Detects a script or image element on another origin's page. It sends no Origin. Links stay allowed. */
    private static boolean isEmbeddedByAnotherOrigin(HttpServerRequest request) {
        String site = request.getHeader("sec-fetch-site");
        boolean isOtherOrigin = "cross-site".equals(site) || "same-site".equals(site);
        return isOtherOrigin && !("navigate".equals(request.getHeader("sec-fetch-mode")) && isRead(request));
    }

    private static boolean isRead(HttpServerRequest request) {
        return request.method().equals(HttpMethod.GET) || request.method().equals(HttpMethod.HEAD);
    }

    /**
     * Whether the page came from the address that it calls, which may be that of a reverse proxy. A page of another
     * origin cannot forge these headers: it could add them only after a preflight request, which is rejected.
     */
    private static boolean isOwn(HttpServerRequest request, String origin) {
        int schemeEnd = origin.indexOf("://");
        if (schemeEnd < 0) {
            return false; // "null": a sandboxed frame or a local file
        }
        // Browsers send this only to https:// and loopback addresses.
        String site = request.getHeader("sec-fetch-site");
        if (site != null) {
            return site.equals("same-origin");
        }
        String scheme = origin.substring(0, schemeEnd + "://".length());
        HostAndPort authority = request.authority();
        String host =
                authority == null ? null : authority.host() + (authority.port() < 0 ? "" : ":" + authority.port());
        // The console states its origin, for proxies without TLS that leave no trace of the public host name.
        return origin.equals(request.getHeader("x-fairlead-origin"))
                || names(request, scheme, host, origin)
                || names(request, scheme, forwardedHost(request), origin);
    }

    private static boolean names(HttpServerRequest request, String scheme, @Nullable String host, String origin) {
        if (host == null) {
            return false;
        }
        String called = normalize(scheme + host);
        // nginx's $host drops the port. Without a proxy, only requests to ports 80 and 443 have none.
        SocketAddress local = request.localAddress();
        boolean isPortDropped =
                host.lastIndexOf(':') <= host.lastIndexOf(']') && local != null && !isDefaultPort(local.port());
        return origin.equals(called) || (isPortDropped && origin.startsWith(called + ":"));
    }

    private static boolean isDefaultPort(int port) {
        return port == 80 || port == 443;
    }

    /** The host that the first proxy was called by. */
    private static @Nullable String forwardedHost(HttpServerRequest request) {
        String hosts = request.getHeader("x-forwarded-host");
        if (hosts != null) {
            return hosts.split(",", 2)[0].strip();
        }
        String forwarded = request.getHeader("forwarded");
        Matcher host = FORWARDED_HOST.matcher(forwarded == null ? "" : forwarded);
        return host.find() ? host.group(1) : null;
    }

    /** Spells an origin as browsers do: in lower case, without a final slash or the default port. */
    private static String normalize(String origin) {
        String lower = withoutSuffix(origin.toLowerCase(Locale.ROOT), "/");
        return withoutSuffix(lower, lower.startsWith("https:") ? ":443" : ":80");
    }

    private static String withoutSuffix(String text, String suffix) {
        return text.endsWith(suffix) ? text.substring(0, text.length() - suffix.length()) : text;
    }
}
