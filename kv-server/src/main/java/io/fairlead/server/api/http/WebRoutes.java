package io.fairlead.server.api.http;

import io.fairlead.server.replica.Protocol;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP routing table. The raw path is matched segment by segment and decoded afterwards, so a service name that
 * contains an encoded slash is still one segment.
 *
 * <p>A template may end with {@code {name*}}, which matches the rest of the path, including slashes, or nothing.
 *
 * <p><b>Threads:</b> filled before the first request; read by any.
 */
public final class WebRoutes {
    private static final int MAX_QUOTED_PATH_LENGTH = 512;

    private final List<Route> routes;
    private final Map<Integer, List<SegmentRoute>> bySegmentCount;
    private final List<WildcardRoute> wildcardRoutes;
    private final Map<String, MissingRoute> claimedPrefixes;
    private final RoutePolicy policy;
    private final @Nullable Protocol protocol;
    private final UnaryOperator<WebHandler> decorator;

    private record SegmentRoute(Route route, List<String> parts) {}

    /** A route whose last parameter matches everything after {@code prefix}. */
    private record WildcardRoute(Route route, String prefix, String name) {
        boolean matches(String path) {
            return path.startsWith(prefix) && (path.length() == prefix.length() || path.charAt(prefix.length()) == '/');
        }

        String rest(String path) {
            return path.length() <= prefix.length() ? "" : path.substring(prefix.length() + 1);
        }
    }

    /**
     * One route.
     *
     * @param method for example {@code GET}
     * @param template the path, in which {@code {name}} matches any non-empty segment
     * @param handler handles the matching requests
     * @param policy how requests are admitted
     * @param protocol the protocol whose anonymous role applies; null if none does
     */
    public record Route(
            String method,
            String template,
            WebHandler handler,
            RoutePolicy policy,
            @Nullable Protocol protocol) {}

    /**
     * The route that matches a request.
     *
     * @param route the route
     * @param parameters the decoded path parameters
     */
    public record Match(Route route, Map<String, String> parameters) {}

    /** Responds, in a protocol's own form, to a request that matches no route. */
    public interface MissingRoute {
        /** {@code allowed} has the methods that the path has routes for. It may be empty. */
        WebResponse respond(String method, String path, Set<String> allowed);
    }

    /** Creates an empty table. */
    public WebRoutes() {
        this(
                new ArrayList<>(),
                new HashMap<>(),
                new ArrayList<>(),
                new LinkedHashMap<>(),
                RoutePolicy.DEFAULT,
                null,
                UnaryOperator.identity());
    }

    private WebRoutes(
            List<Route> routes,
            Map<Integer, List<SegmentRoute>> bySegmentCount,
            List<WildcardRoute> wildcardRoutes,
            Map<String, MissingRoute> claimedPrefixes,
            RoutePolicy policy,
            @Nullable Protocol protocol,
            UnaryOperator<WebHandler> decorator) {
        this.decorator = decorator;
        this.protocol = protocol;
        this.routes = routes;
        this.bySegmentCount = bySegmentCount;
        this.wildcardRoutes = wildcardRoutes;
        this.claimedPrefixes = claimedPrefixes;
        this.policy = policy;
    }

    /** Returns a view of this table that adds routes with another policy. */
    public WebRoutes with(RoutePolicy newPolicy) {
        return new WebRoutes(routes, bySegmentCount, wildcardRoutes, claimedPrefixes, newPolicy, protocol, decorator);
    }

    /** Returns a view of this table that adds the routes of a protocol. */
    public WebRoutes of(@Nullable Protocol newProtocol) {
        return new WebRoutes(routes, bySegmentCount, wildcardRoutes, claimedPrefixes, policy, newProtocol, decorator);
    }

    /** Returns a view of this table that adds routes whose requests first pass {@code check}, which may throw. */
    public WebRoutes checkedBy(Consumer<WebRequest> check) {
        return new WebRoutes(
                routes,
                bySegmentCount,
                wildcardRoutes,
                claimedPrefixes,
                policy,
                protocol,
                handler -> decorator.apply(request -> {
                    check.accept(request);
                    return handler.handle(request);
                }));
    }

    /** Returns a view of this table that adds routes which need no credentials. */
    public WebRoutes forEverybody() {
        return with(policy.withAccess(RoutePolicy.Access.EVERYBODY));
    }

    /** Returns a view of this table that adds routes {@linkplain RoutePolicy#withStaleReads with stale reads}. */
    public WebRoutes withStaleReads(Duration defaultMaxAge) {
        return with(policy.withStaleReads(defaultMaxAge));
    }

    /** Returns a view of this table that adds routes whose bodies carry configuration documents. */
    public WebRoutes forDocuments() {
        return with(policy.withDocuments());
    }

    /** Adds a route. The first matching route wins, except that wildcard routes are tried last. */
    public WebRoutes add(String method, String template, WebHandler handler) {
        Route route = new Route(method, template, decorator.apply(handler), policy, protocol);
        routes.add(route);
        List<String> parts = split(template);
        String last = parts.get(parts.size() - 1);
        if (last.endsWith("*}")) {
            String prefix = template.substring(0, template.lastIndexOf('/'));
            wildcardRoutes.add(new WildcardRoute(route, prefix, last.substring(1, last.length() - 2)));
            return this;
        }
        bySegmentCount
                .computeIfAbsent(parts.size(), length -> new ArrayList<>())
                .add(new SegmentRoute(route, parts));
        return this;
    }

    /** Returns all routes in the order in which they were added. */
    public List<Route> all() {
        return List.copyOf(routes);
    }

    /**
     * Claims a path and all paths below it for one protocol. The rest of its first segment, such as {@code /v3} for
     * {@code /v3/admin}, is left to other handlers.
     */
    public WebRoutes claim(String prefix, MissingRoute missing) {
        claimedPrefixes.put(prefix, missing);
        return this;
    }

    /**
     * Claims a path for a protocol that has one message for all that it does not support.
     *
     * @param form makes the protocol's error response from a status, 404 or 405, and the message
     */
    public WebRoutes claimWithErrors(String prefix, BiFunction<Integer, String, WebResponse> form) {
        return claim(prefix, (method, path, allowed) -> {
            String quoted = path.substring(0, Math.min(path.length(), MAX_QUOTED_PATH_LENGTH));
            String message = method + " " + quoted + " is not supported";
            String methods = String.join(", ", allowed);
            return allowed.isEmpty()
                    ? form.apply(404, message)
                    : form.apply(405, message + "; this path has " + methods).withHeader("allow", methods);
        });
    }

    /** Returns the response of the protocol that has claimed a path, for a request that matches no route. */
    public Optional<WebResponse> missing(String method, String path) {
        return claimOf(path).map(claim -> claim.getValue().respond(method, path, methods(path)));
    }

    private Optional<Map.Entry<String, MissingRoute>> claimOf(String path) {
        return claimedPrefixes.entrySet().stream()
                .filter(claim -> (path + "/").startsWith(claim.getKey() + "/"))
                .max(Comparator.comparingInt(claim -> claim.getKey().length()));
    }

    /**
     * Returns what separates these routes from those of other handlers, without the leading slash: the claimed prefixes,
     * and the first segments of all other routes.
     */
    public List<String> roots() {
        return Stream.concat(
                        claimedPrefixes.keySet().stream().map(prefix -> prefix.substring(1)),
                        routes.stream()
                                .filter(route -> claimOf(route.template).isEmpty())
                                .map(route -> split(route.template).get(0)))
                .distinct()
                .toList();
    }

    /** Finds the route for a request. {@code HEAD} is treated as {@code GET}, and trailing slashes are ignored. */
    public Optional<Match> find(String method, String path) {
        List<String> parts = split(path);
        String effectiveMethod = method.equals("HEAD") ? "GET" : method;
        for (SegmentRoute candidate : bySegmentCount.getOrDefault(parts.size(), List.of())) {
            if (candidate.route.method.equals(effectiveMethod) && matches(candidate.parts, parts)) {
                return Optional.of(new Match(candidate.route, parameters(candidate.parts, parts)));
            }
        }
        for (WildcardRoute wildcard : wildcardRoutes) {
            if (wildcard.route.method.equals(effectiveMethod) && wildcard.matches(path)) {
                return Optional.of(
                        new Match(wildcard.route, Map.of(wildcard.name, UrlEncoding.decodePath(wildcard.rest(path)))));
            }
        }
        return Optional.empty();
    }

    /** Returns the HTTP methods that are allowed for a path. */
    public Set<String> methods(String path) {
        List<String> parts = split(path);
        Set<String> methods = new LinkedHashSet<>();
        for (SegmentRoute candidate : bySegmentCount.getOrDefault(parts.size(), List.of())) {
            if (matches(candidate.parts, parts)) {
                methods.add(candidate.route.method);
            }
        }
        wildcardRoutes.stream()
                .filter(wildcard -> wildcard.matches(path))
                .forEach(wildcard -> methods.add(wildcard.route.method));
        return methods;
    }

    private static List<String> split(String path) {
        int end = path.length();
        while (end > 1 && path.charAt(end - 1) == '/') {
            end--;
        }
        return List.of(path.substring(Math.min(1, end), end).split("/", -1));
    }

    private static boolean matches(List<String> template, List<String> parts) {
        // Templates differ most at their ends.
        for (int i = parts.size() - 1; i >= 0; i--) {
            String part = parts.get(i);
            if (isParameter(template.get(i)) ? part.isEmpty() : !template.get(i).equals(part)) {
                return false;
            }
        }
        return true;
    }

    private static boolean isParameter(String part) {
        return !part.isEmpty() && part.charAt(0) == '{';
    }

    private static Map<String, String> parameters(List<String> template, List<String> parts) {

        Map<String, String> parameters = new LinkedHashMap<>();
        for (int i = 0; i < parts.size(); i++) {
            String name = template.get(i);
            if (isParameter(name)) {
                parameters.put(name.substring(1, name.length() - 1), UrlEncoding.decodePath(parts.get(i)));
            }
        }
        return parameters;
    }
}
