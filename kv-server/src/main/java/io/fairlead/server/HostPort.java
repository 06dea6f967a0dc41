package io.fairlead.server;

import io.fairlead.server.common.Internal;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A listen or advertised address, parsed from an {@code http://host:port} or {@code unix://path} URL.
 *
 * @param isSecure whether the scheme is {@code https} or {@code unixs}
 * @param host a name or an address, without brackets; empty for all addresses of this machine. For a Unix socket, its path
 * @param port 1 to 65535; 0 to let the system choose; -1 for a Unix socket
 */
public record HostPort(boolean isSecure, String host, int port) {
    /** The port of a Unix socket. */
    static final int NO_PORT = -1;

    private static final String UNIX_PREFIX = "unix://";
    /** As in etcd, all that follows the slashes is the path: {@code unix://localhost:2379} is a file in the working directory. */
    private static final Pattern UNIX_URL = Pattern.compile("(?i)unix(s?):(?://|(?=/))(.*)");
    /** The limit of Linux. */
    private static final int MAX_SOCKET_PATH_BYTES = 107;
    /** Host names are not validated: Docker's contain underscores, so the resolver decides. */
    private static final Pattern HOST_AND_PORT = Pattern.compile("(?:\\[([^\\],]*)]|([^\\[\\]:/?#@,\\s]*)):([0-9]+)");

    /**
     * Parses one URL. Trailing slashes are ignored.
     *
     * @throws IllegalArgumentException if the URL is invalid; the message is meant to follow the URL
     */
    @Internal
    public static HostPort parse(String url) {
        Matcher unix = UNIX_URL.matcher(url);
        if (unix.matches()) {
            return unixSocket(!unix.group(1).isEmpty(), unix.group(2));
        }
        int colon = url.indexOf("://");
        String scheme = colon < 0 ? "" : url.substring(0, colon).toLowerCase(Locale.ROOT);
        if (!scheme.equals("http") && !scheme.equals("https")) {
            throw new IllegalArgumentException("is not a URL like http://127.0.0.1:2379");
        }
        String authority = url.substring(colon + 3).replaceFirst("/+$", "");
        Matcher parts = HOST_AND_PORT.matcher(authority);
        if (!parts.matches()) {
            throw new IllegalArgumentException(
                    "is not a URL like http://127.0.0.1:2379: " + describeProblem(authority));
        }
        String port = parts.group(3);
        if (port.length() > 5 || Integer.parseInt(port) > 65_535) {
            throw new IllegalArgumentException("has the invalid port " + port + ": a port must be 0 to 65535");
        }
        String host = parts.group(1) == null ? parts.group(2) : parts.group(1).replaceFirst("%25", "%");
        return new HostPort(scheme.equals("https"), host, Integer.parseInt(port));
    }

    private static HostPort unixSocket(boolean isSecure, String path) {
        if (!path.matches("[^,?#\\p{Cntrl}]*[^,?#\\p{Cntrl}/]")) {
            throw new IllegalArgumentException(
                    "is not a URL like unix:///run/fairlead.sock: it needs the path of a file");
        }
        if (path.getBytes(StandardCharsets.UTF_8).length > MAX_SOCKET_PATH_BYTES) {
            throw new IllegalArgumentException(
                    "is too long: the path of a Unix socket may have " + MAX_SOCKET_PATH_BYTES + " bytes");
        }
        return new HostPort(isSecure, path, NO_PORT);
    }

    /** Returns the URLs of a member from its address in the Raft configuration, which has no schemes. */
    @Internal
    public static List<String> urlsOf(String addresses, boolean isSecure) {
        return Stream.of(addresses.split(",", -1))
                .map(address -> urlOf(address, isSecure))
                .toList();
    }

    private static String urlOf(String address, boolean isSecure) {
        if (address.startsWith(UNIX_PREFIX)) {
            return (isSecure ? "unixs://" : UNIX_PREFIX) + address.substring(UNIX_PREFIX.length());
        }
        return (isSecure ? "https://" : "http://") + address;
    }

    /** Returns a member's address for the Raft configuration. Invalid URLs are left out. */
    @Internal
    public static String addressOf(List<String> urls) {
        return urls.stream().flatMap(url -> addressIn(url).stream()).collect(Collectors.joining(","));
    }

    /** Whether this is a Unix socket, whose path is {@link #host}. */
    @Internal
    public boolean isUnixSocket() {
        return port == NO_PORT;
    }

    /** The host name, as in a certificate. For a socket file named {@code host:port} that host, for others localhost. */
    @Internal
    public String serverName() {
        if (!isUnixSocket()) {
            return host;
        }
        return host.matches("[^/:]+:[0-9]+") ? host.substring(0, host.indexOf(':')) : "localhost";
    }

    /** Returns the host as in a URL: an IPv6 address has brackets. */
    @Internal
    public String urlHost() {
        return host.contains(":") ? "[" + host + "]" : host;
    }

    /** Returns the first valid URL that is not a Unix socket. Unlike {@code URI}, it accepts an underscore in a host. */
    @Internal
    public static Optional<HostPort> firstTcp(List<String> urls) {
        return urls.stream()
                .filter(url -> addressIn(url).isPresent())
                .map(HostPort::parse)
                .filter(one -> !one.isUnixSocket())
                .findFirst();
    }

    /** Returns the {@code host:port} or {@code unix://path} of a URL; empty if the URL is invalid. */
    @Internal
    public static Optional<String> addressIn(String url) {
        try {
            return Optional.of(parse(url).toString());
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private static String describeProblem(String authority) {
        if (authority.matches(".*[/?#@\\s].*")) {
            return "remove everything before the host and after the port";
        }
        if (authority.indexOf(':') != authority.lastIndexOf(':') && !authority.startsWith("[")) {
            return "write an IPv6 address in brackets, as in http://[::1]:2379";
        }
        return "it needs a host and a port";
    }

    /** Parses the URLs of an option, and adds a problem for each invalid one. */
    @Internal
    public static List<HostPort> parseAll(String option, List<String> urls, List<String> problems) {
        List<HostPort> all = new ArrayList<>();
        if (urls.isEmpty()) {
            problems.add("--" + option + " has no URL");
        }
        for (String url : urls) {
            try {
                all.add(parse(url));
            } catch (IllegalArgumentException e) {
                problems.add("--" + option + ": '" + url + "' " + e.getMessage());
            }
        }
        return all;
    }

    /** Whether this is a wildcard address, which can be listened on but not connected to. */
    @Internal
    public boolean isWildcard() {
        return !isUnixSocket() && (host.isEmpty() || host.equals("0.0.0.0") || host.matches("[0:]*::[0:]*"));
    }

    /** Returns this address, with a wildcard replaced by an address of this machine. */
    @Internal
    public HostPort reachable() {
        return isWildcard() ? new HostPort(isSecure, localAddress(), port) : this;
    }

    /** The first routable address of this machine, preferably IPv4; the loopback address if there is none. */
    private static String localAddress() {
        try {
            return NetworkInterface.networkInterfaces()
                    .flatMap(NetworkInterface::inetAddresses)
                    .filter(address -> !address.isLoopbackAddress() && !address.isLinkLocalAddress())
                    .map(InetAddress::getHostAddress)
                    .min(java.util.Comparator.comparing(address -> address.contains(":")))
                    .orElse("127.0.0.1");
        } catch (SocketException e) {
            return "127.0.0.1";
        }
    }

    /** The URL in canonical form, so that all members derive the same ids from it. */
    @Internal
    public String url() {
        return urlOf(toString(), isSecure);
    }

    @Override
    public String toString() {
        if (isUnixSocket()) {
            return UNIX_PREFIX + host;
        }
        return urlHost() + ":" + port;
    }
}
