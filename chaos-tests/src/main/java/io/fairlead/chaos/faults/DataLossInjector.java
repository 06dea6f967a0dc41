package io.fairlead.chaos.faults;

import io.fairlead.chaos.cluster.SimCluster;
import io.fairlead.chaos.cluster.SimMember;
import io.fairlead.chaos.sim.Randomness;
import io.fairlead.raft.core.RaftServer;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.RepairState;
import java.util.List;
import java.util.TreeSet;

/**
 * Destroys durable data in one of two ways. Data loss affects one voter at a time, which must then repair itself from
 * its peers. Corruption is injected only on request and affects a minority of the members, which may refuse to start
 * but must not violate safety. A majority is never affected, because Raft cannot survive that.
 */
final class DataLossInjector {
    /** An upper bound on how long a leader can remain unaware of a member's data loss, including a process pause. */
    private static final long RECENT_LOSS_NANOS = 5_000_000_000L;

    private final Nemesis nemesis;
    private final SimCluster<?> cluster;
    private final MembershipNemesis membership;
    private final TreeSet<Long> corruptMembers = new TreeSet<>();
    private long lastLossAt = -RECENT_LOSS_NANOS;

    DataLossInjector(Nemesis nemesis, SimCluster<?> cluster, MembershipNemesis membership) {
        this.nemesis = nemesis;
        this.cluster = cluster;
        this.membership = membership;
    }

    /**
     * Returns whether the last data loss is so recent that the leader may not know of it. The membership must not
     * change then: the affected member could become one of two voters, which only an operator can repair.
     */
    boolean hasRecentLoss() {
        return cluster.scheduler().now() - lastLossAt < RECENT_LOSS_NANOS;
    }

    void injectCorruption(Fault fault, SimMember<?> member, Randomness random) {
        int budget = (cluster.initialVoterCount() - 1) / 2;
        if (member.id() > cluster.initialVoterCount()
                || (!corruptMembers.contains(member.id()) && corruptMembers.size() >= budget)
                || hasRecentLoss()
                || isAnotherMemberInRepair(member)) {
            return;
        }
        corruptMembers.add(member.id());
        member.markCorrupt(fault.kind().id());
        switch (fault.kind()) {
            case DISK_ROT -> flipRandomBit(member, random);
            case DISK_MISDIRECT -> member.disk().misdirectWrites(1);
            default -> {
                member.wipeDisk();
                nemesis.restartLater(member, fault.duration());
            }
        }
    }

    private boolean isAnotherMemberInRepair(SimMember<?> member) {
        return cluster.members().values().stream().anyMatch(other -> {
            RaftServer server = other.server();
            return other != member
                    && !corruptMembers.contains(other.id())
                    && server != null
                    && server.repairState().mayHaveLostEntries();
        });
    }

    /**
     * Makes one of at least three voters lose data. Does nothing unless all other voters are running and intact, and no
     * membership change is pending.
     */
    void injectDataLoss(Fault fault, Randomness random) {
        SimMember<?> leader = cluster.leader().orElse(null);
        RaftServer core = leader == null ? null : leader.server();
        if (core == null || membership.pruneAndCheckPendingChanges()) {
            return;
        }
        Configuration configuration = core.configuration();
        if (configuration.isJoint() || configuration.voters().size() < 3) {
            return;
        }
        Long victim = random.pick(List.copyOf(configuration.voters()));
        for (Long voter : configuration.voters()) {
            if (!voter.equals(victim) && !isIntact(voter)) {
                return;
            }
        }
        lastLossAt = cluster.scheduler().now();
        SimMember<?> member = cluster.member(victim);
        switch (fault.kind()) {
            case LOSS_BIT -> member.corruptLogBit(random);
            case LOSS_LOG -> member.crashAndLoseLog();
            case LOSS_STATE -> member.crashAndLoseSnapshots();
            default -> member.wipeDisk();
        }
        nemesis.restartLater(member, random.chance(0.5) ? random.below(5_000_000) : fault.duration());
    }

    /**
     * Returns whether a voter is intact and can tolerate a peer's data loss. It cannot if it still uses a joint or
     * two-voter configuration, even one that the leader does not know.
     */
    private boolean isIntact(long voter) {
        RaftServer server = cluster.member(voter).server();
        return server != null
                && server.repairState() == RepairState.INTACT
                && !server.configuration().isJoint()
                && server.configuration().voters().size() >= 3
                && !corruptMembers.contains(voter);
    }

    private static void flipRandomBit(SimMember<?> member, Randomness random) {
        List<String> files = List.copyOf(member.disk().fileSizesByPath().keySet());
        if (!files.isEmpty()) {
            String file = random.pick(files);
            long size = member.disk().fileSizesByPath().getOrDefault(file, 0L);
            if (size > 0) {
                member.disk().flipBit(file, random.below(size), (int) random.below(8));
            }
        }
    }
}
