package io.fairlead.server.service.healthcheck;

import io.fairlead.server.common.CidrRange;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Restricts the addresses that health checks may probe, to prevent server-side request forgery. A client that may
 * register instances must not use the server to reach the members' own ports, or link-local services such as cloud
 * metadata. Wildcard and multicast addresses are also blocked.
 */
public final class ProbeAddressFilter {
    /** The metadata services of clouds that are not at a link-local address. */
    private static final Set<String> METADATA = Set.of("100.100.100.200", "fd00:ec2::254");

    private static final Pattern ADDRESS = Pattern.compile("[0-9a-fA-F:.]+");

    private final List<CidrRange> allowed;

    private ProbeAddressFilter(List<CidrRange> allowed) {
        this.allowed = allowed;
    }

    /**
     * Creates a filter that allows these networks even if they are blocked by default.
     *
     * @param networks for example {@code 127.0.0.0/8} or {@code 10.1.2.3}
     * @throws IllegalArgumentException naming the first invalid network
     */
    public static ProbeAddressFilter allowing(List<String> networks) {
        return new ProbeAddressFilter(
                networks.stream().map(ProbeAddressFilter::parseNetwork).toList());
    }

    private static CidrRange parseNetwork(String text) {
        return CidrRange.parse(text, address -> CidrRange.parseAddress(address, ADDRESS))
                .orElseThrow(
                        () -> new IllegalArgumentException("'" + text + "' is not a CIDR range such as 127.0.0.0/8"));
    }

    /** Whether the operator has named the address's network. */
    boolean isListed(InetAddress address) {
        return allowed.stream().anyMatch(network -> network.contains(address));
    }

    /**
     * The reason why an endpoint must not be probed; empty if it is allowed.
     *
     * @param isOfThisMachine whether the check is known to have been registered from this machine
     */
    Optional<String> rejectionReason(InetSocketAddress endpoint, MemberAddresses members, boolean isOfThisMachine) {
        InetAddress address = endpoint.getAddress();
        if (members.isPeerEndpoint(endpoint)) {
            return Optional.of("health checks never probe the peer port of a member");
        }
        String kind = members.contains(endpoint) ? "a port of a member" : blockedKind(address);
        if (kind.isEmpty() && address.isLoopbackAddress() && !isOfThisMachine && !members.shareOneMachine()) {
            kind = "a loopback address, and the members run on different machines";
        }
        if (kind.isEmpty() || isListed(address)) {
            return Optional.empty();
        }
        return Optional.of(NetUtil.toSocketAddressString(NetUtil.toAddressString(address), endpoint.getPort()) + " is "
                + kind + "; health checks probe it only if --registry-check-allow includes the address");
    }

    private static String blockedKind(InetAddress address) {
        if (address.isAnyLocalAddress()) {
            return "a wildcard address";
        }
        if (address.isLinkLocalAddress()) {
            return "a link-local address";
        }
        if (address.isMulticastAddress()) {
            return "a multicast address";
        }
        return METADATA.contains(NetUtil.toAddressString(address)) ? "the address of a metadata service" : "";
    }
}
