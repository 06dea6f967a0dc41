package io.fairlead.raft.runtime;

import io.fairlead.raft.Membership;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Member;
import io.fairlead.raft.spi.Transport;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Registers the addresses of all groups' members with the transport, and removes each one when no group uses it.
 *
 * <p><b>Threads:</b> any. Updates for the same member are serialized.
 */
final class PeerRegistry {
    private static final Logger log = LoggerFactory.getLogger(PeerRegistry.class);

    private final long self;
    private final Transport transport;
    private final ConcurrentHashMap<Long, Peer> peers = new ConcurrentHashMap<>();
    private final Set<String> warnings = ConcurrentHashMap.newKeySet();
    private volatile Map<Long, String> newAddresses = Map.of();

    private record Peer(String address, SortedSet<Long> groups) {}

    PeerRegistry(long self, Transport transport) {
        this.self = self;
        this.transport = transport;
    }

    /** Returns the addresses that replace the stored ones in every group, by member ID. */
    Map<Long, String> newAddresses() {
        return newAddresses;
    }

    void setNewAddresses(Membership members) {
        newAddresses = Stream.concat(members.voters().stream(), members.learners().stream())
                .collect(Collectors.toUnmodifiableMap(Member::id, Member::address));
    }

    /** Logs a problem only for the first group that has it, because a node may have thousands. */
    void warnOfUnusedAddresses(long groupId, String problem) {
        if (warnings.add(problem)) {
            log.warn("member addresses differ from the stored ones: group={} member={}; {}", groupId, self, problem);
        }
    }

    /** Registers the other members of a group's configuration with the transport. */
    void registerGroupMembers(long groupId, Configuration configuration) {
        for (Member member : configuration.members()) {
            if (member.id() != self) {
                peers.compute(member.id(), (id, existing) -> {
                    if (existing == null || !existing.address().equals(member.address())) {
                        transport.addPeer(id, member.address());
                    }
                    SortedSet<Long> groups = new TreeSet<>(existing == null ? new TreeSet<>() : existing.groups());
                    groups.add(groupId);
                    return new Peer(member.address(), groups);
                });
            }
        }
    }

    /** Returns the sorted IDs of all peers that at least one group uses. */
    SortedSet<Long> peerIds() {
        return new TreeSet<>(peers.keySet());
    }

    /** Records that a group no longer uses a peer, and removes the peer from the transport if no other group does. */
    void releasePeer(long groupId, long memberId) {
        peers.computeIfPresent(memberId, (id, existing) -> {
            SortedSet<Long> groups = new TreeSet<>(existing.groups());
            groups.remove(groupId);
            if (groups.isEmpty()) {
                transport.removePeer(id);
                return null;
            }
            return new Peer(existing.address(), groups);
        });
    }
}
