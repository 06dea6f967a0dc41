package io.fairlead.raft.core;

import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.RollCall;
import io.fairlead.raft.message.RollCallReply;
import io.fairlead.raft.message.Standing;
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
 */
final class ClusterBootstrap {
    private final RaftServer server;
    private final long self;
    private final long life;

    private long call;
    private long nextCallAt;
    private long latestTerm;

    /** The voters that have reported an empty log in the current probe round, each with its process run ID. */
    private SortedMap<Long, Long> present = new TreeMap<>();

    private SortedMap<Long, Long> presentBefore = new TreeMap<>();

    /** The voters that were started with other settings than this member, each with a description of the difference. */
    private final SortedMap<Long, String> dissenting = new TreeMap<>();

    /** Whether a voter has reported that it has a log, which means that the cluster already exists. */
    private boolean late;

    private boolean proven;
    private final long reportsFrom;
    private SortedSet<Long> reported = new TreeSet<>();

    /** Creates the bootstrap state. {@code processRun} must be different on every start of this member. */
    ClusterBootstrap(RaftServer server, long life, long now) {
        this.server = server;
        this.self = server.settings.memberId();
        this.life = life;
        this.call = life;
        this.nextCallAt = now;
        this.reportsFrom = now + 2 * server.settings.electionTimeoutNanos();
    }

    private boolean isEmpty() {
        return server.log.lastIndex() == 0 && !server.standing().hasLost();
    }

    /** Returns whether this member is a voter with an empty disk, and so may take part in bootstrapping. */
    boolean isOpen() {
        return server.standing() == Standing.UNPROVEN
                && isEmpty()
                && server.configuration().isVoter(self);
    }

    boolean isLate() {
        return late;
    }

    /** Returns whether all voters have reported an empty log in two consecutive probe rounds. */
    boolean isProven() {
        return proven && isOpen();
    }

    /** Returns the highest term that any voter has reported. */
    long latestTerm() {
        return latestTerm;
    }

    /** Returns the voters that have not yet confirmed an empty log in the current probe round. */
    SortedSet<Long> silent() {
        Configuration configuration = server.configuration();
        SortedSet<Long> silent = new TreeSet<>(configuration.voters());
        silent.remove(self);
        silent.removeAll(present.keySet());
        return silent;
    }

    /** Returns the voters that were started with other settings, each with a description of the difference. */
    SortedMap<Long, String> dissenting() {
        return dissenting;
    }

    /** Sends the bootstrap probe to the voters that have not responded, once per heartbeat interval. */
    void step(long now) {
        if (proven || !isOpen() || now < nextCallAt) {
            return;
        }
        SortedSet<Long> silent = silent();
        for (Long voter : silent) {
            server.send(new RollCall(self, voter, call));
        }
        nextCallAt = now + server.settings.heartbeatIntervalNanos();
        report(silent, now);
    }

    private void report(SortedSet<Long> silent, long now) {
        silent.removeAll(dissenting.keySet());
        if (now >= reportsFrom && !late && !silent.equals(reported)) {
            reported = silent;
            if (!silent.isEmpty()) {
                server.outbox.foundersAwaited(silent);
            }
        }
    }

    /** Returns the time at which the next bootstrap probes are due. */
    long deadline() {
        return !proven && isOpen() ? nextCallAt : Long.MAX_VALUE;
    }

    void onRollCall(RollCall request) {
        server.send(new RollCallReply(
                self, request.from(), request.call(), life, server.term(), isEmpty(), server.configuration()));
    }

    void onReply(RollCallReply reply, long now) {
        if (reply.call() != call || !isOpen() || !server.configuration().isVoter(reply.from())) {
            return;
        }
        late |= !reply.empty();
        if (!reply.empty() || !agrees(reply.from(), reply.configuration())) {
            return;
        }
        latestTerm = Math.max(latestTerm, reply.term());
        present.put(reply.from(), reply.life());
        if (silent().isEmpty()) {
            proven = present.equals(presentBefore);
            presentBefore = present;
            present = new TreeMap<>();
            call++;
            nextCallAt = now;
        }
    }

    private boolean agrees(long member, Configuration theirs) {
        String why = theirs.members().isEmpty() ? null : difference(theirs, server.configuration());
        if (why == null) {
            dissenting.remove(member);
            return true;
        }
        if (!why.equals(dissenting.put(member, why))) {
            server.outbox.founderDiffers(member, why);
        }
        return false;
    }

    private static @Nullable String difference(Configuration theirs, Configuration ours) {
        if (!theirs.voters().equals(ours.voters())) {
            return "was started with the voters " + theirs.voters() + ", but this member with " + ours.voters();
        }
        if (theirs.leaderLease() != ours.leaderLease()) {
            return "was started "
                    + (theirs.leaderLease()
                            ? "with leader leases, but this member without them"
                            : "without leader leases, but this member with them");
        }
        return theirs.sessions().agreesWith(ours.sessions())
                ? null
                : "was opened " + theirs.sessions().inWords() + ", but this member "
                        + ours.sessions().inWords();
    }
}
