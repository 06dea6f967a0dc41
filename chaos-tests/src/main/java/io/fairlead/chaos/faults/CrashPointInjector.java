package io.fairlead.chaos.faults;

import io.fairlead.chaos.cluster.SimCluster;
import io.fairlead.chaos.cluster.SimMember;
import io.fairlead.chaos.invariant.MemberView;
import io.fairlead.chaos.sim.Randomness;
import io.fairlead.chaos.sim.SimulatedCrash;
import io.fairlead.raft.message.AppendEntries;
import io.fairlead.raft.message.AppendEntriesReply;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryKind;
import io.fairlead.raft.message.FetchSnapshotChunk;
import io.fairlead.raft.message.InstallSnapshot;
import io.fairlead.raft.message.InstallSnapshotReply;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.message.RequestVote;
import io.fairlead.raft.message.RequestVoteReply;
import io.fairlead.raft.message.SnapshotChunk;
import io.fairlead.raft.message.TimeoutNow;

/**
 * Crashes members at critical points, such as votes, acknowledgments and role changes. The classic bugs of Raft
 * implementations are at these points, and crashes at random times rarely hit them.
 */
final class CrashPointInjector {
    private static final long LABEL = 7;

    private final Nemesis nemesis;
    private final SimCluster<?> cluster;
    private Randomness random = Randomness.of(0, "triggers");
    private double onVote;
    private double onAppend;
    private double onAcknowledge;
    private double onRare;
    private double onLeader;
    private double onSnapshot;
    private boolean enabled;

    CrashPointInjector(Nemesis nemesis, SimCluster<?> cluster) {
        this.nemesis = nemesis;
        this.cluster = cluster;
        cluster.network().addSendObserver((message, group) -> maybeCrashSender(message));
        cluster.addLeaderObserver(this::maybeCrashNewLeader);
        cluster.invariants().addSnapshotObserver((member, snapshot) -> maybeCrashAfterSnapshot(member));
    }

    void enable(Randomness choices) {
        random = choices;
        onVote = choices.chance(0.5) ? choices.unit() * 0.2 : 0;
        onAppend = choices.chance(0.5) ? choices.unit() * 0.01 : 0;
        onAcknowledge = choices.chance(0.5) ? choices.unit() * 0.01 : 0;
        onRare = choices.unit() * 0.1;
        onLeader = choices.chance(0.5) ? choices.unit() * 0.3 : 0;
        onSnapshot = choices.chance(0.5) ? choices.unit() * 0.3 : 0;
        double directoryCrashChance = choices.chance(0.5) ? choices.unit() * 0.05 : 0;
        cluster.members().values().forEach(member -> member.diskFaults().crashAtDirectoryChange = directoryCrashChance);
        enabled = true;
    }

    void disable() {
        enabled = false;
    }

    private void maybeCrashSender(RaftMessage message) {
        if (!enabled) {
            return;
        }
        double chance = 0;
        if (message instanceof RequestVote || (message instanceof RequestVoteReply reply && reply.granted())) {
            chance = onVote;
        } else if (message instanceof AppendEntries append && !append.entries().isEmpty()) {
            chance = containsConfigurationEntry(append) ? onRare : onAppend;
        } else if (message instanceof AppendEntriesReply) {
            chance = onAcknowledge;
        } else if (message instanceof TimeoutNow
                || message instanceof InstallSnapshot
                || message instanceof InstallSnapshotReply
                || message instanceof SnapshotChunk
                || message instanceof FetchSnapshotChunk) {
            chance = onRare;
        }
        if (chance > 0 && random.chance(chance)) {
            SimMember<?> member = cluster.member(message.from());
            if (random.chance(0.3)) {
                crashAndRestart(member, "before sending " + message);
                throw new SimulatedCrash("before sending");
            }
            cluster.scheduler()
                    .scheduleAfter(
                            random.below(300_000), LABEL, () -> crashAndRestart(member, "after sending " + message));
        }
    }

    private static boolean containsConfigurationEntry(AppendEntries append) {
        for (Entry entry : append.entries()) {
            if (entry.kind() == EntryKind.CONFIGURATION) {
                return true;
            }
        }
        return false;
    }

    /** May crash a member that has just taken or installed a snapshot, and has not yet compacted its log. */
    private void maybeCrashAfterSnapshot(MemberView member) {
        if (enabled && onSnapshot > 0 && random.chance(onSnapshot)) {
            long delay = random.logUniform(1, 10_000_000);
            cluster.scheduler()
                    .scheduleAfter(
                            delay,
                            LABEL,
                            () -> crashAndRestart(cluster.member(member.id()), "after publishing a snapshot"));
        }
    }

    private void maybeCrashNewLeader(SimMember<?> leader) {
        if (enabled && onLeader > 0 && random.chance(onLeader)) {
            long delay = random.logUniform(1, 30_000_000);
            cluster.scheduler().scheduleAfter(delay, LABEL, () -> crashAndRestart(leader, "after becoming leader"));
        }
    }

    private void crashAndRestart(SimMember<?> member, String where) {
        if (enabled && member.isUp()) {
            nemesis.countFault(FaultKind.PROC_TRIGGER);
            member.crash(where);
            nemesis.restartLater(member, random.logUniform(100_000, 400_000_000));
        }
    }
}
