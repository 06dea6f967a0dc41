package io.fairlead.server.bootstrap;

import io.fairlead.raft.Membership;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.RaftListener;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Member;
import io.fairlead.server.HostPort;
import io.fairlead.server.members.MembershipCoordinator;
import io.fairlead.server.members.PeerHealthProbe;
import io.fairlead.server.tls.TlsPort;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.IntSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Updates this member's address in the group configuration when it becomes the leader, since only a leader can change
 * it. Until then, peers use the address that this member sends when it connects.
 *
 * <p>The address comes from options that apply only to the first start, and may be missing or outdated. It is used only
 * if the member has moved: it responds there, and not at its recorded address. A {@code member update} takes precedence.
 *
 * <p><b>Threads:</b> the group's loop, and a short-lived one for the requests.
 */
final class PeerAddressUpdater implements RaftListener {
    private static final Logger LOG = LoggerFactory.getLogger(PeerAddressUpdater.class);

    private final RaftGroup<?> group;
    private final String address;
    private final IntSupplier featureLevel;
    private final Optional<TlsPort> tls;
    /** The recorded address when this member started. */
    private final String known;

    /** @param address where peers reach this member, according to its options */
    PeerAddressUpdater(RaftGroup<?> group, String address, IntSupplier featureLevel, Optional<TlsPort> tls) {
        this.group = group;
        this.address = address;
        this.featureLevel = featureLevel;
        this.tls = tls;
        this.known = addressIn(group.configuration());
    }

    private String addressIn(Configuration configuration) {
        return configuration.member(group.memberId()).map(Member::address).orElse(address);
    }

    @Override
    public void onLeaderReady(long term) {
        if (!known.equals(address) && addressIn(group.configuration()).equals(known)) {
            Thread check = new Thread(this::updateIfMoved, "peer-address");
            check.setDaemon(true);
            check.start();
        }
    }

    private boolean respondsAt(String candidate) {
        return PeerHealthProbe.respondsAt(group.memberId(), HostPort.urlsOf(candidate, tls.isPresent()), tls);
    }

    private void updateIfMoved() {
        if (!respondsAt(address) || respondsAt(known)) {
            return;
        }
        long version = group.status().configurationIndex();
        Configuration current = group.configuration();
        if (!addressIn(current).equals(known)
                || current.isJoint()
                || !MembershipCoordinator.canRecord(address, featureLevel.getAsInt())) {
            return;
        }
        Membership corrected = new Membership(members(current, current.voters()), members(current, current.learners()))
                .withLeaderLease(current.leaderLease());
        group.changeMembershipIfLeader(corrected, version).whenComplete((changed, failure) -> {
            if (failure == null) {
                LOG.info("updated this member's peer address in the cluster membership: from={} to={}", known, address);
            }
        });
    }

    private List<Member> members(Configuration current, Collection<Long> ids) {
        return current.members().stream()
                .filter(member -> ids.contains(member.id()))
                .map(member -> member.id() != group.memberId()
                        ? member
                        : new Member(member.id(), address, member.incarnation(), member.priority()))
                .toList();
    }
}
