package io.fairlead.chaos.kv;

import com.google.protobuf.Message;
import io.fairlead.chaos.cluster.SimCluster;
import io.fairlead.chaos.cluster.SimMember;
import io.fairlead.chaos.sim.Randomness;
import io.fairlead.chaos.workload.MapClients;
import io.fairlead.chaos.workload.Workload;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.proto.Event;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.raft.Consistency;
import io.fairlead.raft.RaftException;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.spi.StateMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Simulated store clients, each with one request in flight at a time, and watchers that move between members.
 *
 * <p><b>Threads:</b> one.
 */
final class StoreClients implements Workload<KvResult> {
    private static final long LABEL = 11;
    private static final int KEY_COUNT_FACTOR = 4;
    private static final int WATCHERS = 2;
    private static final double MEAN_WATCH_PAUSE = 300e6;
    private static final double LOCAL_READS = 0.3;

    /** Limits the load to 200 requests per second, because RocksDB is slower to simulate than a map. */
    private static final double MIN_CALL_INTERVAL = 5e6;

    private final SimCluster<KvResult> cluster;
    private final MapClients.Load load;
    private final StoreOracle oracle;
    private final Randomness random;
    private final RequestGenerator requests;
    private final List<PollingWatcher> watchers = new ArrayList<>();
    private final MemberServices services;
    private final List<StreamWatcher> streams = new ArrayList<>();
    private final List<LeaseHolder> holders = new ArrayList<>();
    private final double meanThinkTime;
    private boolean running;
    private int pending;
    private long acknowledged;
    private long rejected;
    private long unknown;
    private long seenIndex;
    private long seenRevision = 1;

    StoreClients(SimCluster<KvResult> cluster, MapClients.Load load, StoreOracle oracle) {
        this.cluster = cluster;
        this.load = load;
        this.oracle = oracle;
        meanThinkTime = Math.max((double) load.meanThinkTime(), MIN_CALL_INTERVAL * load.clients());
        random = Randomness.of(cluster.seed(), "store clients");
        services = new MemberServices(cluster);
        requests = new RequestGenerator(
                Randomness.of(cluster.seed(), "store requests"), KEY_COUNT_FACTOR * load.keys(), load.maxPadding());
    }

    @Override
    public void start() {
        running = true;
        for (int i = 0; i < load.clients(); i++) {
            scheduleNextRequest();
        }
        for (int i = 0; i < WATCHERS; i++) {
            PollingWatcher watcher = new PollingWatcher();
            watchers.add(watcher);
            watcher.scheduleNextPoll();
        }
        services.start();
        LeaseLatenessChecker lateness = new LeaseLatenessChecker(cluster, services, oracle);
        lateness.start();
        for (int i = 0; i < WATCHERS; i++) {
            streams.add(new StreamWatcher(cluster, services, oracle, this::randomMember, i));
            holders.add(new LeaseHolder(cluster, services, oracle, lateness, this::randomMember, i));
        }
        streams.forEach(StreamWatcher::scheduleNextStallOrReconnect);
        holders.forEach(LeaseHolder::start);
    }

    @Override
    public void stop() {
        running = false;
        holders.forEach(LeaseHolder::stop);
    }

    /**
     * Returns the number of pending requests. After the clients have stopped, unexpired leases and lagging watchers
     * count too.
     */
    @Override
    public int pending() {
        if (running) {
            return pending;
        }
        long behind = streams.stream().filter(watcher -> !watcher.isUpToDate()).count();
        return pending + oracle.model().leases().size() + (int) behind;
    }

    /** The longest lease must expire, on a slow clock. */
    @Override
    public long ownPatience() {
        return 2 * TimeUnit.SECONDS.toNanos(RequestGenerator.MAX_LONG_TTL_SECONDS);
    }

    private void scheduleNextRequest() {
        cluster.scheduler().scheduleAfter(random.exponential(meanThinkTime), LABEL, this::sendNextRequest);
    }

    private @Nullable SimMember<KvResult> randomMember() {
        List<SimMember<KvResult>> membersWithOpenStore = membersWithOpenStore();
        return membersWithOpenStore.isEmpty() ? null : random.pick(membersWithOpenStore);
    }

    /** Returns the members whose store is open. A stopping member closes its store before its process ends. */
    private List<SimMember<KvResult>> membersWithOpenStore() {
        return cluster.members().values().stream()
                .filter(member -> member.machine() instanceof ModelledStore store && !store.isClosed())
                .toList();
    }

    private void sendNextRequest() {
        if (!running) {
            return;
        }
        SimMember<KvResult> member = randomMember();
        if (member == null) {
            scheduleNextRequest();
        } else if (!random.chance(load.readShare())) {
            new Write(member, requests.nextWrite(oracle.model(), running), true).sendWithTimeout();
        } else if (random.chance(LOCAL_READS)) {
            readLocally(member, requests.nextRead(oracle.model().revision()), 1);
            scheduleNextRequest();
        } else {
            new Read(member, requests.nextRead(oracle.model().revision()), true).sendWithTimeout();
        }
    }

    /** Performs and checks a local read, which may be stale. */
    private void readLocally(SimMember<KvResult> member, RangeRequest range, long floor) {
        KvResult result = storeOf(member).store().range(range);
        oracle.checkRead(member.id(), range, result, floor);
    }

    private static ModelledStore storeOf(SimMember<KvResult> member) {
        return (ModelledStore) Objects.requireNonNull(member.machine());
    }

    @Override
    public void writeOnce(SimMember<KvResult> member) {
        if (member.group() != null) {
            new Write(member, requests.nextWrite(oracle.model(), running), false).sendWithTimeout();
        }
    }

    @Override
    public void readEverywhere() {
        membersWithOpenStore()
                .forEach(member -> new Read(member, RequestGenerator.allKeysRangeRequest(0), false).sendWithTimeout());
    }

    @Override
    public boolean alike(StateMachine<KvResult> first, StateMachine<KvResult> other) {
        return ((ModelledStore) first).store().hash()
                == ((ModelledStore) other).store().hash();
    }

    @Override
    public void checkAtEnd() {
        for (SimMember<KvResult> member : membersWithOpenStore()) {
            ModelledStore store = storeOf(member);
            store.store().compacted(store.store().compactedRevision()).join();
            store.checkAgainstModel();
            watchers.forEach(watcher -> watcher.pollChanges(member));
        }
    }

    @Override
    public long acknowledged() {
        return acknowledged;
    }

    @Override
    public String summary() {
        return acknowledged + " acknowledged, " + rejected + " rejected, " + unknown + " unknown, revision "
                + oracle.model().revision();
    }

    @Override
    public String options() {
        return StoreSimulation.OPTION;
    }

    /**
     * A watcher that polls random members and must see every change exactly once. It skips revisions that were
     * compacted before it read them.
     */
    private final class PollingWatcher {
        private long next = 1;

        void scheduleNextPoll() {
            cluster.scheduler().scheduleAfter(random.exponential(MEAN_WATCH_PAUSE), LABEL, this::pollRandomMember);
        }

        private void pollRandomMember() {
            if (running) {
                SimMember<KvResult> member = randomMember();
                if (member != null) {
                    pollChanges(member);
                }
                scheduleNextPoll();
            }
        }

        void pollChanges(SimMember<KvResult> member) {
            List<Event> events = new ArrayList<>();
            var store = storeOf(member).store();
            KvResult result = store.changes(KeyRange.all(), next, true, events::add);
            oracle.checkPolledEvents(member.id(), next, events, result, store.compactedRevision());
            next = result.isError() ? store.compactedRevision() : Math.max(next, result.revision() + 1);
        }
    }

    /** A request to one process run of a member. */
    private abstract class Call {
        final SimMember<KvResult> member;
        private final int processRun;
        private final boolean schedulesNext;
        private boolean ended;

        Call(SimMember<KvResult> member, boolean schedulesNext) {
            this.member = member;
            this.processRun = member.processRun();
            this.schedulesNext = schedulesNext;
            pending++;
        }

        /** Sends the request through the given Raft group. */
        abstract CompletionStage<KvResult> send(RaftGroup<KvResult> group);

        /** Checks the result against the model. */
        abstract void checkResult(KvResult result);

        /** Called if the request was rejected and certainly had no effect. */
        abstract void onRejected();

        void sendWithTimeout() {
            cluster.trace().recordEvent(member.id(), "receives request:", this);
            cluster.scheduler().scheduleAfter(load.patience(), LABEL, this::onTimeout);
            BiConsumer<@Nullable KvResult, @Nullable Throwable> whenDone = this::onResponse;
            send(Objects.requireNonNull(member.group())).whenComplete(whenDone);
        }

        private void onResponse(@Nullable KvResult result, @Nullable Throwable failure) {
            if (ended || member.processRun() != processRun || !member.isUp()) {
                return; // Ignore a response after the timeout, or from a process that has crashed.
            }
            completeRequest();
            if (result != null) {
                acknowledged++;
                checkResult(result);
                return;
            }
            Throwable reason = failure instanceof CompletionException wrapped ? wrapped.getCause() : failure;
            if (!(reason instanceof RaftException known)) {
                cluster.reportFailure(
                        new AssertionError("a request failed with an exception other than RaftException", failure));
            } else if (known.effect() == RaftException.Effect.NONE) {
                rejected++;
                onRejected();
            } else {
                unknown++;
            }
        }

        private void onTimeout() {
            if (!ended) {
                unknown++;
                completeRequest();
            }
        }

        private void completeRequest() {
            ended = true;
            pending--;
            if (schedulesNext) {
                scheduleNextRequest();
            }
        }
    }

    private final class Write extends Call {
        private final Message request;
        private final long serial;
        private final long floor = seenIndex;

        Write(SimMember<KvResult> member, Message request, boolean schedulesNext) {
            super(member, schedulesNext);
            this.request = request;
            serial = oracle.recordRequest(request);
        }

        @Override
        CompletionStage<KvResult> send(RaftGroup<KvResult> group) {
            return group.propose(RequestGenerator.encodeCommand(serial, request));
        }

        @Override
        void checkResult(KvResult result) {
            seenIndex = Math.max(seenIndex, oracle.checkWrite(member.id(), serial, result, floor));
            seenRevision = Math.max(seenRevision, result.revision());
        }

        @Override
        void onRejected() {
            oracle.recordRejection(serial);
        }

        @Override
        public String toString() {
            return "#" + serial + " " + request.getDescriptorForType().getName();
        }
    }

    private final class Read extends Call {
        private final RangeRequest range;
        private final long floor = seenRevision;

        Read(SimMember<KvResult> member, RangeRequest range, boolean schedulesNext) {
            super(member, schedulesNext);
            this.range = range;
        }

        @Override
        CompletionStage<KvResult> send(RaftGroup<KvResult> group) {
            ModelledStore store = storeOf(member);
            return group.readBarrier(Consistency.LINEARIZABLE)
                    .thenApply(index -> store.store().range(range));
        }

        @Override
        void checkResult(KvResult result) {
            oracle.checkRead(member.id(), range, result, floor);
            seenRevision = Math.max(seenRevision, result.revision());
        }

        @Override
        void onRejected() {}

        @Override
        public String toString() {
            return "read " + range.getKey().toStringUtf8() + " at " + range.getRevision();
        }
    }
}
