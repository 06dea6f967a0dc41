package io.fairlead.store.firststart;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Finds the place of a process with an empty directory. The first rule that applies decides:
 *
 * <ol>
 * <li>A peer has created a store with this process's new ID, and there has been no election: it creates its own copy.
 * <li>A store with a leader has a member at this address: that member has lost its disk. The process takes its ID,
 * and does not vote until it is repaired.
 * <li>There is a store with a leader: the process joins it.
 * <li>All peers are empty and have the same plan: the one with the lowest address creates the store.
 * </ol>
 *
 * <p>IDs are random, and the transport checks them. The members of two stores therefore never mix, even if one store
 * was restored at the addresses of the other.
 */
public final class FirstStartRules {
    /**
     * The settings of the process.
     *
     * @param peers the addresses of the other members
     * @param joinsOnly whether the process must not create a store
     * @param backup the checksum of the backup that a new store starts with; empty if there is none
     */
    public record Options(String address, List<String> peers, boolean joinsOnly, String backup) {}

    /**
     * The reply of a peer.
     *
     * @param address the address that the peer uses for itself
     * @param leader 0 if none is known
     * @param isOriginal whether the peer has a store that has had no election
     * @param members the addresses of the members by ID; empty if unknown
     * @param plan the store that a process without data is prepared to create; empty for any other process
     */
    public record Peer(
            long id,
            String address,
            long leader,
            boolean isOriginal,
            Map<Long, String> members,
            Set<Long> voters,
            String plan) {}

    /** What the process does. */
    public enum Action {
        /** Queries its peers again. */
        WAIT,
        /** Creates its copy of a new store. */
        CREATE,
        /** Continues as an existing member, whose data it receives from the leader. */
        RESUME,
        /** Asks the leader to add it as a new member. The leader may refuse. */
        JOIN
    }

    /**
     * The result of {@link #decide}.
     *
     * @param id the member ID, unless the process waits
     * @param members the members of a new store; or those that the next query must include
     * @param problem what the process waits for
     */
    public record Decision(Action action, long id, Map<Long, String> members, String problem) {}

    private FirstStartRules() {}

    /**
     * Describes the store that this process is prepared to create.
     *
     * @param ownNames the addresses that the listed peers use for themselves, which may be spelled differently
     */
    public static String plan(Options options, Map<String, String> ownNames) {
        if (options.joinsOnly()) {
            return "join()";
        }
        SortedSet<String> members = new TreeSet<>(Set.of(options.address()));
        options.peers().forEach(peer -> members.add(ownNames.getOrDefault(peer, peer)));
        return "the peers " + members
                + (options.backup().isEmpty() ? "" : " and a backup with the checksum " + options.backup());
    }

    /**
     * Decides after one query of the peers.
     *
     * @param id the new ID in the directory, which has never voted or acknowledged an entry
     * @param replies by the address that was called
     * @param failures why the other addresses did not reply
     */
    public static Decision decide(
            Options options, long id, SortedMap<String, Peer> replies, SortedMap<String, String> failures) {
        if (options.peers().isEmpty()) {
            return new Decision(Action.CREATE, id, Map.of(id, options.address()), "");
        }
        for (Peer peer : replies.values()) {
            if (peer.isOriginal() && peer.members().containsKey(id)) {
                return new Decision(Action.CREATE, id, peer.members(), "");
            }
        }
        // A follower may still list a member that was removed, so only the leader's reply counts.
        Map<Long, String> leaders = new TreeMap<>();
        for (Peer peer : replies.values()) {
            if (peer.leader() == peer.id()) {
                return enter(options, id, peer, replies.values());
            }
            Optional.ofNullable(peer.members().get(peer.leader()))
                    .ifPresent(address -> leaders.put(peer.leader(), address));
        }
        return leaders.isEmpty()
                ? createStore(options, id, replies, failures)
                : await(leaders, "waiting for the leader at " + String.join(" or ", leaders.values()));
    }

    private static Decision enter(Options options, long id, Peer leader, Collection<Peer> replies) {
        if (leader.members().containsKey(id)) {
            return new Decision(Action.RESUME, id, Map.of(), "");
        }
        List<Long> atAddress = leader.members().keySet().stream()
                .filter(member -> options.address().equals(leader.members().get(member)))
                .toList();
        if (atAddress.isEmpty()) {
            return new Decision(Action.JOIN, id, Map.of(), "");
        }
        Set<Long> running = replies.stream().map(Peer::id).collect(Collectors.toSet());
        if (atAddress.size() > 1 || running.contains(atAddress.get(0))) {
            return await(
                    leader.members(),
                    (atAddress.size() > 1 ? "two members have" : "a running member has") + " the address "
                            + options.address() + ": give each member its own");
        }
        // The recorded address is outdated if its member has just moved. Such a member is running, or is missing from
        // the majority that a repair needs anyway.
        if (2 * leader.voters().stream().filter(running::contains).count()
                <= leader.voters().size()) {
            return await(
                    leader.members(),
                    "waiting for a majority of the members, to replace the member at " + options.address());
        }
        return new Decision(Action.RESUME, atAddress.get(0), Map.of(), "");
    }

    private static Decision createStore(
            Options options, long id, SortedMap<String, Peer> replies, SortedMap<String, String> failures) {
        Map<String, String> ownNames = new TreeMap<>();
        replies.forEach((address, peer) -> ownNames.put(address, peer.address()));
        String plan = plan(options, ownNames);
        List<String> obstacles = new ArrayList<>(failures.values());
        SortedMap<String, Long> ids = new TreeMap<>(Map.of(options.address(), id));
        for (String address : options.peers()) {
            Peer peer = replies.get(address);
            if (peer == null) {
                continue;
            }
            Long other = ids.put(peer.address(), peer.id());
            if (peer.plan().isEmpty()) {
                obstacles.add(address + " belongs to a store without a leader: start its other members, or restore a"
                        + " backup into empty directories on all members");
            } else if (options.joinsOnly()) {
                obstacles.add(address + " has no store yet");
            } else if (other != null && other != peer.id()) {
                obstacles.add("two members have the address " + peer.address());
            } else if (!peer.plan().equals(plan)) {
                obstacles.add(address + " was started with " + peer.plan() + ", but this member with " + plan);
            }
        }
        if (!obstacles.isEmpty()) {
            String need = options.joinsOnly()
                    ? "found no store to join: "
                    : "a member without data needs a running store, or all its peers to create one: ";
            return await(Map.of(), need + String.join("; ", obstacles));
        }
        if (!ids.firstKey().equals(options.address())) {
            return await(Map.of(), "waiting for " + ids.firstKey() + " to create the store");
        }
        Map<Long, String> members = new LinkedHashMap<>();
        ids.forEach((address, member) -> members.put(member, address));
        return new Decision(Action.CREATE, id, members, "");
    }

    private static Decision await(Map<Long, String> toQuery, String problem) {
        return new Decision(Action.WAIT, 0, toQuery, problem);
    }
}
