package io.fairlead.server.api.http;

import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The path prefix {@code /ns/NAMESPACE} or {@code /ns/NAMESPACE/group/GROUP}, with which Eureka and Consul clients select
 * a part of the registry. A request is routed by the rest of its path, and the names become path parameters.
 */
public final class ScopePrefix {
    /** The path parameter with the namespace; absent if there is no prefix. */
    public static final String NAMESPACE = "prefix.namespace";

    /** The path parameter with the group; absent if the prefix names none. */
    public static final String GROUP = "prefix.group";

    private static final String START = "/ns/";

    /** A base URL that ends with a slash makes some clients send two. */
    private static final Pattern PREFIX = Pattern.compile(START + "([^/]*+)(?:/group/([^/]*+))?/?(?=/(?:eureka|v1)/)");

    private ScopePrefix() {}

    private static @Nullable Matcher find(String path) {
        Matcher prefix = path.startsWith(START) ? PREFIX.matcher(path) : null;
        return prefix != null && prefix.lookingAt() ? prefix : null;
    }

    /** Returns a raw path without its prefix, if it has one. */
    public static String strip(String path) {
        Matcher prefix = find(path);
        return prefix == null ? path : path.substring(prefix.end());
    }

    /**
     * Adds the names in a path's prefix to the match for the rest of that path.
     *
     * @throws WebException if the route would ignore them, or their encoding is invalid
     */
    public static WebRoutes.Match addTo(WebRoutes.Match match, String path) {
        Matcher prefix = find(path);
        if (prefix == null) {
            return match;
        }

        if (!match.route().policy().takesScopePrefix()) {
            throw new WebException(404, "only the Eureka and Consul APIs take the path prefix /ns/NAMESPACE");
        }
        Map<String, String> parameters = new HashMap<>(match.parameters());
        parameters.put(NAMESPACE, UrlEncoding.decodePath(prefix.group(1)));
        if (prefix.group(2) != null) {
            parameters.put(GROUP, UrlEncoding.decodePath(prefix.group(2)));
        }
        return new WebRoutes.Match(match.route(), parameters);
    }
}
