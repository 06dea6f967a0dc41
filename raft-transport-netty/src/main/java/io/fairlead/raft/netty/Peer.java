package io.fairlead.raft.netty;

import io.fairlead.raft.netty.codec.HandshakeRefusal;
import io.fairlead.raft.netty.codec.HelloReply;
import io.fairlead.raft.netty.codec.Wire;
import io.netty.channel.EventLoop;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The outbound connections to another member: one link per lane, all on the same event loop.
 *
 * <p><b>Threads:</b> any thread may call {@link #linkForLane}, {@link #addresses()}, {@link #handshakeError} and
 * {@link #isConnectedToOtherProcess}; all other methods run on the event loop.
 */
final class Peer {
    private static final Logger LOG = LoggerFactory.getLogger(Peer.class);
    private static final long WARN_AFTER_NANOS = 1_000_000_000L;
    private static final int MAX_PREVIOUS_ADDRESSES = 3;

    /** How long another process may have this member's ID, for example while it shuts down. */
    private static final long DUPLICATE_AFTER_NANOS = 1_000_000_000L;

    private final TransportContext context;
    private final long memberId;
    private final EventLoop loop;
    private final Map<Lane, Link> links = new EnumMap<>(Lane.class);
    private final PeerCounters counters = new PeerCounters();
    /** The configured addresses. Connection attempts alternate between these and the fallback addresses. */
    private volatile List<Address> addresses;
    /** The addresses that the member advertised in its handshake, if any. */
    private List<Address> advertisedAddresses = List.of();
    /** The member's previously configured addresses, most recent first. */
    private final Deque<List<Address>> previousAddresses = new ArrayDeque<>();
    /** The advertised and previous addresses that are not in {@link #addresses}. */
    private List<Address> fallbackAddresses = List.of();

    private long failingSinceNanos;
    private int failures;
    private boolean warned;
    private OptionalLong idInUseSinceNanos = OptionalLong.empty();
    private volatile String handshakeError = "";
    /** The ID of the process that the entries lane is connected to. */
    private volatile OptionalLong connectedProcess = OptionalLong.empty();

    Peer(TransportContext context, long memberId, List<Address> addresses, EventLoop loop, SendQueue sendQueue) {
        this.context = context;
        this.memberId = memberId;
        this.addresses = addresses;
        this.loop = loop;
        context.counters().peers.put(memberId, counters);
        for (Lane lane : Lane.values()) {
            links.put(lane, new Link(context, this, lane, loop, sendQueue));
        }
    }

    long memberId() {
        return memberId;
    }

    PeerCounters counters() {
        return counters;
    }

    EventLoop eventLoop() {
        return loop;
    }

    List<Address> addresses() {
        return addresses;
    }

    boolean isConnectedToOtherProcess(long processId) {
        return connectedProcess.orElse(processId) != processId;
    }

    private String formatAddresses() {
        return Address.format(addresses);
    }

    /** An address to connect to, and the zero-based attempt number for that address. */
    record Target(Address address, int attempt) {}

    /**
     * Selects the address for a connection attempt, alternating between the configured and the fallback addresses. The
     * configured address can be outdated: after a member moves, each group reports the old address until its
     * configuration is changed.
     */
    Target selectAddressForAttempt(int attempt) {
        if (fallbackAddresses.isEmpty()) {
            return selectAddressForAttempt(addresses, attempt);
        }
        return selectAddressForAttempt(attempt % 2 == 0 ? addresses : fallbackAddresses, attempt / 2);
    }

    private static Target selectAddressForAttempt(List<Address> candidates, int turn) {
        return new Target(candidates.get(turn % candidates.size()), turn / candidates.size());
    }

    private void updateFallbackAddresses() {
        Set<Address> all = new LinkedHashSet<>(advertisedAddresses);
        previousAddresses.forEach(all::addAll);
        addresses.forEach(all::remove);
        fallbackAddresses = List.copyOf(all);
    }

    Link linkForLane(Lane lane) {
        Link link = links.get(lane);
        if (link == null) {
            throw new AssertionError("no link for " + lane);
        }
        return link;
    }

    /** Opens the connections of all lanes that do not connect on demand. */
    void openConnections() {
        assert loop.inEventLoop();
        for (Link link : links.values()) {
            link.connectUnlessOnDemand();
        }
    }

    /** Updates the member's addresses, and reconnects if they have changed. */
    void updateAddresses(List<Address> newAddresses) {
        assert loop.inEventLoop();
        if (!newAddresses.equals(addresses)) {
            LOG.info(
                    "peer address changed: peer={} from={} to={}",
                    memberId,
                    formatAddresses(),
                    Address.format(newAddresses));
            previousAddresses.remove(newAddresses);
            previousAddresses.addFirst(addresses);
            if (previousAddresses.size() > MAX_PREVIOUS_ADDRESSES) {
                previousAddresses.removeLast();
            }
            addresses = newAddresses;
            updateFallbackAddresses();
            reconnect();
        }
    }

    private void reconnect() {
        connectedProcess = OptionalLong.empty();
        links.values().forEach(Link::reconnectToNewAddress);
    }

    /**
     * Retries failed connections immediately, because the member has just connected to us and is probably reachable.
     *
     * @param advertised the addresses that the member advertised, if any
     */
    void onInboundConnection(List<Address> advertised, long processId) {
        assert loop.inEventLoop();
        advertisedAddresses = advertised;
        updateFallbackAddresses();
        if (isConnectedToOtherProcess(processId)) {
            reconnect();
            onLinkFailure(Lane.ENTRIES, "the member runs in another process now", true);
        } else {
            links.values().forEach(Link::reconnectWithoutBackoff);
        }
    }

    void close() {
        assert loop.inEventLoop();
        links.values().forEach(Link::close);
        context.counters().peers.remove(memberId, counters);
    }

    /** Returns why a handshake response cannot be used, after counting and logging it. */
    Optional<String> checkReply(Address address, HelloReply reply) {
        reportIfDuplicate(reply);
        Optional<String> problem = findProblem(reply);
        String logKey = "refused by " + memberId;
        if (problem.isEmpty()) {
            context.logSuppressor().reset(logKey);
            return problem;
        }
        context.counters().handshakesRefusedByPeers.increment();
        if (context.logSuppressor().recordOccurrence(logKey, System.nanoTime())) {
            LOG.warn(
                    "peer rejected the connection: peer={} address={} code={} reason={}",
                    memberId,
                    address,
                    reply.refusal(),
                    problem.get());
        }
        return problem;
    }

    /** The peer gives this refusal only after another process has responded at this member's configured address. */
    private void reportIfDuplicate(HelloReply reply) {
        long now = System.nanoTime();
        if (reply.refusal() != HandshakeRefusal.BAD_SENDER) {
            idInUseSinceNanos = OptionalLong.empty();
        } else if (idInUseSinceNanos.isEmpty()) {
            idInUseSinceNanos = OptionalLong.of(now);
        } else if (now - idInUseSinceNanos.getAsLong() >= DUPLICATE_AFTER_NANOS) {
            context.receiver().onDuplicateMember(reply.reason());
        }
    }

    private Optional<String> findProblem(HelloReply reply) {
        if (reply.refusal() != HandshakeRefusal.NONE) {
            return Optional.of(reply.reason());
        }
        if (reply.version() < Wire.MIN_VERSION || reply.version() > Wire.MAX_VERSION) {
            return Optional.of("the peer chose protocol version " + reply.version() + ", which was not offered");
        }
        if (reply.clusterId() != context.config().clusterId() || reply.memberId() != memberId) {
            return Optional.of(
                    "the peer is member " + reply.memberId() + " of cluster " + Long.toHexString(reply.clusterId()));
        }
        return reply.maxFrameBytes() > 0
                ? Optional.empty()
                : Optional.of("the peer announced an invalid maximum frame size");
    }

    /** Records why the name lookup or the handshake failed. */
    void onHandshakeFailed(Address address, String cause) {
        handshakeError = "at " + address + ": " + cause;
    }

    /**
     * Returns why the last handshake failed, or an empty string if none has failed since the last success. Any thread
     * may call this method.
     */
    String handshakeError() {
        return handshakeError;
    }

    /** Resets the failure state when a connection becomes ready for messages. */
    void onConnectionReady(Lane lane, long processId) {
        handshakeError = "";
        if (lane == Lane.ENTRIES) {
            counters.setConnected(true);
            connectedProcess = OptionalLong.of(processId);
        }
        if (warned) {
            LOG.info(
                    "peer reachable again: peer={} address={} lane={} after_ms={} attempts={}",
                    memberId,
                    formatAddresses(),
                    lane,
                    (System.nanoTime() - failingSinceNanos) / 1_000_000,
                    failures);
        } else {
            LOG.debug("connected to peer: peer={} address={} lane={}", memberId, formatAddresses(), lane);
        }
        failures = 0;
        warned = false;
    }

    /** Reports that messages were dropped. The connection stays open. */
    void onSendBufferFull(Lane lane) {
        recordFailure(lane, "the send buffer is full", true);
    }

    /** Handles a lost connection or a failed attempt. */
    void onLinkFailure(Lane lane, String cause, boolean lostMessages) {
        if (lane == Lane.ENTRIES) {
            counters.setConnected(false);
            connectedProcess = OptionalLong.empty();
        }
        recordFailure(lane, cause, lostMessages);
    }

    /** Reports lost messages to the receiver, and logs one warning if failures persist. */
    private void recordFailure(Lane lane, String cause, boolean lostMessages) {
        long now = System.nanoTime();
        if (failures == 0) {
            failingSinceNanos = now;
        }
        failures++;
        if (!warned && now - failingSinceNanos >= WARN_AFTER_NANOS) {
            warned = true;
            LOG.warn("peer unreachable: peer={} address={} lane={} cause={}", memberId, formatAddresses(), lane, cause);
        } else {
            LOG.debug(
                    "peer unreachable: peer={} address={} lane={} cause={}", memberId, formatAddresses(), lane, cause);
        }
        if (lostMessages) {
            context.receiver().onUnreachable(memberId);
        }
    }
}
