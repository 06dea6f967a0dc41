package io.fairlead.server.replica;

import static io.fairlead.server.limits.CallerExecutor.resume;

import com.google.protobuf.MessageLite;
import io.fairlead.kv.Feature;
import io.fairlead.kv.FeatureLevel;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvCommand;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.KvStateMachine;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.auth.Accounts;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.auth.Rights;
import io.fairlead.kv.lease.LeaseKeeper;
import io.fairlead.kv.lease.QuorumClock;
import io.fairlead.kv.lease.TimeToLive;
import io.fairlead.kv.maintenance.ReplicationQuery;
import io.fairlead.kv.proto.AlarmType;
import io.fairlead.kv.proto.Member;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.proto.User;
import io.fairlead.kv.remote.ReplicationState;
import io.fairlead.kv.rocks.StorageException;
import io.fairlead.kv.space.Quota;
import io.fairlead.kv.watch.WatchListener;
import io.fairlead.kv.watch.WatchRights;
import io.fairlead.kv.watch.WatchStream;
import io.fairlead.kv.watch.WatcherStatus;
import io.fairlead.kv.watch.Watches;
import io.fairlead.raft.RaftException;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.RaftStatus;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.FollowerStatus;
import io.fairlead.server.auth.ApiTokens;
import io.fairlead.server.auth.AuthException;
import io.fairlead.server.auth.Tokens;
import io.fairlead.server.common.Failures;
import io.fairlead.server.common.Internal;
import io.fairlead.server.limits.CallerExecutor;
import io.fairlead.server.limits.IndexAllowance;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.members.MemberChange;
import io.fairlead.server.members.Members;
import java.nio.ByteBuffer;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * This member's replica of the store. All code that serves clients accesses the store and the cluster through it.
 *
 * <p><b>Failure:</b> if the store rejects a request, the error is returned as a {@link KvResult}. If the cluster cannot
 * process it, the stage fails with a {@link ReplicaException}, which says whether a retry is safe.
 *
 * <p><b>Threads:</b> any; nothing blocks. The stages of a request complete on its event loop, or on a reader thread after a
 * long read. Other stages complete on a shared thread. In both cases, expensive continuations must run elsewhere.
 */
public final class Replica implements AutoCloseable {
    /** The expected cost of a read, which determines the thread that runs it. */
    public enum Length {
        /** One or a few keys: runs inline. */
        SHORT,
        /** A range or the whole store: runs in the read thread pool. */
        LONG
    }

    /** The consistency level of a read. */
    public enum Freshness {
        /** Reflects every write that was acknowledged before the call. */
        LINEARIZABLE,
        /** Reads this member's state without contacting a quorum; may be stale. */
        LOCAL
    }

    private static final int READER_THREADS = 2;

    private final RaftGroup<KvResult> group;
    private final ProposalQueue proposals;
    private final Barriers barriers;
    private final KvStore store;
    private final Watches watches;
    private final LeaseKeeper leases;
    private final Members members;
    private final Quota quota;
    private final RequestLimiter limiter;
    private final Authorizer authorizer;
    private final TokenLeases tokenLeases;
    private final AuditRecorder auditRecorder;
    private final WriteAdmission admission;
    private final SlowCalls slowCalls;
    private final ReadExecutor readExecutor = new ReadExecutor(READER_THREADS);
    private final Refusals refusals = new Refusals();
    private final MemoryBudget memory = MemoryBudget.forHeap();
    private final IndexAllowance indexes =
            new IndexAllowance(Runtime.getRuntime().maxMemory());
    private final FloodGate writeThrottle;
    private final NewClusterGate newClusterGate;
    private final CatchUp catchUp;
    private final ReplicaEnvironment environment;
    private final StaleReads staleReads =
            new StaleReads(this::nanoTime, () -> raftStatus().hasLeader());

    private volatile boolean isFenced;

    /**
     * Creates the replica that {@code group} replicates.
     *
     * @param machine the group's state machine, which also provides the watches
     * @param leases manages the group's leases; closed with this replica
     * @param members the cluster membership
     * @param quota the size limit of the store
     * @param tokens validates authentication tokens
     * @param audit receives the audit records
     * @param maxRequestBytes the maximum size of a write request
     * @param slowCalls records slow requests
     */
    public Replica(
            RaftGroup<KvResult> group,
            KvStateMachine machine,
            LeaseKeeper leases,
            Members members,
            Quota quota,
            Tokens tokens,
            Audit audit,
            Clock clock,
            int maxRequestBytes,
            SlowCalls slowCalls) {
        this(
                group,
                machine,
                leases,
                members,
                quota,
                tokens,
                audit,
                clock,
                maxRequestBytes,
                slowCalls,
                ReplicaEnvironment.system());
    }

    /** As above, with the clock, random numbers and threads of {@code environment}. */
    public Replica(
            RaftGroup<KvResult> group,
            KvStateMachine machine,
            LeaseKeeper leases,
            Members members,
            Quota quota,
            Tokens tokens,
            Audit audit,
            Clock clock,
            int maxRequestBytes,
            SlowCalls slowCalls,
            ReplicaEnvironment environment) {
        this.environment = environment;
        this.writeThrottle = new FloodGate(environment.nanoTime());
        this.group = group;
        this.proposals = new ProposalQueue(group);
        this.barriers = new GroupBarriers(group);
        this.store = machine.store();
        this.watches = machine.watches();
        this.leases = leases;
        this.members = members;
        this.quota = quota;
        this.limiter = new RequestLimiter(store::limits, environment.nanoTime());
        this.authorizer = new Authorizer(store, tokens, limiter, memory, clock);
        this.auditRecorder = new AuditRecorder(audit, authorizer);
        this.slowCalls = slowCalls;
        this.tokenLeases = new TokenLeases(this, store);
        this.catchUp = new CatchUp(this, group, store, authorizer);
        this.newClusterGate = new NewClusterGate(store, barriers, refusals);
        this.admission = new WriteAdmission(this, store, quota, authorizer, newClusterGate, clock, maxRequestBytes);
    }

    /**
     * Writes to the store, and completes when the write is readable here. Waits while the caller is under backpressure.
     */
    public CompletionStage<KvResult> write(Caller caller, KvCommand.Kind kind, MessageLite request) {
        return auditRecorder.recordWrite(caller, request, submit(caller, kind, request));
    }

    /** Writes as the server, without an audit record. Only for periodic writes that change no data and no permission. */
    @Internal
    public CompletionStage<KvResult> writeUnaudited(KvCommand.Kind kind, MessageLite request) {
        return submit(Caller.SERVER, kind, request);
    }

    /** Proposes a number whose write was refused. The result is that of an earlier attempt, or says that there is none. */
    @Internal
    public CompletionStage<KvResult> cancelWrite(NumberedCaller caller) {
        if (!caller.number.getIsCancelled()) {
            throw new IllegalArgumentException("the number is not marked as cancelled");
        }
        PendingWrite write = new PendingWrite(caller, KvCommand.Kind.TXN, TxnRequest.getDefaultInstance());
        write.propose(KvCommand.Origin.NONE);
        return resume(write);
    }

    /** Writes without an audit record. */
    CompletionStage<KvResult> submit(Caller caller, KvCommand.Kind kind, MessageLite request) {
        PendingWrite write = new PendingWrite(caller, kind, request);
        admission.admit(write);
        return resume(write);
    }

    /** {@return the caller for the steps of a heartbeat or a deregistration, which no rate limit may refuse} */
    @Internal
    public Caller withoutRateLimit(Caller caller) {
        return authorizer.isRateLimited(caller) ? WritePlan.counted(caller) : caller;
    }

    /** {@return the checks and limits that a write passes before it is proposed} */
    @Internal
    public WriteAdmission admission() {
        return admission;
    }

    /** A write in flight. */
    private final class PendingWrite extends WriteAdmission.Write implements RaftGroup.ProposalCallback<KvResult> {
        private long startNanos;
        private FloodGate.@Nullable Ticket ticket;

        PendingWrite(Caller caller, KvCommand.Kind kind, MessageLite request) {
            super(caller, kind, request);
        }

        @Override
        void propose(KvCommand.Origin author) {
            startNanos = System.nanoTime();
            var command = KvCommand.encode(kind, author, request);
            if (caller instanceof NumberedCaller numbered) {
                enqueue(KvCommand.withNumber(numbered.number, command));
                numbered.markProposed();
            } else {
                enqueue(command);
            }
        }

        private void enqueue(ByteBuffer command) {
            Runnable propose = caller instanceof NumberedCaller numbered && numbered.isDeferrable
                    ? () -> proposals.addDeferred(group.newProposal(command), this)
                    : () -> proposals.add(group.newProposal(command), this);
            FloodGate.Lane lane = caller.lane();
            if (lane == null) {
                propose.run();
                return;
            }
            ticket = new FloodGate.Ticket(lane, propose);
            ticket.joinsFullQueue = Deregistrations.isRegistryRemoval(request);
            if (!writeThrottle.enter(ticket)) {
                throw refusals.record(new ReplicaException(
                        ReplicaException.Reason.OVERLOADED,
                        true,
                        "too many queued writes (limit " + FloodGate.MAX_WAITING + "); retry later"));
            }
        }

        @Override
        public boolean isCancelled() {
            return caller.isCancelled();
        }

        @Override
        public void onApplied(long index, KvResult result) {
            if (ticket != null) {
                writeThrottle.onApplied(ticket, index);
            }
            recordIfSlow(caller, request, startNanos, Long.MAX_VALUE);
            if (WriteEffects.mayHaveChanged(request, result)) {
                caller.noteWrite();
            }
            if (!admission.retries(this, result)) {
                complete(StoreLimits.counted(result));
            }
        }

        @Override
        public void onFailed(RaftException failure) {
            refusals.countFailedProposal();
            recordIfSlow(caller, request, startNanos, Long.MAX_VALUE);
            if (failure.effect() != RaftException.Effect.NONE) {
                caller.noteWrite();
            }
            boolean wasDropped = failure.effect() == RaftException.Effect.NONE && caller.isCancelled();
            if (ticket != null) {
                writeThrottle.onFailed(ticket, !wasDropped);
            }
            completeExceptionally(
                    wasDropped ? cancelledError() : refusals.record(failure, StoreLimits.WRITES_IN_FLIGHT));
        }
    }

    private void recordIfSlow(Caller caller, @Nullable MessageLite request, long startNanos, long raftNanos) {
        if (slowCalls.isSlow(startNanos) && caller != Caller.SERVER) {
            slowCalls.add(caller, authorizer.userName(caller), request, startNanos, raftNanos);
        }
    }

    /**
     * Reads the store at the requested consistency level.
     *
     * @param need the required permission; without it the stage fails with a {@link AuthException}
     */
    public <T> CompletionStage<T> read(
            Caller caller, Need need, Freshness freshness, Length length, Function<KvStore, T> read) {
        if (need == Need.NOTHING) {
            return readAuthorized(caller, need, freshness, length, read);
        }
        String limitError =
                authorizer.isRateLimited(caller) ? authorizer.countRequest(caller, need, need.request()) : "";
        return auditRecorder.recordRead(
                caller,
                need.request(),
                limitError.isEmpty()
                        ? readAuthorized(caller, need, freshness, length, read)
                        : CompletableFuture.failedFuture(refusals.record(
                                new ReplicaException(ReplicaException.Reason.LIMITED, true, limitError))));
    }

    private <T> CompletionStage<T> readAuthorized(
            Caller caller, Need need, Freshness freshness, Length length, Function<KvStore, T> read) {
        Freshness needed = authorizer.isAuthStateStale(caller) ? Freshness.LINEARIZABLE : freshness;
        return read(caller, need.request(), needed, length, any -> {
            if (staleReads.isTooOldForApiTokens()
                    && need != Need.NOTHING
                    && accounts().isEnabled()
                    && ApiTokens.find(caller.token(), accounts()) != null) {
                throw refusals.record(
                        new ReplicaException(
                                ReplicaException.Reason.TIMED_OUT,
                                true,
                                "this member has not reached a quorum within --api-token-max-staleness, so the token may be revoked; retry on another member"));
            }
            authorizer.require(caller, need);
            return read.apply(any);
        });
    }

    private <T> CompletionStage<T> read(
            Caller caller,
            @Nullable MessageLite request,
            Freshness freshness,
            Length length,
            Function<KvStore, T> read) {
        if (isFenced) {
            return CompletableFuture.failedFuture(fencedError());
        }
        if (freshness == Freshness.LOCAL && length == Length.SHORT && !caller.hasBackpressure()) {
            try {
                return CompletableFuture.completedFuture(read.apply(store));
            } catch (RuntimeException e) {
                return CompletableFuture.failedFuture(translateReadFailure(e));
            }
        }
        PendingRead<T> done = new PendingRead<>(caller, request);
        if (freshness == Freshness.LOCAL) {
            read(caller, length, read, done);
        } else {
            writeThrottle.onRead(caller.lane());
            caller.afterReadBarrier(barriers, failure -> {
                done.barrierNanos = System.nanoTime() - done.startNanos;
                if (failure != null) {
                    recordIfSlow(caller, request, done.startNanos, done.barrierNanos);
                    done.completeExceptionally(refusals.recordFailedBarrier(failure));
                } else if (!newClusterGate.isOpen()) {
                    var unused = resume(newClusterGate.opened()).thenRun(() -> read(caller, length, read, done));
                } else if (store.awaitsRevisionSkip()) {
                    // Any command makes the revision final. What is derived from the provisional one could be used
                    // twice.
                    var unused = submit(Caller.SERVER, KvCommand.Kind.TXN, TxnRequest.getDefaultInstance())
                            .whenComplete((result, notSkipped) -> {
                                if (notSkipped == null) {
                                    read(caller, length, read, done);
                                } else {
                                    done.completeExceptionally(incomplete());
                                }
                            });
                } else {
                    read(caller, length, read, done);
                }
            });
        }
        return done;
    }

    /** A read in flight. */
    private final class PendingRead<T> extends CompletableFuture<T> {
        private final Caller caller;
        private final @Nullable MessageLite request;
        private final long startNanos = System.nanoTime();
        private long barrierNanos;

        PendingRead(Caller caller, @Nullable MessageLite request) {
            this.caller = caller;
            this.request = request;
        }

        void succeed(T value) {
            recordIfSlow(caller, request, startNanos, barrierNanos);
            complete(value);
        }
    }

    private <T> void read(Caller caller, Length length, Function<KvStore, T> read, PendingRead<T> done) {
        Runnable reading = () -> {
            try {
                if (caller.isCancelled()) {
                    done.completeExceptionally(cancelledError());
                } else if (caller.hasBackpressure()) {
                    CompletableFuture<Boolean> caughtUp = new CompletableFuture<>();
                    var unused = resume(caughtUp).thenRun(() -> read(caller, length, read, done));
                    caller.whenCaughtUp(() -> caughtUp.complete(true));
                } else {
                    done.succeed(read.apply(store));
                }
            } catch (RuntimeException e) {
                done.completeExceptionally(translateReadFailure(e));
            }
        };
        if (length == Length.SHORT) {
            reading.run();
            return;
        }
        try {
            environment.readers().orElse(readExecutor).execute(CallerExecutor.inherit(reading));
        } catch (ReplicaException e) {
            done.completeExceptionally(refusals.record(e));
        }
    }

    ReplicaException cancelledError() {
        return refusals.record(
                new ReplicaException(ReplicaException.Reason.CANCELLED, true, "the caller canceled the request"));
    }

    /** Reports local corruption as a retryable failure, because other members can serve the read. */
    private RuntimeException translateReadFailure(RuntimeException failure) {
        return failure instanceof StorageException storage && storage.isCorruption()
                ? refusals.record(new ReplicaException(
                        ReplicaException.Reason.STOPPED,
                        true,
                        "this member's store is corrupt; retry on another member"))
                : failure;
    }

    /** Rejects all further reads and writes, because the store differs from the other members' or is unusable. */
    public void fence() {
        isFenced = true;
    }

    boolean isFenced() {
        return isFenced;
    }

    ReplicaException fencedError() {
        return refusals.record(new ReplicaException(
                ReplicaException.Reason.STOPPED, true, "this member's store is unusable; retry on another member"));
    }

    /**
     * Whether this member has caught up, that is, has at some time had all data that it ever received. A member that is
     * new or has lost its disk has not, so a key that it does not find may exist. Nor has a member that may have served
     * more before a crash than it has applied since.
     */
    public boolean hasCaughtUp() {
        return catchUp.isComplete();
    }

    /** @deprecated Use {@link #hasCaughtUp()}. */
    @Deprecated
    public boolean isWhole() {
        return hasCaughtUp();
    }

    /** {@return the details of {@link #hasCaughtUp}} */
    @Internal
    public CatchUp catchUp() {
        return catchUp;
    }

    /** Sets the last log index that an earlier run of this member may have served. To be called before clients are served. */
    public void setServedIndex(long index) {
        catchUp.setServedIndex(index);
    }

    /** The error to return until this member has {@linkplain #hasCaughtUp caught up}. */
    public ReplicaException incomplete() {
        return catchUp.error("has not caught up with the cluster yet");
    }

    /** Opens a watch stream, which receives changes as this member applies them, for keys that the caller may read. */
    public WatchStream watch(Caller caller, WatchListener listener) {
        return watch(caller, Need::reading, listener);
    }

    /**
     * Opens a watch stream with another requirement for its ranges, such as {@link Need#listing}. The listener then
     * receives all changes in a range, and must filter them by the {@link #rights} of the caller's owner.
     */
    @Internal
    public WatchStream watch(Caller caller, Function<KeyRange, Need> need, WatchListener listener) {
        return caller == Caller.SERVER
                ? watches.openInternal(listener)
                : watches.open(
                        listener, auditRecorder.auditedWatchRights(caller, authorizer.watchRights(caller, need)));
    }

    /**
     * Lists this member's watchers of a range. The caller needs read permission on the range.
     *
     * @param limit the maximum number of watchers to return
     */
    public CompletionStage<List<WatcherStatus>> listWatchers(Caller caller, KeyRange range, int limit) {
        return read(
                        caller,
                        Need.reading(range),
                        Freshness.LOCAL,
                        Length.SHORT,
                        any -> watches.listWatchers(range, limit))
                .thenCompose(CallerExecutor::resume);
    }

    /** @deprecated Use {@link #listWatchers(Caller, KeyRange, int)}. */
    @Deprecated
    public CompletionStage<List<WatcherStatus>> watching(Caller caller, KeyRange range, int limit) {
        return listWatchers(caller, range, limit);
    }

    /** The most recent slow requests of all users on this member. Requires the root role. */
    public CompletionStage<List<SlowCalls.SlowCall>> slowCalls(Caller caller) {
        return read(caller, Need.ROOT, Freshness.LOCAL, Length.SHORT, any -> slowCalls.last());
    }

    /**
     * Checks a permission before a request is parsed or executed. Only a rejection is audited, and no rate limit
     * applies, because the request itself follows.
     *
     * @return a stage that fails with an {@link AuthException} if the caller lacks the permission
     */
    @Internal
    public CompletionStage<?> require(Caller caller, Need need) {
        if (authorizer.canSkipChecks(caller) || authorizer.allows(caller, need)) {
            return CompletableFuture.completedFuture(null);
        }
        return readAuthorized(caller, need, Freshness.LOCAL, Length.SHORT, any -> true)
                .exceptionallyCompose(failure ->
                        auditRecorder.recordRead(caller, need.request(), CompletableFuture.failedFuture(failure)));
    }

    /** Authorizes and runs an action that is not authorized through the log. */
    private <T> CompletionStage<T> runAuthorized(
            Caller caller, Need need, Freshness freshness, Supplier<CompletionStage<T>> action) {
        return authorizer.canSkipChecks(caller)
                ? action.get()
                : auditRecorder
                        .recordRead(
                                caller,
                                need.request(),
                                readAuthorized(caller, need, freshness, Length.SHORT, any -> action))
                        .thenCompose(Supplier::get);
    }

    /** Renews a lease. Returns its new TTL in seconds; 0 if the lease does not exist. */
    public CompletionStage<Long> renew(Caller caller, long lease) {
        return renew(caller, Need.ofLease(lease), lease);
    }

    /** Renews the lease of a record, whose permission also covers the companion keys that share the lease. */
    @Internal
    public CompletionStage<Long> renew(Caller caller, Need need, long lease) {
        return runAuthorized(
                caller,
                need,
                Freshness.LOCAL,
                () -> tokenLeases.holdAfter(caller, lease, translateLeaseFailure(leases.renew(lease))));
    }

    /** {@return the means to tie leases to API tokens} */
    @Internal
    public TokenLeases tokenLeases() {
        return tokenLeases;
    }

    /** {@return when API tokens were last used} */
    @Internal
    public TokenUses tokenUses() {
        return authorizer.tokenUses;
    }

    /** {@return the clock for timeouts on the leader that must not count time without a quorum} */
    @Internal
    public QuorumClock leaseClock() {
        return leases.leaseClock();
    }

    /** Completes when a quorum has responded. Unlike a failed read, a failure is not counted as a refused request. */
    @Internal
    public CompletionStage<?> confirmQuorum() {
        return barriers.begin();
    }

    /** On the leader, makes a write if a lease has not been renewed for some time; see {@link LeaseKeeper#ifIdle}. */
    public CompletionStage<Long> ifLeaseIdle(long lease, long idleMillis, Supplier<CompletionStage<?>> write) {
        return translateFailure(leases.ifIdle(lease, idleMillis, write));
    }

    /**
     * Hands off the lease state to the next leader, if this member is the leader; see
     * {@link LeaseKeeper#prepareToLeave}.
     */
    public CompletionStage<Boolean> prepareToLeave() {
        return resume(leases.prepareToLeave());
    }

    /** The remaining TTL of a lease, according to the leader. */
    public CompletionStage<TimeToLive> timeToLive(Caller caller, long lease) {
        return runAuthorized(caller, Need.USER, Freshness.LOCAL, () -> translateLeaseFailure(leases.timeToLive(lease)));
    }

    private <T> CompletionStage<T> translateLeaseFailure(CompletionStage<T> stage) {
        return resume(stage).exceptionally(failure -> {
            throw refusals.record(failure, StoreLimits.LEASE_REQUESTS);
        });
    }

    private <T> CompletionStage<T> translateFailure(CompletionStage<T> stage) {
        return resume(stage).handle((value, failure) -> {
            if (failure != null) {
                throw refusals.record(ReplicaException.of(failure));
            }
            return value;
        });
    }

    /** The members of the cluster, ordered by id. */
    public CompletionStage<List<Member>> members(Caller caller, Freshness freshness) {
        return read(caller, Need.USER, freshness, Length.SHORT, any -> members.list());
    }

    /** Changes the cluster membership. An invalid change fails the stage with a {@code MemberException}. */
    public CompletionStage<Members.Changed> changeMembers(Caller caller, MemberChange change) {
        return auditRecorder.recordWrite(
                caller,
                null,
                runAuthorized(
                        caller,
                        Need.ROOT,
                        Freshness.LINEARIZABLE,
                        () -> translateFailure(StoreLimits.checked(change, members::change))));
    }

    /**
     * Transfers leadership from this member to another. If that is not possible, the stage fails with a
     * {@code MemberException}.
     */
    public CompletionStage<Void> moveLeader(Caller caller, long target) {
        return auditRecorder.recordWrite(
                caller,
                null,
                runAuthorized(
                        caller,
                        Need.ROOT,
                        Freshness.LINEARIZABLE,
                        () -> prepareToLeave().thenCompose(any -> translateFailure(members.moveLeader(target)))));
    }

    /** Audits a login with its outcome. The password only serves to identify an API token. */
    CompletionStage<Authenticator.Login> auditLogin(
            Caller caller, String name, String password, CompletionStage<Authenticator.Login> pending) {
        return auditRecorder.recordLogin(caller, name, password, pending);
    }

    /** Audits a request that is processed elsewhere, with its outcome. */
    public <T> CompletionStage<T> auditWrite(Caller caller, MessageLite request, CompletionStage<T> pending) {
        return auditRecorder.recordWrite(caller, request, pending);
    }

    /** @deprecated Use {@link #auditWrite(Caller, MessageLite, CompletionStage)}. */
    @Deprecated
    public <T> CompletionStage<T> written(Caller caller, MessageLite request, CompletionStage<T> pending) {
        return auditWrite(caller, request, pending);
    }

    /** {@return the memory that this member may spend on its clients} */
    @Internal
    public MemoryBudget memory() {
        return memory;
    }

    /** {@return the memory that this member may spend on service instances and znodes} */
    @Internal
    public IndexAllowance indexes() {
        return indexes;
    }

    /** The counts of failed requests on this member. */
    public Refusals refusals() {
        return refusals;
    }

    /**
     * Whether a caller has a permission, according to this member's state. The check is neither rate-limited nor
     * audited.
     */
    public boolean allows(Caller caller, Need need) {
        return authorizer.allows(caller, need);
    }

    /**
     * Returns a caller's current permissions on this member, for filtering a result. A caller without valid credentials
     * has none. Nothing is rate-limited or audited, so a request must first {@link #read} with {@link Need#listing}.
     */
    @Internal
    public Rights rights(Caller caller) {
        return authorizer.rights(caller);
    }

    /** {@return this member's users and roles, for checking an owner that the server has stored} */
    @Internal
    public Accounts accounts() {
        return authorizer.accounts();
    }

    /** Returns the {@link Owner} of a request, for what outlives the request. The server is its own owner. */
    @Internal
    public Caller ownerOf(Caller caller) {
        return authorizer.ownerOf(caller);
    }

    /**
     * Counts a watch, subscription or blocking query against the {@code watches} limits of its user and key prefix. A
     * stream that a client has opened with {@link #watch} is counted already.
     *
     * @return the action that ends the count; to be run exactly once
     * @throws ReplicaException if a limit is reached
     */
    @Internal
    public Runnable countWatch(Caller caller, KeyRange range) {
        if (caller == Caller.SERVER) {
            return () -> {};
        }
        if (limiter.hasNoLimits()) {
            return subscribers().add(range, () -> {});
        }
        WatchRights.Place place = limiter.reserveWatcher(authorizer.userName(caller), range);
        if (!place.refusal().isEmpty()) {
            auditRecorder.record(caller, RequestSummary.of(range), place.refusal());
            throw refusals.record(new ReplicaException(ReplicaException.Reason.LIMITED, true, place.refusal()));
        }
        return subscribers().add(range, place.release());
    }

    /** {@return the numbers of clients that wait for changes} */
    @Internal
    public SubscriberCounts subscribers() {
        return authorizer.subscribers;
    }

    /** Whether the record of an API token has expired. */
    boolean hasExpired(User apiToken) {
        return authorizer.hasExpired(apiToken);
    }

    boolean hasLostHoldings(User apiToken) {
        return authorizer.hasLostHoldings(apiToken);
    }

    /** The caller's user name; empty if authentication is disabled or the credentials are missing or invalid. */
    public String user(Caller caller) {
        return authorizer.userName(caller);
    }

    /** This member's current Raft status. */
    public Standing raftStatus() {
        RaftStatus status = group.status();
        return new Standing(
                status.leader(),
                status.term(),
                status.commitIndex(),
                status.appliedIndex(),
                status.role() == RaftStatus.Role.LEARNER);
    }

    /** @deprecated Use {@link #raftStatus()}. */
    @Deprecated
    public Standing standing() {
        return raftStatus();
    }

    /** {@return the age of this member's data, and the means to read it without a quorum} */
    @Internal
    public StaleReads staleReads() {
        return staleReads;
    }

    /** {@return the voters and learners of the cluster} */
    @Internal
    public Configuration configuration() {
        return group.configuration();
    }

    /** {@return the replication progress of the other members; empty if this member is not the leader} */
    @Internal
    public CompletionStage<List<FollowerStatus>> followers() {
        return resume(group.followers());
    }

    /** {@return the leader's view of the members} */
    @Internal
    public CompletionStage<ReplicationState> replication() {
        return resume(ReplicationQuery.send(group));
    }

    /** The time since this member last heard from a leader; zero on the leader. */
    public Duration sinceLeaderContact() {
        return group.sinceLeaderContact();
    }

    /** The cluster's {@link FeatureLevel}. Nothing of a higher level may be written: no command, field or rule. */
    public int featureLevel() {
        return members.featureLevel();
    }

    /** {@return whether the cluster's {@link #featureLevel} includes a feature} */
    public boolean supports(Feature feature) {
        return feature.isAvailableAt(featureLevel());
    }

    /** The term in which this member is the leader; 0 if it is not the leader. */
    public long leaderTerm() {
        RaftStatus status = group.status();
        return status.role() == RaftStatus.Role.LEADER ? status.term() : 0;
    }

    /** This member's monotonic clock. Use it for all durations. */
    public long nanoTime() {
        return environment.nanoTime().getAsLong();
    }

    /** A random positive number, for the id of a lease or a session. */
    public long randomId() {
        return Math.max(1, environment.random().getAsLong() >>> 1);
    }

    /** The present term. */
    public long term() {
        return group.status().term();
    }

    /** The newest revision that can be read here. */
    public long revision() {
        return store.currentRevision();
    }

    /**
     * Defragments this member's store, and completes when the disk space of deleted data is free. Without a leader, it
     * only starts the work: the store keeps deleted versions until it applies another log entry.
     */
    public CompletionStage<Void> defragment(Caller caller) {
        return read(
                        caller,
                        Need.ROOT,
                        Freshness.LOCAL,
                        Length.SHORT,
                        any -> raftStatus().hasLeader())
                .thenCompose(hasLeader -> {
                    if (!hasLeader) {
                        store.startDefragmentation();
                        return CompletableFuture.completedFuture(null);
                    }
                    return resume(quota.reclaimSpace()).exceptionally(failure -> {
                        Throwable cause = Failures.unwrap(failure);
                        throw cause instanceof RaftException
                                ? refusals.record(ReplicaException.of(cause))
                                : new CompletionException(cause);
                    });
                });
    }

    /** @deprecated Use {@link #defragment(Caller)}. */
    @Deprecated
    public CompletionStage<Void> giveRoomBack(Caller caller) {
        return defragment(caller);
    }

    /** How large the store may grow, in bytes; negative for no limit. */
    public long quotaBytes() {
        return quota.quotaBytes();
    }

    /** The types of the raised alarms, the most serious first. Empty if there is none. */
    public List<AlarmType> alarms() {
        return Stream.of(AlarmType.CORRUPT, AlarmType.NOSPACE)
                .filter(store::hasAlarm)
                .toList();
    }

    /** This member's id. */
    public long memberId() {
        return group.memberId();
    }

    @Override
    public void close() {
        leases.close();
        readExecutor.close();
        auditRecorder.close();
    }
}
