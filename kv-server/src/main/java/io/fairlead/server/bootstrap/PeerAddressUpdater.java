package io.fairlead.server.bootstrap;

import io.fairlead.raft.Membership;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.RaftListener;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Member;
import io.fairlead.server.members.MembershipCoordinator;
import java.util.Collection;
import java.util.List;
import java.util.function.IntSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Updates this member's address in the group configuration when it becomes the leader, since only a leader can change
 * it. Until then, peers use the address that this member sends when it connects.
 *
 * <p><b>Threads:</b> the group's loop.
 */
final class PeerAddressUpdater implements RaftListener {
    private static final Logger LOG = LoggerFactory.getLogger(PeerAddressUpdater.class);

    private final RaftGroup<?> group;
    private final String address;
    private final IntSupplier featureLevel;

    /** @param address where peers reach this member */
    PeerAddressUpdater(RaftGroup<?> group, String address, IntSupplier featureLevel) {
        this.featureLevel = featureLevel;
        this.group = group;
        this.address = address;
    }

    @Override
    public void onLeaderReady(long term) {
        Configuration current = group.configuration();
        String known = current.member(group.memberId()).map(Member::address).orElse(address);
        if (known.equals(address)
                || current.isJoint()
                || !MembershipCoordinator.canRecord(address, featureLevel.getAsInt())) {
            return;
        }
        Membership corrected = new Membership(members(current, current.voters()), members(current, current.learners()))
                .withLeaderLease(current.leaderLease());
        group.changeMembership(corrected, -1).whenComplete((changed, failure) -> {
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
