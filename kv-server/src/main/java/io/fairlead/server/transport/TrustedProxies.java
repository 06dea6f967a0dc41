package io.fairlead.server.transport;

import io.fairlead.server.common.CidrRange;
import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import io.netty.util.NetUtil;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.SocketAddress;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The one rule for a client's address: it is that of the connection, unless the connection comes from a trusted proxy
 * that names the client. Immutable.
 */
public final class TrustedProxies {
    /** Trusts no proxy. */
    public static final TrustedProxies NONE = new TrustedProxies(List.of());

    /** The address of a client on a Unix socket, which has none. It is on this machine. */
    static final String UNIX_SOCKET_CLIENT = "127.0.0.1:0";

    /** Set only on the connections of trusted proxies. */
    private static final AttributeKey<TrustedProxies> KEY = AttributeKey.valueOf("fairlead.trustedProxies");

    private final List<CidrRange> networks;

    /**
     * Where a request comes from.
     *
     * @param address {@code HOST:PORT}; the port is always that of the connection
     * @param isProxy whether the host is a trusted proxy that has named no client
     */
    public record Origin(String address, boolean isProxy) {}

    /**
     * Trusts some addresses or CIDR ranges.
     *
     * @throws IllegalArgumentException if a text is neither
     */
    public TrustedProxies(List<String> networks) {
        this.networks = networks.stream().map(TrustedProxies::parseNetwork).toList();
    }

    private static CidrRange parseNetwork(String text) {
        return CidrRange.parse(text, NetUtil::createInetAddressFromIpAddressString)
                .orElseThrow(() -> new IllegalArgumentException("'" + text + "' is not an IP address or a CIDR range"));
    }

    void initConnection(Channel channel) {
        if (channel.remoteAddress() instanceof InetSocketAddress peer && contains(peer.getAddress())) {
            channel.attr(KEY).set(this);
        }
    }

    private boolean contains(InetAddress address) {
        return networks.stream().anyMatch(network -> network.contains(address));
    }

    static boolean isTrusted(Channel channel) {
        return channel.hasAttr(KEY);
    }

    /** Applies the rule to an HTTP request. */
    public static Origin originOf(HttpServerRequest request) {
        SocketAddress remote = request.remoteAddress();
        String peer = remote == null || remote.isDomainSocket() ? UNIX_SOCKET_CLIENT : remote.toString();
        return originOf(VertxInternals.channel(request), peer, request.headers()::getAll);
    }

    /**
     * Applies the rule to a request.
     *
     * @param peer the connection's {@code HOST:PORT}
     * @param headers returns the values of a header, whose name is in lower case
     */
    static Origin originOf(Channel channel, String peer, Function<String, List<? extends CharSequence>> headers) {
        if (!isTrusted(channel)) {
            return new Origin(peer, false);
        }
        InetAddress client = channel.attr(KEY).get().clientIn(headers);
        return client == null
                ? new Origin(peer, true)
                : new Origin(client.getHostAddress() + peer.substring(peer.lastIndexOf(':')), false);
    }

    /** Each proxy appends the address that it saw, so all before the last one that is no proxy's may be forged. */
    private @Nullable InetAddress clientIn(Function<String, List<? extends CharSequence>> headers) {
        List<? extends CharSequence> forwarded = headers.apply("x-forwarded-for");
        List<String> hops = (forwarded.isEmpty() ? headers.apply("x-real-ip") : forwarded)
                .stream()
                        .flatMap(value -> Stream.of(value.toString().split(",", -1)))
                        .toList();
        InetAddress client = null;
        for (int i = hops.size() - 1; i >= 0; i--) {
            client = parseHop(hops.get(i).strip());
            if (client == null || !contains(client)) {
                break;
            }
        }
        return client;
    }

    /** Some load balancers add the client's port. */
    private static @Nullable InetAddress parseHop(String hop) {
        boolean hasPort = hop.contains("]:") || (hop.contains(":") && hop.indexOf(':') == hop.lastIndexOf(':'));
        return NetUtil.createInetAddressFromIpAddressString(hasPort ? hop.substring(0, hop.lastIndexOf(':')) : hop);
    }
}
