package io.fairlead.chaos.sim;

import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.runtime.ForwardingReceiver;
import io.fairlead.raft.spi.Transport;
import java.util.BitSet;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The simulated transport of one process run. Like the real transport, which learns addresses in the handshake, it can
 * respond to any member that has contacted it.
 *
 * <p><b>Threads:</b> one.
 */
public final class SimTransport implements Transport {
    private final SimNetwork network;
    private final long clusterId;
    private final long member;
    private final SimWorkers workers;
    private final BitSet peers = new BitSet(SimNetwork.MAX_MEMBERS + 1);
    private final BitSet callers = new BitSet(SimNetwork.MAX_MEMBERS + 1);
    private @Nullable Receiver receiver;

    SimTransport(SimNetwork network, long clusterId, long member, SimWorkers workers) {
        this.network = network;
        this.clusterId = clusterId;
        this.member = member;
        this.workers = workers;
    }

    /** Returns the address of a member. */
    public static String addressOf(long member) {
        return "n" + member;
    }

    @Override
    public void start(Receiver newReceiver) {
        Receiver learning = new ForwardingReceiver(newReceiver) {
            @Override
            public void onMessage(long groupId, long historyTag, RaftMessage message) {
                callers.set((int) message.from());
                super.onMessage(groupId, historyTag, message);
            }
        };
        receiver = learning;
        network.connect(clusterId, member, learning);
    }

    @Override
    public OptionalLong clusterId() {
        return OptionalLong.of(clusterId);
    }

    @Override
    public void addPeer(long memberId, String address) {
        peers.set((int) memberId);
    }

    @Override
    public void removePeer(long memberId) {
        peers.clear((int) memberId);
    }

    @Override
    public void send(long groupId, RaftMessage message) {
        int to = (int) message.to();
        if (workers.isAlive() && (peers.get(to) || callers.get(to))) {
            network.send(groupId, message);
        }
    }

    @Override
    public String advertisedAddress() {
        return addressOf(member);
    }

    @Override
    public CompletableFuture<byte[]> call(String address, long groupId, byte[] request) {
        return workers.isAlive()
                ? network.calls().call(member, Long.parseLong(address.substring(1)), groupId, request)
                : new CompletableFuture<>();
    }

    @Override
    public void close() {
        if (receiver != null) {
            network.disconnect(member, receiver);
        }
    }
}
