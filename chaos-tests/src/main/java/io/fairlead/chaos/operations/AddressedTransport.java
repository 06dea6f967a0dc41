package io.fairlead.chaos.operations;

import io.fairlead.chaos.sim.SimTransport;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.spi.Transport;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Adds addresses to the simulated transport, and shows its messages to the {@link LossTracker}. As with the real
 * handshake, a message is dropped if another member listens at the address, unless its receiver has called first.
 */
final class AddressedTransport implements Transport {
    private final OperatedCluster cluster;
    private final OperatedMember member;
    private final SimTransport network;
    private final Map<Long, String> addresses = new HashMap<>();
    private final Set<Long> callers = new HashSet<>();

    AddressedTransport(OperatedCluster cluster, OperatedMember member, SimTransport network) {
        this.cluster = cluster;
        this.member = member;
        this.network = network;
    }

    @Override
    public void start(Receiver receiver) {
        network.start(new Receiver() {
            @Override
            public void onMessage(long groupId, RaftMessage message) {
                onMessage(groupId, 0, message);
            }

            @Override
            public void onMessage(long groupId, long historyTag, RaftMessage message) {
                callers.add(message.from());
                cluster.losses.onReceived(member, historyTag, message);
                receiver.onMessage(groupId, historyTag, message);
            }

            @Override
            public long historyTag(long groupId) {
                return receiver.historyTag(groupId);
            }

            @Override
            public CompletableFuture<byte[]> onCall(long groupId, long callerId, byte[] request) {
                return receiver.onCall(groupId, callerId, request);
            }

            @Override
            public void onUnreachable(long memberId) {
                receiver.onUnreachable(memberId);
            }
        });
    }

    @Override
    public void addPeer(long memberId, String address) {
        addresses.put(memberId, address);
        network.addPeer(memberId, address);
    }

    @Override
    public void removePeer(long memberId) {
        addresses.remove(memberId);
        network.removePeer(memberId);
    }

    @Override
    public void send(long groupId, RaftMessage message) {
        if (callers.contains(message.to())
                || cluster.member(message.to()).address.equals(addresses.get(message.to()))) {
            cluster.losses.onSent(member, message);
            network.send(groupId, message);
        }
    }

    @Override
    public OptionalLong clusterId() {
        return network.clusterId();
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
        return network.call(SimTransport.addressOf(listener.id), groupId, request);
    }

    @Override
    public void close() {
        network.close();
    }
}
