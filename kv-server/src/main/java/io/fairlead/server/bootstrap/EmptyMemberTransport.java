package io.fairlead.server.bootstrap;

import io.fairlead.raft.message.AppendEntriesReply;
import io.fairlead.raft.message.FetchSnapshotChunk;
import io.fairlead.raft.message.HeartbeatReply;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.message.RepairState;
import io.fairlead.raft.message.RollCallReply;
import io.fairlead.raft.runtime.ForwardingTransport;
import io.fairlead.raft.spi.Transport;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** Drops the messages that an empty member must not send. Raft repeats its requests, so dropping a reply only delays it. */
final class EmptyMemberTransport extends ForwardingTransport {
    private final boolean abstains;
    private final BooleanSupplier acceptsData;
    private final CompletableFuture<Void> leaderContact;

    /**
     * Wraps a transport.
     *
     * @param abstains whether to hide an empty log from the roll call of peers. Those with other options would otherwise
     *     create a cluster that has neither this member's initial store nor the data of an earlier cluster
     * @param acceptsData false while the member's IDs are provisional. They follow from its URL, which may have belonged
     *     to another member, and the first entry from a leader would make them permanent
     * @param leaderContact completed when a leader offers data that the member does not accept yet
     */
    EmptyMemberTransport(
            Transport delegate, boolean abstains, BooleanSupplier acceptsData, CompletableFuture<Void> leaderContact) {
        super(delegate);
        this.abstains = abstains;
        this.acceptsData = acceptsData;
        this.leaderContact = leaderContact;
    }

    @Override
    public void send(long groupId, RaftMessage message) {
        if (!acceptsData.getAsBoolean() && requestsData(message)) {
            leaderContact.complete(null);
        } else if (!(abstains && message instanceof RollCallReply reply && reply.empty())) {
            super.send(groupId, message);
        }
    }

    private static boolean requestsData(RaftMessage message) {
        return message instanceof FetchSnapshotChunk
                || (message instanceof HeartbeatReply heartbeat && heartbeat.repairState() == RepairState.UNVERIFIED)
                || (message instanceof AppendEntriesReply append
                        && append.repairState() == RepairState.UNVERIFIED
                        && !append.success());
    }
}
