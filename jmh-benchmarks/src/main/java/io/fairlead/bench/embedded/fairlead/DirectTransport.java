package io.fairlead.bench.embedded.fairlead;

import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.spi.Transport;
import java.util.Map;

/**
 * A transport that calls the receiving member directly on the sender's thread, to measure a group without network
 * costs.
 */
final class DirectTransport implements Transport {
    private final long memberId;
    private final Map<Long, Receiver> receivers;

    /**
     * Creates a member's transport.
     *
     * @param receivers a thread-safe map that all members share
     */
    DirectTransport(long memberId, Map<Long, Receiver> receivers) {
        this.memberId = memberId;
        this.receivers = receivers;
    }

    @Override
    public void start(Receiver receiver) {
        receivers.put(memberId, receiver);
    }

    @Override
    public void addPeer(long member, String address) {}

    @Override
    public void removePeer(long member) {}

    @Override
    public void send(long groupId, RaftMessage message) {
        Receiver receiver = receivers.get(message.to());
        if (receiver != null) {
            receiver.onMessage(groupId, message);
        }
    }

    @Override
    public void close() {
        receivers.remove(memberId);
    }
}
