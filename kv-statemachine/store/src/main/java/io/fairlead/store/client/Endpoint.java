package io.fairlead.store.client;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The client port of a server.
 *
 * @param host a name or an IP address, without brackets
 */
public record Endpoint(boolean usesTls, String host, int port) {
    private static final Pattern URL =
            Pattern.compile("(?:(https?)://)?(?:([\\w.-]+)|\\[([\\w:.%]+)])(?::([0-9]{1,5}))?/?");
    private static final int DEFAULT_PORT = 2379;
    private static final int MAX_PORT = 65_535;

    /** Parses a URL, or a host with an optional port. Without a scheme, {@code hasTlsSettings} decides. */
    public static Endpoint parse(String text, boolean hasTlsSettings) {
        if (text.contains("@")) {
            throw new IllegalArgumentException("an endpoint cannot have a user or password: use token()");
        }
        Matcher url = URL.matcher(text.toLowerCase(Locale.ROOT));
        int port = url.matches()
                ? Optional.ofNullable(url.group(4)).map(Integer::parseInt).orElse(DEFAULT_PORT)
                : 0;
        if (port < 1 || port > MAX_PORT) {
            throw new IllegalArgumentException(
                    "'" + text + "' is not an endpoint: write https://host:port or http://host:port");
        }
        if (hasTlsSettings && "http".equals(url.group(1))) {
            throw new IllegalArgumentException(
                    "the endpoint " + text + " needs https://, because TLS is configured or another endpoint uses it");
        }
        return new Endpoint(
                hasTlsSettings || "https".equals(url.group(1)),
                url.group(2) == null ? url.group(3) : url.group(2),
                port);
    }

    String scheme() {
        return usesTls ? "https" : "http";
    }

    String authority() {
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }

    @Override
    public String toString() {
        return scheme() + "://" + authority();
    }
}
