package io.fairlead.raft.core;

import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.message.Refusal;
import io.fairlead.raft.message.SnapshotMeta;
import java.util.List;
import java.util.SortedSet;

/** An outbox that ignores all outputs of the core. */
public class NoOpOutbox implements Outbox {
    @Override
    public void send(RaftMessage message) {}

    @Override
    public void persist(PersistBatch batch) {}

    @Override
    public void apply(long from, long to, List<Entry> entries) {}

    @Override
    public void readEntries(long peer, long from, long to, int maxBytes) {}

    @Override
    public void onReadReady(long readId, long index) {}

    @Override
    public void onRepairFinished(String reason) {}

    @Override
    public void onBootstrapWaiting(SortedSet<Long> missingVoters) {}

    @Override
    public void onReadRejected(long readId, Refusal refusal) {}

    @Override
    public void onProposalRejected(long source, long sequence, Refusal refusal) {}

    @Override
    public void requestSnapshot(long peer, long atLeast) {}

    @Override
    public void fetchSnapshot(long from, SnapshotMeta snapshot) {}

    @Override
    public void installSnapshot(SnapshotMeta snapshot) {}

    @Override
    public void onRoleChanged(String role, long term, long leader, String reason) {}

    @Override
    public void onConfigurationChanged(Configuration configuration, EntryId at, boolean committed) {}

    @Override
    public void onChangeFinished(long changeId, Refusal refusal, String reason) {}
}
