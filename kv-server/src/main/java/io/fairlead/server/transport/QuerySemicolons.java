package io.fairlead.server.transport;

import io.fairlead.server.api.http.ScopePrefix;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Tells a semicolon that separates parameters, as in {@code namespace=prod;group=web}, from one in a value, as in
 * {@code content=jdbc:sqlserver://db;user=a}. Clients of release 4c4a150 may send the first, and later ones the second.
 * The names here are those of that release, so new parameters need no entry.
 */
final class QuerySemicolons {
    private static final Set<String> NATIVE = names("address after ago apply at available client comment consistent"
            + " count ephemeral exclude format from group known label limit metadata namespace path percent policy q raw"
            + " revision revisions sequence serializable service to token type verbose version view wait why zone");
    private static final Set<String> CONSUL = names("acquire apply cached cas consistent dc enable filter flags format"
            + " hash index keys near note passing pretty raw reason recurse release separator stale tag token wait");
    private static final Set<String> ETCD2 =
            names("dir prevExist prevIndex prevValue quorum recursive refresh sorted stream ttl value wait waitIndex");
    private static final Set<String> EUREKA = names("lastDirtyTimestamp overriddenstatus regions status value");
    private static final Set<String> NACOS = names("accessToken beat beta casMd5 cluster clusterName clusters content"
            + " customNamespaceId dataId enabled ephemeral group groupName healthy healthyOnly ip metadata namespaceDesc"
            + " namespaceId namespaceName nid pageNo pageSize password port protectThreshold search serviceName show tag"
            + " tenant type udpPort username weight");
    private static final Set<String> FREE_TEXT = names("beat comment content filter metadata namespaceDesc"
            + " namespaceName note password path prevValue q reason tag value why");

    private static final Pattern NACOS_PATH = Pattern.compile("/nacos/|/v\\d/(?:ns|cs|console|auth)/");
    private static final Pattern NAME = Pattern.compile("(?:^|[&;])([\\w.-]++)(?=(=)|[&;]|$)|&");

    private QuerySemicolons() {}

    private static Set<String> names(String names) {
        return Set.of(names.split(" ", -1));
    }

    /**
     * Replaces the separating semicolons with ampersands. Free text ends only before another parameter of the API, and
     * only if the client uses no ampersands.
     */
    static String normalize(String path, String query) {
        if (query.indexOf(';') < 0) {
            return query;
        }
        Set<String> known = parametersOf(ScopePrefix.strip(path));
        boolean hasAmpersand = query.indexOf('&') >= 0;
        StringBuilder result = new StringBuilder(query);
        boolean isInText = true;
        for (Matcher next = NAME.matcher(query); next.find(); ) {
            String name = next.group(1) == null ? "" : next.group(1);
            if (query.charAt(next.start()) == ';') {
                boolean separates = isInText
                        ? known.contains(name) && !hasAmpersand
                        : known.contains(name) || next.group(2) != null;
                if (!separates) {
                    continue;
                }
                result.setCharAt(next.start(), '&');
            }
            isInText = !known.contains(name) || FREE_TEXT.contains(name);
        }
        return result.substring(0, result.length() - (!isInText && query.endsWith(";") ? 1 : 0));
    }

    private static Set<String> parametersOf(String path) {
        if (NACOS_PATH.matcher(path).lookingAt()) {
            return NACOS;
        }
        if (path.startsWith("/v1/")) {
            return CONSUL;
        }
        if (path.startsWith("/v2/")) {
            return ETCD2;
        }
        return path.startsWith("/eureka/") ? EUREKA : NATIVE;
    }
}
