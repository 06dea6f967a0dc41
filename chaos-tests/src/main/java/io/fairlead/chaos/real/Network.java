package io.fairlead.chaos.real;

import java.io.IOException;
import java.net.Socket;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Routes all traffic between members through a {@link Link} per direction. Client traffic bypasses it, so clients can
 * still reach a member that is partitioned from its peers. Thread-safe.
 */
public final class Network implements AutoCloseable {
    private record LinkKey(Member from, Member to) {}

    private final Map<LinkKey, Link> links = new HashMap<>();
    private final Map<Member, PeerProxy> proxies = new ConcurrentHashMap<>();

    Network() {}

    /** Starts a proxy in front of a member's peer port, and returns the proxy's port. */
    int startProxyFor(Member to) throws IOException {
        PeerProxy proxy = new PeerProxy(this, to);
        proxies.put(to, proxy);
        proxy.start();
        return proxy.port();
    }

    Optional<Member> findConnectingMember(Socket accepted) throws IOException {
        Optional<SocketOwner> owner = SocketOwner.of(accepted);
        if (owner.isPresent()) {
            for (Member member : proxies.keySet()) {
                if (member.isRunning() && owner.get().isOwnedByProcess(member.pid())) {
                    return Optional.of(member);
                }
            }
        }
        return Optional.empty();
    }

    /** Returns the one-way link between two members, creating it if necessary. */
    public synchronized Link linkBetween(Member from, Member to) {
        return links.computeIfAbsent(new LinkKey(from, to), ends -> new Link());
    }

    /** Blocks traffic from each member in {@code from} to each member in {@code to}. */
    public void cutLinks(List<Member> from, List<Member> to) {
        for (Member sender : from) {
            for (Member receiver : to) {
                linkBetween(sender, receiver).cut();
            }
        }
    }

    /** Returns all links created so far. */
    public synchronized List<Link> links() {
        return List.copyOf(links.values());
    }

    @Override
    public void close() throws IOException {
        for (PeerProxy proxy : proxies.values()) {
            proxy.close();
        }
    }
}
