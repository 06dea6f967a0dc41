package io.fairlead.server.embedded;

import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.spi.Transport;
import io.fairlead.raft.spi.Worker;
import io.fairlead.raft.spi.Workers;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * A member's transport, filtered by the simulated {@link Network}. Messages that are in flight when a partition starts
 * are lost.
 *
 * <p><b>Threads:</b> any.
 */
final class Wire implements Transport {
    private final Transport transport;
    private final Network network;
    private final List<Worker> loops = new CopyOnWriteArrayList<>();

    Wire(Transport transport, Network network) {
        this.transport = transport;
        this.network = network;
    }

    /** Blocks sending and receiving until the future completes, as if the process were paused. */
    void stall(CompletableFuture<?> until) {
        loops.forEach(loop -> loop.execute(until::join));
    }

    @Override
    public void start(Receiver receiver) {
        transport.start(new Receiver() {
            @Override
            public void onMessage(long groupId, RaftMessage message) {
                onMessage(groupId, 0, message);
            }

            @Override
            public void onMessage(long groupId, long historyTag, RaftMessage message) {
                if (network.carries(message)) {
                    receiver.onMessage(groupId, historyTag, message);
                }
            }

            @Override
            public long historyTag(long groupId) {
                return receiver.historyTag(groupId);
            }

            @Override
            public void onUnreachable(long memberId) {
                receiver.onUnreachable(memberId);
            }

            @Override
            public void onNotSent(long groupId, RaftMessage message) {
                receiver.onNotSent(groupId, message);
            }
        });
    }

    @Override
    public void send(long groupId, RaftMessage message) {
        if (network.carries(message)) {
            transport.send(groupId, message);
        }
    }

    @Override
    public void addPeer(long memberId, String address) {
        transport.addPeer(memberId, address);
    }

    @Override
    public void removePeer(long memberId) {
        transport.removePeer(memberId);
    }

    @Override
    public Workers loops(Workers threads) {
        Workers workers = transport.loops(threads);
        return name -> {
            Worker loop = workers.start(name);
            loops.add(loop);
            return loop;
        };
    }

    @Override
    public OptionalLong clusterId() {
        return transport.clusterId();
    }

    @Override
    public void close() {
        transport.close();
    }
}
