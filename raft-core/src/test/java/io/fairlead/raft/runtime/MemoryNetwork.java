package io.fairlead.raft.runtime;

import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.ForwardProposals;
import io.fairlead.raft.message.HeartbeatBundle;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.spi.Transport;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** Carries messages between nodes of one JVM, on the sender's thread. <b>Threads:</b> any. */
final class MemoryNetwork {
    private final Map<Long, MemoryTransport> ports = new ConcurrentHashMap<>();
    private final Set<Long> isolated = ConcurrentHashMap.newKeySet();
    private final Set<Long> failingSenders = ConcurrentHashMap.newKeySet();
    private final LongAdder nodeHeartbeatFrames = new LongAdder();
    private final LongAdder groupFrames = new LongAdder();

    /** Returns a new transport for a member. When started, it replaces the member's previous one. */
    Transport newTransport(long memberId) {
        return new MemoryTransport(memberId);
    }

    /** Drops all messages to and from a member. */
    void isolate(long memberId) {
        isolated.add(memberId);
    }

    void heal(long memberId) {
        isolated.remove(memberId);
        failingSenders.remove(memberId);
    }

    /** Makes all sends of a member fail, and reports each message to the member as not sent. */
    void failSendsFrom(long memberId) {
        failingSenders.add(memberId);
    }

    /** Returns the number of frames that contained only a node heartbeat. */
    long nodeHeartbeatFrameCount() {
        return nodeHeartbeatFrames.sum();
    }

    /** Returns the number of frames that contained messages of groups. */
    long groupFrameCount() {
        return groupFrames.sum();
    }

    private void countFrame(RaftMessage message) {
        boolean isNodeHeartbeat =
                message instanceof HeartbeatBundle bundle && bundle.parts().isEmpty();
        (isNodeHeartbeat ? nodeHeartbeatFrames : groupFrames).increment();
    }

    private final class MemoryTransport implements Transport {
        private final long memberId;
        private volatile @Nullable Receiver receiver;

        MemoryTransport(long memberId) {
            this.memberId = memberId;
        }

        @Override
        public void start(Receiver newReceiver) {
            receiver = newReceiver;
            ports.put(memberId, this);
        }

        @Override
        public void addPeer(long peer, String address) {}

        @Override
        public void removePeer(long peer) {}

        @Override
        public void send(long groupId, RaftMessage message) {
            countFrame(message);
            Receiver localReceiver = receiver;
            if (failingSenders.contains(memberId) && localReceiver != null) {
                localReceiver.onNotSent(groupId, message);
                return;
            }
            MemoryTransport target = ports.get(message.to());
            if (target == null || isolated.contains(memberId) || isolated.contains(message.to())) {
                return;
            }
            Receiver remoteReceiver = target.receiver;
            if (remoteReceiver != null) {
                // A test may deliver a message through another transport than its sender's.
                MemoryTransport source = ports.get(message.from());
                Receiver sender = source == null ? null : source.receiver;
                remoteReceiver.onMessage(
                        groupId, sender == null ? 0 : sender.historyTag(groupId), copyForDelivery(message));
            }
        }

        @Override
        public void close() {
            receiver = null;
            ports.remove(memberId, this);
        }
    }

    /** Copies forwarded proposals, because the leader sets their term and index in place. */
    private static RaftMessage copyForDelivery(RaftMessage message) {
        if (!(message instanceof ForwardProposals forward)) {
            return message;
        }
        return new ForwardProposals(
                forward.from(),
                forward.to(),
                forward.leaderTerm(),
                forward.runId(),
                forward.number(),
                forward.proposals().stream().map(MemoryNetwork::copyForDelivery).toList());
    }

    private static Entry copyForDelivery(Entry entry) {
        ByteBuffer bytes = ByteBuffer.allocate(entry.encodedLength());
        entry.copyTo(bytes);
        return Entry.decode(bytes.array(), 0, bytes.capacity());
    }
}
