package io.fairlead.chaos.operations;

import io.fairlead.chaos.operations.OperatedMember.Run;
import io.fairlead.chaos.sim.Randomness;
import io.fairlead.raft.Consistency;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletionStage;

/** Sends concurrent writes and linearizable reads to random members. */
final class Clients {
    private final OperatedCluster cluster;
    private final Randomness random;
    private final long meanGapMillis;
    private final int maxWriteBytes;
    private boolean writing = true;
    private long lastWrite;
    private long responses;

    Clients(OperatedCluster cluster) {
        this.cluster = cluster;
        this.random = cluster.random("clients");
        this.meanGapMillis = random.between(15L, 60L);
        this.maxWriteBytes = (int) random.logUniform(200, 3_000); // Large writes fill segments.
    }

    void setWriting(boolean on) {
        writing = on;
    }

    /** Returns the number of the last write that was proposed. */
    long lastWrite() {
        return lastWrite;
    }

    long responses() {
        return responses;
    }

    /** Sends a request, and schedules the next. */
    void sendRequests() {
        cluster.after(1 + random.exponential((double) meanGapMillis), this::sendRequests);
        OperatedMember member = random.pick(cluster.members);
        Run run = member.run();
        if (run == null) {
            return;
        }
        State known = cluster.checker.newestAcknowledged();
        CompletionStage<State> request;
        if (random.chance(0.3)) {
            request = run.group().read(Consistency.LINEARIZABLE, run.machine()::state);
        } else if (writing) {
            request = run.group()
                    .propose(ByteBuffer.allocate(random.between(Long.BYTES, maxWriteBytes))
                            .putLong(0, ++lastWrite));
        } else {
            return;
        }
        var unused = request.thenAccept(result -> {
            if (run.workers().isAlive()) {
                responses++;
                cluster.trace.recordEvent(member.id, "responds with", result);
                cluster.checker.onResponse(member, known, result);
            }
        });
    }
}
