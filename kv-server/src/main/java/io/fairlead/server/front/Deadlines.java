package io.fairlead.server.front;

import io.netty.channel.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Ends calls whose client waits no longer. Nearly all calls are answered long before; so that they cost no timer, only
 * those get one that are still under way when this looks, every few hundredths of a second while there are any.
 *
 * <p><b>Threads:</b> the event loop.
 */
final class Deadlines {
    private static final long LOOK_MILLIS = 50;
    private static final int FEW = 256;

    private final EventLoop loop;
    private List<GrpcStream> young = new ArrayList<>();
    private int sweepAt = FEW;

    Deadlines(EventLoop loop) {
        this.loop = loop;
    }

    /** Lets a call end at its deadline. */
    void add(GrpcStream call) {
        if (young.isEmpty()) {
            Future<?> unused = loop.schedule(this::look, LOOK_MILLIS, TimeUnit.MILLISECONDS);
        }
        if (young.size() >= sweepAt) {
            young.removeIf(GrpcStream::hasEnded); // or the garbage collector would copy them all
            sweepAt = Math.max(FEW, 2 * young.size());
        }
        young.add(call);
    }

    private void look() {
        List<GrpcStream> calls = young;
        young = new ArrayList<>();
        sweepAt = FEW;
        for (GrpcStream call : calls) {
            if (!call.hasEnded()) {
                call.expireWith(loop.schedule(
                        call::expire, Math.max(0, call.deadline() - System.nanoTime()), TimeUnit.NANOSECONDS));
            }
        }
    }
}
