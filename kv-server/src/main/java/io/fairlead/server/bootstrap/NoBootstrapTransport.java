package io.fairlead.server.bootstrap;

import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.message.RollCallReply;
import io.fairlead.raft.spi.Transport;
import io.fairlead.raft.spi.Workers;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Does not report an empty log to peers. Those that were started without the {@link InitialStore} would otherwise
 * bootstrap a cluster that has neither its data nor authentication.
 */
record NoBootstrapTransport(Transport delegate) implements Transport {
    @Override
    public void send(long groupId, RaftMessage message) {
        if (!(message instanceof RollCallReply reply && reply.empty())) {
            delegate.send(groupId, message);
        }
    }

    @Override
    public void start(Receiver receiver) {
        delegate.start(receiver);
    }

    @Override
    public void addPeer(long memberId, String address) {
        delegate.addPeer(memberId, address);
    }

    @Override
    public void removePeer(long memberId) {
        delegate.removePeer(memberId);
    }

    @Override
    public Workers loops(Workers threads) {
        return delegate.loops(threads);
    }

    @Override
    public OptionalLong clusterId() {
        return delegate.clusterId();
    }

    @Override
    public Optional<String> problemWith(long memberId) {
        return delegate.problemWith(memberId);
    }

    @Override
    public boolean authenticatesPeers() {
        return delegate.authenticatesPeers();
    }

    @Override
    public void close() {
        delegate.close();
    }
}
