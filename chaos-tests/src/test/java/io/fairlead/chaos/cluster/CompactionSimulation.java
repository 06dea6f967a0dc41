package io.fairlead.chaos.cluster;

import static io.fairlead.chaos.cluster.ScriptedCluster.MILLIS;
import static io.fairlead.chaos.cluster.ScriptedCluster.groupOf;
import static java.util.Objects.requireNonNull;

import io.fairlead.chaos.sim.Randomness;
import io.fairlead.raft.Membership;
import io.fairlead.raft.RaftConfig;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.message.Member;
import io.fairlead.raft.spi.Command;
import io.fairlead.raft.spi.StateMachine;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;

/**
 * Crashes members while they compact their logs and install snapshots, directly after membership changes and after an
 * isolated leader has appended more entries than its successor. Random fault plans rarely produce these sequences.
 */
public final class CompactionSimulation {
    private static final int ROUNDS = 3;

    /** The applier asks a persistent state machine for its durable index after this many entries. */
    private static final int DURABLE_CHECK = 1024;

    private final Randomness random;
    private final boolean persistent;
    private final SimCluster<Long> cluster;
    private final ScriptedCluster script;
    private final Map<Long, Counter> counters = new HashMap<>();
    private long crashesAtSnapshot;

    private CompactionSimulation(long seed) {
        random = Randomness.of(seed, "compaction");
        persistent = random.chance(0.5);
        RaftConfig config = RaftConfig.builder()
                .electionTimeout(Duration.ofMillis(150))
                .heartbeatInterval(Duration.ofMillis(30))
                .segmentBytes(4096)
                .snapshotEveryEntries(random.between(30, 200))
                .retainedEntries(random.between(0, 20))
                .retainedBytes(100)
                .stopsWhenRemoved(false)
                .build();
        cluster = new SimCluster<>(seed, config, 3, 1, 0.0001, this::openCounter);
        script = new ScriptedCluster(cluster, member -> requireNonNull(counters.get(member)).count);
        cluster.invariants().addSnapshotObserver((member, snapshot) -> {
            if (member.id() == crashesAtSnapshot) {
                crashesAtSnapshot = 0;
                cluster.scheduler()
                        .scheduleAfter(
                                random.logUniform(1, MILLIS),
                                member.id(),
                                () -> cluster.member(member.id()).crash("it has a new snapshot"));
            }
        });
    }

    /** Runs a seed. Throws an {@link AssertionError} if an invariant is violated. */
    public static void run(long seed) {
        new CompactionSimulation(seed).run();
    }

    private void run() {
        for (int round = 0; round < ROUNDS; round++) {
            changeMembershipAndCompact(round % 2 == 0);
            replaceLongLogBySnapshot();
        }
        script.awaitConvergence();
    }

    private void changeMembershipAndCompact(boolean withLearner) {
        List<Member> voters =
                LongStream.rangeClosed(1, 3).mapToObj(SimCluster::memberOf).toList();
        List<Member> learners = withLearner ? List.of(SimCluster.memberOf(4)) : List.of();
        var unused = groupOf(script.awaitLeader()).changeMembership(new Membership(voters, learners), -1);
        script.advanceTime(100 * MILLIS);

        DiskFaults victim = cluster.member(random.between(1, 3)).diskFaults();
        for (int written = 0; written < (persistent ? DURABLE_CHECK + 100 : 300); written += 100) {
            victim.crashAtDirectoryChange = written == 0 ? 0 : random.unit() * 0.3;
            proposeCommands(script.awaitLeader(), 100);
        }
        victim.clearFaults();
    }

    private void replaceLongLogBySnapshot() {
        script.awaitConvergence();
        SimMember<Long> old = script.awaitLeader();
        script.setIsolated(old, true);
        proposeCommands(old, random.between(300, 700));
        old.crash("its clients must not retry");
        SimMember<Long> next = script.awaitLeader();
        for (int batch = 0; batch < 4; batch++) {
            proposeCommands(next, random.between(50, 100));
        }
        var unused = groupOf(script.awaitLeader()).takeSnapshot();
        script.advanceTime(500 * MILLIS);

        crashesAtSnapshot = old.id();
        script.setIsolated(old, false);
        script.advanceTime(500 * MILLIS);
    }

    private void proposeCommands(SimMember<Long> member, int count) {
        RaftGroup<Long> group = member.group();
        for (int i = 0; group != null && i < count; i++) {
            var unused = group.propose(ByteBuffer.allocate(Long.BYTES));
        }
        script.advanceTime(30 * MILLIS);
    }

    private Counter openCounter(long member) {
        Counter counter = new Counter();
        Counter before = counters.put(member, counter);
        if (persistent && before != null) {
            counter.count = before.count;
            counter.index = before.index;
        }
        return counter;
    }

    /** Counts the commands. If it is persistent, each command is durable at once. */
    private final class Counter implements StateMachine<Long> {
        private long count;
        private long index;

        @Override
        public Long apply(Command command) {
            index = command.index();
            return ++count;
        }

        @Override
        public long durableIndex() {
            return persistent ? index : 0;
        }

        @Override
        public Snapshot snapshot() {
            byte[] state = ByteBuffer.allocate(Long.BYTES).putLong(count).array();
            return out -> out.write(state);
        }

        @Override
        public void restore(InputStream snapshot, long lastIncludedIndex) throws IOException {
            count = new DataInputStream(snapshot).readLong();
            index = lastIncludedIndex;
        }
    }
}
