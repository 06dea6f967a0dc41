package io.fairlead.server.adapter.consul;

import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.service.registry.Catalog;
import io.fairlead.server.service.registry.Node;
import io.fairlead.server.service.registry.Registry;
import io.netty.handler.ipfilter.IpFilterRuleType;
import io.netty.handler.ipfilter.IpSubnetFilterRule;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which host an agent call comes from. This keeps the IDs of different hosts apart; it grants nothing.
 *
 * <p><b>Threads:</b> any.
 */
final class CallingHosts {
    private static final Set<String> LOCAL_HOST = Set.of("127.0.0.1", "::1", "");

    private final Registry registry;
    private final List<IpSubnetFilterRule> proxies;

    /**
     * Creates the rule for a cluster.
     *
     * @param proxies the networks whose addresses are not those of the calling hosts
     */
    CallingHosts(Registry registry, List<String> proxies) {
        this.registry = registry;
        this.proxies = proxies.stream().map(CallingHosts::parseNetwork).toList();
    }

    /**
     * Parses an address or a CIDR range.
     *
     * @throws IllegalArgumentException if it is neither
     */
    static IpSubnetFilterRule parseNetwork(String text) {
        String[] parts = text.split("/", 2);
        InetAddress address = NetUtil.createInetAddressFromIpAddressString(parts[0]);
        if (address == null) {
            throw new IllegalArgumentException("not an IP address");
        }
        int prefix = parts.length == 1 ? 8 * address.getAddress().length : Integer.parseInt(parts[1]);
        return new IpSubnetFilterRule(address, prefix, IpFilterRuleType.ACCEPT);
    }

    /** The calling host's node, which may not exist yet. */
    NodeScope of(WebRequest request, Catalog catalog) {
        Optional<String> known = addressOf(request);
        String address = known.orElseGet(() -> hostOf(request.caller().address()));
        return new NodeScope(catalog.nodeOfHost(address), address, true, known.isPresent() && registry.hasNodes());
    }

    /** The calling host's node, as this member knows it now. */
    Node nodeOf(WebRequest request) {
        return of(request, registry.localCatalog()).node();
    }

    /** The calling host's address; empty if a proxy hides it. */
    Optional<String> addressOf(WebRequest request) {
        String peer = hostOf(request.caller().address());
        return Optional.ofNullable(isProxy(peer) ? forwardedFor(request) : peer)
                .map(address -> LOCAL_HOST.contains(address) ? localHost() : address);
    }

    /**
     * A client on a member's machine is the same host whether it uses localhost or fails over to another member. Members
     * on different loopback addresses share one machine.
     */
    private String localHost() {
        String own = registry.ownAddress();
        return own == null || own.startsWith("127.") ? "127.0.0.1" : own;
    }

    private boolean isProxy(String host) {
        InetAddress address = proxies.isEmpty() ? null : NetUtil.createInetAddressFromIpAddressString(host);
        return address != null && proxies.stream().anyMatch(rule -> rule.matches(new InetSocketAddress(address, 0)));
    }

    /** Each proxy appends the address that it saw, so the last one that is no proxy's is the client's. */
    private @Nullable String forwardedFor(WebRequest request) {
        List<String> hops = request.headers().all().stream()
                .filter(header -> header.getKey().equalsIgnoreCase("X-Forwarded-For"))
                .flatMap(header -> Stream.of(header.getValue().split(",", -1)))
                .map(hop -> hostOf(hop.strip()))
                .toList();
        int last = hops.size() - 1;
        while (last > 0 && isProxy(hops.get(last))) {
            last--;
        }
        return last >= 0 && NetUtil.createInetAddressFromIpAddressString(hops.get(last)) != null
                ? hops.get(last)
                : null;
    }

    /** Removes the port, and spells an IP address in its shortest form. */
    private static String hostOf(String address) {
        InetAddress whole = address.contains("]:") ? null : NetUtil.createInetAddressFromIpAddressString(address);
        int colon = address.lastIndexOf(':');
        String host = whole != null || colon < 0 ? address : address.substring(0, colon);
        InetAddress parsed = NetUtil.createInetAddressFromIpAddressString(host);
        return parsed == null ? host.toLowerCase(Locale.ROOT) : NetUtil.toAddressString(parsed);
    }
}
