package io.fairlead.raft.runtime;

import io.fairlead.raft.core.RaftServer;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Decides at which addresses a group reaches its members. These are the stored ones, unless the node was built with
 * {@code newAddresses}. A new address is used at once, and the leader stores it with a membership change.
 *
 * <p>The list that is passed to {@code openGroup} cannot serve this purpose: applications keep passing the initial
 * list after a member has moved.
 *
 * <p><b>Threads:</b> the group's loop.
 */
final class GroupAddresses {
    private static final String REMEDY = "restart each member with the new addresses (in the library, pass them to"
            + " RaftNode.Builder.newAddresses; see \"When all members have new addresses\" in"
            + " docs/library/membership.md)";

    private final GroupContext<?> context;
    private final PeerRegistry peers;
    private final RaftServer server;
    private final Inbox inbox;
    private final Configuration atStart;
    /** The new addresses that are not known to be committed, by member ID. */
    private final SortedMap<Long, String> pending;

    private boolean attemptScheduled;

    GroupAddresses(GroupContext<?> context, RaftServer server, Inbox inbox) {
        this.context = context;
        this.peers = context.host().peers();
        this.server = server;
        this.inbox = inbox;
        this.atStart = server.configuration();
        this.pending = new TreeMap<>(peers.newAddresses());
    }

    /** Registers the recovered members with the transport. */
    void start() {
        EntryId at = server.configurationEntryId();
        onConfigurationChanged(server.configuration(), at, at.index() <= server.commitIndex());
        describeUnusedAddresses().ifPresent(problem -> peers.warnOfUnusedAddresses(context.groupId(), problem));
    }

    /** Registers the members of a configuration with the transport. */
    void onConfigurationChanged(Configuration configuration, EntryId at, boolean isCommitted) {
        for (Member member : configuration.members()) {
            // If the current leader has stored yet another address, a later leader must not undo that.
            boolean isSuperseded = at.term() == server.term() && !hasAddress(atStart, member);
            if (isCommitted && (isSuperseded || member.address().equals(pending.get(member.id())))) {
                pending.remove(member.id());
            }
        }
        Configuration moved = withNewAddresses(configuration);
        peers.registerGroupMembers(context.groupId(), moved);
        if (!moved.equals(configuration)) {
            scheduleAttempt();
        }
    }

    private static boolean hasAddress(Configuration configuration, Member member) {
        return configuration
                .member(member.id())
                .filter(stored -> stored.address().equals(member.address()))
                .isPresent();
    }

    private Configuration withNewAddresses(Configuration stored) {
        if (pending.isEmpty()) {
            return stored;
        }
        List<Member> members = stored.members().stream()
                .map(member -> new Member(
                        member.id(),
                        pending.getOrDefault(member.id(), member.address()),
                        member.incarnation(),
                        member.priority()))
                .toList();
        return new Configuration(
                        members,
                        stored.voters(),
                        stored.outgoingVoters(),
                        stored.learners(),
                        stored.learnersNext(),
                        stored.autoLeave(),
                        stored.leaderLease())
                .with(stored.sessions())
                .withHistoryId(stored.historyId());
    }

    private void scheduleAttempt() {
        if (!attemptScheduled) {
            attemptScheduled = true;
            context.workers()
                    .loop()
                    .schedule(
                            context.host().config().heartbeatInterval().toNanos(),
                            () -> inbox.offer(this::storeIfLeader));
        }
    }

    private void storeIfLeader(long now) {
        attemptScheduled = false;
        Configuration moved = withNewAddresses(server.configuration());
        if (!moved.equals(server.configuration())) {
            if (server.isLeaderReady()) {
                server.changeMembership(0, moved, -1, now); // The next attempt handles a rejection.
            }
            scheduleAttempt();
        }
    }

    /** Returns the findings for {@code explain()} that concern addresses. */
    List<String> describeProblems() {
        Configuration stored = server.configuration();
        if (!withNewAddresses(stored).equals(stored)) {
            return List.of("the new addresses " + pending
                    + " are in use but not stored yet: that needs a leader that was started with them");
        }
        Optional<String> unused = describeUnusedAddresses();
        if (unused.isPresent()) {
            return List.of(unused.get());
        }
        if (server.leader() != 0
                || server.lastLeaderContactNanos() >= 0
                || server.term() == 0
                || stored.members().size() < 2) {
            return List.of();
        }
        SortedMap<Long, String> addresses = new TreeMap<>();
        stored.members().forEach(member -> addresses.put(member.id(), member.address()));
        return List.of("the stored addresses are " + addresses + "; if the members have moved, " + REMEDY);
    }

    /** Describes the addresses that were passed to {@code openGroup}, and were overridden by stored ones. */
    private Optional<String> describeUnusedAddresses() {
        List<String> differences = new ArrayList<>();
        for (Member stored : atStart.members()) {
            if (hasAddress(server.configuration(), stored)
                    && !peers.newAddresses().containsKey(stored.id())) {
                context.initial()
                        .member(stored.id())
                        .filter(listed -> !listed.address().equals(stored.address()))
                        .ifPresent(listed -> differences.add(
                                "member " + stored.id() + " at " + stored.address() + ", not " + listed.address()));
            }
        }
        return differences.isEmpty()
                ? Optional.empty()
                : Optional.of("the group uses its stored addresses instead of those in the list of initial members ("
                        + String.join("; ", differences)
                        + "). If the list is outdated, correct it. If the members have moved, " + REMEDY);
    }
}
