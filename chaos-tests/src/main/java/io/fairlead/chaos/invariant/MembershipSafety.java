package io.fairlead.chaos.invariant;

import io.fairlead.raft.core.RaftServer;
import io.fairlead.raft.core.RestoredState.ConfigurationAt;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.EntryId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Checks membership changes: at most one configuration is uncommitted, the quorums of successive configurations
 * overlap, and a leader appends a configuration only after it has committed an entry of its term (§6, dissertation §4).
 */
final class MembershipSafety extends Invariant implements Invariant.StepObserver {
    private final ClusterLog logs;
    private final MemberMap<LastConfiguration> lastSeen = new MemberMap<>(LastConfiguration::new);
    private final Map<EntryId, Configuration> known = new HashMap<>();

    private final long forcedIndex;

    private static final class LastConfiguration {
        @Nullable EntryId active;
    }

    /**
     * Creates the invariant.
     *
     * @param forcedIndex the index of the configuration that disaster recovery forced, which need not overlap its
     *     predecessor; 0 if there is none
     */
    MembershipSafety(ClusterLog logs, long forcedIndex) {
        super("I11", "membership changes are safe");
        this.logs = logs;
        this.forcedIndex = forcedIndex;
    }

    @Override
    public void afterStep(MemberView member) {
        RaftServer server = member.server();
        if (server == null) {
            return;
        }
        EntryId active = server.configurationEntryId();
        LastConfiguration seen = lastSeen.getOrCreate(member.id());
        if (active.equals(seen.active)) {
            return;
        }
        seen.active = active;
        Configuration configuration = server.configuration();
        Configuration first = known.putIfAbsent(active, configuration);
        if (first != null && !first.equals(configuration) && active.index() != 0) {
            throw violation("configuration " + active + " is " + configuration + " on member " + member.id() + ", was "
                    + first);
        }
        if (first == null && active.index() > Math.max(server.firstIndex(), forcedIndex)) {
            checkConfigurationChange(member, server, active, configuration);
        }
    }

    private void checkConfigurationChange(
            MemberView member, RaftServer server, EntryId id, Configuration configuration) {
        ConfigurationAt before = server.configurationAt(id.index() - 1);
        if (before.id().index() > logs.commitIndex()) {
            throw violation(
                    "member " + member.id() + " has " + id + " after the uncommitted configuration " + before.id());
        }
        if (!quorumsOverlap(before.configuration(), configuration)) {
            throw violation("quorums of " + before.configuration() + " and " + configuration + " may be disjoint");
        }
        boolean appendedHere = server.role().equals("LEADER") && id.term() == server.term();
        if (appendedHere && !server.isLeaderReady()) {
            throw violation("member " + member.id() + " appended " + id + " before an entry of its term was committed");
        }
    }

    /**
     * Returns whether the quorums of two configurations always overlap. Two majorities always do if their sizes add up
     * to more than the size of the union of both voter sets.
     */
    private static boolean quorumsOverlap(Configuration first, Configuration other) {
        for (SortedSet<Long> a : List.of(first.voters(), first.outgoingVoters())) {
            for (SortedSet<Long> b : List.of(other.voters(), other.outgoingVoters())) {
                SortedSet<Long> union = new TreeSet<>(a);
                union.addAll(b);
                boolean bothCount = !a.isEmpty() && !b.isEmpty();
                if (bothCount && a.size() / 2 + 1 + b.size() / 2 + 1 > union.size()) {
                    return true;
                }
            }
        }
        return first.voters().isEmpty();
    }
}
