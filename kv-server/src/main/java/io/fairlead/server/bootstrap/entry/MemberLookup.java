package io.fairlead.server.bootstrap.entry;

import io.fairlead.server.ClusterMember;
import io.fairlead.server.HostPort;
import io.fairlead.server.members.PeerReply;
import io.fairlead.server.members.PeerSurvey;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The place of an empty member in a cluster's member list. A URL alone does not identify it, because members may have
 * exchanged their addresses since the list recorded them.
 *
 * @param peers the addresses of the other members, by ID
 * @param problem why there are no IDs
 */
record MemberLookup(Optional<Ids> ids, Map<Long, String> peers, String problem) {
    private record Listed(long id, String name, List<String> urls) {
        boolean isAt(ClusterMember member) {
            return !Collections.disjoint(urls, member.peerUrls());
        }
    }

    static MemberLookup failed(String problem) {
        return new MemberLookup(Optional.empty(), Map.of(), problem);
    }

    /** Looks for this member in the list of {@code source}. */
    static MemberLookup find(EntryOptions options, PeerReply source, PeerSurvey survey) {
        List<PeerReply> running = survey.replies().stream()
                .filter(peer -> peer.hasData() && peer.clusterId() == source.clusterId())
                .toList();
        Map<Long, String> names = new HashMap<>();
        running.forEach(peer -> peer.members().names().forEach(names::putIfAbsent));
        List<Listed> members = source.members().peerUrls().entrySet().stream()
                .map(member -> new Listed(member.getKey(), names.getOrDefault(member.getKey(), ""), member.getValue()))
                .toList();
        Optional<Listed> self = identify(options, members);
        if (self.isEmpty()) {
            return failed(describeMissing(options.self(), members));
        }
        long id = self.get().id();
        if (running.stream().anyMatch(peer -> peer.memberId() == id)) {
            return failed("the member " + Long.toHexString(id) + " with this name or peer URL is running elsewhere:"
                    + " give each member its own --name and peer URL");
        }
        Map<Long, String> peers = new TreeMap<>();
        members.forEach(member -> peers.put(member.id(), HostPort.addressOf(member.urls())));
        for (PeerReply peer : running) {
            options.peers().stream()
                    .filter(listed -> listed.name().equals(peer.name()))
                    .forEach(listed -> peers.replace(peer.memberId(), listed.address()));
        }
        peers.remove(id);
        return new MemberLookup(Optional.of(new Ids(source.clusterId(), id)), peers, "");
    }

    private static Optional<Listed> identify(EntryOptions options, List<Listed> members) {
        ClusterMember self = options.self();
        List<Listed> atUrl = members.stream().filter(each -> each.isAt(self)).toList();
        List<Listed> named =
                members.stream().filter(each -> each.name().equals(self.name())).toList();
        if (named.isEmpty()) {
            // An added member has no name yet, and one with a replaced disk may have a new name.
            return only(atUrl.stream()
                    .filter(each -> options.peers().stream()
                            .noneMatch(peer -> peer.name().equals(each.name())))
                    .toList());
        }
        return atUrl.stream()
                .filter(named::contains)
                .findFirst()
                // A successor may be added under the same name. Only an initial member has the ID of its URL.
                .or(() -> only(atUrl.stream()
                        .filter(each -> each.name().isEmpty() && each.id() != self.id())
                        .toList()))
                // Without one of these signs of a move, the name may have been copied from another member's options.
                .or(() -> only(named)
                        .filter(each -> !atUrl.isEmpty()
                                || each.id() == self.id()
                                || options.peers().stream().anyMatch(each::isAt)));
    }

    private static Optional<Listed> only(List<Listed> members) {
        return members.size() == 1 ? Optional.of(members.get(0)) : Optional.empty();
    }

    private static String describeMissing(ClusterMember self, List<Listed> members) {
        String flag = " --peer-urls=" + String.join(",", self.peerUrls());
        List<String> atUrl = members.stream()
                .filter(each -> each.isAt(self))
                .map(each -> each.name().isEmpty() ? Long.toHexString(each.id()) : each.name())
                .toList();
        if (!atUrl.isEmpty()) {
            return "the cluster lists " + String.join(" and ", atUrl) + " at " + self.peerUrls() + ", not "
                    + self.name() + ": correct the peer URLs with 'etcdctl member update', or correct --name";
        }
        return "the cluster has no member at " + self.peerUrls() + ": "
                + members.stream()
                        .filter(each -> each.name().equals(self.name()))
                        .map(each -> "if " + self.name() + " has moved, run 'etcdctl member update "
                                + Long.toHexString(each.id()) + flag + "'; otherwise ")
                        .findFirst()
                        .orElse("")
                + "add it first with 'etcdctl member add " + self.name() + flag + "'; the current peer URLs are "
                + members.stream().map(Listed::urls).toList();
    }
}
