package io.fairlead.raft.core;

import io.fairlead.raft.message.Configuration;

/**
 * The lease that lets a leader serve reads without contacting a quorum (dissertation §6.4.1). With each response, a
 * voter promises to reject other candidates for one election timeout, even if it restarts. All members must use the
 * same election timeout.
 *
 * <p>The lease counts from the time at which the leader <em>sent</em> the request. If it counted from the response, it
 * could outlast the promise, and reads could miss the writes of a new leader.
 */
final class LeaderLease {
    /** The lease duration, as a percentage of the election timeout. The remainder allows for clock drift. */
    private static final int LEASE_PERCENT = 85;

    private final RaftServer server;
    private final Leadership leadership;
    private boolean disabled;
    private long lastNow = Progress.NEVER;

    LeaderLease(RaftServer server, Leadership leadership) {
        this.server = server;
        this.leadership = leadership;
    }

    /**
     * Disables the lease for the rest of the term. A leadership transfer needs this even if it is canceled, because its
     * TimeoutNow message may still arrive and start an election that ignores leases.
     */
    void disable() {
        disabled = true;
    }

    boolean isDisabled() {
        return disabled;
    }

    /** Returns whether the lease is valid. Disables the lease if the clock has gone backward. */
    boolean validateLease(long now) {
        if (now < lastNow) {
            disable();
        }
        lastNow = now;
        return remainingNanos(now) > 0;
    }

    /** Returns the remaining time of the lease, or a value of 0 or less if there is no valid lease. */
    long remainingNanos(long now) {
        Configuration configuration = server.configuration();
        if (disabled || !configuration.leaderLease() || !leadership.hasCommittedInTerm()) {
            return 0;
        }
        // A leader that removes itself may leave a sole voter, which elects itself at once after a restart.
        if (!configuration.isVoter(server.settings.memberId())) {
            return 0;
        }
        long leasesEnabledIndex = server.configurations.leasesEnabledSinceIndex();
        long leaseStartNanos = Quorum.highestValueReachedByQuorum(configuration, id -> {
            if (id == server.settings.memberId()) {
                return now;
            }
            Progress progress = leadership.progressOf(id);
            return progress == null || progress.matchIndex() < leasesEnabledIndex
                    ? Progress.NEVER
                    : progress.ackedSendNanos;
        });
        return leaseStartNanos - now + server.settings.electionTimeoutNanos() / 100 * LEASE_PERCENT;
    }
}
