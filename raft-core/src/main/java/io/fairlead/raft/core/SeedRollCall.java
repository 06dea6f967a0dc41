package io.fairlead.raft.core;

import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.RepairState;
import io.fairlead.raft.message.RollCall;
import io.fairlead.raft.message.RollCallReply;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Distinguishes the first start of a seeded group from a directory that was planted again after its disk was lost (ADR
 * 0019). A seed has term 1, so a voter in a later term shows that the group has run, and this member stays in repair
 * mode.
 *
 * <p>A majority is enough to start a seeded group. It first waits a while for the other voters, because one of them
 * may be the only one that has run.
 */
final class SeedRollCall {
    private static final long SEED_TERM = 1;
    private static final int TIMEOUTS_TO_WAIT_FOR_ALL = 5;

    private final RaftServer server;
    private final long self;
    private final long probeId;
    private final long majoritySufficesNanos;
    private final SortedSet<Long> votersAtSeed = new TreeSet<>();
    private long nextProbeNanos;

    SeedRollCall(RaftServer server, long processRun, long now) {
        this.server = server;
        this.self = server.settings.memberId();
        this.probeId = processRun;
        this.nextProbeNanos = now;
        this.majoritySufficesNanos = now + TIMEOUTS_TO_WAIT_FOR_ALL * server.settings.electionTimeoutNanos();
        votersAtSeed.add(self);
    }

    /** Returns whether this member was planted, and has not yet found out whether its group has run. */
    boolean isOpen() {
        // Initial voters that start empty elect their first leader in term 2, and members that join are added later.
        return server.repairState() == RepairState.UNVERIFIED
                && server.term() == SEED_TERM
                && server.configurationEntryId().index() == 1
                && server.configuration().isVoter(self)
                && server.configuration().voters().size() > 1;
    }

    SortedSet<Long> missingVoters() {
        SortedSet<Long> missing = new TreeSet<>(server.configuration().voters());
        missing.removeAll(votersAtSeed);
        return missing;
    }

    /** Sends the probes that are due, and returns whether this member may take part in the first election. */
    boolean advance(long now) {
        if (!isOpen()) {
            return false;
        }
        SortedSet<Long> missing = missingVoters();
        if (now >= nextProbeNanos) {
            missing.forEach(this::probe);
            nextProbeNanos = now + server.settings.heartbeatIntervalNanos();
        }
        return missing.isEmpty() || (now >= majoritySufficesNanos && votersAtSeed.size() > missing.size());
    }

    private void probe(long voter) {
        server.sendWhenTermDurable(new RollCall(self, voter, probeId));
    }

    long nextProbeDeadline() {
        return isOpen() ? nextProbeNanos : Long.MAX_VALUE;
    }

    void onReply(RollCallReply reply, long now) {
        Configuration own = server.configuration();
        boolean provesLaterTerm = reply.term() > SEED_TERM && server.rollCall.hasSent(reply.call());
        if ((reply.call() != probeId && !provesLaterTerm) || !isOpen() || !own.isVoter(reply.from())) {
            return;
        }
        Configuration other = reply.configuration();
        if (!other.members().isEmpty() && !other.contains(self)) {
            return; // That member has started a group of its own, or has removed this one.
        }
        if (reply.term() > SEED_TERM) {
            // The stored term is the record of this evidence.
            server.roles.becomeFollower(
                    reply.term(), 0, "the group has run before this directory was initialized from a seed", now);
        } else if (reply.term() == SEED_TERM && !reply.empty()) {
            votersAtSeed.add(reply.from());
        }
    }
}
