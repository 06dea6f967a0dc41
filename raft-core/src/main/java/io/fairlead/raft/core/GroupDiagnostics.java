package io.fairlead.raft.core;

import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Refusal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;

/** Describes for an operator why the group has no leader, or why it is slow. */
final class GroupDiagnostics {
    private static final long MILLIS = 1_000_000;

    private final RaftServer server;
    private final Elections elections;
    private final long now;
    private final List<String> findings = new ArrayList<>();

    private GroupDiagnostics(RaftServer server, Elections elections, long now) {
        this.server = server;
        this.elections = elections;
        this.now = now;
    }

    /** Returns the diagnostic findings, one per line, with the most important first. */
    static List<String> diagnose(RaftServer server, Elections elections, long now) {
        GroupDiagnostics diagnostics = new GroupDiagnostics(server, elections, now);
        server.history.describeOtherHistories().forEach(diagnostics::addFinding);
        Leadership leadership = server.leadership();
        if (leadership != null) {
            diagnostics.addLeaderFindings(leadership);
        } else if (server.leader() != 0) {
            diagnostics.addFollowerFinding();
        } else {
            diagnostics.addNoLeaderFindings();
        }
        diagnostics.addDiskAndApplyFindings();
        return List.copyOf(diagnostics.findings);
    }

    private void addFinding(String finding) {
        findings.add(finding);
    }

    private static String formatMillis(long nanos) {
        return nanos / MILLIS + " ms";
    }

    private static String formatTimeSince(long then, long now) {
        return then < 0 ? "never" : formatMillis(now - then) + " ago";
    }

    private void addDiskAndApplyFindings() {
        if (server.oldestUnsyncedWriteNanos() > 0) {
            addFinding("this member's disk is slow: its oldest write has been waiting for a sync for "
                    + formatMillis(server.oldestUnsyncedWriteNanos()));
        }
        long unapplied = server.commitIndex() - server.appliedIndex();
        if (unapplied > 0) {
            addFinding(unapplied + " committed entries are not yet applied on this member");
        }
    }

    private void addNoLeaderFindings() {
        if (server.timer.isMemberRemoved()) {
            addFinding("this member was removed from the group: it must be added again before it can take part");
        }
        addFinding("no leader is known in term " + server.term() + "; last contact with a leader: "
                + formatTimeSince(server.lastLeaderContactNanos(), now));
        Configuration configuration = server.configuration();
        if (configuration.voters().isEmpty()) {
            addFinding("this member has no configuration yet: it is waiting to be added to the group");
        } else if (!configuration.isVoter(server.settings.memberId())) {
            addFinding(
                    "this member is not one of the voters " + configuration.voters() + " and does not start elections");
        } else if (configuration.priority(server.settings.memberId()) == 0) {
            addFinding("this member has priority 0, and starts an election only if no other voter wins one");
        }
        server.rollCall.describe().forEach(this::addFinding);
        if (server.snapshotHandler.isInProgress()) {
            addFinding("this member is receiving a snapshot and does not start elections until it is installed");
        }
        ClusterBootstrap bootstrap = server.repair.clusterBootstrap();
        if (bootstrap.mayBootstrap() && !bootstrap.clusterExists()) {
            addFinding(
                    "bootstrapping the cluster requires all voters to be running at the same time: waiting for members "
                            + bootstrap.votersNotConfirmedEmpty());
            bootstrap
                    .mismatchedVoters()
                    .forEach((member, reason) -> addFinding("member " + member + " " + reason
                            + "; bootstrapping waits until both use the same" + " settings"));
        } else if (server.repair.seedRollCall().isOpen()) {
            addFinding(
                    "this member was restored, and does not vote until a majority reports the same state: waiting for"
                            + " members " + server.repair.seedRollCall().missingVoters());
        } else if (server.repair.isActive()) {
            addFinding("this member is in repair mode (" + server.repairState()
                    + "): until a leader has restored the data that it may have lost, it does not start elections and"
                    + " can vote only for a candidate that is certain to have that data");
        }
        if (server.timer.isWithinStickyPeriod(now) && configuration.leaderLease()) {
            addFinding("because of the leader lease, this member grants no votes for another "
                    + formatMillis(server.timer.remainingStickinessNanos(now)));
        }
        addElectionFindings(configuration);
    }

    private void addElectionFindings(Configuration configuration) {
        SortedMap<Long, Refusal> refusals = elections.voteRejections();
        refusals.forEach((voter, refusal) ->
                addFinding("member " + voter + " rejected the vote request: " + describeVoteRejection(refusal)));
        addFindingIfRepairBlocksElection(configuration, refusals);
        if (server.roles.currentRole() instanceof Role.Campaign campaign) {
            SortedSet<Long> unresponsive = new TreeSet<>(configuration.voters());
            unresponsive.addAll(configuration.outgoingVoters());
            unresponsive.removeAll(campaign.granted);
            unresponsive.removeAll(campaign.rejected);
            if (!unresponsive.isEmpty()) {
                addFinding("members " + unresponsive + " are not responding; members " + campaign.granted
                        + " would vote for this" + " member");
            }
        }
    }

    /** Adds a finding if so many voters are in repair mode that no election can be won. */
    private void addFindingIfRepairBlocksElection(Configuration configuration, SortedMap<Long, Refusal> refusals) {
        SortedSet<Long> repairing = new TreeSet<>();
        refusals.forEach((voter, refusal) -> {
            if (refusal == Refusal.IN_REPAIR) {
                repairing.add(voter);
            }
        });
        if (Quorum.countVotes(configuration, id -> false, id -> repairing.contains(id)) == Quorum.Outcome.LOST) {
            addFinding("without members " + repairing
                    + " there is no majority, so no leader can be elected: restore their data directories, or run a"
                    + " disaster recovery on a member whose data is intact");
        }
    }

    private static String describeVoteRejection(Refusal refusal) {
        return switch (refusal) {
            case STALE_TERM -> "it has a higher term";
            case LOG_BEHIND -> "its log is more up to date";
            case ALREADY_VOTED -> "it has voted for another candidate in this term";
            case LEADER_ALIVE -> "it is in contact with a leader";
            case RESTART_SILENCE -> "it restarted recently and may have granted a leader lease before that";
            case IN_REPAIR -> "it may have lost acknowledged entries";
            case SICK_DISK -> "its disk is stalled";
            case REMOVED -> "this member is not in the group, or was removed from it";
            case LOWER_PRIORITY -> "it has a higher election priority and campaigns first";
            default -> refusal.toString();
        };
    }

    private void addFollowerFinding() {
        addFinding("this member follows member " + server.leader() + " in term " + server.term() + "; last contact: "
                + formatTimeSince(server.lastLeaderContactNanos(), now));
    }

    private void addLeaderFindings(Leadership leadership) {
        addFinding((server.isVisibleLeader()
                        ? "this member is the leader in term "
                        : "this member has priority 0, and replicates its log until another voter can take over, in term ")
                + server.term()
                + (leadership.hasCommittedInTerm()
                        ? ""
                        : ", but no entry of this term is committed yet: reads have to wait"));
        long silence = leadership.nanosSinceQuorumResponse(now);
        if (leadership.quorumOverdueNanos(now) > server.settings.electionTimeoutNanos()) {
            addFinding("no quorum has responded for " + formatMillis(silence)
                    + ": proposals are rejected, and this member will" + " step down");
        }
        if (leadership.leadershipTransfer().isPending()) {
            addFinding("leadership is being transferred to member "
                    + leadership.leadershipTransfer().target() + "; proposals are" + " waiting");
        }
        String change = leadership.membershipChange().describe();
        if (change != null) {
            addFinding("the membership is changing: " + change);
        }
        addLeaseFinding(leadership);
        long waiting = server.log.lastIndex() - server.commitIndex();
        if (waiting > 0) {
            addFinding(waiting + " entries (" + leadership.uncommittedBytes() + " bytes) are not committed yet");
        }
        leadership.peerProgress().stream()
                .filter(progress -> !progress.isBeingRemoved())
                .sorted(Comparator.comparingLong(Progress::matchIndex))
                .forEach(this::addPeerLagFindings);
    }

    private void addLeaseFinding(Leadership leadership) {
        if (!server.configuration().leaderLease()) {
            return;
        }
        long remaining = leadership.readHandler().lease().remainingNanos(now);
        if (leadership.readHandler().lease().isDisabled()) {
            addFinding(
                    "the leader lease is disabled for this term because a leadership transfer was started: each read needs"
                            + " confirmation from a quorum");
        } else {
            addFinding(
                    remaining > 0
                            ? "the leader lease is valid for another " + formatMillis(remaining)
                            : "there is no leader lease: each read needs confirmation from a quorum");
        }
    }

    private void addPeerLagFindings(Progress progress) {
        long behind = server.log.lastIndex() - progress.matchIndex();
        boolean unresponsive = now - progress.contactNanos > server.settings.electionTimeoutNanos();
        boolean slowDisk = progress.unsyncedNanos > server.settings.heartbeatIntervalNanos();
        boolean excludedFromQuorum = !unresponsive && !progress.countsTowardQuorum();
        if (excludedFromQuorum) {
            addFinding("member " + progress.peer
                    + " has lost data or is new, and does not count toward a quorum until it has recovered");
        }
        if (behind > 0 || unresponsive || slowDisk) {
            addFinding("member " + progress.peer + " is " + behind + " entries behind"
                    + switch (progress.state()) {
                        case PROBE -> ", the leader is searching for the last matching entry in its log";
                        case SNAPSHOT -> ", it is receiving a snapshot";
                        case REPLICATE -> "";
                    }
                    + (unresponsive
                            ? ", last acknowledged message sent: " + formatTimeSince(progress.ackedSendNanos, now)
                            : "")
                    + (slowDisk
                            ? ", its oldest write has been waiting for " + formatMillis(progress.unsyncedNanos)
                            : ""));
        }
    }
}
