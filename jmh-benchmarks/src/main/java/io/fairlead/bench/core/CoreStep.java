package io.fairlead.bench.core;

import io.fairlead.raft.core.RaftServer;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryKind;
import io.fairlead.raft.message.Member;
import io.fairlead.raft.message.RaftMessage;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Measures the consensus core's total cost per commit on three members. Messages are passed in memory, and writes and
 * applies complete instantly.
 *
 * <p>{@link #entry} is the baseline cost of creating an entry. With {@code -prof gc}, the difference from it is the
 * core's allocation per entry.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 5, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(1)
public class CoreStep {
    private static final int MANY = 64;
    private static final int VERY_MANY = 1024;
    private static final int SOURCE = 7;

    private final ArrayDeque<RaftMessage> network = new ArrayDeque<>();
    private final List<CoreMember> members = new ArrayList<>();
    private final ByteBuffer command = ByteBuffer.allocate(16);
    private long now = 1;
    private long sequence;

    /** Creates three members and elects the first one. */
    @Setup(Level.Trial)
    public void createMembersAndElectLeader() {
        Configuration configuration =
                Configuration.ofVoters(List.of(Member.of(1, "one:1"), Member.of(2, "two:1"), Member.of(3, "three:1")));
        for (long id = 1; id <= 3; id++) {
            members.add(new CoreMember(id, configuration, network));
        }
        RaftServer first = members.get(0).server();
        while (!first.isLeaderReady()) {
            now = first.nextDeadlineNanos();
            first.onTick(now);
            members.get(0).flushAndCompletePendingWork(now);
            deliverAllMessages();
        }
    }

    private CoreMember member(long id) {
        return members.get((int) id - 1);
    }

    private void deliverAllMessages() {
        RaftMessage message;
        while ((message = network.poll()) != null) {
            CoreMember to = member(message.to());
            to.server().onMessage(message, now);
            to.flushAndCompletePendingWork(now);
        }
    }

    private long proposeAndCommitEntries(int count) {
        now += 1000;
        CoreMember leader = members.get(0);
        for (int i = 0; i < count; i++) {
            leader.server().propose(newEntry(), now);
        }
        leader.flushAndCompletePendingWork(now);
        deliverAllMessages();
        long index = leader.server().lastIndex();
        for (CoreMember member : members) {
            // Under load, followers learn of a commit with the entries of the next step.
            if (member.appliedIndex() < (member == leader ? index : index - count)) {
                throw new IllegalStateException("applied " + member.appliedIndex() + " of " + index);
            }
        }
        return index;
    }

    private Entry newEntry() {
        return Entry.proposal(EntryKind.COMMAND, SOURCE, ++sequence, command);
    }

    /** Measures the baseline: creating an entry and assigning its term and index. */
    @Benchmark
    public Entry entry() {
        return newEntry().stamp(1, ++now);
    }

    /** Commits one proposal per step. */
    @Benchmark
    public long one() {
        return proposeAndCommitEntries(1);
    }

    /** Commits 64 proposals per step. */
    @Benchmark
    @OperationsPerInvocation(MANY)
    public long many() {
        return proposeAndCommitEntries(MANY);
    }

    /** Commits 1,024 proposals per step. */
    @Benchmark
    @OperationsPerInvocation(VERY_MANY)
    public long veryMany() {
        return proposeAndCommitEntries(VERY_MANY);
    }
}
