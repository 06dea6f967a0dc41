package io.fairlead.chaos.cluster;

import static io.fairlead.chaos.cluster.ScriptedCluster.MILLIS;
import static io.fairlead.chaos.cluster.ScriptedCluster.groupOf;
import static java.util.Objects.requireNonNull;

import io.fairlead.chaos.sim.Randomness;
import io.fairlead.chaos.sim.SimNetwork;
import io.fairlead.raft.Membership;
import io.fairlead.raft.RaftConfig;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.core.RaftServer;
import io.fairlead.raft.message.AppendEntries;
import io.fairlead.raft.message.AppendEntriesReply;
import io.fairlead.raft.message.FetchSnapshotChunk;
import io.fairlead.raft.message.ForwardProposals;
import io.fairlead.raft.message.ForwardProposalsReply;
import io.fairlead.raft.message.InstallSnapshot;
import io.fairlead.raft.message.Member;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.message.RequestVote;
import io.fairlead.raft.message.RequestVoteReply;
import io.fairlead.raft.message.SnapshotChunk;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/**
 * Brings a cluster into situations that random fault plans rarely or never produce, by withholding chosen messages. The
 * seed selects one sequence, and determines its timing and sizes. No data is lost, so no member may enter repair mode.
 */
public final class RareSequenceSimulation {
    private static final List<Consumer<RareSequenceSimulation>> SEQUENCES = List.of(
            RareSequenceSimulation::deliverVotesInLaterTerm,
            RareSequenceSimulation::deliverAcknowledgmentsInLaterTerm,
            RareSequenceSimulation::partitionJointConfiguration,
            RareSequenceSimulation::isolateLearner,
            RareSequenceSimulation::restartOnlyVoter,
            RareSequenceSimulation::replaceEntriesDuringSync,
            RareSequenceSimulation::offerRedundantSnapshot,
            RareSequenceSimulation::installSnapshotWithPendingProposals,
            RareSequenceSimulation::crashDuringLargeWrites,
            RareSequenceSimulation::compactHardStateSegments,
            RareSequenceSimulation::redeliverProposalAfterRestart);

    static final int COUNT = SEQUENCES.size();

    /** The size of a command that fills most of a log segment. */
    private static final int LARGE = 3_000;

    private final Randomness random;
    private final SimCluster<Long> cluster;
    private final SimNetwork network;
    private final ScriptedCluster script;
    private final Map<Long, DuplicateDetectingMachine> machines = new HashMap<>();
    private final List<RaftMessage> withheld = new ArrayList<>();
    private final SimMember<Long> leader;
    private final SimMember<Long> follower;
    private final SimMember<Long> third;
    private char commands;

    private RareSequenceSimulation(long seed) {
        random = Randomness.of(seed, "sequence");
        RaftConfig config = RaftConfig.builder()
                .electionTimeout(Duration.ofMillis(150))
                .heartbeatInterval(Duration.ofMillis(30))
                .segmentBytes(4096)
                .retainedEntries(0)
                .retainedBytes(0)
                .inlineLogSync(random.chance(0.3))
                .stopsWhenRemoved(false)
                .build();
        cluster = new SimCluster<>(seed, config, 3, 3, 0.0001, this::openMachine);
        network = cluster.network();
        script = new ScriptedCluster(
                cluster, id -> requireNonNull(machines.get(id)).appliedCommands());
        cluster.invariants().add(new NoRepairMode());
        proposeCommandsWithPauses(script.awaitLeader(), random.between(1, 5), 100);
        script.advanceTime(600 * MILLIS); // The leadership may move to a member with a higher priority.
        script.awaitConvergence();
        leader = script.awaitLeader();
        follower = cluster.member(leader.id() % 3 + 1);
        third = cluster.member(follower.id() % 3 + 1);
    }

    /** Runs a seed. Throws an {@link AssertionError} if an invariant is violated. */
    public static void run(long seed) {
        RareSequenceSimulation simulation = new RareSequenceSimulation(seed);
        SEQUENCES.get(Math.floorMod(seed, COUNT)).accept(simulation);
        simulation.clearFaults();
        simulation.proposeCommandsWithPauses(simulation.script.awaitLeader(), 2, 100);
        simulation.script.advanceTime(500 * MILLIS);
        simulation.script.awaitConvergence();
    }

    private void deliverVotesInLaterTerm() {
        long term = serverOf(leader).term() + 1;
        network.withholdMessagesMatching(message -> message instanceof RequestVote request
                ? request.term() > term
                : message instanceof RequestVoteReply && withheld.add(message));
        leader.crash("an election is needed");
        for (int step = 0; step < 150; step++) {
            script.advanceTime(10 * MILLIS);
            withheld.stream()
                    .filter(vote -> serverOf(cluster.member(vote.to())).term() > term)
                    .forEach(this::deliver);
        }
    }

    private void deliverAcknowledgmentsInLaterTerm() {
        long term = serverOf(leader).term();
        network.withholdMessagesMatching(message -> message instanceof AppendEntries request
                ? request.to() == follower.id() && request.term() > term
                : message instanceof AppendEntriesReply && message.from() == follower.id() && withheld.add(message));
        proposeCommandsWithPauses(leader, random.between(1, 5), 100);
        transferLeadershipTo(third);
        transferLeadershipTo(leader);
        withheld.forEach(this::deliver);
        script.advanceTime(100 * MILLIS);
    }

    private void partitionJointConfiguration() {
        // All members get the joint configuration, but it is never committed.
        network.withholdMessagesMatching(message -> {
            RaftServer sender = serverOf(cluster.member(message.from()));
            boolean crosses = (message.from() <= 3) != (message.to() <= 3) && !(message instanceof AppendEntries);
            return sender.configuration().isJoint() && (crosses || message instanceof AppendEntriesReply);
        });
        changeMembership(membersInIdRange(4, 6), List.of());
        script.advanceTime(1000 * MILLIS);
    }

    private void isolateLearner() {
        changeMembership(membersInIdRange(1, 3), membersInIdRange(4, 4));
        network.withholdMessagesMatching(message -> message.to() == 4);
        script.advanceTime(700 * MILLIS);
    }

    private void restartOnlyVoter() {
        changeMembership(membersInIdRange(follower.id(), follower.id()), List.of());
        follower.crash("it must elect itself");
        follower.diskFaults().meanExtraLatency = 20 * MILLIS;
        script.advanceTime(500 * MILLIS);
    }

    /**
     * Makes a follower receive a new leader's conflicting entries after its log writer has acknowledged the old
     * entries, but before its consensus loop learns of the sync.
     */
    private void replaceEntriesDuringSync() {
        long term = serverOf(leader).term();
        long syncTime = cluster.scheduler().now() + 1000 * MILLIS;
        leader.diskFaults().stallUntil(syncTime);
        follower.diskFaults().stallUntil(syncTime);
        network.withholdMessagesMatching(message -> message.to() == third.id());
        proposeCommandsWithPauses(leader, 1, 100);
        leader.crash("only the follower must have the entry");
        leader.diskFaults().clearFaults();
        network.withholdMessagesMatching(message -> {
            if (message instanceof AppendEntries && message.to() == follower.id()) {
                withheld.add(message);
            } else if (message instanceof AppendEntriesReply reply && reply.term() == term) {
                withheld.forEach(this::deliver);
            }
            return message.from() == follower.id() || message.to() == follower.id();
        });
        script.advanceTime(1100 * MILLIS);
    }

    private void offerRedundantSnapshot() {
        network.withholdMessagesMatching(message -> message.from() == follower.id());
        proposeCommandsWithPauses(leader, random.between(3, 6), LARGE);
        takeSnapshots();
        network.resetConnection(leader.id(), follower.id());
        script.advanceTime(50 * MILLIS);
        Map<Long, Boolean> isNeeded = new HashMap<>();
        network.withholdMessagesMatching(message -> {
            if (message instanceof InstallSnapshot offer) {
                var last = offer.snapshot().lastIncluded();
                isNeeded.putIfAbsent(offer.snapshot().id(), serverOf(follower).termAt(last.index()) != last.term());
            } else if (message instanceof FetchSnapshotChunk fetch
                    && !isNeeded.getOrDefault(fetch.snapshotId(), true)) {
                cluster.reportFailure(new AssertionError("I25 a snapshot is fetched only for missing entries"));
            }
            return false;
        });
        script.advanceTime(200 * MILLIS);
    }

    private void installSnapshotWithPendingProposals() {
        network.withholdMessagesMatching(message -> message.to() == follower.id());
        proposeCommandsWithPauses(follower, 2, 100);
        transferLeadershipTo(third);
        proposeCommandsWithPauses(script.awaitLeader(), random.between(3, 6), LARGE);
        takeSnapshots();
        if (random.chance(0.5)) {
            cluster.invariants().addSnapshotObserver((member, snapshot) -> {
                if (member == follower && follower.processRun() == 1) {
                    cluster.scheduler()
                            .scheduleAfter(
                                    random.logUniform(1, MILLIS), member.id(), () -> follower.crash("at a snapshot"));
                }
            });
        }
        network.withholdMessagesMatching(message ->
                message instanceof SnapshotChunk chunk && random.chance(0.5) && deliverCorruptedChunk(chunk));
        script.advanceTime(500 * MILLIS);
    }

    private boolean deliverCorruptedChunk(SnapshotChunk chunk) {
        byte[] data = new byte[chunk.data().remaining()];
        chunk.data().duplicate().get(data);
        if (data.length == 0) {
            return false;
        }
        data[random.between(0, data.length - 1)] ^= 1;
        SnapshotChunk corrupt = new SnapshotChunk(
                chunk.from(), chunk.to(), chunk.snapshotId(), chunk.offset(), ByteBuffer.wrap(data), chunk.crc32c());
        cluster.scheduler().scheduleAfter(MILLIS, chunk.to(), () -> deliver(corrupt));
        return true;
    }

    private void crashDuringLargeWrites() {
        for (int round = 0; round < 12; round++) {
            DiskFaults victim = cluster.member(random.between(1, 3)).diskFaults();
            SimMember<Long> current = script.awaitLeader();
            victim.meanExtraLatency = 3 * MILLIS;
            victim.crashAtOperation = random.unit() * 0.2;
            for (int i = 0; i < 6; i++) {
                int bytes = random.between(600, 1_500);
                cluster.scheduler()
                        .scheduleAfter(random.below(8 * MILLIS), current.id(), () -> propose(current, bytes));
            }
            script.advanceTime(20 * MILLIS);
            victim.clearFaults();
            script.advanceTime(50 * MILLIS);
        }
    }

    /**
     * Compacts every segment that contains the hard state. Withholding acknowledgments freezes the commit index, so the
     * hard state is not written to newer segments.
     */
    private void compactHardStateSegments() {
        network.withholdMessagesMatching(message -> message instanceof AppendEntriesReply);
        proposeCommandsWithPauses(leader, random.between(3, 5), LARGE);
        clearFaults();
        script.advanceTime(100 * MILLIS);
        takeSnapshots();
        cluster.members().values().forEach(member -> member.crash("a power loss"));
    }

    private void redeliverProposalAfterRestart() {
        network.withholdMessagesMatching(message -> {
            if (message instanceof ForwardProposals && withheld.isEmpty()) {
                withheld.add(message);
            }
            return message.to() == follower.id() && !(message instanceof ForwardProposalsReply);
        });
        proposeCommandsWithPauses(follower, 1, 100);
        leader.crash("it must forget the proposal");
        script.advanceTime(10 * MILLIS);
        withheld.forEach(this::deliver);
        script.advanceTime(100 * MILLIS);
    }

    private void clearFaults() {
        network.withholdMessagesMatching(message -> false);
        cluster.members().values().forEach(member -> member.diskFaults().clearFaults());
    }

    private void deliver(RaftMessage message) {
        network.deliverNow(SimCluster.GROUP, message);
    }

    private void transferLeadershipTo(SimMember<Long> next) {
        var unused = groupOf(script.awaitLeader()).transferLeadership(next.id());
        script.advanceTime(30 * MILLIS);
    }

    private void changeMembership(List<Member> voters, List<Member> learners) {
        var unused = groupOf(leader).changeMembership(new Membership(voters, learners), -1);
        script.advanceTime(400 * MILLIS);
    }

    private static List<Member> membersInIdRange(long first, long last) {
        return LongStream.rangeClosed(first, last)
                .mapToObj(SimCluster::memberOf)
                .toList();
    }

    /** Takes a snapshot on each voter and waits for log compaction, which a follower delays by an election timeout. */
    private void takeSnapshots() {
        for (SimMember<Long> member : List.of(leader, follower, third)) {
            var unused = groupOf(member).takeSnapshot();
        }
        script.advanceTime(400 * MILLIS);
    }

    /** Proposes commands with pauses between them, so that each is a separate log write. */
    private void proposeCommandsWithPauses(SimMember<Long> member, int count, int bytes) {
        for (int i = 0; i < count; i++) {
            propose(member, bytes);
            script.advanceTime(10 * MILLIS);
        }
    }

    private void propose(SimMember<Long> member, int bytes) {
        ByteBuffer command = ByteBuffer.allocate(bytes).putChar(commands++);
        while (command.hasRemaining()) {
            command.put((byte) random.next());
        }
        RaftGroup<Long> group = member.group();
        if (group != null) {
            var unused = group.propose(command.flip());
        }
    }

    private static RaftServer serverOf(SimMember<Long> member) {
        return requireNonNull(member.server());
    }

    private DuplicateDetectingMachine openMachine(long member) {
        DuplicateDetectingMachine machine =
                new DuplicateDetectingMachine(violation -> cluster.reportFailure(violation));
        machines.put(member, machine);
        return machine;
    }
}
