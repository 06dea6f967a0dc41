package io.fairlead.chaos.operations;

import io.fairlead.chaos.sim.SimTransport;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.runtime.ForwardingReceiver;
import io.fairlead.raft.runtime.ForwardingTransport;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Adds addresses to the simulated transport, and shows its messages to the {@link LossTracker}. As with the real
 * handshake, a message is dropped if another member listens at the address, unless its receiver has called first.
 */
final class AddressedTransport extends ForwardingTransport {
    private final OperatedCluster cluster;
    private final OperatedMember member;
    private final Map<Long, String> addresses = new HashMap<>();
    private final Set<Long> callers = new HashSet<>();

    AddressedTransport(OperatedCluster cluster, OperatedMember member, SimTransport network) {
        super(network);
        this.cluster = cluster;
        this.member = member;
    }

    @Override
    public void start(Receiver receiver) {
        super.start(new ForwardingReceiver(receiver) {
            @Override
            public void onMessage(long groupId, long historyTag, RaftMessage message) {
                callers.add(message.from());
                cluster.losses.onReceived(member, historyTag, message);
                super.onMessage(groupId, historyTag, message);
            }
        });
    }

    @Override
    public void addPeer(long memberId, String address) {
        addresses.put(memberId, address);
        super.addPeer(memberId, address);
    }

    @Override
    public void removePeer(long memberId) {
        addresses.remove(memberId);
        super.removePeer(memberId);
    }

    @Override
    public void send(long groupId, RaftMessage message) {
        if (callers.contains(message.to())
                || cluster.member(message.to()).address.equals(addresses.get(message.to()))) {
            cluster.losses.onSent(member, message);
            super.send(groupId, message);
        }
    }

    @Override
    public String advertisedAddress() {
        return member.address;
    }

    @Override
    public CompletableFuture<byte[]> call(String address, long groupId, byte[] request) {
        OperatedMember listener = cluster.members.stream()
                .filter(other -> other.address.equals(address))
                .findFirst()
                .orElseThrow();
        return super.call(SimTransport.addressOf(listener.id), groupId, request);
    }
}
