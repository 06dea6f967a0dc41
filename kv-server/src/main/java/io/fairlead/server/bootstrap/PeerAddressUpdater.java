package io.fairlead.server.bootstrap;

import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.RaftStatus;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Member;
import io.fairlead.raft.spi.Worker;
import io.fairlead.server.ClusterMember;
import io.fairlead.server.common.DaemonThreads;
import io.fairlead.server.members.MembershipCoordinator;
import io.fairlead.server.members.PeerAddressPlan;
import io.fairlead.server.members.PeerAddressPlan.Occupant;
import io.fairlead.server.tls.TlsPort;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Corrects peer addresses in the group configuration while this member is the leader: its own, and those of members that
 * have taken each other's. All change in one step, so no address is listed twice. Until then, peers use the address
 * that a member sends when it connects.
 *
 * <p>This member's address comes from options that apply only to the first start, and may be missing or outdated. A
 * {@code member update} takes precedence.
 *
 * <p><b>Threads:</b> a dedicated worker, which waits for the requests.
 */
final class PeerAddressUpdater implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PeerAddressUpdater.class);
    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** While a member is not found, the probes are repeated at doubling intervals up to this one. */
    private static final long MAX_RETRY_NANOS = TimeUnit.MINUTES.toNanos(5);

    private final ConsensusLayer consensus;
    private final RaftGroup<?> group;
    private final Optional<TlsPort> tls;
    private final Worker worker;
    private final String address;

    /** The recorded address when this member started. */
    private final String known;

    private volatile boolean isClosed;
    private volatile CompletableFuture<Optional<Occupant>> response = new CompletableFuture<>();
    private Situation probed = new Situation(0, 0, Map.of());
    private boolean isSettled;
    private long retryNanos;
    private long retryAtNanos;
    private CompletionStage<?> change = CompletableFuture.completedFuture(null);

    /** No member can move without changing this. The map has the number of disconnects of each connected peer. */
    private record Situation(long term, long configurationIndex, Map<Long, Long> connections) {}

    PeerAddressUpdater(ConsensusLayer consensus, Optional<TlsPort> tls) {
        this.consensus = consensus;
        this.tls = tls;
        group = consensus.group();
        address = consensus.config().self().address();
        known = group.configuration()
                .member(group.memberId())
                .map(Member::address)
                .orElse(address);
        String self = new Occupant(group.memberId(), address).encode();
        consensus.peerHandler().add(PeerAddressPlan.PATH, query -> CompletableFuture.completedFuture(self));
        worker = consensus.workers().start("peer-address");
        worker.execute(this::repeat);
    }

    private void repeat() {
        worker.schedule(INTERVAL_NANOS, this::repeat);
        check();
    }

    /** Completes when the corrections that are possible now have been made, or have failed. */
    CompletableFuture<Void> refresh() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        worker.execute(() -> {
            check();
            var unused = change.handle((changed, failure) -> done.complete(null));
        });
        return done;
    }

    private void check() {
        RaftStatus status = group.status();
        Configuration current = group.configuration();
        if (group.isStopped() || status.role() != RaftStatus.Role.LEADER || current.isJoint()) {
            return;
        }
        Map<Long, Long> connections = new TreeMap<>();
        consensus.peerStats().get().forEach((peer, stats) -> {
            if (stats.isConnected()) {
                connections.put(peer, stats.disconnects());
            }
        });
        Situation now = new Situation(status.term(), status.configurationIndex(), connections);
        if (!now.equals(probed)) {
            probed = now;
            retryNanos = INTERVAL_NANOS;
        } else if (isSettled || System.nanoTime() - retryAtNanos < 0) {
            return;
        }
        correct(current, status.configurationIndex());
        retryAtNanos = System.nanoTime() + retryNanos;
        retryNanos = Math.min(2 * retryNanos, MAX_RETRY_NANOS);
    }

    private void correct(Configuration current, long version) {
        Map<Long, String> recorded = current.members().stream().collect(Collectors.toMap(Member::id, Member::address));
        if (recorded.equals(Map.of(group.memberId(), address))) {
            isSettled = true; // A single member need not ask itself.
            return;
        }
        PeerAddressPlan plan = new PeerAddressPlan(recorded, this::probe);
        List<String> hints = Stream.concat(
                        Stream.of(address),
                        consensus.config().members().stream().map(ClusterMember::address))
                .toList();
        boolean isOwnOutdated = !known.equals(address) && known.equals(recorded.get(group.memberId()));
        Map<Long, String> moves = plan.corrections(hints, isOwnOutdated ? List.of(group.memberId()) : List.of());
        isSettled = plan.isSettled();
        int featureLevel = consensus.store().featureLevel();
        if (isClosed
                || moves.isEmpty()
                || !moves.values().stream().allMatch(moved -> MembershipCoordinator.canRecord(moved, featureLevel))) {
            return;
        }
        change = group.changeMembershipIfLeader(MembershipCoordinator.withAddresses(current, moves), version)
                .thenRun(() -> moves.forEach((member, to) -> logMove(member, recorded, to)));
    }

    /** Sends the request on another thread, so that a shutdown does not wait for an unreachable member. */
    private Optional<Occupant> probe(String candidate) {
        CompletableFuture<Optional<Occupant>> own = new CompletableFuture<>();
        response = own;
        if (isClosed) {
            return Optional.empty();
        }
        return own.completeAsync(() -> Occupant.at(candidate, tls), DaemonThreads.perTask("peer-address-probe"))
                .exceptionally(failure -> Optional.empty())
                .join();
    }

    private void logMove(long member, Map<Long, String> recorded, String to) {
        if (member == group.memberId()) {
            LOG.info(
                    "updated this member's peer address in the cluster membership: from={} to={}",
                    recorded.get(member),
                    to);
        } else {
            LOG.info(
                    "updated a member's peer address in the cluster membership: member={} from={} to={}",
                    Long.toHexString(member),
                    recorded.get(member),
                    to);
        }
    }

    @Override
    public void close() {
        isClosed = true;
        response.complete(Optional.empty());
        worker.close();
    }
}
