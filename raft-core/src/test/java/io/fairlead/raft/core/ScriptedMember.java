package io.fairlead.raft.core;

import io.fairlead.raft.core.RestoredState.ConfigurationAt;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.EntryKind;
import io.fairlead.raft.message.HardState;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.message.Refusal;
import io.fairlead.raft.message.RepairState;
import io.fairlead.raft.message.SnapshotMeta;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One member of a {@link ScriptedCluster}: a real core, with a fake disk and state machine that the test controls. */
final class ScriptedMember implements Outbox {
    final long id;
    private final ScriptedCluster cluster;

    // The state on disk, which survives a crash.
    final TreeMap<Long, Entry> disk = new TreeMap<>();
    HardState hardState = HardState.INITIAL;
    EntryId beforeFirst = EntryId.ZERO;
    ConfigurationAt base;

    @Nullable SnapshotMeta snapshot;

    RepairState repairState = RepairState.INTACT;

    @Nullable EntryId lostUpTo;

    boolean fresh = true;
    boolean up;

    @SuppressWarnings("NullAway") // Initialized in start().
    RaftServer server;

    /** Batches that the disk has not completed. */
    final List<PersistBatch> pendingWrites = new ArrayList<>();

    /** The last index of each batch that the state machine has not finished applying. */
    final List<Long> applying = new ArrayList<>();

    boolean diskPaused;
    /** If true, the disk does not complete the batch that ends repair mode. */
    boolean repairPaused;

    boolean applyPaused;
    boolean snapshotsPaused;

    final TreeMap<Long, Long> reads = new TreeMap<>();
    final TreeMap<Long, Refusal> rejectedReads = new TreeMap<>();
    final TreeMap<Long, Refusal> rejectedProposals = new TreeMap<>();
    final TreeMap<Long, String> changes = new TreeMap<>();
    final List<String> roles = new ArrayList<>();
    final List<String> configurations = new ArrayList<>();
    final List<String> repairs = new ArrayList<>();
    final List<Entry> applied = new ArrayList<>();
    /** The IDs of the leaders that notified this member of its removal; 0 if it learned of the removal from its log. */
    final List<Long> removedBy = new ArrayList<>();

    /** The peers for which entries were read from disk. */
    final List<Long> diskReadPeers = new ArrayList<>();

    final List<SnapshotMeta> fetching = new ArrayList<>();
    /** The snapshots that the core has asked this member to install. */
    final List<SnapshotMeta> installs = new ArrayList<>();

    private @Nullable SnapshotMeta installing;

    /** The number of outputs that the core has produced. */
    private long outputCount;

    ScriptedMember(ScriptedCluster cluster, long id, Configuration initial) {
        this.cluster = cluster;
        this.id = id;
        this.base = new ConfigurationAt(EntryId.ZERO, initial);
    }

    /** Starts the member from the state on its disk. */
    void start() {
        up = true;
        List<Entry> tail = new ArrayList<>(disk.values());
        List<EntryId> terms = new ArrayList<>();
        List<ConfigurationAt> inLog = new ArrayList<>(List.of(base));
        for (Entry entry : tail) {
            terms.add(entry.id());
            if (entry.kind() == EntryKind.CONFIGURATION) {
                inLog.add(new ConfigurationAt(entry.id(), Configuration.decode(entry.payload())));
            }
        }
        EntryId last = tail.isEmpty() ? beforeFirst : tail.get(tail.size() - 1).id();
        server = new RaftServer(
                cluster.settingsForMember(id),
                new RestoredState(
                        hardState,
                        beforeFirst,
                        last,
                        terms,
                        inLog,
                        tail,
                        beforeFirst.index(),
                        repairState,
                        fresh,
                        lostUpTo),
                cluster.nextSeed(),
                cluster.now(),
                this);
        fresh = false;
        if (snapshot != null) {
            server.onSnapshotAvailable(snapshot, cluster.now());
        }
        runStep(core -> {});
    }

    /** Simulates a crash, which loses all unsynced writes. */
    void crash() {
        up = false;
        pendingWrites.clear();
        applying.clear();
        fetching.clear();
        installing = null;
    }

    /** Passes an input to the core, flushes it, and checks the safety properties. */
    void runStep(Consumer<RaftServer> input) {
        input.accept(server);
        server.flush(cluster.now());
        cluster.checkSafety(this);
    }

    /** Completes the oldest pending disk write. Returns false if none can be completed. */
    boolean completeNextDiskWrite() {
        if (pendingWrites.isEmpty() || (repairPaused && pendingWrites.get(0).endsRepair())) {
            return false;
        }
        PersistBatch batch = pendingWrites.remove(0);
        writeBatchToDisk(batch);
        batch.messagesAfterSync().forEach(cluster::recordAndQueueMessage);
        boolean awaited = server.isWaitingForSync();
        reportCompletionAndCheckOutputs(
                awaited, "a completed write", core -> core.onPersisted(batch.number(), cluster.now()));
        return true;
    }

    private void writeBatchToDisk(PersistBatch batch) {
        EntryId reset = batch.reset();
        if (reset != null) {
            disk.clear();
            beforeFirst = reset;
        }
        if (batch.truncateFrom() != 0) {
            disk.tailMap(batch.truncateFrom(), true).clear();
        }
        batch.entries().forEach(entry -> disk.put(entry.index(), entry));
        HardState written = batch.hardState();
        if (written != null) {
            hardState = written;
        }
        if (batch.endsRepair()) {
            repairState = RepairState.INTACT;
            lostUpTo = null;
        }
    }

    /** Finishes applying the oldest pending batch. Returns false if there is none. */
    boolean completeNextApplyBatch() {
        if (applying.isEmpty()) {
            return false;
        }
        long to = applying.remove(0);
        reportCompletionAndCheckOutputs(
                server.isWaitingForApply(), "an applied entry", core -> core.onApplied(to, cluster.now()));
        return true;
    }

    /**
     * Reports a completed write or apply to the core. Fails if that produces an output, although the core was not
     * waiting for the completion.
     */
    private void reportCompletionAndCheckOutputs(boolean awaited, String description, Consumer<RaftServer> completion) {
        long before = outputCount;
        runStep(completion);
        if (!awaited && outputCount != before) {
            throw new AssertionError(
                    "member " + id + " did not wait for " + description + ", but it produced an output");
        }
    }

    /** Completes the pending snapshot fetch and installs the snapshot. Returns false if there is none. */
    boolean completeSnapshotFetch() {
        if (fetching.isEmpty()) {
            return false;
        }
        SnapshotMeta meta = fetching.remove(0);
        runStep(core -> core.onSnapshotReceived(meta, cluster.now()));
        if (meta.equals(installing)) {
            installing = null;
            applying.clear();
            snapshot = meta;
            Entry existing = disk.get(meta.lastIncluded().index());
            if (existing == null || !existing.id().equals(meta.lastIncluded())) {
                base = new ConfigurationAt(
                        new EntryId(
                                meta.configurationIndex() == 0
                                        ? 0
                                        : meta.lastIncluded().term(),
                                meta.configurationIndex()),
                        meta.configuration());
            }
            runStep(core -> core.onSnapshotInstalled(meta, cluster.now()));
        }
        return true;
    }

    /** Takes a snapshot at the applied index, and compacts the log up to {@code upTo}. */
    void snapshotAndCompactLog(long upTo) {
        long at = server.appliedIndex();
        SnapshotMeta meta = new SnapshotMeta(
                cluster.nextSeed(),
                server.entryId(at),
                server.configurationAt(at).configuration(),
                server.configurationAt(at).id().index(),
                0,
                0);
        snapshot = meta;
        beforeFirst = server.entryId(upTo);
        base = server.configurationAt(upTo);
        disk.headMap(upTo, true).clear();
        runStep(core -> {
            core.onSnapshotAvailable(meta, cluster.now());
            core.onCompacted(upTo + 1);
        });
    }

    Progress progressOf(long peer) {
        Leadership leadership = server.leadership();
        Progress progress = leadership == null ? null : leadership.progressOf(peer);
        if (progress == null) {
            throw new AssertionError("member " + id + " keeps no progress of " + peer);
        }
        return progress;
    }

    @Override
    public void send(RaftMessage message) {
        outputCount++;
        cluster.recordAndQueueMessage(message);
    }

    @Override
    public void persist(PersistBatch batch) {
        outputCount++;
        pendingWrites.add(batch);
    }

    @Override
    public void apply(long from, long to, List<Entry> entries) {
        outputCount++;
        List<Entry> toApply = entries.isEmpty()
                ? new ArrayList<>(disk.subMap(from, true, to, true).values())
                : entries;
        if (toApply.size() != to - from + 1 || !disk.containsKey(to)) {
            throw new AssertionError(
                    "member " + id + " was to apply " + from + ".." + to + ", which is not on its disk");
        }
        applied.addAll(toApply);
        applying.add(to);
    }

    @Override
    public void readEntries(long peer, long from, long to, int maxBytes) {
        outputCount++;
        diskReadPeers.add(peer);
        List<Entry> read = new ArrayList<>();
        for (long index = from; index < to && disk.containsKey(index); index++) {
            read.add(disk.get(index));
        }
        cluster.runLater(() -> runStep(core -> core.onEntriesRead(peer, from, read, cluster.now())));
    }

    @Override
    public void onReadReady(long readId, long index) {
        outputCount++;
        reads.put(readId, index);
    }

    @Override
    public void onReadRejected(long readId, Refusal refusal) {
        outputCount++;
        rejectedReads.put(readId, refusal);
    }

    @Override
    public void onProposalRejected(long source, long sequence, Refusal refusal) {
        outputCount++;
        rejectedProposals.put(sequence, refusal);
    }

    @Override
    public void requestSnapshot(long peer, long atLeast) {
        if (server.appliedIndex() >= atLeast) {
            cluster.runLater(() -> snapshotAndCompactLog(atLeast));
        }
    }

    @Override
    public void fetchSnapshot(long from, SnapshotMeta meta) {
        fetching.clear();
        fetching.add(meta);
    }

    @Override
    public void cancelSnapshotFetch(long snapshotId) {
        fetching.removeIf(meta -> meta.id() == snapshotId);
    }

    @Override
    public void installSnapshot(SnapshotMeta meta) {
        outputCount++;
        installing = meta;
        installs.add(meta);
    }

    @Override
    public void onRepairFinished(String reason) {
        repairs.add(reason);
    }

    @Override
    public void onBootstrapWaiting(SortedSet<Long> missingVoters) {}

    @Override
    public void onRemovedFromGroup(long leader) {
        removedBy.add(leader);
    }

    @Override
    public void onRoleChanged(String role, long term, long leader, String reason) {
        outputCount++;
        roles.add(role + " in term " + term + ": " + reason);
    }

    @Override
    public void onConfigurationChanged(Configuration configuration, EntryId at, boolean committed) {
        configurations.add(configuration.voters()
                + (configuration.isJoint() ? "+" + configuration.outgoingVoters() : "")
                + (configuration.learners().isEmpty() ? "" : " learners " + configuration.learners())
                + (committed ? " committed" : ""));
    }

    @Override
    public void onChangeFinished(long changeId, Refusal refusal, String reason) {
        outputCount++;
        changes.put(changeId, refusal + ": " + reason);
    }
}
