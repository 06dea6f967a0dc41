package io.fairlead.chaos.cluster;

import io.fairlead.chaos.invariant.Invariants;
import io.fairlead.chaos.sim.Randomness;
import io.fairlead.raft.Consistency;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.core.RaftServer;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.spi.Command;
import java.nio.ByteBuffer;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * An additional Raft group that runs in the processes of the initial members. It is mostly idle, gets an occasional
 * request, and is checked with its own instance of the Raft invariants.
 *
 * <p><b>Threads:</b> one.
 */
final class SecondaryGroup {
    private static final long LABEL = 11;
    private static final long MEAN_THINK_TIME = 3_000_000_000L;

    private final SimCluster<?> cluster;
    private final long groupId;
    private final Randomness random;
    private final TreeMap<Long, SecondaryGroupMember> members = new TreeMap<>();
    private final Invariants invariants = new Invariants(members);
    private long acknowledged;
    private boolean running;

    SecondaryGroup(SimCluster<?> cluster, long groupId) {
        this.cluster = cluster;
        this.groupId = groupId;
        this.random = Randomness.of(cluster.seed(), "companion", groupId);
    }

    long groupId() {
        return groupId;
    }

    void addMember(SimMember<?> member) {
        members.put(member.id(), new SecondaryGroupMember(this, member));
    }

    @Nullable SecondaryGroupMember member(long id) {
        return members.get(id);
    }

    // Client requests

    void startClientRequests() {
        running = true;
        scheduleNextRequest();
    }

    void stopClientRequests() {
        running = false;
    }

    private void scheduleNextRequest() {
        cluster.scheduler().scheduleAfter(random.exponential(MEAN_THINK_TIME), LABEL, () -> {
            if (running) {
                sendRequest(random.chance(0.5));
                scheduleNextRequest();
            }
        });
    }

    /** Sends a write, or a read that must see all previously acknowledged writes. */
    private void sendRequest(boolean write) {
        RaftGroup<Long> group = groupOnRandomMember();
        if (group == null) {
            return;
        }
        long before = acknowledged;
        CompletionStage<Long> response =
                write ? group.propose(ByteBuffer.allocate(8)) : group.readBarrier(Consistency.LINEARIZABLE);
        response.handle((index, failure) -> {
                    if (failure == null) {
                        recordWriteOrCheckRead(write, index, before);
                    }
                    return failure == null;
                })
                .toCompletableFuture()
                .isDone();
    }

    private void recordWriteOrCheckRead(boolean write, long index, long before) {
        if (write) {
            acknowledged = Math.max(acknowledged, index);
        } else if (index < before) {
            cluster.reportFailure(new AssertionError("W3 a read of group " + groupId + " is served at " + index
                    + ", but the write at " + before + " was acknowledged before"));
        }
    }

    private @Nullable RaftGroup<Long> groupOnRandomMember() {
        SecondaryGroupMember chosen = members.get(random.between(1L, members.size()));
        return chosen == null ? null : chosen.group();
    }

    // Invariant checks

    void checkInvariantsAfterStart(long member) {
        SecondaryGroupMember started = members.get(member);
        if (started != null && started.server() != null) {
            invariants.onStarted(started);
        }
    }

    void checkInvariantsAfterStep(long member) {
        SecondaryGroupMember stepped = members.get(member);
        if (stepped != null) {
            invariants.afterStep(stepped);
        }
    }

    void checkSentMessage(RaftMessage message) {
        SecondaryGroupMember sender = members.get(message.from());
        if (sender != null) {
            invariants.onSend(sender, message);
        }
    }

    void checkAppliedCommand(SecondaryGroupMember member, Command command) {
        cluster.runAndReportViolation(() -> invariants.onApplied(member, command));
    }

    Invariants invariants() {
        return invariants;
    }

    /** Returns whether all members of the group are running, follow the same leader and have applied its whole log. */
    boolean hasConverged() {
        RaftServer leader = leader();
        return leader != null
                && leader.commitIndex() == leader.lastIndex()
                && members.values().stream()
                        .map(SecondaryGroupMember::server)
                        .allMatch(server -> server != null
                                && server.leader() == leader.leader()
                                && server.appliedIndex() == leader.lastIndex());
    }

    private @Nullable RaftServer leader() {
        for (SecondaryGroupMember member : members.values()) {
            RaftServer server = member.server();
            if (server != null && server.isLeaderReady()) {
                return server;
            }
        }
        return null;
    }
}
