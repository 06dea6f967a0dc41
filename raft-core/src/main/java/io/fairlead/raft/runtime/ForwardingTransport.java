package io.fairlead.raft.runtime;

import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.spi.Transport;
import io.fairlead.raft.spi.Workers;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/**
 * Passes every call on to another transport. A wrapper extends this class, because one that implements
 * {@link Transport} directly replaces each method that it omits with the default.
 */
public class ForwardingTransport implements Transport {
    private final Transport delegate;

    public ForwardingTransport(Transport delegate) {
        this.delegate = delegate;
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
    public void send(long groupId, RaftMessage message) {
        delegate.send(groupId, message);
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
    public String advertisedAddress() {
        return delegate.advertisedAddress();
    }

    @Override
    public CompletableFuture<byte[]> call(String address, long groupId, byte[] request) {
        return delegate.call(address, groupId, request);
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
