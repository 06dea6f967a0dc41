package io.fairlead.bench.load;

import io.netty.channel.EventLoop;
import java.util.concurrent.CompletionStage;

/** Opens client sessions for one protocol. Implementations are thread-safe. */
public interface SessionFactory {
    /**
     * Opens a session. Whether it reconnects after a failure depends on the protocol.
     *
     * @param number the connection's number, which selects its first endpoint
     */
    CompletionStage<Session> open(EventLoop loop, int number);
}
