package io.fairlead.raft.netty;

import io.netty.channel.EventLoop;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Another member, as this one reaches it: a link per lane, all on one event loop.
 *
 * <p><b>Threads:</b> {@link #link} and {@link #problem} any; the rest belongs to the loop.
 */
final class Peer {
    private static final Logger LOG = LoggerFactory.getLogger(Peer.class);
    private static final long WARN_AFTER_NANOS = 1_000_000_000L;
    private static final int MAX_FORMER = 3;

    private final Shared shared;
    private final long memberId;
    private final EventLoop loop;
    private final Map<Lane, Link> links = new EnumMap<>(Lane.class);
    private final PeerCounters counters = new PeerCounters();
    /** All addresses of the member, in the order in which they are tried. */
    private List<Address> addresses;
    /** Where the member itself says that it is, if it says so. */
    private List<Address> ownWord = List.of();
    /** Where it was said to be before, the latest first. */
    private final Deque<List<Address>> former = new ArrayDeque<>();
    /** Where else it may be: all of these without {@link #addresses}. */
    private List<Address> elsewhere = List.of();

    private long failingSinceNanos;
    private int failures;
    private boolean warned;
    private volatile String problem = "";

    Peer(Shared shared, long memberId, List<Address> addresses, EventLoop loop, SendQueue sendQueue) {
        this.shared = shared;
        this.memberId = memberId;
        this.addresses = addresses;
        this.loop = loop;
        shared.counters().peers.put(memberId, counters);
        for (Lane lane : Lane.values()) {
            links.put(lane, new Link(shared, this, lane, loop, sendQueue));
        }
    }

    long memberId() {
        return memberId;
    }

    PeerCounters counters() {
        return counters;
    }

    EventLoop loop() {
        return loop;
    }

    String address() {
        return Address.format(addresses);
    }

    /** An address to dial, and the how manieth attempt there it is, from 0. */
    record Target(Address address, int attempt) {}

    /**
     * Where to dial it: in turns where it is said to be, and where else it may be. The last word may be an old one: a
     * member that has moved is still named by its former address, until the configuration of each group is changed.
     */
    Target target(int attempt) {
        if (elsewhere.isEmpty()) {
            return target(addresses, attempt);
        }
        return target(attempt % 2 == 0 ? addresses : elsewhere, attempt / 2);
    }

    private static Target target(List<Address> candidates, int turn) {
        return new Target(candidates.get(turn % candidates.size()), turn / candidates.size());
    }

    private void lookElsewhere() {
        Set<Address> all = new LinkedHashSet<>(ownWord);
        former.forEach(all::addAll);
        addresses.forEach(all::remove);
        elsewhere = List.copyOf(all);
    }

    Link link(Lane lane) {
        Link link = links.get(lane);
        if (link == null) {
            throw new AssertionError("no link for " + lane);
        }
        return link;
    }

    /** Makes the connections that are wanted always. */
    void open() {
        assert loop.inEventLoop();
        for (Link link : links.values()) {
            link.open();
        }
    }

    /** The member has moved. */
    void moveTo(List<Address> newAddresses) {
        assert loop.inEventLoop();
        if (!newAddresses.equals(addresses)) {
            LOG.info("peer address changed: peer={} from={} to={}", memberId, address(), Address.format(newAddresses));
            former.remove(newAddresses);
            former.addFirst(addresses);
            if (former.size() > MAX_FORMER) {
                former.removeLast();
            }
            addresses = newAddresses;
            lookElsewhere();
            links.values().forEach(Link::redial);
        }
    }

    /**
     * The member has just connected to this one, so it is likely to be reached now.
     *
     * @param newOwnWord where it says that it is; empty if it does not
     */
    void onHeardFrom(List<Address> newOwnWord) {
        assert loop.inEventLoop();
        ownWord = newOwnWord;
        lookElsewhere();
        links.values().forEach(Link::hurry);
    }

    void close() {
        assert loop.inEventLoop();
        links.values().forEach(Link::close);
        shared.counters().peers.remove(memberId, counters);
    }

    /** Whoever answered there cannot be talked to. */
    void onObjection(String cause) {
        problem = "at " + address() + ": " + cause;
    }

    /** What has kept the last connection from being made, if somebody was there; empty if all is well. Any thread. */
    String problem() {
        return problem;
    }

    /** A link is ready for messages. */
    void onReady(Lane lane) {
        problem = "";
        if (lane == Lane.ENTRIES) {
            counters.setConnected(true);
        }
        if (warned) {
            LOG.info(
                    "peer reachable again: peer={} address={} lane={} after_ms={} attempts={}",
                    memberId,
                    address(),
                    lane,
                    (System.nanoTime() - failingSinceNanos) / 1_000_000,
                    failures);
        } else {
            LOG.debug("connected to peer: peer={} address={} lane={}", memberId, address(), lane);
        }
        failures = 0;
        warned = false;
    }

    /** A link broke, or could not be made. */
    void onFailure(Lane lane, String cause, boolean lostMessages) {
        if (lane == Lane.ENTRIES) {
            counters.setConnected(false);
        }
        long now = System.nanoTime();
        if (failures == 0) {
            failingSinceNanos = now;
        }
        failures++;
        if (!warned && now - failingSinceNanos >= WARN_AFTER_NANOS) {
            warned = true;
            LOG.warn("peer unreachable: peer={} address={} lane={} cause={}", memberId, address(), lane, cause);
        } else {
            LOG.debug("peer unreachable: peer={} address={} lane={} cause={}", memberId, address(), lane, cause);
        }
        if (lostMessages) {
            shared.receiver().onUnreachable(memberId);
        }
    }
}
