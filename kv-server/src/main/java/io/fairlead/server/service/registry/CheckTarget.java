package io.fairlead.server.service.registry;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import java.net.URLDecoder;
import java.util.HexFormat;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The parts of a check's target. {@link java.net.URI} is not used, because it has no host or port for a name with an
 * underscore, and rejects characters that other clients send.
 *
 * @param isHttps whether the URL begins with {@code https}
 * @param userInfo the decoded user and password of a URL; empty if it has none
 * @param host a name or an address, without brackets
 * @param port the port, or the scheme's default
 * @param path for HTTP the encoded path and query, for gRPC the service name
 */
public record CheckTarget(boolean isHttps, String userInfo, String host, int port, String path) {
    private static final String HOST_AND_PORT =
            "(?:\\[(?<v6>[0-9a-fA-F:.]++)]|(?<host>[\\p{L}\\p{N}._-]*+))(?::(?<port>\\d{0,5}+))?";
    private static final Pattern URL = Pattern.compile(
            "(?<scheme>(?i:https?))://(?:(?<user>[^/?#]*)@)?" + HOST_AND_PORT + "(?<path>[/?][^#]*+)?(?:#.*+)?");
    private static final Pattern ADDRESS = Pattern.compile(HOST_AND_PORT + "(?:/(?<path>.*+))?");
    private static final int MAX_PORT = 65_535;

    /**
     * Parses the target of a probed check.
     *
     * @throws IllegalArgumentException if it is invalid; the message does not quote it, since it may have a password
     */
    public static CheckTarget parse(CheckKind kind, String target) {
        boolean isUrl = kind == CheckKind.HTTP;
        Matcher parts = (isUrl ? URL : ADDRESS).matcher(target);
        if (!parts.matches() || (kind == CheckKind.TCP && parts.group("path") != null)) {
            throw invalid(kind);
        }
        boolean isHttps = isUrl && parts.group("scheme").equalsIgnoreCase("https");
        String digits = requireNonNullElse(parts.group("port"), "");
        int port = digits.isEmpty() ? (isUrl ? defaultPort(isHttps) : 0) : Integer.parseInt(digits);
        if (port < 1 || port > MAX_PORT) {
            throw invalid(kind);
        }
        String host = parts.group("v6") == null ? parts.group("host") : parts.group("v6");
        String path = requireNonNullElse(parts.group("path"), "");
        String user = isUrl ? requireNonNullElse(parts.group("user"), "") : "";
        try {
            user = URLDecoder.decode(user.replace("+", "%2B"), UTF_8);
        } catch (IllegalArgumentException quotesThePassword) {
            throw invalid(kind);
        }
        return new CheckTarget(
                isHttps, user, host, port, isUrl ? encode(path.startsWith("/") ? path : "/" + path) : path);
    }

    /** Adds the instance's port to a TCP or gRPC target that has none, and removes what a TCP probe does not use. */
    public static String completed(CheckKind kind, String target, int instancePort) {
        Matcher parts = ADDRESS.matcher(target.replaceFirst("^[a-z]+://", ""));
        if ((kind != CheckKind.TCP && kind != CheckKind.GRPC) || !parts.matches()) {
            return target;
        }
        String port = requireNonNullElse(parts.group("port"), "");
        String path = parts.group("path");
        return address(
                        parts.group("v6") == null ? parts.group("host") : parts.group("v6"),
                        port.isEmpty() ? instancePort : Integer.parseInt(port))
                + (path == null || kind == CheckKind.TCP ? "" : "/" + path);
    }

    private static IllegalArgumentException invalid(CheckKind kind) {
        return new IllegalArgumentException(
                kind == CheckKind.HTTP
                        ? "the target of an HTTP check must be a URL that begins with http:// or https://"
                        : "the target of a " + kind + " check must be HOST:PORT, with a port from 1 to " + MAX_PORT);
    }

    private static int defaultPort(boolean isHttps) {
        return isHttps ? 443 : 80;
    }

    /** Escapes what must not be in a request line. */
    private static String encode(String path) {
        StringBuilder encoded = new StringBuilder();
        for (byte one : path.getBytes(UTF_8)) {
            if (one > ' ' && one != 0x7F) {
                encoded.append((char) one);
            } else {
                encoded.append('%').append(HexFormat.of().withUpperCase().toHexDigits(one));
            }
        }
        return encoded.toString();
    }

    /** A host and a port as they are written in a target. */
    public static String address(String host, int port) {
        return (host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host) + ":" + port;
    }

    /** The value of the {@code Host} header. */
    public String authority() {
        String address = address(host, port);
        return port == defaultPort(isHttps) ? address.substring(0, address.lastIndexOf(':')) : address;
    }

    /** The URL without a user and password. */
    public String url() {
        return (isHttps ? "https://" : "http://") + authority() + path;
    }

    /** Whether the host is one of the usual ways to say "the machine that runs the check". */
    public boolean isLocalHost() {
        return switch (host.toLowerCase(Locale.ROOT)) {
            case "", "localhost", "127.0.0.1", "::1", "0.0.0.0", "::" -> true;
            default -> false;
        };
    }

    @Override
    public String toString() {
        return address(host, port);
    }
}
