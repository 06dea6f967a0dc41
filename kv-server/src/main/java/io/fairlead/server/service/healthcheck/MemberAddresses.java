package io.fairlead.server.service.healthcheck;

import io.fairlead.kv.proto.Member;
import io.fairlead.server.service.registry.CheckKind;
import io.fairlead.server.service.registry.CheckTarget;
import io.netty.util.NetUtil;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Where the members of the cluster listen. Firewalls trust the members, so clients must not reach these ports through a
 * probe.
 *
 * @param local the addresses of this machine
 */
record MemberAddresses(Set<InetAddress> local, List<Listener> members) {
    private static final long LOOKUP_NANOS = TimeUnit.SECONDS.toNanos(2);

    /**
     * One member.
     *
     * @param isLocal whether it runs on this machine
     * @param hosts the addresses of its machine
     * @param ports all ports on which it listens there
     * @param advertised its client URLs, whose host may be a load balancer that other services share
     */
    record Listener(
            boolean isLocal,
            Set<InetAddress> hosts,
            Set<Integer> peerPorts,
            Set<Integer> ports,
            Set<InetSocketAddress> advertised) {}

    /** Resolves the members' URLs. A name that has no address at present is left out. */
    static CompletableFuture<MemberAddresses> of(
            Map<Member, MemberPorts.Report> members, long self, HostResolver resolver) {
        MemberAddresses all = new MemberAddresses(ofThisMachine(), new CopyOnWriteArrayList<>());
        List<CompletableFuture<?>> lookups = new ArrayList<>();
        members.forEach((member, report) -> {
            List<CheckTarget> peerUrls = parse(member.getPeerURLsList());
            Set<Integer> peerPorts = peerUrls.stream().map(CheckTarget::port).collect(Collectors.toSet());
            lookups.add(resolve(member, peerUrls, resolver)
                    .thenAcceptBoth(resolve(member, parse(member.getClientURLsList()), resolver), (peers, clients) -> {
                        Set<InetAddress> hosts = new HashSet<>();
                        peers.forEach(peer -> hosts.add(peer.getAddress()));
                        boolean isLocal = member.getID() == self
                                || peerUrls.isEmpty()
                                || hosts.stream().anyMatch(all::isLocal);
                        report.addresses().forEach(one -> hosts.add(NetUtil.createInetAddressFromIpAddressString(one)));
                        all.members.add(new Listener(isLocal, hosts, peerPorts, report.ports(), clients));
                    }));
        });
        return CompletableFuture.allOf(lookups.toArray(CompletableFuture<?>[]::new))
                .thenApply(any -> all);
    }

    static Set<InetAddress> ofThisMachine() {
        try {
            return NetworkInterface.networkInterfaces()
                    .flatMap(NetworkInterface::inetAddresses)
                    .collect(Collectors.toSet());
        } catch (SocketException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static CompletableFuture<Set<InetSocketAddress>> resolve(
            Member member, List<CheckTarget> urls, HostResolver resolver) {
        Set<InetSocketAddress> endpoints = ConcurrentHashMap.newKeySet();
        return CompletableFuture.allOf(urls.stream()
                        .map(url -> resolver.resolve(member.getID(), url.host(), LOOKUP_NANOS)
                                .thenAccept(found ->
                                        found.forEach(one -> endpoints.add(new InetSocketAddress(one, url.port())))))
                        .toArray(CompletableFuture<?>[]::new))
                .handle((any, notLookedUp) -> endpoints);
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

    boolean isLocal(InetAddress address) {
        return address.isLoopbackAddress() || address.isAnyLocalAddress() || local.contains(address);
    }

    /** Whether a loopback address means the same to all members. */
    boolean shareOneMachine() {
        return members.stream().allMatch(Listener::isLocal);
    }

    boolean contains(InetSocketAddress endpoint) {
        return at(endpoint.getAddress()).anyMatch(member -> member.ports.contains(endpoint.getPort()))
                || members.stream().anyMatch(member -> member.advertised.contains(endpoint));
    }

    boolean isPeerEndpoint(InetSocketAddress endpoint) {
        return at(endpoint.getAddress()).anyMatch(member -> member.peerPorts.contains(endpoint.getPort()));
    }

    private Stream<Listener> at(InetAddress address) {
        return members.stream()
                .filter(member -> member.hosts.contains(address) || (member.isLocal && isLocal(address)));
    }
}
