package io.fairlead.client;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** Parses the addresses of members as people write them. */
final class Endpoints {
    private static final int DEFAULT_PORT = 2379;
    private static final Pattern SEPARATOR = Pattern.compile("[,\\s]+");

    private Endpoints() {}

    /** Returns distinct base URLs without a trailing slash, in sorted order. */
    static List<String> parse(Collection<String> texts, boolean hasTls) {
        List<String> urls = texts.stream()
                .flatMap(SEPARATOR::splitAsStream)
                .filter(text -> !text.isEmpty())
                .map(text -> parse(text, hasTls))
                .distinct()
                .sorted()
                .toList();
        if (urls.isEmpty()) {
            throw new IllegalArgumentException(
                    "no endpoints: give the client URLs of the members, such as http://n1:2379");
        }
        return urls;
    }

    private static String parse(String text, boolean hasTls) {
        if (text.contains("@")) {
            throw new IllegalArgumentException("an endpoint must not contain credentials: set a token or a password");
        }
        boolean hasScheme = text.contains("://");
        String url = hasScheme ? text : (hasTls ? "https://" : "http://") + text;
        URI uri;
        try {
            // URI finds no host in a name with an underscore.
            uri = new URI(url.replace('_', 'x')).parseServerAuthority();
        } catch (URISyntaxException e) {
            throw invalid(text, e.getReason().toLowerCase(Locale.ROOT));
        }
        String scheme = String.valueOf(uri.getScheme()).toLowerCase(Locale.ROOT);
        if (!scheme.matches("https?") || uri.getHost() == null || uri.getPort() > 65535) {
            throw invalid(text, "expected a URL such as http://n1:2379");
        }
        if (uri.getRawQuery() != null || uri.getRawFragment() != null) {
            throw invalid(text, "it must not have a query");
        }
        if (hasTls && scheme.equals("http")) {
            throw invalid(text, "TLS is configured, so it must start with https://");
        }
        int port = uri.getPort() < 0 && !hasScheme ? DEFAULT_PORT : uri.getPort();
        return scheme + "://" + hostOf(url) + (port < 0 ? "" : ":" + port)
                + URI.create(url).getRawPath().replaceFirst("/+$", "");
    }

    /** Returns the host of a valid endpoint. An IPv6 address has brackets. */
    static String hostOf(String url) {
        return URI.create(url).getRawAuthority().replaceFirst(":[0-9]*$", "");
    }

    private static IllegalArgumentException invalid(String text, String reason) {
        return new IllegalArgumentException("invalid endpoint '" + text + "': " + reason);
    }
}
