package io.fairlead.raft.core;

import io.fairlead.raft.core.RestoredState.ConfigurationAt;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.RepairState;

/**
 * Decides whether this member may campaign, whether it was removed, and whether leader stickiness forbids it to vote.
 */
final class ElectionEligibility {
    private final RaftServer server;
    private final long self;

    /** Whether this member was a voter in a committed configuration. Cached, because compaction discards old ones. */
    private boolean wasVoter;

    /** Whether the active configuration lets this member campaign. Cached, because every leader message needs it. */
    private boolean eligible;

    private boolean hasHigherPriorityVoter;

    ElectionEligibility(RaftServer server) {
        this.server = server;
        this.self = server.settings.memberId();
        onConfigurationChanged();
    }

    void onConfigurationChanged() {
        Configuration configuration = server.configuration();
        int ownPriority = configuration.priority(self);
        eligible = isEligible(configuration);
        hasHigherPriorityVoter =
                configuration.voters().stream().anyMatch(id -> configuration.priority(id) > ownPriority);
    }

    /**
     * Returns whether the configuration allows this member to campaign: it must be a voter.
     *
     * <p>A member whose removal is not known to be committed may also campaign, although its own vote does not count.
     * It may be the only member whose log is up to date enough to win, so the group could otherwise be left without a
     * leader (dissertation §4.2.2, figure 4.6).
     */
    boolean isEligible() {
        return eligible || (isRemovalUncommitted() && isEligible(previousConfiguration()));
    }

    private boolean isRemovalUncommitted() {
        ConfigurationAt active = server.configurations.activeConfiguration();
        return active.id().index() > server.log.commitIndex()
                && !active.configuration().isVoter(self);
    }

    private Configuration previousConfiguration() {
        return server.configurations
                .activeAt(server.configurations.activeConfiguration().id().index() - 1)
                .configuration();
    }

    private boolean isEligible(Configuration configuration) {
        return configuration.isVoter(self);
    }

    /** Returns whether this member has priority 0, so that it campaigns only if the others cannot win. */
    boolean isLastResort() {
        return (isRemovalUncommitted() ? previousConfiguration() : server.configuration()).priority(self) == 0;
    }

    /** Returns whether another voter has a higher election priority than this member. */
    boolean hasHigherPriorityVoter() {
        return hasHigherPriorityVoter;
    }

    /** Returns whether the active configuration is committed and does not contain {@code member}. */
    boolean isRemoved(long member) {
        ConfigurationAt active = server.configurations.activeConfiguration();
        return active.id().index() <= server.log.commitIndex()
                && !active.configuration().contains(member);
    }

    /**
     * Returns whether this member was once a voter and is missing from the active, committed configuration. This does
     * not prove removal: a member that is still catching up may not have reached a later entry that adds it again.
     * That is to be expected of a member that started without data, so its log does not count until it has caught up.
     */
    boolean isRemovedAccordingToLog() {
        return isRemoved(self) && computeAndCacheWasVoter() && server.repairState() != RepairState.UNVERIFIED;
    }

    /** Returns whether this member is or was a voter in a committed configuration, and caches a positive result. */
    boolean computeAndCacheWasVoter() {
        wasVoter = wasVoter || server.configurations.wasVoter(self, server.log.commitIndex());
        return wasVoter;
    }

    /** Returns whether this member may have granted a leader lease before it restarted. */
    boolean mayHaveGrantedLease(boolean fresh) {
        return server.configuration().leaderLease() && !fresh && !isOnlyVoter();
    }

    /** Returns whether this member can win an election with its own vote alone. */
    boolean isOnlyVoter() {
        Configuration configuration = server.configuration();
        return !configuration.isJoint() && configuration.voters().size() == 1 && isEligible(configuration);
    }

    /**
     * Returns whether leader stickiness applies: this member is the leader, or had contact with one within the minimum
     * election timeout. It then rejects candidates. Otherwise a removed or partly disconnected member could depose a
     * working leader again and again (§6, dissertation §4.2.3).
     *
     * <p>With leases, this applies even if the leader is no longer known, because that leader may still be serving
     * reads from its lease (dissertation §6.4.1).
     */
    boolean isLeaderSticky(long now) {
        boolean hasLeaderOrLease =
                server.leader() != 0 || server.configuration().leaderLease();
        return server.leadership() != null || (hasLeaderOrLease && server.timer.isWithinStickyPeriod(now));
    }
}
