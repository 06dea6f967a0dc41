package io.fairlead.server.adapter.consul;

import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.service.catalog.Catalog;
import io.fairlead.server.service.registry.Node;
import io.fairlead.server.service.registry.Registry;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * Decides which host an agent call comes from. This keeps the IDs of different hosts apart; it grants nothing.
 *
 * <p><b>Threads:</b> any.
 */
record CallingHosts(Registry registry) {
    private static final Set<String> LOCAL_HOST = Set.of("127.0.0.1", "::1", "");

    /** The calling host's node, which may not exist yet. */
    NodeScope of(WebRequest request, Catalog catalog) {
        Optional<String> known = addressOf(request);
        String address = known.orElseGet(() -> hostOf(request.caller().address()));
        return new NodeScope(catalog.nodeOfHost(address), address, true, known.isPresent() && registry.hasNodes());
    }

    /** The calling host's node, as this member knows it now. */
    Node nodeOf(WebRequest request) {
        return of(request, Catalog.local(registry)).node();
    }

    /** The calling host's address; empty if a proxy hides it. */
    Optional<String> addressOf(WebRequest request) {
        String address = hostOf(request.caller().address());
        return request.caller().isProxy()
                ? Optional.empty()
                : Optional.of(LOCAL_HOST.contains(address) ? localHost() : address);
    }

    /**
     * A client on a member's machine is the same host whether it uses localhost or fails over to another member. Members
     * on different loopback addresses share one machine.
     */
    private String localHost() {
        String own = registry.ownAddress();
        return own == null || own.startsWith("127.") ? "127.0.0.1" : own;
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
