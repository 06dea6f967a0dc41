package io.fairlead.raft.core;

import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.RollCall;
import io.fairlead.raft.message.RollCallReply;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongPredicate;

/**
 * Keeps a member whose disk may have been rolled back from outvoting one that has the newer entries (ADR 0019). From its
 * start until it has caught up with a leader, the member asks the others for their logs. It supports a candidate, which
 * may be itself, only under these conditions:
 *
 * <ul>
 *   <li>All members have responded, or an election has been possible for one election timeout.
 *   <li>The candidate is not behind any reported committed entry. With intact disks it could not win anyway.
 *   <li>It is not behind another member that can campaign. The stored commit index lags, so that member's last entries
 *       may be acknowledged too. This condition expires, because that member may be unable to win.
 *   <li>It does not contradict this member's committed entries. The reports of such members are ignored.
 * </ul>
 */
final class ElectionRollCall {
    /** The number of election timeouts for which a member with a longer log gets the chance to win. */
    private static final int PREFERENCE_TIMEOUTS = 10;

    private static final long NONE = Long.MAX_VALUE;

    /** A member's latest reply, which arrived at {@code atNanos}. It has been responding since {@code sinceNanos}. */
    private record Report(RollCallReply reply, long sinceNanos, long atNanos) {
        boolean isAhead(long index, EntryId other) {
            return !other.isAtLeastAsUpToDateAs(new EntryId(Terms.termAt(reply.terms(), index), index));
        }
    }

    private final RaftServer server;
    private final long self;
    private final long timeoutNanos;
    private final long probeId;
    private final SortedMap<Long, Report> reports = new TreeMap<>();

    /** The members that have contacted this one. An outdated configuration may not list them. */
    private final SortedSet<Long> callers = new TreeSet<>();

    private boolean isOpen;
    private boolean isWaitOver;
    private long waitEndNanos = NONE;
    private long nextProbeNanos = NONE;
    private long probeUntilNanos;

    ElectionRollCall(RaftServer server, long probeId) {
        this.server = server;
        this.self = server.settings.memberId();
        this.timeoutNanos = server.settings.electionTimeoutNanos();
        this.probeId = probeId;
    }

    void open(long now) {
        isOpen = true;
        keepProbing(now);
    }

    /** Ends the roll call, because this member has all committed entries of a leader. */
    void close() {
        if (isOpen) {
            isOpen = false;
            isWaitOver = false;
            waitEndNanos = NONE;
            nextProbeNanos = NONE;
            reports.clear();
            callers.clear();
        }
    }

    boolean isOpen() {
        return isOpen;
    }

    /** Keeps the reports current while there are elections. Without them, an idle or removed member sends nothing. */
    void keepProbing(long now) {
        if (isOpen) {
            probeUntilNanos = now + 2 * timeoutNanos;
            nextProbeNanos = nextProbeNanos == NONE ? now : nextProbeNanos;
        }
    }

    void onContact(long member) {
        if (isOpen) {
            callers.add(member);
        }
    }

    /** Starts the wait for the remaining members. It cannot start earlier, because the network may not be ready. */
    void onElectionPossible(long now) {
        if (isOpen && !isWaitOver) {
            waitEndNanos = Math.min(waitEndNanos, now + timeoutNanos);
        }
    }

    boolean isWaiting() {
        return isOpen && !isWaitOver && !reports.keySet().containsAll(otherMembers());
    }

    private SortedSet<Long> otherMembers() {
        SortedSet<Long> others = new TreeSet<>(callers);
        server.configuration().members().forEach(member -> others.add(member.id()));
        others.remove(self);
        return others;
    }

    long deadline() {
        return Math.min(nextProbeNanos, waitEndNanos);
    }

    /** Sends the probes that are due. Called at the end of every step. */
    void advance(long now) {
        if (now >= waitEndNanos) {
            waitEndNanos = NONE;
            isWaitOver = true;
        }
        if (now >= nextProbeNanos) {
            for (long member : otherMembers()) {
                Report report = reports.get(member);
                if (report == null || now - report.atNanos() >= timeoutNanos / 2) {
                    server.sendWhenTermDurable(new RollCall(self, member, probeId));
                }
            }
            nextProbeNanos = now < probeUntilNanos ? now + server.settings.heartbeatIntervalNanos() : NONE;
        }
    }

    void onReply(RollCallReply reply, long now) {
        if (!isOpen || reply.call() != probeId) {
            return;
        }
        boolean wasForked = isForked(reply.from());
        Report previous = reports.get(reply.from());
        boolean continues =
                previous != null && isCurrent(previous, now) && previous.reply().runId() == reply.runId();
        reports.put(reply.from(), new Report(reply, previous != null && continues ? previous.sinceNanos() : now, now));
        if (isMajority(this::isForked)) {
            throw ForkGuard.conflictWith("a majority of the voters");
        }
        if (!wasForked && isForked(reply.from())) {
            server.outbox.onOtherHistory(describeFork(reply.from()));
        }
        if (isMajority(id -> id == self || reports.containsKey(id))) {
            onElectionPossible(now);
        }
    }

    private boolean isCurrent(Report report, long now) {
        return now - report.atNanos() < 2 * timeoutNanos;
    }

    private boolean isMajority(LongPredicate isIncluded) {
        return !server.configuration().voters().isEmpty()
                && Quorum.countVotes(server.configuration(), isIncluded, id -> false) == Quorum.Outcome.WON;
    }

    /** Returns whether a member and this one have committed different entries. */
    private boolean isForked(long member) {
        Report report = reports.get(member);
        return report != null
                && server.log.contradictsCommitted(
                        report.reply().terms(), report.reply().commitIndex());
    }

    /** Returns whether the reports allow a vote for a candidate whose log ends at {@code last}. */
    boolean supports(long candidate, EntryId last, long now) {
        for (Report report : reports.values()) {
            RollCallReply reply = report.reply();
            boolean contradicts = server.log.contradictsCommitted(reply.terms(), reply.lastIndex());
            boolean isPreferred = !contradicts
                    && isCurrent(report, now)
                    && now - report.sinceNanos() < PREFERENCE_TIMEOUTS * timeoutNanos;
            if (reply.from() == candidate
                    ? contradicts
                    : (!isForked(reply.from())
                            && report.isAhead(isPreferred ? reply.lastIndex() : reply.commitIndex(), last))) {
                return false;
            }
        }
        return true;
    }

    /** Describes what keeps this member from being elected. */
    List<String> describe() {
        List<String> findings = new ArrayList<>();
        if (isWaiting() && waitEndNanos != NONE) {
            SortedSet<Long> missing = otherMembers();
            missing.removeAll(reports.keySet());
            findings.add("this member has restarted, and waits one election timeout for members " + missing
                    + ", which may have newer entries");
        }
        reports.forEach((member, report) -> {
            if (isForked(member)) {
                findings.add(describeFork(member));
            } else if (report.isAhead(report.reply().commitIndex(), server.log.lastEntryId())) {
                findings.add("member " + member + " has committed entries that this member lacks, and the next leader"
                        + " must have them; if all their copies are lost, restart the remaining members");
            }
        });
        return findings;
    }

    private static String describeFork(long member) {
        return "member " + Long.toHexString(member) + " has committed another history than this member";
    }

    /** Returns whether a reply belongs to this roll call, and so to this run of the member. */
    boolean hasSent(long call) {
        return call == probeId;
    }
}
