package io.fairlead.server.service.healthcheck;

import io.fairlead.kv.proto.Member;
import io.fairlead.server.service.registry.CheckKind;
import io.fairlead.server.service.registry.CheckTarget;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Where the members of the cluster listen. Firewalls and local services trust these hosts, so clients must not reach
 * them through a probe.
 *
 * @param hosts the addresses of the members' peer URLs, and of this machine
 * @param peerPorts the ports of the peer URLs
 * @param clientEndpoints the members' client URLs. Only their ports count, because the host may be a shared load balancer
 */
record MemberAddresses(Set<InetAddress> hosts, Set<Integer> peerPorts, Set<InetSocketAddress> clientEndpoints) {
    private static final long LOOKUP_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** Resolves the members' URLs. A member whose name has no address at present is left out. */
    static CompletableFuture<MemberAddresses> of(List<Member> members, HostResolver resolver) {
        MemberAddresses all = new MemberAddresses(
                ConcurrentHashMap.newKeySet(), ConcurrentHashMap.newKeySet(), ConcurrentHashMap.newKeySet());
        try {
            NetworkInterface.networkInterfaces()
                    .flatMap(NetworkInterface::inetAddresses)
                    .forEach(all.hosts::add);
        } catch (SocketException e) {
            return CompletableFuture.failedFuture(e);
        }
        List<CompletableFuture<?>> lookups = new ArrayList<>();
        for (Member member : members) {
            for (CheckTarget url : parse(member.getPeerURLsList())) {
                all.peerPorts.add(url.port());
                lookups.add(resolver.resolve(member.getID(), url.host(), LOOKUP_NANOS)
                        .thenAccept(all.hosts::addAll));
            }
            for (CheckTarget url : parse(member.getClientURLsList())) {
                lookups.add(resolver.resolve(member.getID(), url.host(), LOOKUP_NANOS)
                        .thenAccept(found ->
                                found.forEach(one -> all.clientEndpoints.add(new InetSocketAddress(one, url.port())))));
            }
        }
        return CompletableFuture.allOf(lookups.toArray(CompletableFuture<?>[]::new))
                .thenApply(any -> all);
    }

    private static List<CheckTarget> parse(List<String> urls) {
        return urls.stream()
                .flatMap(url -> {
                    try {
                        return Stream.of(CheckTarget.parse(CheckKind.HTTP, url));
                    } catch (IllegalArgumentException notTcp) {
                        return Stream.empty();
                    }
                })
                .toList();
    }

    boolean contains(InetSocketAddress endpoint) {
        return hosts.contains(endpoint.getAddress()) || clientEndpoints.contains(endpoint);
    }

    boolean isPeerEndpoint(InetSocketAddress endpoint) {
        InetAddress address = endpoint.getAddress();
        return peerPorts.contains(endpoint.getPort())
                && (hosts.contains(address) || address.isLoopbackAddress() || address.isAnyLocalAddress());
    }
}
