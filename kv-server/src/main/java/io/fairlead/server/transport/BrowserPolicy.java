package io.fairlead.server.transport;

import io.fairlead.server.ClientRules;
import io.fairlead.server.HostPort;
import io.fairlead.server.ServerConfig;
import io.fairlead.server.api.http.BasicAuthenticator;
import io.fairlead.server.api.http.SessionCookie;
import io.fairlead.server.replica.Caller;
import io.vertx.core.Handler;
import io.vertx.core.http.HttpServerRequest;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Set;
import java.util.function.BooleanSupplier;

/** Chooses the filters that {@code --cors} and {@code --host-whitelist} put in front of each HTTP port. */
public final class BrowserPolicy {
    /** Allows all origins and hosts. */
    static final BrowserPolicy OPEN =
            new BrowserPolicy(Set.of(), Set.of(), Set.of(), () -> false, new SessionCookie(0, ""));

    private final Set<String> origins;
    private final Set<String> hosts;
    private final Set<String> browserHosts;
    private final BooleanSupplier isAuthEnabled;
    private final SessionCookie cookie;

    private BrowserPolicy(
            Set<String> origins,
            Set<String> hosts,
            Set<String> browserHosts,
            BooleanSupplier isAuthEnabled,
            SessionCookie cookie) {
        this.origins = origins;
        this.hosts = hosts;
        this.browserHosts = browserHosts;
        this.isAuthEnabled = isAuthEnabled;
        this.cookie = cookie;
    }

    /** Returns a member's policy. {@code isAuthEnabled} is called on event loops. */
    public static BrowserPolicy of(ServerConfig config, BooleanSupplier isAuthEnabled, SessionCookie cookie) {
        ClientRules rules = config.clients();
        Set<String> browserHosts = new HashSet<>(rules.allowedHosts());
        browserHosts.remove(ClientRules.AUTOMATIC_HOSTS);
        config.listenClients().forEach(address -> browserHosts.add(address.host()));
        HostPort.parseAll("advertise-client-urls", config.advertiseClientUrls(), new ArrayList<>())
                .forEach(address -> browserHosts.add(address.host()));
        return new BrowserPolicy(rules.allowedOrigins(), rules.allowedHosts(), browserHosts, isAuthEnabled, cookie);
    }

    /** Protects a port that serves APIs. */
    Handler<HttpServerRequest> protect(Handler<HttpServerRequest> handler) {
        Handler<HttpServerRequest> next = new OriginFilter(origins, request -> handler.handle(withSession(request)));
        return hosts.isEmpty() || hosts.contains(ClientRules.AUTOMATIC_HOSTS)
                ? checkLocalBrowsers(next)
                : HostHeaderFilter.forAllClients(hosts, next);
    }

    /** Turns the console's cookie into a bearer token. It replaces Basic credentials, which browsers add by themselves. */
    private HttpServerRequest withSession(HttpServerRequest request) {
        String origin = request.getHeader(SessionCookie.ORIGIN_HEADER);
        if (origin != null && SessionCookie.isFromConsole(request::getHeader)) {
            String session = cookie.read(origin, request.headers().getAll("cookie"));
            String explicit = request.getHeader("authorization");
            if (session != null && (explicit == null || BasicAuthenticator.isBasic(explicit))) {
                request.headers().set("authorization", Caller.BEARER + session);
            }
        }
        return request;
    }

    /** Protects a metrics port. As in etcd, probes and scrapers may use any host name there. */
    Handler<HttpServerRequest> protectMetrics(Handler<HttpServerRequest> handler) {
        return origins.isEmpty() ? handler : checkLocalBrowsers(new OriginFilter(origins, handler));
    }

    /** If all origins are allowed, a page has no need for DNS rebinding. */
    private Handler<HttpServerRequest> checkLocalBrowsers(Handler<HttpServerRequest> next) {
        return hosts.isEmpty() || origins.isEmpty()
                ? next
                : HostHeaderFilter.forLocalBrowsers(browserHosts, isAuthEnabled, next);
    }
}
