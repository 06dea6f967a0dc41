package io.fairlead.cli.kvctl.client;

import io.fairlead.cli.kvctl.common.CommandException;
import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import org.jspecify.annotations.Nullable;

/**
 * The client address of a member.
 *
 * @param text the address as the user wrote it
 * @param scheme {@code http}, {@code https}, or empty if the other options decide
 */
public record Endpoint(String text, String scheme, String host, int port) {
    private static final int DEFAULT_PORT = 2379;

    /** Parses {@code host:port} or a URL. */
    public static Endpoint parse(String text) {
        int colon = text.indexOf("://");
        String scheme = colon < 0 ? "" : text.substring(0, colon);
        try {
            String address = colon < 0 ? text : text.substring(colon + 3);
            // URI finds no host in a name with an underscore.
            String legal = address.replace('_', 'x');
            URI uri = new URI("any://" + legal);
            if (uri.getHost() != null && (scheme.isEmpty() || scheme.equals("http") || scheme.equals("https"))) {
                int start = uri.getRawUserInfo() == null ? 0 : legal.indexOf('@') + 1;
                return new Endpoint(
                        text,
                        scheme,
                        address.substring(start, start + uri.getHost().length()),
                        uri.getPort() < 0 ? DEFAULT_PORT : uri.getPort());
            }
        } catch (URISyntaxException e) {
            // Reported by the exception below.
        }
        throw CommandException.badArguments(
                "invalid endpoint '" + text + "': use host:port, http://host:port or https://host:port");
    }

    /** Returns the host for the JDK's HTTP client, which needs an address in place of a name with an underscore. */
    String httpHost() throws UnknownHostException {
        if (!host.contains("_")) {
            return host;
        }
        String address = InetAddress.getByName(host).getHostAddress();
        return address.contains(":") ? "[" + address + "]" : address;
    }

    // Written by hand, because linking a record's generated methods takes 5% of a short command's run time.
    @Override
    public int hashCode() {
        return text.hashCode();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Endpoint that && text.equals(that.text);
    }

    @Override
    public String toString() {
        return text;
    }
}
