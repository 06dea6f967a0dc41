package io.fairlead.chaos.disaster;

import io.fairlead.chaos.cluster.SimCluster;
import io.fairlead.chaos.cluster.SimMember;
import io.fairlead.chaos.sim.Randomness;
import io.fairlead.raft.Consistency;
import io.fairlead.raft.RaftGroup;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Clients that write unique numbers through random members of one cluster, occasionally read, and record which writes
 * were acknowledged.
 *
 * <p><b>Threads:</b> one.
 */
final class JournalClients {
    private static final long LABEL = 13;
    private static final long MEAN_THINK_TIME = 40_000_000L;

    private final SimCluster<Long> cluster;
    private final long clusterId;
    private final long firstNumber;
    private final Randomness random;
    private final TreeMap<Long, Long> acknowledgedWrites = new TreeMap<>();
    private long written;
    private boolean running = true;

    /**
     * Creates and starts the clients.
     *
     * @param firstNumber the first value to write, chosen so that no two clusters write the same value
     */
    JournalClients(SimCluster<Long> cluster, long clusterId, long firstNumber) {
        this.cluster = cluster;
        this.clusterId = clusterId;
        this.firstNumber = firstNumber;
        this.random = Randomness.of(cluster.seed(), "journal-clients", firstNumber);
        scheduleNextRequest();
    }

    /** Returns the acknowledged values, by the log index in the response. */
    SortedMap<Long, Long> acknowledgedWrites() {
        return acknowledgedWrites;
    }

    /** Returns whether these clients have proposed the given value. */
    boolean mayHaveWritten(long number) {
        return number >= firstNumber && number < firstNumber + written;
    }

    void stop() {
        running = false;
    }

    private void scheduleNextRequest() {
        cluster.scheduler().scheduleAfter(random.exponential(MEAN_THINK_TIME), LABEL, () -> {
            if (running) {
                sendRequest();
                scheduleNextRequest();
            }
        });
    }

    private void sendRequest() {
        List<SimMember<Long>> members = cluster.members().values().stream()
                .filter(member -> member.clusterId() == clusterId && member.isUp())
                .toList();
        RaftGroup<Long> group = members.isEmpty() ? null : random.pick(members).group();
        if (group == null) {
            return;
        }
        if (random.chance(0.7)) {
            proposeUniqueValue(group);
        } else {
            readAndCheckFreshness(group);
        }
    }

    private void proposeUniqueValue(RaftGroup<Long> group) {
        long number = firstNumber + written++;
        group.propose(ByteBuffer.allocate(8).putLong(0, number))
                .handle((index, failure) -> failure == null && acknowledgedWrites.put(index, number) == null)
                .toCompletableFuture()
                .isDone();
    }

    private void readAndCheckFreshness(RaftGroup<Long> group) {
        long before = acknowledgedWrites.isEmpty() ? 0 : acknowledgedWrites.lastKey();
        group.readBarrier(Consistency.LINEARIZABLE)
                .handle((index, failure) -> {
                    if (failure == null && index < before) {
                        cluster.reportFailure(new AssertionError("W3 a read is served at " + index
                                + ", but the write at " + before + " was acknowledged before"));
                    }
                    return failure == null;
                })
                .toCompletableFuture()
                .isDone();
    }
}
