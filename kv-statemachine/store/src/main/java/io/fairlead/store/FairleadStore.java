package io.fairlead.store;

import static io.fairlead.store.BuilderChecks.inRange;
import static io.fairlead.store.BuilderChecks.require;

import io.fairlead.kv.space.Quota;
import io.fairlead.raft.netty.Tls;
import io.fairlead.raft.spi.Transport;
import io.fairlead.store.StoreException.Reason;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A replicated key-value store with maps, counters, transactions and locks. It is {@linkplain #builder embedded} as a
 * member, or {@linkplain #connect(String...) connected} to servers as a client. What is said of a member's locks, lease
 * and entries also holds for a client. Backups and changes of the membership need a member, and fail on a client with
 * {@link StoreException.Reason#UNSUPPORTED}.
 *
 * <pre>{@code
 * try (FairleadStore store = FairleadStore.builder(Path.of("data"))
 *         .address("a:7400").peers("a:7400", "b:7400", "c:7400").open()) {
 *     store.map("owners", Codec.STRING).putIfAbsent("order-17", "a");
 * }
 * }</pre>
 *
 * <p><b>Failure:</b> operations fail with a {@link StoreException}. They wait for a leader up to the request
 * timeout. A write is applied at most once.
 *
 * <p><b>Threads:</b> any. Futures complete on callback threads, where code may block, use the store or close
 * it. Operations that are in progress at the same time may be applied in any order.
 */
public final class FairleadStore implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(FairleadStore.class);

    /** The threads that must not be interrupted. A callback of one store may be closing another. */
    private static final Set<Thread> CLOSING_THREADS = ConcurrentHashMap.newKeySet();

    private final StoreBackend member;
    private final Calls calls;
    private final Locks locks;
    private final StoreState state;
    private final LockDirectory lockDirectory;
    private final @Nullable Embedded embedded;
    private final AtomicBoolean isClosing = new AtomicBoolean();
    private final CompletableFuture<Boolean> released = new CompletableFuture<>();

    /** The parts that a client lacks. */
    private record Embedded(StoreMember member, Administration administration, Departure departure) {}

    FairleadStore(StoreBackend backend, Duration leaseTtl, String instanceName) {
        member = backend;
        calls = new Calls(member.callbacks());
        locks = new Locks(member, calls, leaseTtl, instanceName.isEmpty() ? BuilderChecks.processName() : instanceName);
        state = new StoreState(member);
        lockDirectory = new LockDirectory(member);
        if (backend instanceof StoreMember local) {
            Administration administration = new Administration(local, state);
            embedded = new Embedded(local, administration, new Departure(local, locks, administration));
        } else {
            embedded = null;
        }
        StoreBackend.clearThreadLocals();
    }

    /**
     * {@return a builder for the member that keeps its data in a directory}
     *
     * @param directory created if it does not exist; each member needs its own
     */
    public static Builder builder(Path directory) {
        return new Builder(directory);
    }

    /**
     * {@return a builder for a client of Fairlead servers} It needs no disk, and any number of clients can come and go.
     *
     * @param endpoints the client URLs of the servers of one cluster, such as {@code https://a:2379}; a string may list
     *     several, separated by commas or spaces
     */
    public static ClientBuilder connect(String... endpoints) {
        return connect(List.of(endpoints));
    }

    /**
     * {@return a builder, as from {@link #connect(String...)}}
     *
     * @param endpoints the client URLs of the servers of one cluster
     */
    public static ClientBuilder connect(Collection<String> endpoints) {
        return new ClientBuilder(endpoints);
    }

    /** {@return whether this is a member, and not a client of servers} */
    public boolean isEmbedded() {
        return embedded != null;
    }

    StoreMember member() {
        return Objects.requireNonNull(embedded).member();
    }

    private CompletionStage<Boolean> onMember(
            String operation, String instead, Function<Embedded, CompletionStage<Boolean>> action) {
        return embedded != null
                ? action.apply(embedded)
                : CompletableFuture.failedFuture(new StoreException(
                        Reason.UNSUPPORTED,
                        operation + " needs an embedded member, but this store is a client: use " + instead));
    }

    private CompletionStage<Boolean> writeBackup(Path file, boolean linearizable) {
        return onMember(
                "a backup",
                "'kvctl snapshot save'",
                parts -> parts.administration().backup(file, linearizable));
    }

    private CompletionStage<Boolean> depart() {
        return onMember("leave()", "close()", parts -> parts.departure().leave());
    }

    /**
     * {@return the map with a name} It needs no creation, and is empty at first.
     *
     * @param <V> the type of the values
     * @param name at most 1 KiB in UTF-8; maps, counters and locks have separate names
     * @param codec converts the values; all members must use the same encoding
     */
    public <V> StoreMap<V> map(String name, Codec<V> codec) {
        return new StoreMap<>(member, calls, this::transaction, name, codec);
    }

    /**
     * {@return the counter with a name}
     *
     * @param name at most 1 KiB in UTF-8
     */
    public Counter counter(String name) {
        return new Counter(member, calls, this::transaction, name);
    }

    /** {@return the values of all stored counters, by name} The size limit is that of {@link StoreMap#list(String)}. */
    public SortedMap<String, Long> counters() {
        return calls.await(Counter.readAll(member), false);
    }

    /** {@return a new, empty transaction over the maps and counters of this store} */
    public Transaction transaction() {
        return new Transaction(member, calls, locks::memberLease);
    }

    /**
     * Acquires a lock, and waits for as long as others hold it. Requests are served in the order in which the store commits
     * them. Threads of one member exclude each other too. The lock is not reentrant: a holder that requests it again waits
     * for itself.
     *
     * <p>A waiter outlasts failovers and partitions, but moves to the end of the queue if the member loses its lease. A
     * request that fails or is interrupted is withdrawn.
     *
     * @param name the name of the lock, at most 1,024 bytes in UTF-8
     * @return the lock, which the caller must close
     * @throws StoreException if two attempts to queue the request fail, the thread is interrupted, or the member stops
     */
    public FencedLock lock(String name) {
        return locks.lock(name);
    }

    /**
     * Works like {@link #lock}, but does not block. To withdraw the request, call {@code cancel} or {@code orTimeout} on the
     * returned future itself. A timeout of {@code get}, or of a derived future, does not reach the request.
     *
     * @param name the name of the lock
     * @return a future for the lock, which the caller must close
     */
    public CompletableFuture<FencedLock> lockAsync(String name) {
        return locks.lockAsync(name);
    }

    /**
     * Works like {@link #lock}, but withdraws the request after a timeout.
     *
     * @param name the name of the lock
     * @param timeout how long to wait. The store has at least 1 second to find out whether the lock is free. With zero or
     *     less, the call waits only for that response, like any other write
     * @return the lock, which the caller must close; empty if it was busy until the timeout
     * @throws StoreException with {@code UNAVAILABLE} if no majority has responded, so that the lock may be free
     */
    public Optional<FencedLock> tryLock(String name, Duration timeout) {
        return locks.tryLock(name, timeout);
    }

    /**
     * Works like {@link #tryLock}, but does not block. It can be withdrawn like {@link #lockAsync}.
     *
     * @param name the name of the lock
     * @param timeout how long to wait
     * @return a future for the lock, which is empty if it was busy until the timeout
     */
    public CompletableFuture<Optional<FencedLock>> tryLockAsync(String name, Duration timeout) {
        return locks.tryLockAsync(name, timeout);
    }

    /**
     * {@return a reentrant view of a lock, which belongs to a thread} It excludes the holders of {@link #lock} too.
     *
     * @param name the name of the lock
     */
    public ReentrantFencedLock reentrantLock(String name) {
        return locks.reentrant(name);
    }

    /**
     * {@return who holds a lock and who waits for it; empty if it is free}
     *
     * @param name the name of the lock
     */
    public Optional<LockInfo> lockInfo(String name) {
        return calls.await(lockDirectory.find(name), false);
    }

    /** {@return all locks that anyone holds, sorted by name} */
    public List<LockInfo> locks() {
        return calls.await(lockDirectory.list(), false);
    }

    /**
     * Takes a lock from its holder. <b>The next waiter may get it before the holder has been told</b>, which takes up to half
     * a second if it is reachable. Only {@link Transaction#ifHeld} and the fencing token protect against that.
     *
     * @param name the name of the lock
     * @return whether a holder has lost the lock
     */
    public boolean forceUnlock(String name) {
        return calls.await(lockDirectory.release(name, revision -> true), true);
    }

    /**
     * Works like {@link #forceUnlock(String)}, but only if the lock has not passed on since it was seen.
     *
     * @param seen a result of {@link #lockInfo} or {@link #locks}
     * @return whether that holder has lost the lock
     */
    public boolean forceUnlock(LockInfo seen) {
        return calls.await(
                lockDirectory.release(
                        seen.name(), revision -> revision == seen.holder().revision()),
                true);
    }

    /**
     * Starts a task that runs on one member at a time. This method does not block.
     *
     * @param name the name of the lock that the task holds while it runs
     * @param body the work, which starts each time that this member gets the lock
     * @return the task, which competes until it or the store is closed
     */
    public SingletonTask runSingleton(String name, SingletonTask.Body body) {
        return locks.runSingleton(name, body);
    }

    /**
     * {@return a new future that completes when this member next loses its lease, or stops} Its locks and its entries with
     * {@link Lifetime#MEMBER} end with that lease. Later operations get a new lease, but do not restore the entries. Call
     * this method before writing them.
     */
    public CompletableFuture<Void> leaseLost() {
        return locks.leaseLost();
    }

    /**
     * Waits until this member has caught up and knows a leader.
     *
     * @param timeout after this time, a {@link StoreException} says what the member is waiting for
     */
    public void awaitReady(Duration timeout) {
        calls.await(state.whenReady(timeout), false);
    }

    /**
     * Works like {@link #awaitReady}, but does not block.
     *
     * @param timeout after this time, a {@link StoreException} says what the member is waiting for
     * @return a future for the end of the operation
     */
    public CompletableFuture<Void> awaitReadyAsync(Duration timeout) {
        return calls.asyncVoid(state.whenReady(timeout), done -> {});
    }

    /**
     * Writes a consistent backup with every write that has completed, while the store keeps serving. See {@link
     * Builder#restoreFrom}.
     *
     * @param file created or replaced atomically
     */
    public void backup(Path file) {
        calls.await(writeBackup(file, true), true);
    }

    /**
     * Works like {@link #backup}, but does not block.
     *
     * @param file created or replaced atomically
     * @return a future for the end of the operation
     */
    public CompletableFuture<Void> backupAsync(Path file) {
        return calls.asyncVoid(writeBackup(file, true), done -> {});
    }

    /**
     * Writes a consistent backup of this member's data, which may lack the latest writes. It needs no quorum, so
     * it can save the data of the last surviving member.
     *
     * @param file created or replaced atomically
     */
    public void backupLocal(Path file) {
        calls.await(writeBackup(file, false), true);
    }

    /**
     * Works like {@link #backupLocal}, but does not block.
     *
     * @param file created or replaced atomically
     * @return a future for the end of the operation
     */
    public CompletableFuture<Void> backupLocalAsync(Path file) {
        return calls.asyncVoid(writeBackup(file, false), done -> {});
    }

    /**
     * Removes this member from the store permanently, and stops it. Call {@link #close} afterward. The member can
     * only return with an empty directory. It first releases its locks and the entries that end with it, like
     * {@link #close}. That interrupts singleton tasks, so they should use {@link #leaveAsync}.
     *
     * <p>After a failure, the store remains usable. The last member, and one without a majority, are refused before anything
     * is released.
     */
    public void leave() {
        calls.await(depart(), true);
    }

    /**
     * Works like {@link #leave}, but does not block.
     *
     * @return a future for the end of the operation
     */
    public CompletableFuture<Void> leaveAsync() {
        return calls.asyncVoid(depart(), done -> {});
    }

    /**
     * Removes a member permanently, for example because its machine is gone. This needs a quorum.
     *
     * @param address the member's address, as {@link #status} lists it
     * @return whether there was a member with that address
     */
    public boolean removeMember(String address) {
        return calls.await(remove(address), true);
    }

    /**
     * Works like {@link #removeMember}, but does not block.
     *
     * @param address the member's address, as {@link #status} lists it
     * @return whether there was a member with that address
     */
    public CompletableFuture<Boolean> removeMemberAsync(String address) {
        return calls.async(remove(address), removed -> removed);
    }

    private CompletionStage<Boolean> remove(String text) {
        return onMember("removeMember()", "'kvctl member remove'", parts -> {
            String address = Addresses.parse(text);
            return address.equals(member.address())
                    ? depart()
                    : parts.administration().remove(address);
        });
    }

    /**
     * {@return what this member knows about itself and the store} It asks no other member, and also works after a
     * stop.
     */
    public StoreStatus status() {
        return state.status();
    }

    /** {@return which members are reachable, their lag, and how many more may fail} It does not block. */
    public ClusterStatus clusterStatus() {
        return state.clusterStatus();
    }

    /** {@return the current values of this member's metrics, sorted by name} The names are the same in every call. */
    public Map<String, Number> metrics() {
        return state.metrics();
    }

    /**
     * {@return a future that completes when the store is closed or this member has left} It fails with a {@link
     * StoreException} if this member fails or is removed by another one first.
     */
    public CompletableFuture<Void> stopped() {
        RuntimeException known = member.stopCause();
        if (known != null) {
            return isVoluntary(known) ? CompletableFuture.completedFuture(null) : CompletableFuture.failedFuture(known);
        }
        return calls.asyncVoid(state.stopped(), cause -> {
            if (!isVoluntary(cause)) {
                throw cause;
            }
        });
    }

    private boolean isVoluntary(RuntimeException stopCause) {
        Reason reason = Failures.of(stopCause).reason();
        return reason == Reason.CLOSED
                || (reason == Reason.REMOVED
                        && embedded != null
                        && embedded.departure().isRequested());
    }

    /**
     * Stops this member, which remains part of the store and can be opened again. It releases the member's locks
     * and the entries that end with it, fails the pending operations, and ends its threads. Without a quorum it
     * takes a few seconds, and the locks expire instead. Callbacks that still run 1 second after the stop are
     * interrupted. Further calls have no effect.
     */
    @Override
    public void close() {
        CLOSING_THREADS.add(Thread.currentThread());
        try {
            closeOnce();
        } finally {
            CLOSING_THREADS.remove(Thread.currentThread());
        }
    }

    private void closeOnce() {
        if (isClosing.getAndSet(true)) {
            // The first call may be waiting for the callback or task that makes this one.
            if (!Thread.currentThread().getName().startsWith(StoreBackend.THREAD_PREFIX)) {
                released.join();
            }
            return;
        }
        boolean wasInterrupted = Thread.interrupted();
        try {
            locks.close(new StoreException(Reason.CLOSED, "the store is closed"));
            wasInterrupted |= Thread.interrupted();
            member.close();
            if (embedded != null) {
                embedded.administration().close();
            }
        } finally {
            // A callback that also closes the store must return before its thread can end.
            released.complete(true);
            locks.awaitThreads();
            member.endThreads(CLOSING_THREADS);
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /**
     * Configures and opens a member. The same settings work at every start. An invalid value causes an {@link
     * IllegalArgumentException}.
     */
    public static final class Builder {
        private final Path directory;
        private String address = "";
        private String listenAddress = "";
        private List<String> peers = List.of();
        private List<String> joinAddresses = List.of();
        private boolean hasEmptyPeers;
        private boolean joinsOnly;
        private boolean allowsJoining;
        private String clusterName = "fairlead";
        private @Nullable Tls tls;
        private Duration requestTimeout = BuilderChecks.DEFAULT_REQUEST_TIMEOUT;
        private Duration electionTimeout = Duration.ofMillis(500);
        private Duration leaseTtl = BuilderChecks.DEFAULT_LEASE_TTL;
        private String instanceName = "";
        private Duration historyRetention = Duration.ofMinutes(5);
        private long maxBytes = Quota.DEFAULT_BYTES;
        private @Nullable Path backup;
        private UnaryOperator<Transport> network = UnaryOperator.identity();

        private Builder(Path directory) {
            this.directory = directory.toAbsolutePath().normalize();
            // JNI passes paths in modified UTF-8, which encodes these characters differently.
            require(
                    this.directory.toString().codePoints().allMatch(Character::isBmpCodePoint),
                    "RocksDB cannot open a path with an emoji or another character above U+FFFF: " + this.directory);
        }

        /**
         * Sets the address at which the other members reach this one. Without it, no port is opened.
         *
         * @param address {@code host:port}; it may change between starts
         * @return this builder
         */
        public Builder address(String address) {
            this.address = Addresses.parse(address);
            return this;
        }

        /**
         * Sets the address to bind, if it differs from {@link #address}.
         *
         * @param listenAddress {@code host:port}, such as {@code 0.0.0.0:7400}
         * @return this builder
         */
        public Builder listenAddress(String listenAddress) {
            this.listenAddress = Addresses.parseListenAddress(listenAddress);
            return this;
        }

        /**
         * Sets the members of the store. Without peers, a new member runs alone. To create a store, all members must
         * run with the same list. After that, a majority is enough, and the list only serves to find the others: it
         * removes nobody. A member with an empty directory gets its data from them.
         *
         * @param addresses in any order, with or without this member; a string may list several, separated by commas
         *     or spaces
         * @return this builder
         */
        public Builder peers(String... addresses) {
            return peers(List.of(addresses));
        }

        /**
         * Works like {@link #peers(String...)}.
         *
         * @param addresses in any order, with or without this member; a string may list several, separated by commas
         *     or spaces
         * @return this builder
         */
        public Builder peers(Collection<String> addresses) {
            peers = Addresses.parseLists(addresses);
            hasEmptyPeers = peers.isEmpty();
            return this;
        }

        /**
         * Makes this member join an existing store, which must {@linkplain #allowJoining allow it}. Unlike with
         * {@link #peers(String...)}, it never creates a store.
         *
         * @param addresses one or more members, of which one must be running at the first start
         * @return this builder
         */
        public Builder join(String... addresses) {
            joinAddresses = Addresses.parseLists(List.of(addresses));
            joinsOnly = true;
            return this;
        }

        /**
         * Sets whether new members may join. Set it on all members, because the current leader decides. Only TLS
         * keeps other processes away from the data.
         *
         * @param allowed false by default
         * @return this builder
         */
        public Builder allowJoining(boolean allowed) {
            allowsJoining = allowed;
            return this;
        }

        /**
         * Names the store, so that a wrong address or directory cannot connect this member to another one.
         *
         * @param name the same on all members and at every start; {@code fairlead} by default
         * @return this builder
         */
        public Builder clusterName(String name) {
            require(!name.isBlank(), "clusterName must not be blank");
            clusterName = name;
            return this;
        }

        /**
         * Uses mutual TLS between the members, with PEM files.
         *
         * @param certificate this member's certificate chain, which must match the host of its address
         * @param key its private key in PKCS#8 format, without a password
         * @param ca the certificates of the authorities that sign those of the members
         * @return this builder
         */
        public Builder tls(Path certificate, Path key, Path ca) {
            tls = PeerTls.ofPem(certificate, key, ca);
            return this;
        }

        /**
         * Uses mutual TLS between the members.
         *
         * @param context has this member's key and a certificate that matches the host of its address, and trusts
         *     only members
         * @return this builder
         */
        public Builder tls(SSLContext context) {
            tls = PeerTls.of(context);
            return this;
        }

        /**
         * Sets how long an operation may take, including the wait for a leader.
         *
         * @param timeout from 1 ms to 1 day; 10 seconds by default
         * @return this builder
         */
        public Builder requestTimeout(Duration timeout) {
            requestTimeout = BuilderChecks.requestTimeout(timeout);
            return this;
        }

        /**
         * Sets how long the leader may be silent before another one is elected.
         *
         * @param timeout from 10 ms to 50 seconds, the same on all members; 500 ms by default
         * @return this builder
         */
        public Builder electionTimeout(Duration timeout) {
            electionTimeout = inRange("electionTimeout", timeout, Duration.ofMillis(10), Duration.ofSeconds(50));
            return this;
        }

        /**
         * Sets how long the locks of this member, and the entries that end with it, outlast a crash or a partition.
         *
         * @param ttl whole seconds, from 1 second to 1 day; 10 seconds by default
         * @return this builder
         */
        public Builder leaseTtl(Duration ttl) {
            leaseTtl = BuilderChecks.leaseTtl(ttl);
            return this;
        }

        /**
         * Sets how long past changes are kept for watches and paged listings. A full store or disk discards them earlier.
         *
         * @param retention from 1 second to 365 days, the same on all members; 5 minutes by default
         * @return this builder
         */
        public Builder historyRetention(Duration retention) {
            historyRetention = inRange("historyRetention", retention, Duration.ofSeconds(1), Duration.ofDays(365));
            return this;
        }

        /**
         * Sets the size at which the store rejects writes that add data. The Raft log and snapshots need further disk
         * space.
         *
         * @param bytes at least 1 MiB, the same on all members; 2 GiB by default
         * @return this builder
         */
        public Builder maxBytes(long bytes) {
            require(bytes >= 1 << 20, "maxBytes must be at least 1 MiB");
            maxBytes = bytes;
            return this;
        }

        /**
         * Creates the store from a {@linkplain FairleadStore#backup backup}. All members need an empty directory and
         * a copy of the same file. The setting never replaces data: it has no effect if the directory or the peers
         * already have a store. Revisions and fencing tokens continue from the time in microseconds, which is above
         * all earlier ones unless the clock was set back since an earlier restore.
         *
         * @param file the backup; it is only read while the directory is empty
         * @return this builder
         */
        public Builder restoreFrom(Path file) {
            backup = file.toAbsolutePath();
            return this;
        }

        /**
         * Names this process in {@link FairleadStore#locks}.
         *
         * @param name at most 256 bytes in UTF-8; by default the address, or else the process ID and the host name
         * @return this builder
         */
        public Builder instanceName(String name) {
            instanceName = BuilderChecks.instanceName(name);
            return this;
        }

        Builder network(UnaryOperator<Transport> decorator) {
            network = decorator;
            return this;
        }

        /**
         * Starts the member. It does not wait for its peers; see {@link
         * FairleadStore#awaitReady}.
         *
         * @return the store, which keeps the JVM running until it is closed
         * @throws IllegalArgumentException if the settings contradict each other
         * @throws StoreException if the directory, the port or the backup cannot be used
         */
        public FairleadStore open() {
            List<String> others = Stream.concat(peers.stream(), joinAddresses.stream())
                    .filter(peer -> !peer.equals(address))
                    .distinct()
                    .sorted()
                    .toList();
            require(
                    !address.isEmpty()
                            || (others.isEmpty() && listenAddress.isEmpty() && tls == null && !allowsJoining),
                    "set address(): peers, joining, listenAddress and TLS need it");
            require(!joinsOnly || !others.isEmpty(), "join() needs the address of another member");
            require(!joinsOnly || backup == null, "restoreFrom() creates a store, so use peers() instead of join()");
            if (hasEmptyPeers && !joinsOnly) {
                LOG.warn(
                        "peers() is empty, so a new member creates a separate store of its own: directory={}",
                        directory);
            }
            StoreMember member = StoreMember.open(new StoreSettings(
                    directory,
                    address,
                    listenAddress.isEmpty() ? address : listenAddress,
                    others,
                    joinsOnly,
                    allowsJoining,
                    clusterName,
                    tls,
                    requestTimeout,
                    electionTimeout,
                    historyRetention,
                    maxBytes,
                    backup,
                    network));
            return new FairleadStore(member, leaseTtl, instanceName.isEmpty() ? address : instanceName);
        }
    }
}
