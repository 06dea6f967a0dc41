package io.fairlead.server.service.registry;

import io.fairlead.kv.proto.Member;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Presents the cluster's members as nodes. <b>Threads:</b> any. */
public final class MemberNodes {
    private final Replica replica;
    private volatile View view = new View(List.of(), List.of(), null);

    private record View(
            List<Member> members,
            List<Node> nodes,
            @Nullable String ownAddress) {}

    MemberNodes(Replica replica) {
        this.replica = replica;
    }

    /** The host of a member's peer URL. */
    public static String addressOf(Member member) {
        String url = member.getPeerURLsCount() == 0 ? "" : member.getPeerURLs(0);
        String authority = url.substring(url.lastIndexOf('/') + 1);
        String host = authority.substring(0, Math.max(0, authority.lastIndexOf(':')));
        if (host.isEmpty() || host.equals("localhost") || host.equals("0.0.0.0") || url.startsWith("unix")) {
            return "127.0.0.1";
        }
        return host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
    }

    /** Ordered by name. A member that has never started has no name yet, and is left out. */
    List<Node> list() {
        return currentView().nodes;
    }

    @Nullable String ownAddress() {
        return currentView().ownAddress;
    }

    private View currentView() {
        List<Member> members = membersOf(replica);
        View known = view;
        if (!known.members.equals(members)) {
            known = new View(members, nodesOf(members), ownAddressIn(members));
            view = known;
        }
        return known;
    }

    private static List<Node> nodesOf(List<Member> members) {
        return members.stream()
                .filter(member -> !member.getName().isBlank())
                .map(member -> Node.ofHost(member.getName(), addressOf(member)))
                .sorted(Comparator.comparing(Node::name))
                .toList();
    }

    private @Nullable String ownAddressIn(List<Member> members) {
        return members.stream()
                .filter(member -> member.getID() == replica.memberId())
                .map(MemberNodes::addressOf)
                .findFirst()
                .orElse(null);
    }

    /** The members as this one knows them now. A short local read completes at once. */
    public static List<Member> membersOf(Replica replica) {
        return replica.members(Caller.SERVER, Freshness.LOCAL)
                .exceptionally(unreadable -> List.of())
                .toCompletableFuture()
                .getNow(List.of());
    }
}
