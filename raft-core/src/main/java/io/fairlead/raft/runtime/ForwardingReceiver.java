package io.fairlead.raft.runtime;

import io.fairlead.raft.core.HistoryTag;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.spi.Transport;
import java.util.concurrent.CompletableFuture;

/** Passes every call on to another receiver. It is the counterpart of {@link ForwardingTransport}. */
public class ForwardingReceiver implements Transport.Receiver {
    private final Transport.Receiver delegate;

    public ForwardingReceiver(Transport.Receiver delegate) {
        this.delegate = delegate;
    }

    /** Calls the method with a history tag, so that a subclass sees all messages there. */
    @Override
    public final void onMessage(long groupId, RaftMessage message) {
        onMessage(groupId, HistoryTag.ABSENT, message);
    }

    @Override
    public void onMessage(long groupId, long historyTag, RaftMessage message) {
        delegate.onMessage(groupId, historyTag, message);
    }

    @Override
    public long historyTag(long groupId) {
        return delegate.historyTag(groupId);
    }

    @Override
    public void onUnreachable(long memberId) {
        delegate.onUnreachable(memberId);
    }

    @Override
    public void onNotSent(long groupId, RaftMessage message) {
        delegate.onNotSent(groupId, message);
    }

    @Override
    public void onClosed() {
        delegate.onClosed();
    }

    @Override
    public CompletableFuture<byte[]> onCall(long groupId, long callerId, byte[] request) {
        return delegate.onCall(groupId, callerId, request);
    }

    @Override
    public void onDuplicateMember(String evidence) {
        delegate.onDuplicateMember(evidence);
    }
}
