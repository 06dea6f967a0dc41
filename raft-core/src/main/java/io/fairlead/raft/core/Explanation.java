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
final class Explanation {
    private static final long MILLIS = 1_000_000;

    private final RaftServer server;
    private final Elections elections;
    private final long now;
    private final List<String> findings = new ArrayList<>();

    private Explanation(RaftServer server, Elections elections, long now) {
        this.server = server;
        this.elections = elections;
        this.now = now;
    }

    /** Returns the diagnostic findings, one per line, with the most important first. */
    static List<String> of(RaftServer server, Elections elections, long now) {
        Explanation explanation = new Explanation(server, elections, now);
        Leadership leadership = server.leadership();
        if (leadership != null) {
            explanation.leading(leadership);
        } else if (server.leader() != 0) {
            explanation.following();
        } else {
            explanation.searching();
        }
        explanation.ownDisk();
        return List.copyOf(explanation.findings);
    }

    private void say(String finding) {
        findings.add(finding);
    }

    private static String millis(long nanos) {
        return nanos / MILLIS + " ms";
    }

    private static String since(long then, long now) {
        return then < 0 ? "never" : millis(now - then) + " ago";
    }

    private void ownDisk() {
        if (server.unsyncedNanos() > 0) {
            say("this member's disk is slow: its oldest write has been waiting for a sync for "
                    + millis(server.unsyncedNanos()));
        }
        long unapplied = server.commitIndex() - server.appliedIndex();
        if (unapplied > 0) {
            say(unapplied + " committed entries are not yet applied on this member");
        }
    }

    private void searching() {
        if (server.timer.isUnwanted()) {
            say("this member was removed from the group: it must be added again before it can take part");
        }
        say("no leader is known in term " + server.term() + "; last contact with a leader: "
                + since(server.lastLeaderContactNanos(), now));
        Configuration configuration = server.configuration();
        if (configuration.voters().isEmpty()) {
            say("this member has no configuration yet: it is waiting to be added to the group");
        } else if (!configuration.isVoter(server.settings.memberId())) {
            say("this member is not one of the voters " + configuration.voters() + " and does not start elections");
        } else if (configuration.priority(server.settings.memberId()) == 0) {
            say("this member has priority 0 and does not start elections");
        }
        if (server.incoming.isUnderWay()) {
            say("this member is receiving a snapshot and does not start elections until it is installed");
        }
        ClusterBootstrap founding = server.repair.founding();
        if (founding.isOpen() && !founding.isLate()) {
            say("bootstrapping the cluster requires all voters to be running at the same time: waiting for members "
                    + founding.silent());
            founding.dissenting()
                    .forEach((member, why) -> say("member " + member + " " + why
                            + "; bootstrapping waits until both use the same" + " settings"));
        } else if (server.repair.isNeeded()) {
            say("this member is in repair mode (" + server.standing()
                    + "): until a leader has restored the data that it may have lost, it does not start elections and"
                    + " can vote only for a candidate that is certain to have that data");
        }
        if (server.timer.hasPromised(now) && configuration.leaderLease()) {
            say("because of the leader lease, this member grants no votes for another "
                    + millis(server.timer.promisedFor(now)));
        }
        campaign(configuration);
    }

    private void campaign(Configuration configuration) {
        SortedMap<Long, Refusal> refusals = elections.refusals();
        refusals.forEach(
                (voter, refusal) -> say("member " + voter + " rejected the vote request: " + inWords(refusal)));
        repairing(configuration, refusals);
        if (server.roles.current() instanceof Role.Campaign campaign) {
            SortedSet<Long> silent = new TreeSet<>(configuration.voters());
            silent.addAll(configuration.outgoingVoters());
            silent.removeAll(campaign.granted);
            silent.removeAll(campaign.refused);
            if (!silent.isEmpty()) {
                say("members " + silent + " are not responding; members " + campaign.granted + " would vote for this"
                        + " member");
            }
        }
    }

    /** Adds a finding if so many voters are in repair mode that no election can be won. */
    private void repairing(Configuration configuration, SortedMap<Long, Refusal> refusals) {
        SortedSet<Long> repairing = new TreeSet<>();
        refusals.forEach((voter, refusal) -> {
            if (refusal == Refusal.IN_REPAIR) {
                repairing.add(voter);
            }
        });
        if (Quorum.vote(configuration, id -> false, id -> repairing.contains(id)) == Quorum.Outcome.LOST) {
            say("without members " + repairing
                    + " there is no majority, so no leader can be elected: restore their data directories, or run a"
                    + " disaster recovery on a member whose data is intact");
        }
    }

    private static String inWords(Refusal refusal) {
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

    private void following() {
        say("this member follows member " + server.leader() + " in term " + server.term() + "; last contact: "
                + since(server.lastLeaderContactNanos(), now));
    }

    private void leading(Leadership leadership) {
        say("this member is the leader in term " + server.term()
                + (leadership.isReady() ? "" : ", but no entry of this term is committed yet: reads have to wait"));
        long silence = leadership.quorumSilence(now);
        if (leadership.quorumOverdueNanos(now) > server.settings.electionTimeoutNanos()) {
            say("no quorum has responded for " + millis(silence) + ": proposals are rejected, and this member will"
                    + " step down");
        }
        if (leadership.transfer().isPending()) {
            say("leadership is being transferred to member "
                    + leadership.transfer().target() + "; proposals are" + " waiting");
        }
        String change = leadership.membership().describe();
        if (change != null) {
            say("the membership is changing: " + change);
        }
        lease(leadership);
        long waiting = server.log.lastIndex() - server.commitIndex();
        if (waiting > 0) {
            say(waiting + " entries (" + leadership.uncommittedBytes() + " bytes) are not committed yet");
        }
        leadership.peers().stream()
                .filter(progress -> !progress.isLeaving())
                .sorted(Comparator.comparingLong(Progress::matchIndex))
                .forEach(this::peer);
    }

    private void lease(Leadership leadership) {
        if (!server.configuration().leaderLease()) {
            return;
        }
        long remaining = leadership.reads().lease().remainingNanos(now);
        if (leadership.reads().lease().isGivenUp()) {
            say("the leader lease is disabled for this term because a leadership transfer was started: each read needs"
                    + " confirmation from a quorum");
        } else {
            say(
                    remaining > 0
                            ? "the leader lease is valid for another " + millis(remaining)
                            : "there is no leader lease: each read needs confirmation from a quorum");
        }
    }

    private void peer(Progress progress) {
        long behind = server.log.lastIndex() - progress.matchIndex();
        boolean silent = now - progress.contactNanos > server.settings.electionTimeoutNanos();
        boolean slowDisk = progress.unsyncedNanos > server.settings.heartbeatIntervalNanos();
        boolean doubtful = !silent && !progress.counts();
        if (doubtful) {
            say("member " + progress.peer
                    + " has lost data or is new, and does not count toward a quorum until it has recovered");
        }
        if (behind > 0 || silent || slowDisk) {
            say("member " + progress.peer + " is " + behind + " entries behind"
                    + switch (progress.state()) {
                        case PROBE -> ", the leader is searching for the last matching entry in its log";
                        case SNAPSHOT -> ", it is receiving a snapshot";
                        case REPLICATE -> "";
                    }
                    + (silent ? ", last acknowledged message sent: " + since(progress.ackedSendNanos, now) : "")
                    + (slowDisk ? ", its oldest write has been waiting for " + millis(progress.unsyncedNanos) : ""));
        }
    }
}
