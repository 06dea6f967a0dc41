package io.fairlead.raft.runtime;

import io.fairlead.raft.Membership;
import io.fairlead.raft.RaftConfig;
import io.fairlead.raft.core.HistoryConflict;
import io.fairlead.raft.core.HistoryTag;
import io.fairlead.raft.core.SplitMix;
import io.fairlead.raft.message.AppendEntries;
import io.fairlead.raft.message.AppendEntriesReply;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Configuration.Sessions;
import io.fairlead.raft.message.ForwardProposals;
import io.fairlead.raft.message.HeartbeatBundle;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.spi.Clock;
import io.fairlead.raft.spi.Disk;
import io.fairlead.raft.spi.LogStore;
import io.fairlead.raft.spi.Metrics;
import io.fairlead.raft.spi.SnapshotStore;
import io.fairlead.raft.spi.StateMachine;
import io.fairlead.raft.spi.Stores;
import io.fairlead.raft.spi.Transport;
import io.fairlead.raft.spi.Worker;
import io.fairlead.raft.spi.Workers;
import io.fairlead.raft.storage.MemberFile;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hosts all Raft groups of one process. They share one transport and a fixed number of workers.
 *
 * <p><b>Threads:</b> any. {@link #openGroup} blocks on disk I/O, and {@link #closeWorkers} waits for running tasks.
 */
public final class Host implements Transport.Receiver {
    private static final Logger log = LoggerFactory.getLogger(Host.class);

    private final HostContext context;
    private final MemberFile.Origin origin;
    private final Disk disk;
    private final Stores stores;
    private final StoredGroups storedGroups;
    private final LongSupplier randomness;
    private final @Nullable NodeHeartbeat nodeHeartbeat;
    private final WorkerPool loops;
    private final WorkerPool logWriters;
    private final WorkerPool appliers;
    private final WorkerPool background;
    private final WorkerPool snapshots;
    private final WorkerPool notifiers;
    private final WorkerPool sessions;
    private final WorkerPool handlers;
    private final ConcurrentSkipListMap<Long, Group<?>> groups = new ConcurrentSkipListMap<>();

    /** The groups that a thread is opening or deleting. */
    private final Set<Long> reservedGroups = ConcurrentHashMap.newKeySet();

    private final AtomicInteger opened = new AtomicInteger();
    private final AtomicInteger openGroups = new AtomicInteger();
    private final LongAdder droppedMessages = new LongAdder();
    private volatile boolean closed;

    /** A fixed-size pool of workers, each of which starts on first use. */
    private static final class WorkerPool {
        private final Workers workers;
        private final String name;
        private final ConcurrentSkipListMap<Integer, Worker> started = new ConcurrentSkipListMap<>();
        private final int size;

        WorkerPool(Workers workers, String name, int size) {
            this.workers = workers;
            this.name = name;
            this.size = size;
        }

        Worker getOrStartWorker(int number) {
            int position = Math.floorMod(number, size);
            Worker existing = started.get(position);
            if (existing != null) {
                return existing;
            }
            Worker created = workers.start(size == 1 ? name : name + "-" + position);
            Worker other = started.putIfAbsent(position, created);
            if (other != null) {
                created.close();
                return other;
            }
            return created;
        }

        void close() {
            started.values().forEach(Worker::close);
        }
    }

    /**
     * Creates a host without any groups.
     *
     * @param origin the cluster ID and disk incarnation that are recorded in the logs
     * @param loops the number of loops, log writers and appliers that the groups share
     */
    public Host(
            long memberId,
            long incarnation,
            MemberFile.Origin origin,
            RaftConfig config,
            Disk disk,
            Stores stores,
            Transport transport,
            Workers workers,
            int loops,
            Clock clock,
            Metrics metrics,
            LongSupplier randomness) {
        this.origin = origin;
        this.disk = disk;
        this.stores = stores;
        this.storedGroups = new StoredGroups(disk, stores, memberId);
        this.randomness = randomness;
        this.loops = new WorkerPool(transport.loops(workers), "raft-loop", loops);
        this.logWriters = new WorkerPool(workers, "raft-log", loops);
        this.appliers = new WorkerPool(workers, "raft-apply", loops);
        this.background = new WorkerPool(workers, "raft-background", 1);
        this.snapshots = new WorkerPool(workers, "raft-snapshot", 1);
        this.notifiers = new WorkerPool(workers, "raft-notify", 1);
        this.sessions = new WorkerPool(workers, "raft-session", 1);
        this.handlers = new WorkerPool(workers, "raft-handler", 1);
        this.context = new HostContext(
                memberId,
                incarnation,
                new AtomicBoolean(),
                config,
                transport,
                new HeartbeatBundler(
                        memberId,
                        transport,
                        this.loops.getOrStartWorker(0),
                        this::hostsSeveralGroups,
                        this::onHeartbeatsNotSent),
                new PeerRegistry(memberId, transport),
                clock,
                metrics,
                () -> handlers.getOrStartWorker(0),
                SnapshotThrottles.of(config.snapshotBytesPerSecond(), clock),
                new LogMemory(config, openGroups::get),
                new CatchUpReads(config, () -> background.getOrStartWorker(0)),
                new AtomicBoolean(),
                new AtomicBoolean());
        this.nodeHeartbeat = config.quiesceIdleGroups() ? newNodeHeartbeat() : null;
        if (nodeHeartbeat != null) {
            nodeHeartbeat.start();
        }
    }

    /** Starts the transport, with this host as its receiver. */
    public void startTransport() {
        context.transport().start(this);
        context.transportStarted().set(true);
        if (context.config().allowsJoining() && !context.transport().authenticatesPeers()) {
            log.warn(
                    "allowsJoining is set without mutual TLS, so any process that reaches this member can join and read all data: member={}",
                    context.memberId());
        }
    }

    private NodeHeartbeat newNodeHeartbeat() {
        return new NodeHeartbeat(
                context.memberId(),
                context.config().heartbeatInterval().toNanos(),
                context.config().electionTimeout().toNanos(),
                loops.getOrStartWorker(0),
                loops.started::values,
                context.bundler(),
                context.peers(),
                groups::values,
                context.clock(),
                randomness);
    }

    /**
     * Recovers a group from its directory, and starts it.
     *
     * @param sessions whether {@code stateMachine} uses client sessions
     * @throws IOException if the disk fails
     */
    public <R> Group<R> openGroup(
            long groupId, String directory, Membership initial, StateMachine<R> stateMachine, Sessions sessions)
            throws IOException {
        reserveGroup(groupId, "is already open");
        try {
            return recoverAndStartGroup(groupId, directory, initial, stateMachine, sessions);
        } finally {
            reservedGroups.remove(groupId);
        }
    }

    /** Returns the IDs of the groups that have data on this node. */
    public List<Long> storedGroups() throws IOException {
        return StoredGroups.list(disk);
    }

    /** Deletes the data of a group that is not open, and returns whether there was any. */
    public boolean deleteGroup(long groupId) throws IOException {
        synchronized (storedGroups) {
            reserveGroup(groupId, "is open: close it before deleting it");
            try {
                return storedGroups.delete(groupId);
            } finally {
                reservedGroups.remove(groupId);
            }
        }
    }

    private void reserveGroup(long groupId, String problemIfOpen) {
        if (closed) {
            throw new IllegalStateException("the node is closed");
        }
        if (!reservedGroups.add(groupId)) {
            throw new IllegalStateException("group " + groupId + " is being opened or deleted by another call");
        }
        if (groups.containsKey(groupId)) {
            reservedGroups.remove(groupId);
            throw new IllegalStateException("group " + groupId + " " + problemIfOpen);
        }
    }

    private <R> Group<R> recoverAndStartGroup(
            long groupId, String directory, Membership initial, StateMachine<R> stateMachine, Sessions sessions)
            throws IOException {
        Configuration configuration =
                Memberships.toConfiguration(initial, Configuration.empty()).with(sessions);
        storedGroups.prepareToOpen(groupId, configuration);
        HistoryFiles historyFiles = new HistoryFiles(disk, directory, groupId, context.memberId());
        historyFiles.requireNoConflict();
        Stores.LogSettings settings = new Stores.LogSettings(
                context.config().segmentBytes(),
                0, // The applier reads the entries that it replays, one batch at a time.
                origin.clusterId(),
                groupId,
                context.memberId(),
                origin.incarnation());
        LogStore entries = stores.openLog(disk, directory + "/log", settings);
        @Nullable SnapshotStore snapshotStore = null;
        try {
            snapshotStore = stores.openSnapshots(disk, directory + "/snapshot");
            int number = opened.getAndIncrement();
            Worker loop = loops.getOrStartWorker(number);
            CompletableFuture<FailureHandler> assembled = new CompletableFuture<>();
            FailureHandler failures = (description, cause) -> {
                var unused = assembled.thenAccept(handler -> handler.onFatalError(description, cause));
            };
            GroupContext<R> groupContext = new GroupContext<>(
                    context,
                    groupId,
                    configuration,
                    entries,
                    snapshotStore,
                    new StateSnapshots(stateMachine, snapshotStore, disk, directory),
                    ConfigurationFile.forLogStart(disk, directory, sessions),
                    NewestConfigurationStore.open(disk, directory),
                    new RepairStateFile(disk, directory),
                    historyFiles,
                    stateMachine,
                    sessions,
                    new GroupWorkers(
                            loop,
                            logWriters.getOrStartWorker(number),
                            stateMachine.isNonBlocking() ? loop : appliers.getOrStartWorker(number),
                            new FailStopWorker(background.getOrStartWorker(0), failures),
                            new FailStopWorker(snapshots.getOrStartWorker(0), failures),
                            notifiers.getOrStartWorker(0)),
                    new SplitMix(randomness.getAsLong()));
            Recovery recovery = Recovery.recover(groupContext, configuration);
            Group<R> group = new Group<>(groupContext, recovery, this::onGroupStopping, () -> unregisterGroup(groupId));
            groups.put(groupId, group);
            openGroups.incrementAndGet();
            assembled.complete(group.failureHandler());
            group.start();
            if (nodeHeartbeat != null) {
                nodeHeartbeat.sendNodeStatusesToGroup(group);
            }
            return group;
        } catch (Throwable e) {
            closeQuietly(entries, e);
            if (snapshotStore != null) {
                closeQuietly(snapshotStore, e);
            }
            throw e;
        }
    }

    private static void closeQuietly(AutoCloseable store, Throwable cause) {
        try {
            store.close();
        } catch (Throwable e) {
            if (!e.equals(cause)) {
                cause.addSuppressed(e);
            }
        }
    }

    private void onGroupStopping() {
        if (nodeHeartbeat != null && !closed) {
            nodeHeartbeat.renewProcessRunId();
        }
    }

    private void unregisterGroup(long groupId) {
        Group<?> group = groups.remove(groupId);
        if (group != null) {
            openGroups.decrementAndGet();
            context.peers().peerIds().forEach(peer -> context.peers().releasePeer(groupId, peer));
        }
    }

    @Override
    public long historyTag(long groupId) {
        Group<?> group = groups.get(groupId);
        return group == null ? HistoryTag.ABSENT : group.historyTag();
    }

    @Override
    public void onMessage(long groupId, RaftMessage message) {
        onMessage(groupId, HistoryTag.ABSENT, message);
    }

    @Override
    public void onMessage(long groupId, long historyTag, RaftMessage message) {
        if (message instanceof HeartbeatBundle bundle) {
            if (bundle.runId() != 0 && nodeHeartbeat != null) {
                nodeHeartbeat.onHeartbeat(bundle.from(), bundle.runId(), bundle.sequence());
            }
            bundle.parts().forEach(part -> onMessage(part.groupId(), part.historyTag(), part.message()));
            return;
        }
        if (message instanceof AppendEntriesReply reply) {
            context.catchUpReads().onReply(groupId, reply);
        }
        Group<?> group = groups.get(groupId);
        if (group == null
                || lacksMemoryFor(message)
                || message.to() != context.memberId()
                || !group.tryAcceptMessage(historyTag, message)) {
            droppedMessages.increment();
            log.trace("message dropped: member={} group={} message={}", context.memberId(), groupId, message);
        }
    }

    @Override
    public CompletableFuture<byte[]> onCall(long groupId, long callerId, byte[] request) {
        Group<?> group = groups.get(groupId);
        if (group == null) {
            String reason = "member " + context.memberId() + " has not opened group " + groupId;
            return CompletableFuture.completedFuture(
                    AdminMessage.Reply.notLeader(reason, "").encode());
        }
        return group.onCall(
                callerId,
                request,
                groups.values().stream().map(Group::configuration).toList());
    }

    /** Returns whether entries must be dropped because the disk lags. The leader sends them again. */
    private boolean lacksMemoryFor(RaftMessage message) {
        return message instanceof AppendEntries append
                && !append.entries().isEmpty()
                && !context.logMemory().acceptsEntries();
    }

    @Override
    public void onUnreachable(long member) {
        context.catchUpReads().onUnreachable(member);
        groups.values().forEach(group -> group.onUnreachable(member));
    }

    @Override
    public void onNotSent(long groupId, RaftMessage message) {
        Group<?> group = groups.get(groupId);
        if (group != null && message instanceof ForwardProposals proposals) {
            group.onProposalsNotSent(proposals);
        }
    }

    @Override
    public void onDuplicateMember(String evidence) {
        for (Group<?> group : groups.values()) {
            if (group.status().lastIndex() > 0) { // An empty member may be waiting to replace the other process.
                group.reportHistoryConflict(HistoryConflict.COPY + evidence);
            }
        }
    }

    @Override
    public void onClosed() {
        if (!closed) {
            log.warn("the transport was closed before its node, so all groups stop: member={}", context.memberId());
            var unused = beginClose(Duration.ZERO);
        }
    }

    /** Sets the addresses that replace the stored ones. Call it before any group is opened. */
    public void setNewAddresses(Membership members) {
        context.peers().setNewAddresses(members);
    }

    private void onHeartbeatsNotSent(Throwable failure) {
        groups.values().forEach(group -> group.callbackFailures().report("Transport.send", failure));
    }

    private boolean hostsSeveralGroups() {
        return openGroups.get() > 1;
    }

    /** Returns the clock that all groups of this node use. */
    public Clock clock() {
        return context.clock();
    }

    /** Returns the worker for the client sessions of all groups, and starts it on first use. */
    public Worker sessionWorker() {
        return sessions.getOrStartWorker(0);
    }

    /** Returns the number of messages that were dropped because they had no recipient here, or its inbox was full. */
    public long droppedMessages() {
        return droppedMessages.sum();
    }

    /** Throws if waiting on the current thread for any of the groups to stop would deadlock. */
    public void checkCloseWouldNotDeadlock() {
        groups.values().forEach(Group::checkCloseWouldNotDeadlock);
    }

    /** Starts to close all groups. The returned future completes when they have stopped. */
    public CompletableFuture<Void> beginClose(Duration timeout) {
        closed = true;
        if (nodeHeartbeat != null) {
            nodeHeartbeat.stop();
        }
        List<CompletableFuture<Void>> stopped = new ArrayList<>();
        for (Group<?> group : groups.values()) {
            group.beginClose(timeout);
            stopped.add(group.stopped().exceptionally(failure -> null));
        }
        return CompletableFuture.allOf(stopped.toArray(new CompletableFuture<?>[0]));
    }

    /** Stops all workers. No task of any group is running when this method returns. */
    public void closeWorkers() {
        synchronized (storedGroups) { // A deletion must end before the data directory is unlocked.
            closed = true;
        }
        for (WorkerPool pool :
                List.of(sessions, loops, handlers, logWriters, appliers, background, snapshots, notifiers)) {
            pool.close();
        }
    }
}
