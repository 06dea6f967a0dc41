package io.fairlead.raft.netty;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A peer address: {@code host:port}, with an IPv6 host in brackets, or {@code unix://PATH} for a Unix socket.
 *
 * @param host the host, or the path of a Unix socket
 */
record Address(String host, int port) {
    private static final String UNIX_PREFIX = "unix://";
    private static final int NO_PORT = -1;

    /** Parses one or more addresses that are separated by commas. */
    static List<Address> parseAll(String text) {
        return Stream.of(text.split(",", -1))
                .map(String::strip)
                .map(Address::parse)
                .toList();
    }

    static String format(List<Address> addresses) {
        return addresses.stream().map(Address::toString).collect(Collectors.joining(","));
    }

    /**
     * Parses an address in the format of {@link #toString()}.
     *
     * @throws IllegalArgumentException if {@code text} is not a valid address
     */
    static Address parse(String text) {
        if (text.startsWith(UNIX_PREFIX) && text.length() > UNIX_PREFIX.length()) {
            return new Address(text.substring(UNIX_PREFIX.length()), NO_PORT);
        }
        if (text.contains("/") || text.contains("@")) {
            throw new IllegalArgumentException("'" + text + "' is a URL: write only host:port");
        }
        if (text.chars().anyMatch(Character::isWhitespace)) {
            throw new IllegalArgumentException("'" + text + "' contains a space: write host:port");
        }
        int colon = text.lastIndexOf(':');
        if (colon < 0 || text.endsWith("]")) {
            throw new IllegalArgumentException("'" + text + "' is not of the form host:port: the port is missing");
        }
        String host = text.substring(0, colon);
        if (host.startsWith("[") && host.endsWith("]")) {
            host = host.substring(1, host.length() - 1);
        } else if (host.indexOf(':') >= 0) {
            throw new IllegalArgumentException("'" + text + "': write an IPv6 address in brackets, as in [::1]:7000");
        }
        int port;
        try {
            port = Integer.parseInt(text.substring(colon + 1));
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("'" + text + "' does not end with a port number", e);
        }
        if (port < 0 || port > 65_535) {
            throw new IllegalArgumentException("'" + text + "': the port must be 0 to 65535");
        }
        if (host.isEmpty()) {
            throw new IllegalArgumentException("'" + text + "' has no host");
        }
        return new Address(host, port);
    }

    static Address of(InetSocketAddress address) {
        return new Address(address.getAddress().getHostAddress(), address.getPort());
    }

    /** Returns whether the host stands for all interfaces, so that it is useless to another machine. */
    boolean isWildcard() {
        return !isUnixSocket() && host.matches("[0.:]+|\\*");
    }

    boolean isUnixSocket() {
        return port == NO_PORT;
    }

    /**
     * Returns the host name that the peer's certificate must match. For a Unix socket, this is localhost unless the
     * file is named {@code host:port}.
     */
    String tlsServerName() {
        if (!isUnixSocket()) {
            return host;
        }
        return host.matches("[^/:]+:[0-9]+") ? host.substring(0, host.indexOf(':')) : "localhost";
    }

    @Override
    public String toString() {
        if (isUnixSocket()) {
            return UNIX_PREFIX + host;
        }
        return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
    }
}
