package io.fairlead.raft;

import io.fairlead.raft.message.Configuration.Sessions;
import io.fairlead.raft.runtime.Host;
import io.fairlead.raft.runtime.OfflineGroups;
import io.fairlead.raft.runtime.SingleThreadWorkers;
import io.fairlead.raft.runtime.SystemClock;
import io.fairlead.raft.runtime.ThreadWorkers;
import io.fairlead.raft.session.SessionConfig;
import io.fairlead.raft.session.SessionGroup;
import io.fairlead.raft.session.SessionMachine;
import io.fairlead.raft.spi.Clock;
import io.fairlead.raft.spi.Disk;
import io.fairlead.raft.spi.Metrics;
import io.fairlead.raft.spi.StateMachine;
import io.fairlead.raft.spi.Stores;
import io.fairlead.raft.spi.Transport;
import io.fairlead.raft.spi.Workers;
import io.fairlead.raft.storage.FileStores;
import io.fairlead.raft.storage.MemberFile;
import io.fairlead.raft.storage.NioDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hosts one member of each of a process's Raft groups. The groups share a transport, a data directory and a few
 * threads.
 *
 * <pre>{@code
 * RaftNode node = RaftNode.builder().clusterId(1).memberId(1).dataDirectory(path).transport(transport).build();
 * RaftGroup<Long> counter = node.openGroup(1, Membership.of(one, two, three), new Counter());
 * node.start();
 * counter.propose(command).thenAccept(System.out::println);
 * }</pre>
 *
 * <p><b>Threads:</b> may be called from any thread. {@link #openGroup}, {@link #storedGroups}, {@link #deleteGroup} and {@link #close} block on disk I/O. No other
 * method blocks.
 */
public final class RaftNode implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(RaftNode.class);

    private final long memberId;
    private final long incarnation;
    private final RaftConfig config;
    private final Transport transport;
    private final AutoCloseable lock;
    private final Workers workers;
    private final Host host;
    private boolean started;

    private RaftNode(
            long memberId,
            long incarnation,
            RaftConfig config,
            Workers workers,
            Transport transport,
            AutoCloseable lock,
            Host host) {
        this.memberId = memberId;
        this.incarnation = incarnation;
        this.config = config;
        this.workers = workers;
        this.transport = transport;
        this.lock = lock;
        this.host = host;
    }

    /** {@return a builder with the default values} */
    public static Builder builder() {
        return new Builder();
    }

    /** {@return the member ID of this node, which is the same in all its groups} */
    public long memberId() {
        return memberId;
    }

    /**
     * {@return the incarnation: a random number chosen when the data directory was initialized or
     * {@linkplain DisasterRecovery recovered}} A different number means a different disk, or a cluster that was
     * recovered since.
     */
    public long incarnation() {
        return incarnation;
    }

    /**
     * Starts the transport, so that the node receives messages. Groups can be opened before or after this call. Opening
     * them first avoids dropped messages.
     */
    public void start() {
        if (!started) {
            started = true;
            host.startTransport();
        }
    }

    /**
     * Opens a group. On the first start, this bootstraps the group with {@code initial} as its members. If this member
     * already has data for the group, it resumes with the stored membership, and logs a warning if {@code initial} has
     * other addresses; see {@link Builder#newAddresses}. If bootstrapping has not finished because
     * a member never started, all members can be restarted with a different membership.
     *
     * <p>With an empty membership, this member joins an existing group. It waits for the leader to contact it, which
     * happens after it has been {@linkplain RaftGroup#changeMembership added} to the group.
     *
     * <p><b>Threads:</b> blocks until the log and the state machine are recovered. Until then, {@code stateMachine} is
     * called on the caller's thread. Afterward only the group uses it.
     *
     * @param <R> the result type of the state machine
     * @param groupId the group ID, which is the same on all members
     * @param initial all initial members, identical on each of them; empty to join an existing group
     * @param stateMachine the state machine; the group owns and closes it, unless this method throws
     * @return the recovered group, which becomes active when the node is {@linkplain #start started}
     * @throws InvalidConfigException if {@code initial} is invalid; the exception lists every problem
     * @throws UncheckedIOException if an I/O error occurs
     * @throws GroupStoppedException if the data on disk is inconsistent; the message gives the remedy
     */
    public <R> RaftGroup<R> openGroup(long groupId, Membership initial, StateMachine<R> stateMachine) {
        return validateAndOpenGroup(
                groupId, initial, stateMachine, stateMachine instanceof SessionMachine ? Sessions.KEPT : Sessions.NONE);
    }

    private <R> RaftGroup<R> validateAndOpenGroup(
            long groupId, Membership initial, StateMachine<R> stateMachine, Sessions sessions) {
        List<String> problems = initial.findBootstrapProblems();
        if (!problems.isEmpty()) {
            throw new InvalidConfigException(problems);
        }
        try {
            return host.openGroup(groupId, OfflineGroups.directoryOf(groupId), initial, stateMachine, sessions);
        } catch (IOException e) {
            throw new UncheckedIOException("group " + groupId + " cannot be opened: " + e.getMessage(), e);
        }
    }

    /**
     * Opens group 0, for a process that needs only one group. See {@link #openGroup(long, Membership, StateMachine)}.
     *
     * @param <R> the result type of the state machine
     * @param initial all initial members, identical on each of them; empty to join an existing group
     * @param stateMachine the state machine; the group owns and closes it, unless this method throws
     * @return the recovered group
     */
    public <R> RaftGroup<R> openGroup(Membership initial, StateMachine<R> stateMachine) {
        return openGroup(0, initial, stateMachine);
    }

    /**
     * Opens a group with client sessions, in which commands take effect exactly once. Otherwise this works like
     * {@link #openGroup(long, Membership, StateMachine)}. All members must open the group with sessions, from its first
     * start. A member that does not is rejected.
     *
     * @param <R> the result type of the state machine
     * @param groupId the group ID, which is the same on all members
     * @param initial all initial members, identical on each of them; empty to join an existing group
     * @param stateMachine an in-memory state machine, or one that implements
     *     {@link io.fairlead.raft.session.KeepsSessions}
     * @param sessions the session settings, including the timeout and the codec for results
     * @return the recovered group
     */
    public <R> SessionGroup<R> openGroup(
            long groupId, Membership initial, StateMachine<R> stateMachine, SessionConfig<R> sessions) {
        SessionMachine<R> machine = new SessionMachine<>(stateMachine, sessions.codec());
        return new SessionGroup<>(
                openGroup(groupId, initial, machine), machine, sessions, host.clock(), host.sessionWorker());
    }

    /**
     * Opens group 0 with client sessions, for a process that needs only one group. See {@link #openGroup(long,
     * Membership, StateMachine, SessionConfig)}.
     *
     * @param <R> the result type of the state machine
     * @param initial all initial members, identical on each of them; empty to join an existing group
     * @param stateMachine an in-memory state machine, or one that implements
     *     {@link io.fairlead.raft.session.KeepsSessions}
     * @param sessions the session settings, including the timeout and the codec for results
     * @return the recovered group
     */
    public <R> SessionGroup<R> openGroup(Membership initial, StateMachine<R> stateMachine, SessionConfig<R> sessions) {
        return openGroup(0, initial, stateMachine, sessions);
    }

    /**
     * {@return the IDs of the groups that have data on this node, open or not, in ascending unsigned order}
     *
     * @throws UncheckedIOException if an I/O error occurs
     */
    public List<Long> storedGroups() {
        try {
            return host.storedGroups();
        } catch (IOException e) {
            throw new UncheckedIOException("the stored groups cannot be listed: " + e.getMessage(), e);
        }
    }

    /**
     * Deletes this node's log, snapshots and membership of a group that is not open. After a crash, the group is either
     * intact or deleted. Delete a state machine's own files too, before the group ID is used again.
     *
     * <p>The other members are not notified, so first remove this member from a group that continues. To them, a deletion is the loss of a
     * disk: if the group is opened here again, this member does not vote until the leader has restored its data.
     *
     * @param groupId the group ID
     * @return whether the group was stored
     * @throws IllegalStateException if the group is open or being opened, or if the node is closed
     * @throws UnsupportedOperationException if custom stores do not implement {@link Stores#delete}; the group is kept
     * @throws UncheckedIOException if an I/O error occurs; the call can be repeated
     */
    public boolean deleteGroup(long groupId) {
        try {
            return host.deleteGroup(groupId);
        } catch (IOException e) {
            throw new UncheckedIOException("group " + groupId + " cannot be deleted: " + e.getMessage(), e);
        }
    }

    /**
     * Registers the address of a member that is not yet in any group of this node, such as the leader of a group to
     * join.
     *
     * @param peer the member ID
     * @param address the address in the transport's format, which is {@code host:port} for the Netty transport
     */
    public void addPeer(long peer, String address) {
        transport.addPeer(peer, address);
    }

    /**
     * {@return the factory of this node's workers} Use it for application tasks that should run the same way as the
     * groups do: on threads in production, and on the simulator's scheduler in a simulation. The caller must close each
     * worker that it starts.
     */
    public Workers workers() {
        return workers;
    }

    /** {@return this node's clock} */
    public Clock clock() {
        return host.clock();
    }

    /**
     * {@return the number of received messages that were dropped because their group is not open or its queue was full}
     */
    public long droppedMessages() {
        return host.droppedMessages();
    }

    /**
     * Starts closing all groups without blocking. Leaders first try to transfer leadership. Call {@link #close}
     * afterward to release the remaining resources.
     *
     * @param timeout the timeout for each group's leadership transfer; zero or greater
     * @return a future that completes when all groups have stopped, normally or not
     */
    public CompletableFuture<Void> beginClose(Duration timeout) {
        return host.beginClose(timeout);
    }

    /**
     * Closes all groups, and then the transport, the threads and the data directory. It waits for application code that
     * is still running on those threads; {@link #beginClose} does not block.
     *
     * @throws IllegalStateException if it is called from a callback or listener while a group is running, because it
     *     would wait for the thread that runs them
     */
    @Override
    public void close() {
        host.checkCloseWouldNotDeadlock();
        host.beginClose(config.shutdownTransferTimeout()).join();
        try {
            transport.close();
        } finally {
            host.closeWorkers();
            unlockDirectory();
        }
    }

    private void unlockDirectory() {
        try {
            lock.close();
        } catch (Exception e) {
            log.warn("failed to release the lock of the data directory: member={}", memberId, e);
        }
    }

    /** Builds a {@link RaftNode}. */
    public static final class Builder {
        private static final SecureRandom RANDOMNESS = new SecureRandom();

        private long clusterId;
        private long memberId;
        private @Nullable Path dataDirectory;
        private @Nullable Disk disk;
        private Stores stores = new FileStores();
        private @Nullable Transport transport;
        private Membership newAddresses = Membership.of();
        private RaftConfig config = RaftConfig.defaults();
        private Workers workers = new ThreadWorkers("");
        private int loops = Math.min(4, Runtime.getRuntime().availableProcessors());
        private Clock clock = new SystemClock();
        private Metrics metrics = Metrics.NONE;
        private LongSupplier randomness = RANDOMNESS::nextLong;

        private Builder() {}

        /**
         * Sets the cluster ID, which keeps the members of different clusters apart. Required.
         *
         * @param clusterId not 0; the same on all members
         * @return this builder
         */
        public Builder clusterId(long clusterId) {
            this.clusterId = clusterId;
            return this;
        }

        /**
         * Sets the ID of this member. Required.
         *
         * @param memberId not 0; never reuse it for another member, even after this one is removed
         * @return this builder
         */
        public Builder memberId(long memberId) {
            this.memberId = memberId;
            return this;
        }

        /**
         * Sets the directory for logs and snapshots. Either this or {@link #disk} is required.
         *
         * @param dataDirectory created if it does not exist, and locked while the node is open
         * @return this builder
         */
        public Builder dataDirectory(Path dataDirectory) {
            this.dataDirectory = dataDirectory;
            return this;
        }

        /**
         * Sets a custom file system for logs and snapshots, instead of a data directory.
         *
         * @param disk a disk whose root is the data directory; only this node may use it
         * @return this builder
         */
        public Builder disk(Disk disk) {
            this.disk = disk;
            return this;
        }

        /**
         * Replaces the built-in log store and snapshot store.
         *
         * @param stores the factory of the stores; several nodes may share it
         * @return this builder
         */
        public Builder stores(Stores stores) {
            this.stores = stores;
            return this;
        }

        /**
         * Sets the network transport. Required.
         *
         * @param transport a transport that is not started; the node owns and closes it
         * @return this builder
         */
        public Builder transport(Transport transport) {
            this.transport = transport;
            return this;
        }

        /**
         * Replaces the stored addresses of members in all groups, for a restart after the members have moved. The node
         * uses the addresses at once, and the leader of each group stores them. By default, the stored addresses apply.
         *
         * @param newAddresses the members at their current addresses, the same on every node; only IDs and addresses
         *     are used, so no member is added or removed
         * @return this builder
         */
        public Builder newAddresses(Membership newAddresses) {
            this.newAddresses = newAddresses;
            return this;
        }

        /**
         * Sets the settings of all groups. The default is {@link RaftConfig#defaults()}.
         *
         * @param config the settings; use the same on all members, so that they behave alike
         * @return this builder
         */
        public Builder config(RaftConfig config) {
            this.config = config;
            return this;
        }

        /**
         * Sets the workers that run the node's processing stages. By default they are threads.
         *
         * @param workers starts one worker for each stage; the node closes the workers
         * @return this builder
         */
        public Builder workers(Workers workers) {
            this.workers = workers;
            return this;
        }

        /**
         * Runs all stages of this node on one thread. This avoids handoffs between threads, but only one stage can run
         * at a time. Use it for nodes that keep their logs in memory and whose state machines never block. With a disk,
         * a stall of one election timeout would make a leader lose its leadership.
         *
         * @return this builder
         */
        public Builder onOneThread() {
            return workers(new SingleThreadWorkers("raft-node"));
        }

        /**
         * Sets the number of consensus loops, log writers and apply threads that the groups share.
         *
         * @param loops at least 1; the default is the number of processors, up to 4
         * @return this builder
         */
        public Builder loops(int loops) {
            this.loops = loops;
            return this;
        }

        /**
         * Sets the clock. The default is the system clock.
         *
         * @param clock a clock that runs at the same rate as those of the other members, apart from normal drift
         * @return this builder
         */
        public Builder clock(Clock clock) {
            this.clock = clock;
            return this;
        }

        /**
         * Sets the receiver of the groups' metrics. By default, metrics are discarded.
         *
         * @param metrics the receiver; several nodes may share it
         * @return this builder
         */
        public Builder metrics(Metrics metrics) {
            this.metrics = metrics;
            return this;
        }

        /**
         * Sets the source of random numbers. They are used for the IDs of data directories, process runs and snapshots,
         * and to seed the election timeouts.
         *
         * @param randomness returns a different 64-bit number on each call; the default is a {@link SecureRandom}
         * @return this builder
         */
        public Builder randomness(LongSupplier randomness) {
            this.randomness = randomness;
            return this;
        }

        /**
         * Validates the settings, locks the data directory and checks that it belongs to this member. A new directory
         * is marked as this member's.
         *
         * @return the node, which is not {@linkplain #start started} yet
         * @throws InvalidConfigException if any setting is invalid; the exception lists every problem
         * @throws UncheckedIOException if an I/O error occurs, or if another process has locked the directory
         */
        public RaftNode build() {
            List<String> problems = new ArrayList<>();
            if (clusterId == 0) {
                problems.add("cluster-id is 0, which is reserved; give the cluster a unique ID");
            }
            if (memberId == 0) {
                problems.add("member-id is 0, which is reserved; give every member a unique ID");
            }
            if ((dataDirectory == null) == (disk == null)) {
                problems.add("exactly one of data-directory and disk must be set");
            }
            if (transport == null) {
                problems.add("transport must be set");
            }
            if (transport != null && transport.clusterId().orElse(clusterId) != clusterId) {
                problems.add("cluster-id is " + Long.toHexString(clusterId) + ", but the transport's cluster ID is "
                        + Long.toHexString(transport.clusterId().getAsLong()) + ": use the same ID for both");
            }
            if (loops < 1) {
                problems.add("loops (the number of consensus threads) is " + loops + ", must be at least 1");
            }
            newAddresses.findBootstrapProblems().forEach(problem -> problems.add("new-addresses: " + problem));
            config.warnings().forEach(advice -> log.warn("configuration warning: member={} {}", memberId, advice));
            Disk files = dataDirectory == null ? disk : new NioDisk(dataDirectory);
            if (!problems.isEmpty() || transport == null || files == null) {
                throw new InvalidConfigException(problems);
            }
            try {
                return lockDirectoryAndCreateNode(files, transport);
            } catch (IOException e) {
                throw new UncheckedIOException(e.getMessage(), e);
            }
        }

        private RaftNode lockDirectoryAndCreateNode(Disk files, Transport network) throws IOException {
            files.createDirectories("");
            AutoCloseable lock = files.lock("LOCK");
            try {
                MemberFile member = OfflineGroups.finishDisasterRecovery(
                        files, stores, MemberFile.openOrCreate(files, clusterId, memberId, randomness));
                OfflineGroups.finishDeletions(files, stores, memberId);
                Host host = new Host(
                        memberId,
                        member.incarnation(),
                        member.origin(),
                        config,
                        files,
                        stores,
                        network,
                        workers,
                        loops,
                        clock,
                        metrics,
                        randomness);
                host.setNewAddresses(newAddresses);
                return new RaftNode(memberId, member.incarnation(), config, workers, network, lock, host);
            } catch (Throwable e) {
                try {
                    lock.close();
                } catch (Exception suppressed) {
                    e.addSuppressed(suppressed);
                }
                throw e;
            }
        }
    }
}
