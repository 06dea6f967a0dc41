package io.fairlead.chaos.real;

import java.io.IOException;
import java.net.Socket;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Routes all traffic between members through a {@link Link} per direction. Client traffic bypasses it, so clients can
 * still reach a member that is partitioned from its peers. Only connected applications have links of their own.
 * Thread-safe.
 */
public final class Network implements AutoCloseable {
    private record LinkKey(Member from, Member to) {}

    private final Map<LinkKey, Link> links = new HashMap<>();
    private final List<PeerProxy> proxies = new CopyOnWriteArrayList<>();
    private final List<Member> senders = new CopyOnWriteArrayList<>();

    Network() {}

    /** Lets a process connect to the proxies. */
    void addSender(Member sender) {
        senders.add(sender);
    }

    /** Starts a proxy in front of a port of a member, and returns the proxy's port. */
    int startProxyFor(Member to, int port) throws IOException {
        PeerProxy proxy = new PeerProxy(this, to, port);
        proxies.add(proxy);
        proxy.start();
        return proxy.port();
    }

    Optional<Member> findConnectingMember(Socket accepted) throws IOException {
        Optional<SocketOwner> owner = SocketOwner.of(accepted);
        if (owner.isPresent()) {
            for (Member member : senders) {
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
        for (PeerProxy proxy : proxies) {
            proxy.close();
        }
    }
}
