package io.fairlead.raft.core;

import io.fairlead.raft.core.Restored.ConfigurationAt;
import io.fairlead.raft.message.Configuration;

/**
 * Decides whether this member may campaign, whether it was removed, and whether leader stickiness forbids it to vote.
 */
final class Candidacy {
    private final RaftServer server;
    private final long self;

    /** Whether this member was a voter in a committed configuration. Cached, because compaction discards old ones. */
    private boolean wasVoter;

    /** Whether the active configuration lets this member campaign. Cached, because every leader message needs it. */
    private boolean isCandidate;

    private boolean othersHavePriority;

    Candidacy(RaftServer server) {
        this.server = server;
        this.self = server.settings.memberId();
        configurationChanged();
    }

    void configurationChanged() {
        Configuration configuration = server.configuration();
        int own = configuration.priority(self);
        isCandidate = mayStand(configuration);
        othersHavePriority = configuration.voters().stream().anyMatch(id -> configuration.priority(id) > own);
    }

    /**
     * Returns whether the configuration allows this member to campaign: it must be a voter with a priority above 0.
     *
     * <p>A member whose removal is not known to be committed may also campaign, although its own vote does not count.
     * It may be the only member whose log is up to date enough to win, so the group could otherwise be left without a
     * leader (dissertation §4.2.2, figure 4.6).
     */
    boolean mayStand() {
        return isCandidate || (isRemovalOpen() && mayStand(beforeInForce()));
    }

    private boolean isRemovalOpen() {
        ConfigurationAt inForce = server.configurations.inForce();
        return inForce.id().index() > server.log.commitIndex()
                && !inForce.configuration().isVoter(self);
    }

    private Configuration beforeInForce() {
        return server.configurations
                .at(server.configurations.inForce().id().index() - 1)
                .configuration();
    }

    private boolean mayStand(Configuration configuration) {
        return configuration.isVoter(self) && configuration.priority(self) > 0;
    }

    /** Returns whether another voter has a higher election priority than this member. */
    boolean othersHavePriority() {
        return othersHavePriority;
    }

    /** Returns whether the active configuration is committed and does not contain {@code member}. */
    boolean isRemoved(long member) {
        ConfigurationAt inForce = server.configurations.inForce();
        return inForce.id().index() <= server.log.commitIndex()
                && !inForce.configuration().contains(member);
    }

    /**
     * Returns whether this member was once a voter and is missing from the active, committed configuration. This does
     * not prove removal: a member that is still catching up may not have reached a later entry that adds it again.
     */
    boolean seemsRemoved() {
        return isRemoved(self) && wasVoter();
    }

    /** Returns whether this member is or was a voter in a committed configuration, and caches a positive result. */
    boolean wasVoter() {
        wasVoter = wasVoter || server.configurations.hadVote(self, server.log.commitIndex());
        return wasVoter;
    }

    /** Returns whether this member may have granted a leader lease before it restarted. */
    boolean mayHavePromised(boolean fresh) {
        return server.configuration().leaderLease() && !fresh && !isOnlyVoter();
    }

    /** Returns whether this member can win an election with its own vote alone. */
    boolean isOnlyVoter() {
        Configuration configuration = server.configuration();
        return !configuration.isJoint() && configuration.voters().size() == 1 && mayStand(configuration);
    }

    /**
     * Returns whether leader stickiness applies: this member is the leader, or had contact with one within the minimum
     * election timeout. It then rejects candidates. Otherwise a removed or partly disconnected member could depose a
     * working leader again and again (§6, dissertation §4.2.3).
     *
     * <p>With leases, this applies even if the leader is no longer known, because that leader may still be serving
     * reads from its lease (dissertation §6.4.1).
     */
    boolean isSticky(long now) {
        boolean promised = server.leader() != 0 || server.configuration().leaderLease();
        return server.leadership() != null || (promised && server.timer.hasPromised(now));
    }
}
