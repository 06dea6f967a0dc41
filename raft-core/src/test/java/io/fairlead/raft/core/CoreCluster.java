package io.fairlead.raft.core;

import io.fairlead.raft.core.RestoredState.ConfigurationAt;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.EntryKind;
import io.fairlead.raft.message.HardState;
import io.fairlead.raft.message.Member;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.message.Refusal;
import io.fairlead.raft.message.RepairState;
import io.fairlead.raft.message.SnapshotMeta;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Runs several cores in virtual time, with a network that delays, drops and duplicates messages, and disks that lose
 * unsynced writes. Checks Raft's safety properties (figure 3) after every event.
 */
final class CoreCluster {
    static final long MILLIS = 1_000_000;
    static final long TIMEOUT = 150 * MILLIS;

    final Map<Long, Node> nodes = new TreeMap<>();
    final SplitMix random;
    long now = 1_000_000_000L;

    /** The probability that a message is lost, in percent. */
    int lossPercent;

    int duplicatePercent;
    long maxDelayNanos = 5 * MILLIS;
    Predicate<RaftMessage> filter = message -> true;

    private final PriorityQueue<Event> events = new PriorityQueue<>();
    private final Map<Long, Long> leaderOfTerm = new TreeMap<>();
    private final TreeMap<Long, EntryId> committed = new TreeMap<>();
    private final Map<Long, Long> appliedPayload = new TreeMap<>();
    private final TreeSet<Long> isolated = new TreeSet<>();

    private record Event(long time, long tieBreak, Runnable action) implements Comparable<Event> {
        @Override
        public int compareTo(Event other) {
            int byTime = Long.compare(time, other.time);
            return byTime != 0 ? byTime : Long.compare(tieBreak, other.tieBreak);
        }
    }

    CoreCluster(long seed, int voters) {
        random = new SplitMix(seed);
        List<Member> members = new ArrayList<>();
        for (long id = 1; id <= voters; id++) {
            members.add(Member.of(id, "n" + id));
        }
        for (long id = 1; id <= voters; id++) {
            nodes.put(id, new Node(id, Configuration.ofVoters(members)));
        }
        nodes.values().forEach(Node::start);
    }

    Node node(long id) {
        Node node = nodes.get(id);
        if (node == null) {
            throw new IllegalArgumentException("no node " + id);
        }
        return node;
    }

    void schedule(long delay, Runnable action) {
        events.add(new Event(now + delay, random.next(), action));
    }

    /** Cuts a node off from all others. */
    void isolate(long id) {
        isolated.add(id);
    }

    void healNetwork() {
        isolated.clear();
    }

    void runFor(long nanos) {
        long end = now + nanos;
        while (true) {
            Event event = events.peek();
            if (event == null || event.time() > end) {
                break;
            }
            events.poll();
            now = Math.max(now, event.time());
            event.action().run();
            nodes.values().forEach(this::checkSafety);
        }
        now = end;
    }

    Node awaitLeader() {
        for (int i = 0; i < 400; i++) {
            for (Node node : nodes.values()) {
                if (node.up && node.server.isLeaderReady() && !isolated.contains(node.id)) {
                    return node;
                }
            }
            runFor(10 * MILLIS);
        }
        throw new AssertionError("no leader after 4 s:\n" + this);
    }

    /** Ends all faults, restarts crashed members, and returns the leader once the cluster is stable. */
    Node endFaultsAndAwaitLeader() {
        healNetwork();
        lossPercent = 0;
        duplicatePercent = 0;
        maxDelayNanos = MILLIS;
        nodes.values().stream().filter(node -> !node.up).forEach(Node::start);
        runFor(4 * TIMEOUT); // Long enough for any pending leadership transfer to end.
        return awaitLeader();
    }

    private void send(RaftMessage message) {
        if (!filter.test(message)
                || isolated.contains(message.from())
                || isolated.contains(message.to())
                || random.nextBelow(100) < lossPercent) {
            return;
        }
        int copies = random.nextBelow(100) < duplicatePercent ? 2 : 1;
        for (int i = 0; i < copies; i++) {
            long late = i > 0 && random.nextBelow(2) == 0 ? random.nextBelow(1_000 * MILLIS) : 0;
            schedule(50_000 + random.nextBelow(maxDelayNanos) + late, () -> {
                Node receiver = nodes.get(message.to());
                if (receiver != null && receiver.up && !isolated.contains(message.to())) {
                    receiver.runStep(() -> receiver.server.onMessage(message, now));
                }
            });
        }
    }

    /** Checks Election Safety, Leader Completeness and State Machine Safety (figure 3 of the Raft paper). */
    private void checkSafety(Node node) {
        if (!node.up) {
            return;
        }
        RaftServer server = node.server;
        if (server.role().equals("LEADER")) {
            Long other = leaderOfTerm.putIfAbsent(server.term(), node.id);
            if (other != null && other != node.id) {
                throw new AssertionError("two leaders in term " + server.term() + ": " + other + " and " + node.id);
            }
            if (other == null) {
                committed.forEach((index, id) -> {
                    long term = server.entryId(index).term();
                    if ((term != -1 && term != id.term()) || index > server.lastIndex()) {
                        throw new AssertionError("leader " + node.id + " lacks committed " + id + "\n" + this);
                    }
                });
            }
        }
        for (long i = Math.max(node.checkedCommit + 1, server.firstIndex()); i <= server.commitIndex(); i++) {
            EntryId id = server.entryId(i);
            EntryId known = committed.putIfAbsent(i, id);
            if (known != null && !known.equals(id)) {
                throw new AssertionError("committed " + known + " and " + id + " at " + i + "\n" + this);
            }
        }
        if (server.commitIndex() < node.checkedCommit) {
            throw new AssertionError("the commit index decreased");
        }
        node.checkedCommit = server.commitIndex();
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        nodes.values().forEach(node -> text.append(node).append('\n'));
        return text.toString();
    }

    /** A simulated member: a real core, a disk with delayed syncs, and a state machine that lists its commands. */
    final class Node implements Outbox {
        final long id;
        final Configuration initial;
        boolean up;

        @SuppressWarnings("NullAway")
        RaftServer server;

        long checkedCommit;
        long syncNanos = MILLIS / 5;

        // The state on disk, which survives a crash.
        final TreeMap<Long, Entry> log = new TreeMap<>();
        HardState hardState = HardState.INITIAL;
        EntryId beforeFirst = EntryId.ZERO;
        RestoredState.ConfigurationAt base;

        @Nullable SnapshotMeta snapshot;

        List<Long> snapshotState = List.of();

        // The in-memory state machine.
        List<Long> state = new ArrayList<>();
        long appliedIndex;

        /** The repair state that is stored on disk. */
        RepairState repairState;

        @Nullable EntryId lostUpTo;

        /** Whether the state machine is durable, and so survives a crash. */
        boolean hasDurableStateMachine;

        private final List<PersistBatch> history = new ArrayList<>();

        SortedSet<Long> missingBootstrapVoters = new TreeSet<>();
        final List<PersistBatch> pendingWrites = new ArrayList<>();
        final Map<Long, Long> reads = new LinkedHashMap<>();
        final Map<Long, Refusal> rejectedReads = new LinkedHashMap<>();
        final TreeMap<Long, Refusal> rejectedProposals = new TreeMap<>();
        final TreeMap<Long, String> changes = new TreeMap<>();
        final List<String> roles = new ArrayList<>();
        private int processRun;
        private boolean flushing;
        private @Nullable SnapshotMeta pendingInstall;

        Node(long id, Configuration initial) {
            this.id = id;
            this.initial = initial;
            this.base = new ConfigurationAt(EntryId.ZERO, initial);
            this.repairState = initial.voters().size() > 1 ? RepairState.UNVERIFIED : RepairState.INTACT;
        }

        void start() {
            processRun++;
            up = true;
            pendingWrites.clear();
            pendingInstall = null;
            // The member crashed after it stored the snapshot, but before it reset the log.
            if (snapshot != null && !logContains(snapshot.lastIncluded())) {
                resetLogToSnapshot(snapshot.lastIncluded());
                if (hardState.term() < lastTerm()) {
                    hardState = new HardState(lastTerm(), 0, hardState.commitIndex());
                }
            }
            long snapshotIndex = snapshot == null ? 0 : snapshot.lastIncluded().index();
            if (!hasDurableStateMachine || appliedIndex < snapshotIndex) {
                state = new ArrayList<>(snapshotState);
                appliedIndex = snapshotIndex;
            }
            checkedCommit = 0;
            List<Entry> tail = new ArrayList<>(log.values());
            List<EntryId> terms = new ArrayList<>();
            List<ConfigurationAt> configurations = new ArrayList<>(List.of(base));
            for (Entry entry : tail) {
                terms.add(entry.id());
                if (entry.kind() == EntryKind.CONFIGURATION) {
                    configurations.add(new ConfigurationAt(entry.id(), Configuration.decode(entry.payload())));
                }
            }
            EntryId last =
                    tail.isEmpty() ? beforeFirst : tail.get(tail.size() - 1).id();
            boolean fresh = hardState.equals(HardState.INITIAL) && tail.isEmpty();
            server = new RaftServer(
                    new ServerSettings(id, TIMEOUT, 50 * MILLIS, 4096, 16, 1 << 20, 1 << 24, 1 << 20, 2048),
                    new RestoredState(
                            hardState,
                            beforeFirst,
                            last,
                            terms,
                            configurations,
                            tail,
                            appliedIndex,
                            repairState,
                            fresh,
                            lostUpTo),
                    random.next(),
                    now,
                    this);
            if (snapshot != null) {
                server.onSnapshotAvailable(snapshot, now);
            }
            scheduleTick();
        }

        /** Simulates a crash. Only a random prefix of the pending disk batches survives. */
        void crash() {
            int survive = pendingWrites.isEmpty() ? 0 : (int) random.nextBelow(pendingWrites.size() + 1);
            for (int i = 0; i < survive; i++) {
                writeBatchToDisk(pendingWrites.get(i));
            }
            up = false;
            processRun++;
        }

        /** Makes a stopped member lose all but its first {@code kept} disk batches, and optionally its later votes. */
        void loseWrites(int kept, boolean votesToo) {
            List<PersistBatch> left = new ArrayList<>(history.subList(0, Math.min(kept, history.size())));
            HardState newest = hardState;
            long lostIndex = log.isEmpty() ? beforeFirst.index() : log.lastKey();
            EntryId compactedTo = beforeFirst;
            log.clear();
            history.clear();
            beforeFirst = EntryId.ZERO;
            hardState = HardState.INITIAL;
            left.forEach(this::writeBatchToDisk);
            Entry before = log.get(compactedTo.index());
            boolean compactionHolds = before != null && before.id().equals(compactedTo);
            if (compactionHolds) {
                log.headMap(compactedTo.index(), true).clear();
                beforeFirst = compactedTo;
            } else {
                resetLogToSnapshot(compactedTo);
            }
            if (!votesToo) {
                hardState = newest;
            } else if (hardState.term() < lastTerm()) {
                hardState = new HardState(lastTerm(), 0, 0);
            }
            boolean votesKnown =
                    !votesToo && (repairState == RepairState.INTACT || repairState == RepairState.RESYNCING);
            repairState = votesKnown ? RepairState.RESYNCING : RepairState.IN_DOUBT;
            long lostBefore = lostUpTo == null ? 0 : lostUpTo.index();
            lostUpTo = votesKnown ? new EntryId(newest.term(), Math.max(lostIndex, lostBefore)) : null;
        }

        /** Replaces the disk of a stopped member with an empty one. */
        void wipeDisk() {
            log.clear();
            history.clear();
            hardState = HardState.INITIAL;
            beforeFirst = EntryId.ZERO;
            base = new ConfigurationAt(EntryId.ZERO, initial);
            snapshot = null;
            snapshotState = List.of();
            state = new ArrayList<>();
            appliedIndex = 0;
            repairState = RepairState.UNVERIFIED;
            lostUpTo = null;
        }

        private boolean logContains(EntryId id) {
            Entry existing = log.get(id.index());
            return id.index() <= beforeFirst.index()
                    || (existing != null && existing.id().equals(id));
        }

        private void resetLogToSnapshot(EntryId lastIncluded) {
            writeBatchToDisk(new PersistBatch(0, lastIncluded, 0, List.of(), null, false, true, List.of()));
        }

        private long lastTerm() {
            return log.isEmpty()
                    ? beforeFirst.term()
                    : log.lastEntry().getValue().term();
        }

        int batchesWritten() {
            return history.size();
        }

        private void scheduleTick() {
            int scheduledRun = processRun;
            schedule(Math.max(0, Math.min(server.nextDeadlineNanos() - now, 20 * MILLIS)), () -> {
                if (processRun == scheduledRun) {
                    runStep(() -> server.onTick(now));
                    scheduleTick();
                }
            });
        }

        void runStep(Runnable input) {
            if (flushing) {
                throw new AssertionError("re-entered");
            }
            flushing = true;
            input.run();
            server.flush(now);
            flushing = false;
        }

        void propose(long value) {
            runStep(() -> server.propose(
                    Entry.proposal(
                            EntryKind.COMMAND, id, value, ByteBuffer.allocate(8).putLong(0, value)),
                    now));
        }

        void startRead(long readId) {
            runStep(() -> server.requestReadIndex(readId, now));
        }

        void takeSnapshot() {
            if (server.commitIndex() < appliedIndex) {
                return; // The state machine is ahead of the log, which is still being repaired.
            }
            SnapshotMeta meta = new SnapshotMeta(
                    random.next(),
                    server.entryId(appliedIndex),
                    server.configurationAt(appliedIndex).configuration(),
                    server.configurationAt(appliedIndex).id().index(),
                    0,
                    0);
            if (appliedIndex == 0
                    || (snapshot != null && snapshot.lastIncluded().index() >= appliedIndex)) {
                return;
            }
            snapshot = meta;
            snapshotState = new ArrayList<>(state);
            snapshots.put(meta.id(), snapshotState);
            base = server.configurationAt(appliedIndex);
            runStep(() -> {
                server.onSnapshotAvailable(meta, now);
                long limit = server.compactableUpTo(meta.lastIncluded().index() - random.nextBelow(5), now);
                if (limit > beforeFirst.index()) {
                    beforeFirst = server.entryId(limit);
                    base = server.configurationAt(limit);
                    log.headMap(limit, true).clear();
                    server.onCompacted(limit + 1);
                }
            });
        }

        @Override
        public void send(RaftMessage message) {
            CoreCluster.this.send(message);
        }

        @Override
        public void persist(PersistBatch batch) {
            pendingWrites.add(batch);
            int scheduledRun = processRun;
            schedule(random.nextBelow(2 * syncNanos) + 1000, () -> {
                if (processRun == scheduledRun && pendingWrites.contains(batch)) {
                    while (true) {
                        PersistBatch first = pendingWrites.remove(0);
                        writeBatchToDisk(first);
                        if (first.endsRepair()) {
                            repairState = RepairState.INTACT;
                        }
                        first.messagesAfterSync().forEach(CoreCluster.this::send);
                        if (first.number() == batch.number()) {
                            break;
                        }
                    }
                    runStep(() -> server.onPersisted(batch.number(), now));
                }
            });
        }

        private void writeBatchToDisk(PersistBatch batch) {
            history.add(batch);
            EntryId reset = batch.reset();
            if (reset != null) {
                log.clear();
                beforeFirst = reset;
            }
            if (batch.truncateFrom() != 0) {
                log.tailMap(batch.truncateFrom(), true).clear();
            }
            for (Entry entry : batch.entries()) {
                long last = log.isEmpty() ? beforeFirst.index() : log.lastKey();
                if (entry.index() != last + 1) {
                    throw new AssertionError("hole in the log of " + id + " before " + entry);
                }
                log.put(entry.index(), entry);
            }
            HardState written = batch.hardState();
            if (written != null) {
                if (written.term() < hardState.term()
                        || (written.term() == hardState.term()
                                && hardState.votedFor() != 0
                                && written.votedFor() != hardState.votedFor())) {
                    throw new AssertionError("hard state went back from " + hardState + " to " + written);
                }
                hardState = written;
            }
        }

        @Override
        public void apply(long from, long to, List<Entry> entries) {
            int scheduledRun = processRun;
            List<Entry> toApply = new ArrayList<>(entries);
            if (entries.isEmpty()) {
                toApply.addAll(log.subMap(from, true, to, true).values());
            }
            if (toApply.size() != to - from + 1) {
                throw new AssertionError("entries " + from + ".." + to + " are not on disk of " + id);
            }
            if (!log.containsKey(to)
                    || log.get(to).term() != toApply.get(toApply.size() - 1).term()) {
                throw new AssertionError("applied before durable: " + to);
            }
            schedule(nextApplyDelay(), () -> {
                if (processRun == scheduledRun) {
                    for (Entry entry : toApply) {
                        if (entry.index() == appliedIndex + 1) {
                            applyEntry(entry);
                        }
                    }
                    runStep(() -> server.onApplied(Math.max(to, appliedIndex), now));
                }
            });
        }

        private long lastApplyAt;

        private long nextApplyDelay() {
            lastApplyAt = Math.max(lastApplyAt + 1, now + random.nextBelow(MILLIS));
            return lastApplyAt - now;
        }

        private void applyEntry(Entry entry) {
            appliedIndex = entry.index();
            if (entry.kind() == EntryKind.COMMAND) {
                long value = entry.payload().getLong();
                Long known = appliedPayload.putIfAbsent(entry.index(), value);
                if (known != null && known != value) {
                    throw new AssertionError("index " + entry.index() + " applied as " + known + " and " + value);
                }
                state.add(value);
            }
        }

        @Override
        public void readEntries(long peer, long from, long to, int maxBytes) {
            int scheduledRun = processRun;
            schedule(random.nextBelow(2 * MILLIS), () -> {
                if (processRun == scheduledRun) {
                    List<Entry> read = new ArrayList<>(log.subMap(from, to).values());
                    boolean complete = !read.isEmpty() && read.get(0).index() == from;
                    List<Entry> batch = complete ? read.subList(0, Math.min(3, read.size())) : List.of();
                    runStep(() -> server.onEntriesRead(peer, from, List.copyOf(batch), now));
                }
            });
        }

        @Override
        public void onReadReady(long readId, long index) {
            reads.put(readId, index);
        }

        @Override
        public void onReadRejected(long readId, Refusal refusal) {
            rejectedReads.put(readId, refusal);
        }

        @Override
        public void onProposalRejected(long source, long sequence, Refusal refusal) {
            rejectedProposals.put(sequence, refusal);
        }

        @Override
        public void requestSnapshot(long peer, long atLeast) {
            int scheduledRun = processRun;
            schedule(MILLIS, () -> {
                if (processRun == scheduledRun) {
                    takeSnapshot();
                }
            });
        }

        @Override
        public void fetchSnapshot(long from, SnapshotMeta meta) {
            int scheduledRun = processRun;
            schedule(random.nextBelow(10 * MILLIS), () -> {
                if (processRun == scheduledRun) {
                    if (random.nextBelow(4) == 0) {
                        runStep(() -> server.onSnapshotFailed(meta.id(), now));
                    } else {
                        runStep(() -> server.onSnapshotReceived(meta, now));
                    }
                }
            });
        }

        @Override
        public void installSnapshot(SnapshotMeta meta) {
            int scheduledRun = processRun;
            pendingInstall = meta;
            schedule(nextApplyDelay(), () -> {
                if (processRun == scheduledRun && meta.equals(pendingInstall)) {
                    pendingInstall = null;
                    List<Long> restored = Objects.requireNonNull(snapshots.get(meta.id()));
                    snapshot = meta;
                    snapshotState = restored;
                    if (meta.lastIncluded().index() > appliedIndex) {
                        state = new ArrayList<>(restored);
                        appliedIndex = meta.lastIncluded().index();
                    }
                    runStep(() -> server.onSnapshotInstalled(meta, now));
                }
            });
        }

        @Override
        public void onRepairFinished(String reason) {
            if (repairState != RepairState.INTACT) {
                throw new AssertionError("the end of repair was reported before it was durable: member " + id);
            }
        }

        @Override
        public void onBootstrapWaiting(SortedSet<Long> missingVoters) {
            missingBootstrapVoters = missingVoters;
        }

        @Override
        public void onRoleChanged(String role, long term, long leader, String reason) {
            roles.add(role + " " + term + " leader " + leader + ": " + reason);
        }

        @Override
        public void onConfigurationChanged(Configuration configuration, EntryId at, boolean isCommitted) {}

        @Override
        public void onChangeFinished(long changeId, Refusal refusal, String reason) {
            changes.put(changeId, refusal + " " + reason);
        }

        @Override
        public String toString() {
            Leadership leadership = server.leadership();
            return id + (up ? " up   " : " down ") + server.role() + " term=" + server.term() + " leader="
                    + server.leader() + " log=" + server.firstIndex() + ".." + server.lastIndex() + " durable="
                    + server.durableIndex() + " commit=" + server.commitIndex() + " applied=" + appliedIndex
                    + (leadership == null ? "" : " " + leadership.peerProgress())
                    + (roles.isEmpty() ? "" : " | " + roles.get(roles.size() - 1));
        }
    }

    private final Map<Long, List<Long>> snapshots = new TreeMap<>();
}
