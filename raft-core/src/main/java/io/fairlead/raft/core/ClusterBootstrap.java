package io.fairlead.raft.core;

import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.RepairState;
import io.fairlead.raft.message.RollCall;
import io.fairlead.raft.message.RollCallReply;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Distinguishes a member that bootstraps a cluster from an existing member that lost its disk. Both start with an empty
 * disk (ADR 0008).
 *
 * <p>The voters are polled until each has reported an empty log twice in the same process run, the second time after
 * all first reports. Between the two rounds all logs were empty, so nothing that this member may have promised on a
 * previous disk has taken effect, or can.
 *
 * <p>A member that was started with different voters does not count for this cluster: two clusters bootstrapped with
 * overlapping members could have two leaders.
 *
 * <h2>Safety of the roll call</h2>
 *
 * <p>Let m be this member, <em>old m</em> the member before it lost its disk, and t a time between the two rounds. Each
 * voter other than m ran without a restart from its first reply to its second. Its log was empty at the second reply,
 * and therefore at t, because a log does not become empty while a process runs. Assume that, at any time, fewer than a
 * majority have lost data and not yet recovered.
 *
 * <p>1. <b>Entries.</b> Nothing was committed before t, because one member of the majority that had the entry would
 * still have had it at t. No acknowledgment from old m commits anything later. The leader that sent the entry had it
 * then but not at t, so it no longer leads that term.
 *
 * <p>2. <b>Votes of old m for another member.</b> The candidate X was in the vote's term V before m lost its disk. If X
 * has been running since then, it reported V or a later term, and m cannot vote in V again. If X has lost its disk or
 * its term, its candidacy has ended.
 *
 * <p>3. <b>Votes for old m.</b> If a majority voted for old m in V, one of them reported V or a later term. So m does
 * not campaign in V, and V gets no second leader. If no majority voted for it, these votes elect no leader.
 */
final class ClusterBootstrap {
    private final RaftServer server;
    private final long self;
    private final long processRun;

    private long probeId;
    private long nextProbeNanos;
    private long latestTerm;

    /** The voters that have reported an empty log in the current probe round, each with its process run ID. */
    private SortedMap<Long, Long> emptyVoters = new TreeMap<>();

    private SortedMap<Long, Long> previousEmptyVoters = new TreeMap<>();

    /** The voters that were started with other settings than this member, each with a description of the difference. */
    private final SortedMap<Long, String> mismatchedVoters = new TreeMap<>();

    /** Whether a voter has reported that it has a log, which means that the cluster already exists. */
    private boolean clusterExists;

    private boolean allLogsEmpty;
    private final long reportAfterNanos;
    private SortedSet<Long> reportedVoters = new TreeSet<>();

    /** Creates the bootstrap state. {@code processRun} must be different on every start of this member. */
    ClusterBootstrap(RaftServer server, long processRun, long now) {
        this.server = server;
        this.self = server.settings.memberId();
        this.processRun = processRun;
        this.probeId = processRun;
        this.nextProbeNanos = now;
        this.reportAfterNanos = now + 2 * server.settings.electionTimeoutNanos();
    }

    private boolean isLogEmpty() {
        // A history ID is evidence that the group exists, even before its first entry has arrived.
        return server.log.lastIndex() == 0
                && !server.repairState().mayHaveLostEntries()
                && server.history.historyId() == 0;
    }

    /** Returns whether this member is a voter with an empty disk, and so may take part in bootstrapping. */
    boolean mayBootstrap() {
        return server.repairState() == RepairState.UNVERIFIED
                && isLogEmpty()
                && server.configuration().isVoter(self);
    }

    boolean clusterExists() {
        return clusterExists;
    }

    /** Returns whether all voters have reported an empty log in two consecutive probe rounds. */
    boolean areAllLogsEmpty() {
        return allLogsEmpty && mayBootstrap();
    }

    /** Returns the highest term that any voter has reported. */
    long highestReportedTerm() {
        return latestTerm;
    }

    /** Returns the voters that have not yet confirmed an empty log in the current probe round. */
    SortedSet<Long> votersNotConfirmedEmpty() {
        Configuration configuration = server.configuration();
        SortedSet<Long> missingVoters = new TreeSet<>(configuration.voters());
        missingVoters.remove(self);
        missingVoters.removeAll(emptyVoters.keySet());
        return missingVoters;
    }

    /** Returns the voters that were started with other settings, each with a description of the difference. */
    SortedMap<Long, String> mismatchedVoters() {
        return mismatchedVoters;
    }

    /** Sends the bootstrap probe to the voters that have not responded, once per heartbeat interval. */
    void sendProbesIfDue(long now) {
        if (allLogsEmpty || !mayBootstrap() || now < nextProbeNanos) {
            return;
        }
        SortedSet<Long> missingVoters = votersNotConfirmedEmpty();
        for (Long voter : missingVoters) {
            server.sendWhenTermDurable(new RollCall(self, voter, probeId));
        }
        nextProbeNanos = now + server.settings.heartbeatIntervalNanos();
        reportMissingVoters(missingVoters, now);
    }

    private void reportMissingVoters(SortedSet<Long> missingVoters, long now) {
        missingVoters.removeAll(mismatchedVoters.keySet());
        if (now >= reportAfterNanos && !clusterExists && !missingVoters.equals(reportedVoters)) {
            reportedVoters = missingVoters;
            if (!missingVoters.isEmpty()) {
                server.outbox.onBootstrapWaiting(missingVoters);
            }
        }
    }

    /** Returns the time at which the next bootstrap probes are due. */
    long nextProbeDeadline() {
        return !allLogsEmpty && mayBootstrap() ? nextProbeNanos : Long.MAX_VALUE;
    }

    void onBootstrapProbe(RollCall request) {
        server.sendWhenTermDurable(new RollCallReply(
                self,
                request.from(),
                request.call(),
                processRun,
                server.term(),
                isLogEmpty(),
                server.configuration(),
                server.log.commitIndex(),
                server.isLeader() || server.elections.mayCampaign() ? server.log.lastIndex() : server.log.commitIndex(),
                server.log.terms().from(0)));
    }

    void onBootstrapProbeReply(RollCallReply reply, long now) {
        if (reply.call() != probeId
                || !mayBootstrap()
                || !server.configuration().isVoter(reply.from())) {
            return;
        }
        clusterExists |= !reply.empty();
        if (!reply.empty() || !compareSettingsAndReportMismatch(reply.from(), reply.configuration())) {
            return;
        }
        latestTerm = Math.max(latestTerm, reply.term());
        emptyVoters.put(reply.from(), reply.runId());
        if (votersNotConfirmedEmpty().isEmpty()) {
            allLogsEmpty = emptyVoters.equals(previousEmptyVoters);
            previousEmptyVoters = emptyVoters;
            emptyVoters = new TreeMap<>();
            probeId++;
            nextProbeNanos = now;
        }
    }

    private boolean compareSettingsAndReportMismatch(long member, Configuration remote) {
        String reason = remote.members().isEmpty() ? null : describeSettingsMismatch(remote, server.configuration());
        if (reason == null) {
            mismatchedVoters.remove(member);
            return true;
        }
        if (!reason.equals(mismatchedVoters.put(member, reason))) {
            server.outbox.onBootstrapMismatch(member, reason);
        }
        return false;
    }

    private static @Nullable String describeSettingsMismatch(Configuration remote, Configuration local) {
        if (!remote.voters().equals(local.voters())) {
            return "was started with the voters " + remote.voters() + ", but this member with " + local.voters();
        }
        if (remote.leaderLease() != local.leaderLease()) {
            return "was started "
                    + (remote.leaderLease()
                            ? "with leader leases, but this member without them"
                            : "without leader leases, but this member with them");
        }
        return remote.sessions().isCompatibleWith(local.sessions())
                ? null
                : "was opened " + remote.sessions().describe() + ", but this member "
                        + local.sessions().describe();
    }
}
