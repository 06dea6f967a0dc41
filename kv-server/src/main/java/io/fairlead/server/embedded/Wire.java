package io.fairlead.server.embedded;

import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.runtime.ForwardingReceiver;
import io.fairlead.raft.runtime.ForwardingTransport;
import io.fairlead.raft.spi.Transport;
import io.fairlead.raft.spi.Worker;
import io.fairlead.raft.spi.Workers;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * A member's transport, filtered by the simulated {@link Network}. Messages that are in flight when a partition starts
 * are lost.
 *
 * <p><b>Threads:</b> any.
 */
final class Wire extends ForwardingTransport {
    private final Network network;
    private final List<Worker> loops = new CopyOnWriteArrayList<>();

    Wire(Transport transport, Network network) {
        super(transport);
        this.network = network;
    }

    /** Blocks sending and receiving until the future completes, as if the process were paused. */
    void stall(CompletableFuture<?> until) {
        loops.forEach(loop -> loop.execute(until::join));
    }

    @Override
    public void start(Receiver receiver) {
        super.start(new ForwardingReceiver(receiver) {
            @Override
            public void onMessage(long groupId, long historyTag, RaftMessage message) {
                if (network.carries(message)) {
                    super.onMessage(groupId, historyTag, message);
                }
            }
        });
    }

    @Override
    public void send(long groupId, RaftMessage message) {
        if (network.carries(message)) {
            super.send(groupId, message);
        }
    }

    @Override
    public Workers loops(Workers threads) {
        Workers workers = super.loops(threads);
        return name -> {
            Worker loop = workers.start(name);
            loops.add(loop);
            return loop;
        };
    }
}
