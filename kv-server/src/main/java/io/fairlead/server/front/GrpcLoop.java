package io.fairlead.server.front;

import io.fairlead.server.rpc.RpcError;
import io.netty.channel.EventLoop;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;

/**
 * What the gRPC connections of one event loop share.
 *
 * <p><b>Threads:</b> the loop, where nothing else is said.
 */
final class GrpcLoop {
    private final EventLoop loop;
    private final AnswerQueue answers;
    private final SharedBarriers barriers;
    private final Deadlines deadlines;
    private final LeaderWatch leaderWatch;
    private final RequestRoom requestRoom;
    private final Set<GrpcConnection> connections = new LinkedHashSet<>();
    private final LongAdder refused;

    /** {@code refused} counts requests for which there is no room. */
    GrpcLoop(EventLoop loop, LeaderWatch.Standing standing, RequestRoom requestRoom, LongAdder refused) {
        this.loop = loop;
        this.answers = new AnswerQueue(loop);
        this.barriers = new SharedBarriers(loop);
        this.deadlines = new Deadlines(loop);
        this.leaderWatch = new LeaderWatch(loop, standing);
        this.requestRoom = requestRoom;
        this.refused = refused;
    }

    /** Where answers go from any thread. */
    AnswerQueue answers() {
        return answers;
    }

    /** What linearizable reads wait for, from any thread. */
    SharedBarriers barriers() {
        return barriers;
    }

    Deadlines deadlines() {
        return deadlines;
    }

    LeaderWatch leaderWatch() {
        return leaderWatch;
    }

    /** Where the requests are that are under way. */
    RequestRoom requestRoom() {
        return requestRoom;
    }

    /** A request was refused because too many wait. */
    void refused() {
        refused.increment();
    }

    void add(GrpcConnection connection) {
        connections.add(connection);
    }

    void remove(GrpcConnection connection) {
        connections.remove(connection);
    }

    /** Ends all calls that could go on for ever. <b>Threads:</b> any. */
    void endStreams(RpcError why) {
        loop.execute(() -> connections.forEach(connection -> connection.endStreams(why)));
    }
}
