package io.fairlead.chaos.modelcheck;

import io.fairlead.raft.core.Outbox;
import io.fairlead.raft.core.PersistBatch;
import io.fairlead.raft.core.RaftServer;
import io.fairlead.raft.core.ServerSettings;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.message.Refusal;
import io.fairlead.raft.message.SnapshotMeta;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One process run of a member: a real consensus core on a disk that syncs only on request. Committed entries are
 * applied immediately.
 *
 * <p><b>Threads:</b> one.
 */
public final class CoreMember implements Outbox {
    static final long MILLIS = 1_000_000;
    static final long ELECTION_TIMEOUT = 150 * MILLIS;
    static final long HEARTBEAT = 50 * MILLIS;

    private final CoreDisk disk;
    private final RaftServer server;
    private final ArrayDeque<PersistBatch> pendingWrites = new ArrayDeque<>();
    private final List<Entry> applying = new ArrayList<>();
    private List<RaftMessage> sent = new ArrayList<>();
    private final Consumer<String> events;
    private @Nullable SnapshotMeta fetching;
    private @Nullable SnapshotMeta installing;
    private long steps;

    /**
     * Starts a member from its disk. {@code events} receives descriptions of the core's outputs other than messages and
     * writes.
     */
    CoreMember(long id, CoreDisk disk, ServerSettings settings, long now, Consumer<String> events) {
        this.disk = disk;
        this.events = events;
        this.server = new RaftServer(settings, disk.recoverState(), id, now, this);
        SnapshotMeta snapshot = disk.snapshot();
        if (snapshot != null) {
            server.onSnapshotAvailable(snapshot, now);
        }
    }

    /** Returns settings whose limits are small enough to be reached with short logs. */
    static ServerSettings smallServerSettings(long id) {
        return new ServerSettings(id, ELECTION_TIMEOUT, HEARTBEAT, 1 << 12, 4, 1 << 16, 1 << 16, 1 << 16, 1 << 16);
    }

    /** Passes one input to the core, and then applies the resulting commits and snapshots. */
    void processInput(long now, Consumer<RaftServer> input) {
        steps++;
        input.accept(server);
        server.flush(now);
        while (!applying.isEmpty() || installing != null) {
            SnapshotMeta restored = installing;
            installing = null;
            if (restored != null) {
                server.onSnapshotInstalled(restored, now);
            } else {
                long last = applying.get(applying.size() - 1).index();
                applying.clear();
                server.onApplied(last, now);
            }
            server.flush(now);
        }
    }

    /** Syncs the oldest pending write, and sends the messages that waited for it. */
    void persist(long now) {
        PersistBatch batch = pendingWrites.remove();
        disk.write(batch);
        sent.addAll(batch.messagesAfterSync());
        processInput(now, core -> core.onPersisted(batch.number(), now));
    }

    /** Syncs the oldest pending write without notifying the core, as in a crash right after a sync. */
    void persistWithoutNotifying() {
        disk.write(pendingWrites.remove());
    }

    /** Completes the transfer of the offered snapshot, and installs it. */
    void installSnapshot(long now) {
        SnapshotMeta snapshot = fetching;
        if (snapshot == null) {
            throw new IllegalStateException("no snapshot was offered");
        }
        fetching = null;
        processInput(now, core -> core.onSnapshotReceived(snapshot, now));
    }

    /** Takes a snapshot at the applied index, and compacts the log up to it. */
    void takeSnapshot(long now) {
        EntryId last = server.entryId(server.appliedIndex());
        SnapshotMeta snapshot = new SnapshotMeta(
                last.index(),
                last,
                server.configurationAt(last.index()).configuration(),
                server.configurationAt(last.index()).id().index(),
                0,
                0);
        disk.publishSnapshot(snapshot);
        disk.compactTo(last.index());
        processInput(now, core -> {
            core.onSnapshotAvailable(snapshot, now);
            core.onCompacted(last.index() + 1);
        });
    }

    /** Returns the number of steps since the member started. */
    long stepCount() {
        return steps;
    }

    RaftServer server() {
        return server;
    }

    CoreDisk disk() {
        return disk;
    }

    int pendingWriteCount() {
        return pendingWrites.size();
    }

    ArrayDeque<PersistBatch> pendingBatches() {
        return pendingWrites;
    }

    boolean isFetchingSnapshot() {
        return fetching != null;
    }

    /** Removes and returns the messages sent since the last call. */
    List<RaftMessage> drainSentMessages() {
        List<RaftMessage> taken = sent;
        sent = new ArrayList<>();
        return taken;
    }

    @Override
    public void send(RaftMessage message) {
        sent.add(message);
    }

    @Override
    public void persist(PersistBatch batch) {
        pendingWrites.add(batch);
    }

    @Override
    public void apply(long from, long to, List<Entry> entries) {
        List<Entry> all = entries.isEmpty() ? disk.read(from, to + 1) : entries;
        applying.addAll(all);
        all.forEach(entry -> events.accept("applies " + entry));
    }

    @Override
    public void readEntries(long peer, long from, long to, int maxBytes) {
        throw new IllegalStateException("all entries are in memory");
    }

    @Override
    public void onReadReady(long readId, long index) {
        events.accept("read " + readId + " may be served from index " + index);
    }

    @Override
    public void onReadRejected(long readId, Refusal refusal) {
        events.accept("read " + readId + " refused: " + refusal);
    }

    @Override
    public void onProposalRejected(long source, long sequence, Refusal refusal) {
        events.accept("proposal " + sequence + " refused: " + refusal);
    }

    @Override
    public void requestSnapshot(long peer, long atLeast) {
        events.accept("needs a snapshot for " + peer);
    }

    @Override
    public void fetchSnapshot(long from, SnapshotMeta snapshot) {
        fetching = snapshot;
        events.accept("fetches the snapshot at " + snapshot.lastIncluded() + " from " + from);
    }

    @Override
    public void installSnapshot(SnapshotMeta snapshot) {
        disk.publishSnapshot(snapshot);
        events.accept("restores the snapshot at " + snapshot.lastIncluded());
        installing = snapshot;
    }

    @Override
    public void recordDataLoss(String evidence) {
        // No disk loses synced data here, so a repair would hide a fault of the replication.
        throw new AssertionError("a member with an intact disk enters repair mode: " + evidence);
    }

    @Override
    public void onRepairFinished(String reason) {
        events.accept("is repaired: " + reason);
    }

    @Override
    public void onBootstrapWaiting(SortedSet<Long> unreachable) {
        events.accept("waits for " + unreachable + " to bootstrap the cluster");
    }

    @Override
    public void onRoleChanged(String role, long term, long leader, String reason) {
        events.accept("is " + role + " in term " + term + ": " + reason);
    }

    @Override
    public void onConfigurationChanged(Configuration configuration, EntryId at, boolean committed) {
        events.accept("configuration " + at + (committed ? " committed" : " in force") + ": "
                + describeConfiguration(configuration));
    }

    @Override
    public void onChangeFinished(long changeId, Refusal refusal, String reason) {
        events.accept("change " + changeId + " ended: " + refusal + ", " + reason);
    }

    static String describeConfiguration(Configuration configuration) {
        return "voters " + configuration.voters()
                + (configuration.isJoint() ? " and " + configuration.outgoingVoters() : "")
                + (configuration.learners().isEmpty() ? "" : " learners " + configuration.learners());
    }
}
