package io.fairlead.raft.runtime;

import static java.util.Objects.requireNonNull;

import io.fairlead.raft.Consistency;
import io.fairlead.raft.Membership;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.RaftNode;
import io.fairlead.raft.RaftStatus;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.spi.Damage;
import io.fairlead.raft.spi.Disk;
import io.fairlead.raft.spi.DiskFile;
import io.fairlead.raft.spi.LogStore;
import io.fairlead.raft.spi.LogStore.Recovered;
import io.fairlead.raft.spi.SnapshotStore;
import io.fairlead.raft.spi.Stores;
import io.fairlead.raft.spi.Transport;
import io.fairlead.raft.spi.Worker;
import io.fairlead.raft.spi.Workers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A member of a {@link SteppedCluster}. Its disk survives restarts; a crash loses the log writes that were not synced.
 */
final class SteppedNode {
    static final String LOOP = "raft-loop";
    static final String LOG_WRITER = "raft-log";
    static final String APPLIER = "raft-apply";
    static final String BACKGROUND = "raft-background";
    static final String SNAPSHOT_WRITER = "raft-snapshot";

    private static final String DIRECTORY = "raft/" + TestCluster.GROUP;

    final long id;

    /** The durable writes so far, such as "sync", "compact", "write configuration" and "delete standing". */
    final List<String> writes = new ArrayList<>();

    /** The durable writes that fail with an {@link IOException}. */
    Predicate<String> failingWrites = write -> false;

    /** Whether the state machine keeps its state on disk. */
    boolean persistent;

    /** The corruption that the log reports until its repair ends, or null. */
    @Nullable Damage corruption;

    String address;
    Transport.@Nullable Receiver receiver;

    private final SteppedCluster cluster;
    private final Random random;
    private MemoryDisk disk = new MemoryDisk();
    private MemoryStores logs = new MemoryStores();
    private MemoryStores snapshots = new MemoryStores();
    private ValueList.SavedState saved = ValueList.SavedState.NOTHING;
    private @Nullable ProcessRun run;
    private int writesUntilCrash;

    SteppedNode(SteppedCluster cluster, long id) {
        this.cluster = cluster;
        this.id = id;
        this.address = "member-" + id;
        this.random = new Random(id);
    }

    void start() {
        start(cluster.initial);
    }

    void start(Membership initial) {
        ProcessRun next = new ProcessRun();
        run = next;
        RaftNode node = RaftNode.builder()
                .clusterId(7)
                .memberId(id)
                .config(cluster.config)
                .disk(next.new CrashingDisk())
                .stores(next)
                .transport(next.new Connection())
                .workers(next)
                .loops(1)
                .clock(cluster.time)
                .randomness(random::nextLong)
                .build();
        next.group = node.openGroup(TestCluster.GROUP, initial, next.machine);
        node.start();
    }

    void crash() {
        if (isUp()) {
            currentProcessRun().isAlive = false;
            saved = currentProcessRun().machine.savedState();
        }
    }

    void restart() {
        crash();
        start();
    }

    /** Makes the member crash instead of performing its {@code count}th next durable write. 0 disables the crash. */
    void crashAtWrite(int count) {
        writesUntilCrash = count;
    }

    /** Deletes the new-member marker, so that the member appears to have participated in the group before. */
    void deleteRepairMarker() throws IOException {
        new RepairStateFile(disk, DIRECTORY).delete();
    }

    void loseLog() {
        crash();
        logs = new MemoryStores();
    }

    /** Crashes the member, and deletes its snapshots and its state machine's persistent state. */
    void loseSnapshotsAndState() {
        crash();
        snapshots = new MemoryStores();
        saved = ValueList.SavedState.NOTHING;
    }

    void loseDisk() {
        loseLog();
        loseSnapshotsAndState();
        disk = new MemoryDisk();
    }

    /** Stops a worker from running tasks until it is resumed. */
    void pauseWorker(String worker) {
        currentProcessRun().getOrCreateWorker(worker).isPaused = true;
    }

    void resumeWorker(String worker) {
        currentProcessRun().getOrCreateWorker(worker).resume();
    }

    boolean isUp() {
        return run != null && run.isAlive;
    }

    RaftGroup<Long> group() {
        return requireNonNull(currentProcessRun().group);
    }

    RaftStatus status() {
        return group().status();
    }

    /** Returns the IDs of the members whose addresses the transport knows. */
    Set<Long> peers() {
        return currentProcessRun().peers;
    }

    ValueList stateMachine() {
        return currentProcessRun().machine;
    }

    List<Long> appliedValues() {
        return List.copyOf(stateMachine().values);
    }

    CompletableFuture<Long> propose(long value) {
        return group().propose(TestCluster.incrementCommand(value)).toCompletableFuture();
    }

    /** Starts a linearizable read of all applied values. */
    CompletableFuture<List<Long>> readValuesLinearizably() {
        return group().read(Consistency.LINEARIZABLE, this::appliedValues).toCompletableFuture();
    }

    /** Returns the synced part of the log, which a test may change while the node is down. */
    LogStore syncedLog() {
        return logs.openLog(disk, DIRECTORY + "/log", new Stores.LogSettings(0, 0, 0, 0, 0, 0));
    }

    /** Reads the configuration that is stored for the start of the log. */
    Configuration configurationOnDisk() {
        try {
            return ConfigurationFile.forLogStart(disk, DIRECTORY)
                    .read()
                    .orElseThrow()
                    .configuration();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    SnapshotStore snapshotStore() {
        return snapshots.openSnapshots(disk, DIRECTORY + "/snapshot");
    }

    private ProcessRun currentProcessRun() {
        return requireNonNull(run);
    }

    /** One run of the member's process. After a crash, its writes and messages are discarded. */
    private final class ProcessRun implements Workers, Stores {
        private final ValueList machine = new ValueList(saved);
        private final Map<String, PausableWorker> workers = new TreeMap<>();
        private final Set<Long> peers = new TreeSet<>();
        private @Nullable RaftGroup<Long> group;
        private @Nullable Worker current;
        private boolean isAlive = true;

        ProcessRun() {
            machine.savesAlways = persistent;
        }

        /**
         * Records a durable write, or injects a crash or error instead. Returns whether the write should be performed.
         */
        private boolean recordWriteOrInjectFault(String description) throws IOException {
            if (isAlive && writesUntilCrash > 0 && --writesUntilCrash == 0) {
                crash();
            }
            if (isAlive && failingWrites.test(description)) {
                throw new IOException("injected error: " + description);
            }
            if (isAlive) {
                writes.add(description);
            }
            return isAlive;
        }

        private PausableWorker getOrCreateWorker(String name) {
            return workers.computeIfAbsent(name, any -> new PausableWorker());
        }

        @Override
        public Worker start(String name) {
            return getOrCreateWorker(name);
        }

        @Override
        public LogStore openLog(Disk any, String directory, LogSettings settings) {
            return new CrashingLog();
        }

        @Override
        public SnapshotStore openSnapshots(Disk any, String directory) {
            return snapshotStore();
        }

        private final class PausableWorker implements Worker {
            private final Queue<Runnable> tasks = new ArrayDeque<>();
            private boolean isPaused;

            @Override
            public void execute(Runnable task) {
                tasks.add(task);
                cluster.time.execute(this::runNextTask);
            }

            @Override
            public Timer schedule(long delayNanos, Runnable task) {
                return cluster.time.schedule(delayNanos, () -> execute(task));
            }

            private void runNextTask() {
                if (isAlive && !isPaused && !tasks.isEmpty()) {
                    current = this;
                    tasks.remove().run();
                    current = null;
                }
            }

            void resume() {
                isPaused = false;
                tasks.forEach(task -> cluster.time.execute(this::runNextTask));
            }

            @Override
            public boolean isCurrent() {
                return current == this;
            }

            @Override
            public void close() {
                tasks.clear();
            }
        }

        private final class Connection implements Transport {
            @Override
            public void start(Receiver receiver) {
                SteppedNode.this.receiver = receiver;
                cluster.newTransport(id).start(receiver);
            }

            @Override
            public String advertisedAddress() {
                return address;
            }

            @Override
            public CompletableFuture<byte[]> call(String target, long groupId, byte[] request) {
                return isAlive ? cluster.call(id, target, request) : new CompletableFuture<>();
            }

            @Override
            public void send(long groupId, RaftMessage message) {
                if (isAlive) {
                    cluster.deliverHoldOrDrop(message);
                }
            }

            @Override
            public void addPeer(long memberId, String address) {
                peers.add(memberId);
            }

            @Override
            public void removePeer(long memberId) {
                peers.remove(memberId);
            }

            @Override
            public void close() {}
        }

        private final class CrashingLog implements LogStore {
            private final LogStore synced = syncedLog();
            private final Recovered found = synced.recovered();
            private final @Nullable Damage foundCorruption = corruption;
            private final List<Write> unsynced = new ArrayList<>();

            @Override
            public Recovered recovered() {
                return new Recovered(
                        found.hardState(),
                        found.beforeFirst(),
                        found.last(),
                        found.terms(),
                        found.configurations(),
                        found.tail(),
                        found.acknowledgedIndex(),
                        foundCorruption);
            }

            @Override
            public void append(Write write) {
                unsynced.add(write);
            }

            @Override
            public void sync() throws IOException {
                if (recordWriteOrInjectFault("sync")) {
                    for (Write write : unsynced) {
                        synced.append(write);
                    }
                    unsynced.clear();
                }
            }

            @Override
            public void compact(long firstIndex) throws IOException {
                if (recordWriteOrInjectFault("compact")) {
                    synced.compact(firstIndex);
                }
            }

            @Override
            public void beginRepair() throws IOException {
                recordWriteOrInjectFault("begin repair");
            }

            @Override
            public void endRepair() throws IOException {
                if (recordWriteOrInjectFault("end repair")) {
                    corruption = null;
                }
            }

            @Override
            public List<Entry> read(long from, long to, int maxBytes) throws IOException {
                return synced.read(from, to, maxBytes);
            }

            @Override
            public long firstIndex() {
                return synced.firstIndex();
            }

            @Override
            public long sizeBytes() {
                return synced.sizeBytes();
            }

            @Override
            public void close() {}
        }

        /**
         * A disk that can inject crashes. Files are replaced by a rename, so only renames and deletions count as
         * durable writes.
         */
        private final class CrashingDisk implements Disk {
            @Override
            public void rename(String from, String to) throws IOException {
                if (recordWriteOrInjectFault("write " + fileNameOf(to))) {
                    disk.rename(from, to);
                }
            }

            @Override
            public void delete(String path) throws IOException {
                if (path.endsWith(".tmp") || recordWriteOrInjectFault("delete " + fileNameOf(path))) {
                    disk.delete(path);
                }
            }

            private String fileNameOf(String path) {
                return path.substring(path.lastIndexOf('/') + 1);
            }

            @Override
            public DiskFile open(String path, boolean create) throws IOException {
                return disk.open(path, create);
            }

            @Override
            public boolean exists(String path) {
                return disk.exists(path);
            }

            @Override
            public List<String> list(String directory) {
                return disk.list(directory);
            }

            @Override
            public void createDirectories(String directory) {}

            @Override
            public void syncDirectory(String directory) {}

            @Override
            public long usableBytes() {
                return disk.usableBytes();
            }

            @Override
            public AutoCloseable lock(String path) {
                return disk.lock(path);
            }
        }
    }
}
