package io.fairlead.bench.core;

import io.fairlead.raft.core.Outbox;
import io.fairlead.raft.core.PersistBatch;
import io.fairlead.raft.core.RaftServer;
import io.fairlead.raft.core.RestoredState;
import io.fairlead.raft.core.RestoredState.ConfigurationAt;
import io.fairlead.raft.core.ServerSettings;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.HardState;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.message.Refusal;
import io.fairlead.raft.message.RepairState;
import io.fairlead.raft.message.SnapshotMeta;
import java.util.ArrayDeque;
import java.util.List;
import java.util.SortedSet;

/**
 * Drives a consensus core with an instant disk and state machine. Sent messages go into a queue; writes and applies are
 * reported as complete at the end of each step.
 */
final class CoreMember implements Outbox {
    private static final long MILLISECOND = 1_000_000;

    private final RaftServer server;
    private final ArrayDeque<RaftMessage> network;
    private long written;
    private long reportedWritten;
    private long appliedIndex;
    private long reportedApplied;

    CoreMember(long id, Configuration configuration, ArrayDeque<RaftMessage> network) {
        this.network = network;
        this.server = new RaftServer(
                new ServerSettings(
                        id,
                        150 * MILLISECOND,
                        50 * MILLISECOND,
                        1 << 20,
                        256,
                        16L << 20,
                        256L << 20,
                        64L << 20,
                        1L << 20),
                new RestoredState(
                        HardState.INITIAL,
                        EntryId.ZERO,
                        EntryId.ZERO,
                        List.of(),
                        List.of(new ConfigurationAt(EntryId.ZERO, configuration)),
                        List.of(),
                        0,
                        RepairState.INTACT,
                        true),
                id,
                0,
                this);
    }

    RaftServer server() {
        return server;
    }

    /** Returns the index of the last applied entry. */
    long appliedIndex() {
        return appliedIndex;
    }

    /** Flushes the core's outputs, and reports completed writes and applies until none are left. */
    void flushAndCompletePendingWork(long now) {
        server.flush(now);
        while (reportedWritten < written || reportedApplied < appliedIndex) {
            if (reportedWritten < written) {
                reportedWritten = written;
                server.onPersisted(written, now);
            }
            if (reportedApplied < appliedIndex) {
                reportedApplied = appliedIndex;
                server.onApplied(appliedIndex, now);
            }
            server.flush(now);
        }
    }

    @Override
    public void send(RaftMessage message) {
        network.add(message);
    }

    @Override
    public void persist(PersistBatch batch) {
        written = batch.number();
        network.addAll(batch.messagesAfterSync());
    }

    @Override
    public void apply(long from, long to, List<Entry> entries) {
        appliedIndex = to;
    }

    @Override
    public void readEntries(long peer, long from, long to, int maxBytes) {
        throw new IllegalStateException("peer " + peer + " lags behind what is in memory");
    }

    @Override
    public void onReadReady(long readId, long index) {}

    @Override
    public void onReadRejected(long readId, Refusal refusal) {}

    @Override
    public void onProposalRejected(long source, long sequence, Refusal refusal) {
        throw new IllegalStateException("proposal " + sequence + " was refused: " + refusal);
    }

    @Override
    public void requestSnapshot(long peer, long atLeast) {}

    @Override
    public void fetchSnapshot(long from, SnapshotMeta snapshot) {}

    @Override
    public void installSnapshot(SnapshotMeta snapshot) {}

    @Override
    public void onRepairFinished(String reason) {}

    @Override
    public void onBootstrapWaiting(SortedSet<Long> initialMembers) {}

    @Override
    public void onRoleChanged(String role, long term, long leader, String reason) {}

    @Override
    public void onConfigurationChanged(Configuration configuration, EntryId at, boolean committed) {}

    @Override
    public void onChangeFinished(long changeId, Refusal refusal, String reason) {}
}
