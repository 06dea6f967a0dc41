package io.fairlead.kv.lease;

import io.fairlead.kv.KvResult;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.StoreCounters;
import io.fairlead.raft.NotAcceptedException;
import io.fairlead.raft.RaftConfig;
import io.fairlead.raft.RaftException;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.RaftListener;
import io.fairlead.raft.RaftStatus.Role;
import io.fairlead.raft.message.Refusal;
import io.fairlead.raft.spi.Clock;
import io.fairlead.raft.spi.Worker;
import io.fairlead.raft.spi.Workers;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Renews and expires leases. Only the leader runs lease timers. Every member has a {@code LeaseKeeper}, which forwards
 * the requests of its clients to the leader.
 *
 * <p>The log has one lease clock, which the leader advances every second while a deadline depends on it. Each lease is
 * in one of three modes:
 *
 * <ul>
 *   <li><i>Fixed:</i> the log has its deadline on that clock. A renewal is acknowledged only once it is in the log.
 *   <li><i>Open:</i> its renewals are not written to the log. If they stop for a little longer than their usual
 *       interval, or for 35 seconds, the leader fixes the deadline.
 *   <li><i>New:</i> it is open for up to 35 seconds after its grant, and then fixed, without an entry of its own. If it
 *       is renewed in that time, the leader lists it as open before it advances the clock any further.
 * </ul>
 *
 * <p><b>A lease that is kept alive does not expire.</b> After a renewal is acknowledged, the client can rely on the
 * lease for its full time to live <i>T</i>, counted from when it sent the request. The same holds for a grant. Suppose
 * that the request reaches the leader at time <i>t</i>.
 *
 * <ul>
 *   <li>As long as that member remains the leader, the lease expires at <i>t + T</i> or later.
 *   <li>A deadline in the log is at least <i>T</i> after the clock's reading at <i>t</i>. The clock never runs faster
 *       than time, and a later leader continues from its last entry, so it reaches the deadline at <i>t + T</i> or later.
 *   <li>If the lease is open, a later leader does not know of the renewal. It takes the lease as renewed at the reading
 *       from which it continues, and adds one election timeout plus a margin <i>e</i> of 1/8 of an election timeout. That
 *       is sufficient if it was elected after <i>t - e</i>. The response therefore requires a read barrier that started
 *       after <i>t - e</i>, and waits for one if necessary. Either a quorum confirms that no other leader was elected
 *       before then, or the request fails and is sent to the new leader. This holds even if the old leader was paused,
 *       partitioned or has transferred leadership. It is not a leader lease: it does not assume that there is no other
 *       leader at <i>t</i>. Every other response, in particular that the lease does not exist, waits for a barrier that
 *       started after <i>t</i>.
 *   <li>Expiries and clock entries include the term of the leader that decided them, and have no effect in another term.
 *   <li>Lease time advances only while a quorum confirms the leader (see {@link QuorumClock}), and not during a process
 *       pause. Expiries and clock entries use only confirmed time, so they are correct whenever they are committed. The
 *       members' clocks do not need to be synchronized, but must not drift apart by more than one election timeout
 *       during <i>T</i>.
 * </ul>
 *
 * <p><b>A lease that is not renewed expires</b>, however often the leader changes. A leader's crash loses up to a second
 * of the clock. It also restarts the time to live of the leases that are open, but only once, because a lease is open
 * under one leader only. {@link #prepareToLeave} avoids both. {@link LeaseExpiryPolicy#remainingMillis} can provide a
 * tighter bound.
 *
 * <p>Below feature level 4 there is no clock. A lease is then open until half of its time to live has passed, and its
 * remaining time is checkpointed from then on.
 *
 * <p><b>Threads:</b> any thread may call {@link #renew}, {@link #timeToLive} and {@link #close}. The returned stages
 * complete on this object's worker thread, which must not be blocked.
 *
 * <p><b>Failure:</b> reported through the stage, always as a {@link RaftException}. Retrying is safe.
 */
public final class LeaseKeeper implements AutoCloseable {
    private static final Duration MAX_CONFIRMATION_GAP = Duration.ofNanos(2 * LeaseExpiryProposer.TICK_NANOS);

    /** The minimum grace period after an outage. It lets members resend the renewals that were lost. */
    private static final long MIN_GRACE_MILLIS = 1_500;

    private final RaftGroup<KvResult> group;
    private final KvStore store;
    private final Clock clock;
    private final Worker worker;
    private final LeaseCallBatcher calls;
    private final StoreCounters counters;
    private final long electionMillis;
    private final LeaseExpiryPolicy expiryPolicy;
    private final QuorumClock leaseClock;
    private @Nullable LeaseLeader leader;

    /** Set before a leader reads the leases, so it finds in the store each change that it is not told of. */
    private volatile boolean mayLead;

    /**
     * Creates a keeper and starts it immediately.
     *
     * @param group the Raft group that replicates the leases
     * @param store this member's store for that group
     * @param workers creates the keeper's worker
     * @param config the configuration of the group
     */
    public LeaseKeeper(RaftGroup<KvResult> group, KvStore store, Workers workers, Clock clock, RaftConfig config) {
        this(group, store, workers, clock, config, LeaseExpiryPolicy.NONE);
    }

    /** @deprecated Use {@link #LeaseKeeper(RaftGroup, KvStore, Workers, Clock, RaftConfig, LeaseExpiryPolicy)}. */
    @Deprecated
    public LeaseKeeper(
            RaftGroup<KvResult> group,
            KvStore store,
            Workers workers,
            Clock clock,
            RaftConfig config,
            LeaseBrake brake) {
        this(group, store, workers, clock, config, new LeaseBrakeAdapter(brake));
    }

    /** Creates a keeper and starts it immediately. {@code expiryPolicy} can suspend the expiry of leases. */
    public LeaseKeeper(
            RaftGroup<KvResult> group,
            KvStore store,
            Workers workers,
            Clock clock,
            RaftConfig config,
            LeaseExpiryPolicy expiryPolicy) {
        this.expiryPolicy = expiryPolicy;
        this.group = group;
        counters = store.counters();
        this.store = store;
        this.clock = clock;
        worker = workers.start("lease-keeper");
        calls = new LeaseCallBatcher(
                new GroupLeaderChannel(), worker, clock, config.requestTimeout().toNanos());
        electionMillis = config.electionTimeout().toMillis();
        leaseClock = new QuorumClock(
                clock::nanoTime, MAX_CONFIRMATION_GAP, Duration.ofMillis(Math.max(MIN_GRACE_MILLIS, electionMillis)));
        store.onLeaseChanges(changes -> {
            if (mayLead) {
                worker.execute(() -> {
                    if (leader != null) {
                        leader.onLeaseChanges(changes);
                    }
                });
            }
        });
        group.setLeaderQueryHandler(this::handleQuery);
        group.addListener(new LeadershipListener());
    }

    /**
     * Renews a lease. If the lease has expired, the stage completes only after its keys are deleted.
     *
     * @return the new time to live in seconds; 0 if the lease does not exist
     */
    public CompletionStage<Long> renew(long lease) {
        counters.add(StoreCounters.Kind.LEASE_RENEWALS, 1);
        return calls.enqueueCall(lease, true).thenApply(TimeToLive::grantedSeconds);
    }

    /** {@return the remaining time to live of a lease, according to the leader} */
    public CompletionStage<TimeToLive> timeToLive(long lease) {
        return calls.enqueueCall(lease, false);
    }

    /**
     * Performs a write if a lease has not been renewed for {@code idleMillis}. Renewals of the lease wait for the
     * outcome. A client whose renewal is acknowledged has therefore either prevented the write, or sees it in a
     * linearizable read. The write must include this leader's term. A suspension of expiry does not affect the idle
     * time. A new leader measures it from the latest renewal that the log allows.
     *
     * @param write called on the keeper's worker thread; must not block
     * @return the number of milliseconds until the lease can have been idle for that long; 0 after the write was
     *     attempted, or if the lease does not exist. The stage fails if this member is not the leader
     */
    public CompletionStage<Long> ifIdle(long lease, long idleMillis, Supplier<CompletionStage<?>> write) {
        CompletableFuture<Long> result = new CompletableFuture<>();
        worker.execute(() -> {
            if (leader == null) {
                result.completeExceptionally(
                        new NotAcceptedException(Refusal.NOT_LEADER, 0, "this member is not the leader"));
            } else {
                leader.writeIfIdle(lease, idleMillis, write, result);
            }
        });
        return result;
    }

    /**
     * Writes the lease clock and all renewals to the log, so that the next leader continues from there. Call it before
     * the leader stops. The stage completes with true when that is done, or with false if it fails or this member is not
     * the leader.
     */
    public CompletionStage<Boolean> prepareToLeave() {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        worker.execute(() -> {
            if (leader == null) {
                done.complete(false);
            } else {
                leader.prepareToLeave(done);
            }
        });
        return done;
    }

    /** {@return the clock of leases, for other timeouts of the leader} It runs only while this member is the leader. */
    public QuorumClock leaseClock() {
        return leaseClock;
    }

    /** Stops the lease timers. Pending calls fail. */
    @Override
    public void close() {
        worker.close();
        calls.close();
    }

    /**
     * Handles a lease request from another member, and fails if this member is not the leader. The constructor
     * registers this method with the group. If another {@linkplain RaftGroup#setLeaderQueryHandler handler} replaces it, that
     * handler must pass on every request whose first byte is 1.
     */
    public CompletionStage<ByteBuffer> handleQuery(ByteBuffer bytes) {
        LeaseBatchRequest request = LeaseBatchRequest.decode(bytes);
        CompletableFuture<ByteBuffer> response = new CompletableFuture<>();
        worker.execute(() -> {
            if (leader == null) {
                response.completeExceptionally(new NotAcceptedException(
                        Refusal.NOT_LEADER,
                        0,
                        "this member is not the leader, or has not yet applied the entries of earlier terms"));
            } else {
                leader.handleRequest(request, response);
            }
        });
        return response;
    }

    /** @deprecated Use {@link #handleQuery(ByteBuffer)}. */
    @Deprecated
    public CompletionStage<ByteBuffer> answer(ByteBuffer bytes) {
        return handleQuery(bytes);
    }

    private void startLeading(long term) {
        stopLeading();
        leaseClock.resume();
        leader = new LeaseLeader(group, store, worker, clock, leaseClock, term, electionMillis, expiryPolicy);
    }

    private void stopLeading() {
        if (leader != null) {
            leader.stop();
            leader = null;
        }
    }

    /** Sends requests through the group, or handles them locally if this member is the leader. */
    private final class GroupLeaderChannel implements LeaseCallBatcher.LeaderChannel {
        @Override
        public CompletionStage<ByteBuffer> send(ByteBuffer request) {
            return leader == null ? group.queryLeader(request) : handleQuery(request);
        }

        @Override
        public boolean canServeLocally() {
            return leader != null && leader.isLeadershipConfirmed();
        }
    }

    /** Is notified on the group's event loop when this member gains or loses leadership. */
    private final class LeadershipListener implements RaftListener {
        @Override
        public void onRoleChanged(Role role, long term, long leaderId, String reason) {
            if (role != Role.LEADER) {
                mayLead = false;
                worker.execute(LeaseKeeper.this::stopLeading);
            }
        }

        @Override
        public void onLeaderReady(long term) {
            mayLead = true;
            worker.execute(() -> startLeading(term));
        }
    }
}
