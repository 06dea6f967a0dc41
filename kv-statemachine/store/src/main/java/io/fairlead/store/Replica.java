package io.fairlead.store;

import com.google.protobuf.MessageLite;
import io.fairlead.kv.KvCommand;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.KvStateMachine;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.maintenance.MemberSupervisor;
import io.fairlead.kv.maintenance.ReplicationQuery;
import io.fairlead.kv.maintenance.StoreMaintenance;
import io.fairlead.kv.mvcc.StoreClosedException;
import io.fairlead.kv.proto.Member;
import io.fairlead.kv.proto.RaiseFeatureLevelRequest;
import io.fairlead.kv.remote.ReplicationState;
import io.fairlead.kv.space.Retention;
import io.fairlead.kv.watch.Watches;
import io.fairlead.raft.Consistency;
import io.fairlead.raft.Membership;
import io.fairlead.raft.NotAcceptedException;
import io.fairlead.raft.RaftConfig;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.RaftListener;
import io.fairlead.raft.RaftNode;
import io.fairlead.raft.RaftStatus;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Refusal;
import io.fairlead.raft.message.RepairState;
import io.fairlead.raft.runtime.Group;
import io.fairlead.raft.runtime.ThreadWorkers;
import io.fairlead.raft.spi.Metrics;
import io.fairlead.raft.spi.Worker;
import io.fairlead.store.StoreException.Reason;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One run of a member: its Raft node, its store and their background tasks. A repair replaces it.
 *
 * <p><b>Threads:</b> any. The constructor and {@link #close} block.
 */
final class Replica implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Replica.class);

    /** Every release of this module supports this level, so it needs no poll of the members. Later levels do. */
    private static final int MIN_FEATURE_LEVEL = 3;

    private static final long RETRY_NANOS = 50_000_000;

    final RaftGroup<KvResult> group;
    final KvStore store;
    final Watches watches;
    final StoreMaintenance maintenance;
    final PeerTransport transport;

    private final StoreSettings settings;
    private final MemberSupervisor.Reports reports;
    private final Worker worker;
    private final PeerMonitor peers;
    private final MemberHealth health;
    private final Deque<Runnable> closeSteps = new ArrayDeque<>();
    private final boolean startedWithData;
    private volatile boolean hasLeader;
    private volatile boolean hasCaughtUp;
    private volatile boolean isFenced;
    private volatile boolean hasDiverged;

    Replica(
            StoreSettings settings,
            StoreDirectory directory,
            long id,
            Metrics metrics,
            MemberSupervisor.Reports reports) {
        this.settings = settings;
        this.reports = reports;
        try {
            RaftConfig config = settings.raftConfig(directory.disk().measureLogBytes());
            transport = new PeerTransport(settings, id);
            closeSteps.push(transport::close);
            KvStateMachine machine = KvStateMachine.open(directory.data().resolve("kv"), StoreSettings.kvOptions());
            closeSteps.push(machine::closeWithoutFlush);
            store = machine.store();
            watches = machine.watches();
            RaftNode node = RaftNode.builder()
                    .clusterId(settings.clusterId())
                    .memberId(id)
                    .dataDirectory(directory.data())
                    .transport(transport)
                    .config(config)
                    .workers(new ThreadWorkers(StoreMember.THREAD_PREFIX))
                    .loops(1)
                    .metrics(metrics)
                    .build();
            closeSteps.push(node::close);
            group = node.openGroup(StoreSettings.GROUP, Membership.of(), machine);
            if (settings.address().isEmpty() && group.configuration().members().size() != 1) {
                throw new StoreException(
                        Reason.FAILED,
                        settings.directory() + " belongs to a store with other members: set address() and peers()");
            }
            startedWithData = group.status().repairState() == RepairState.INTACT && !store.awaitsRevisionSkip();
            maintenance = new StoreMaintenance(
                    node,
                    group,
                    store,
                    watches,
                    config,
                    StoreMaintenance.Options.of(settings.maxBytes(), Retention.ofTime(settings.historyRetention())),
                    this::onMismatch);
            closeSteps.push(maintenance::close);
            closeSteps.push(this::closeGroup);
            closeSteps.push(maintenance::stopBackgroundTasks);
            worker = node.workers().start("peers");
            closeSteps.push(worker::close);
            maintenance.quota().limitGrowth(directory.disk()::allowedGrowthBytes);
            group.setLeaderQueryHandler(
                    ReplicationQuery.addTo(maintenance.leases()::handleQuery, group, settings.electionTimeout()));
            health = new MemberHealth(group, store, settings.address());
            peers = new PeerMonitor(settings, group, transport, worker, health);
            transport.answerWith(this::describe);
            if (directory.wasCreatedAlone()) {
                transport.reportExpectedIdsTo(this::stopIfReplacingMember);
            }
            node.start();
            start(directory);
        } catch (RuntimeException | Error e) {
            close();
            throw e;
        }
    }

    private void start(StoreDirectory directory) {
        group.addListener(new RaftListener() {
            @Override
            public void onRoleChanged(RaftStatus.Role role, long term, long leader, String why) {
                hasLeader = leader != 0 && role != RaftStatus.Role.STOPPED;
            }
        });
        var unused = group.stopped().whenComplete((done, failure) -> {
            isFenced = true;
            if (failure != null) {
                reports.failed(Failures.unwrap(failure));
            }
        });
        if (!settings.address().isEmpty()) {
            worker.execute(peers::tick);
        }
        worker.execute(directory.isJoining() ? () -> join(directory) : this::catchUp);
    }

    /** The IDs of a new store are random, so Raft cannot tell that it has taken the place of another store's member. */
    private void stopIfReplacingMember(long expectedId) {
        if (expectedId != group.memberId()
                && group.configuration().members().size() == 1
                && group instanceof Group<KvResult> running) {
            running.reportHistoryConflict("it has created a new store at " + settings.address()
                    + ", where another store has a member. To take that member's place, it needs peers() and an empty"
                    + " directory");
        }
    }

    private PeerInfo describe() {
        Configuration members = group.configuration();
        RaftStatus status = group.status();
        return new PeerInfo(
                group.memberId(),
                settings.address(),
                isFenced ? 0 : status.leader(),
                status.configurationIndex() == 1,
                members,
                "");
    }

    /** Whether the store differs from the majority although its files are intact. */
    boolean hasDiverged() {
        return hasDiverged;
    }

    private void onMismatch() {
        isFenced = true;
        hasDiverged = !store.isCorrupt();
        reports.differs(new StoreException(
                Reason.FAILED, "the data of this member is corrupt, or differs from that of the others"));
    }

    private void join(StoreDirectory directory) {
        if (settings.peers().isEmpty()) {
            reports.failed(
                    new StoreException(Reason.FAILED, "this member has not finished joining: set join() or peers()"));
            return;
        }
        var unused = group.join(settings.peers().toArray(String[]::new))
                .whenCompleteAsync(
                        (members, failure) -> {
                            if (failure == null) {
                                directory.markJoined();
                                catchUp();
                            } else if (Failures.unwrap(failure) instanceof NotAcceptedException refused
                                    && refused.reason() == Refusal.REMOVED) {
                                reports.failed(new StoreException(
                                        Reason.REJECTED,
                                        false,
                                        "cannot join the store: its members need allowJoining(true), and none may have the address "
                                                + settings.address(),
                                        refused));
                            } else if (!isFenced) {
                                LOG.warn(
                                        "cannot join the store yet: {}",
                                        Failures.unwrap(failure).getMessage());
                                worker.schedule(20 * RETRY_NANOS, () -> join(directory));
                            }
                        },
                        worker::execute);
    }

    /** Waits for the data and the right to vote. The first command of a restored store also advances its revision. */
    private void catchUp() {
        var unused = group.readBarrier(Consistency.LINEARIZABLE)
                .thenCompose(index -> store.featureLevel() >= MIN_FEATURE_LEVEL && !store.awaitsRevisionSkip()
                        ? CompletableFuture.completedFuture(KvResult.of(0))
                        : group.propose(encode(
                                KvCommand.Kind.RAISE_FEATURE_LEVEL,
                                RaiseFeatureLevelRequest.newBuilder()
                                        .setLevel(MIN_FEATURE_LEVEL)
                                        .build())))
                .thenCompose(raised -> promoteIfLearner())
                .whenCompleteAsync(
                        (result, failure) -> {
                            if (failure == null && group.status().repairState() == RepairState.INTACT) {
                                hasCaughtUp = true;
                                var unusedPublication = maintenance.publish(
                                        Member.newBuilder()
                                                .setID(group.memberId())
                                                .setName(Long.toString(group.memberId()))
                                                .build(),
                                        (id, name) -> {});
                            } else if (!isFenced) {
                                worker.schedule(RETRY_NANOS, this::catchUp);
                            }
                        },
                        worker::execute);
    }

    /** Completes the join of a member that lost its disk before it became a voter. */
    private CompletionStage<Configuration> promoteIfLearner() {
        long version = group.status().configurationIndex();
        Configuration members = group.configuration();
        long id = group.memberId();
        return members.learners().contains(id)
                ? group.changeMembership(Membership.of(members).without(id).withVoter(id, settings.address()), version)
                : CompletableFuture.completedFuture(members);
    }

    static ByteBuffer encode(KvCommand.Kind kind, MessageLite request) {
        return KvCommand.encode(kind, new KvCommand.Origin(0, System.currentTimeMillis(), "", 0), request);
    }

    boolean isReady() {
        return hasCaughtUp && !isFenced && (hasLeader || group.status().leader() != 0);
    }

    /** Returns whether local reads can be served, and would include a revision. */
    boolean hasData(long revision) {
        try {
            return !isFenced && (hasCaughtUp || (startedWithData && store.currentRevision() >= revision));
        } catch (StoreClosedException e) {
            return false;
        }
    }

    ReplicationState replication() {
        return health.describe();
    }

    boolean isFenced() {
        return isFenced;
    }

    String problem() {
        String problem = peers.problem();
        return problem.isEmpty() && !hasCaughtUp ? "this member is catching up" : problem;
    }

    private void closeGroup() {
        try {
            maintenance.leases().prepareToLeave().toCompletableFuture().get(2, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            LOG.debug("the remaining time of leases was not recorded, so they may expire later", e);
        }
        group.close();
    }

    @Override
    public void close() {
        isFenced = true;
        while (!closeSteps.isEmpty()) {
            try {
                closeSteps.pop().run();
            } catch (RuntimeException e) {
                LOG.warn("a part of the store failed to close", e);
            }
        }
    }
}
