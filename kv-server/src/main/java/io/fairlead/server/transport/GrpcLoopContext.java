package io.fairlead.server.transport;

import io.fairlead.server.rpc.RpcError;
import io.netty.channel.EventLoop;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * State shared by the gRPC connections of one event loop.
 *
 * <p><b>Threads:</b> the loop, unless stated otherwise.
 */
final class GrpcLoopContext {
    private final EventLoop loop;
    private final ResponseQueue responseQueue;

    private final DeadlineTracker deadlines;
    private final LeaderLossMonitor leaderMonitor;

    private final Set<GrpcConnection> connections = new LinkedHashSet<>();

    GrpcLoopContext(EventLoop loop, LeaderLossMonitor.LeaderSource leaderSource) {
        this.loop = loop;
        this.responseQueue = new ResponseQueue(loop);

        this.deadlines = new DeadlineTracker(loop);
        this.leaderMonitor = new LeaderLossMonitor(loop, leaderSource);
    }

    /** Returns the response queue, which any thread may use. */
    ResponseQueue responseQueue() {
        return responseQueue;
    }

    DeadlineTracker deadlines() {
        return deadlines;
    }

    LeaderLossMonitor leaderMonitor() {
        return leaderMonitor;
    }

    void add(GrpcConnection connection) {
        connections.add(connection);
    }

    void remove(GrpcConnection connection) {
        connections.remove(connection);
    }

    /** Ends all streaming calls. <b>Threads:</b> any. */
    void endStreams(RpcError error) {
        loop.execute(() -> connections.forEach(connection -> connection.endStreams(error)));
    }
}
