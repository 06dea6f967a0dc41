package io.fairlead.chaos.workload;

import io.fairlead.chaos.check.KvModel;
import io.fairlead.chaos.check.LinearizabilityChecker;
import io.fairlead.chaos.check.Operation;
import io.fairlead.chaos.check.Verdict;
import io.fairlead.chaos.cluster.SimCluster;
import io.fairlead.chaos.cluster.SimMember;
import io.fairlead.chaos.sim.Randomness;
import io.fairlead.chaos.sim.RareConditions;
import io.fairlead.raft.Consistency;
import io.fairlead.raft.RaftException;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.spi.StateMachine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Clients of the replicated map, each with one request in flight at a time. Their results are recorded and checked.
 *
 * <p><b>Threads:</b> one.
 */
public final class MapClients implements Workload<MapMachine.Result> {
    private static final long LABEL = 9;
    private static final double STALE_READ_FRACTION = 0.2;
    private static final double REENTRANT_RUN_FRACTION = 0.5;
    private static final double REENTRANT_CALL_FRACTION = 0.3;
    private static final Duration MAX_STALENESS = Duration.ofSeconds(2);

    private final SimCluster<MapMachine.Result> cluster;
    private final Load load;
    private final Randomness random;
    private final List<Call> calls = new ArrayList<>();
    private final List<Call> timedOut = new ArrayList<>();
    private final ClientOracle oracle = new ClientOracle();
    private final QueryClient queries;
    /** Decides whether a client sends its next request from within the response callback. Most runs never do that. */
    private final Randomness reentrantRandom;

    private final boolean sendsFromCallbacks;
    private final boolean usesGroupRead;
    private long nextSerial = 1;
    private long nextProcess = 1;
    private int pending;
    private boolean running;
    private long acknowledged;
    private long rejected;
    private long unknown;

    /**
     * The load that the simulated clients generate. Times are in nanoseconds.
     *
     * @param clients the number of clients
     * @param meanThinkTime the mean pause between a client's requests
     * @param keys the number of keys that the clients share
     * @param readShare the fraction of requests that are reads
     * @param casShare the fraction of requests that are compare-and-sets
     * @param maxPadding the maximum number of padding bytes per command
     * @param patience the clients' request timeout
     */
    public record Load(
            int clients,
            long meanThinkTime,
            int keys,
            double readShare,
            double casShare,
            int maxPadding,
            long patience) {}

    /** Creates the clients without starting them. */
    public MapClients(SimCluster<MapMachine.Result> cluster, Load load) {
        this.cluster = cluster;
        this.load = load;
        this.random = Randomness.of(cluster.seed(), "clients");
        this.queries = new QueryClient(cluster);
        this.reentrantRandom = Randomness.of(cluster.seed(), "haste");
        this.sendsFromCallbacks =
                RareConditions.areEnabledFor(cluster.seed()) && reentrantRandom.chance(REENTRANT_RUN_FRACTION);
        this.usesGroupRead = RareConditions.areEnabledFor(cluster.seed())
                && Randomness.of(cluster.seed(), "reads").chance(0.5);
        cluster.invariants().add(oracle);
        cluster.invariants().add(new EqualContent());
    }

    @Override
    public void start() {
        running = true;
        for (int i = 0; i < load.clients(); i++) {
            new Client(nextProcess++).scheduleNextRequest();
        }
    }

    @Override
    public void stop() {
        running = false;
    }

    @Override
    public int pending() {
        timedOut.removeIf(call -> call.hasResponse || !call.isSameProcessRunning());
        return pending + timedOut.size() + queries.pendingCount();
    }

    /**
     * Returns the history for the linearizability check, in log order, with each read after the write that it saw.
     *
     * <p>The log resolves unknown outcomes. A write that no member applied is omitted, because the cluster has
     * converged and never will apply it. An applied write without a response ends when a later write in the log is
     * acknowledged.
     */
    public List<Operation<KvModel.Input, KvModel.Output>> historyInLogOrder() {
        List<AppliedCall> inLogOrder = new ArrayList<>();
        List<OrderedOperation> placed = new ArrayList<>();
        for (Call call : calls) {
            ClientOracle.Effect effect = oracle.effectOfCommand(call.serial);
            if (effect != null) {
                inLogOrder.add(new AppliedCall(call, effect));
            } else if (call.output != null) {
                placed.add(new OrderedOperation(
                        oracle.logIndexOfValue(call.output.value()),
                        true,
                        call.toHistoryOperation(call.output, call.endedAt)));
            }
        }
        inLogOrder.sort((a, b) -> Long.compare(b.effect.index(), a.effect.index()));
        long nextResponseTime = Long.MAX_VALUE;
        for (AppliedCall applied : inLogOrder) {
            Call call = applied.call;
            ClientOracle.Effect effect = applied.effect;
            if (call.output != null) {
                nextResponseTime = Math.min(nextResponseTime, call.endedAt);
            }
            KvModel.Output output = effect.succeeded() ? KvModel.Output.DONE : KvModel.Output.NOT_DONE;
            long end = call.output != null ? call.endedAt : Math.max(call.invokedAt, nextResponseTime);
            placed.add(
                    new OrderedOperation(effect.written(), !effect.succeeded(), call.toHistoryOperation(output, end)));
        }
        placed.sort(null);
        return placed.stream().map(OrderedOperation::operation).toList();
    }

    private record AppliedCall(Call call, ClientOracle.Effect effect) {}

    /**
     * An operation with its sort key: the log index of the write that it made or observed, and whether it only observed
     * it.
     */
    private record OrderedOperation(long index, boolean isReadOnly, Operation<KvModel.Input, KvModel.Output> operation)
            implements Comparable<OrderedOperation> {
        @Override
        public int compareTo(OrderedOperation other) {
            if (index != other.index) {
                return Long.compare(index, other.index);
            }
            return isReadOnly != other.isReadOnly
                    ? Boolean.compare(isReadOnly, other.isReadOnly)
                    : Long.compare(operation.invokedAt(), other.operation.invokedAt());
        }
    }

    @Override
    public String summary() {
        return acknowledged + " acknowledged, " + rejected + " rejected, " + unknown + " unknown";
    }

    @Override
    public long acknowledged() {
        return acknowledged;
    }

    @Override
    public void readEverywhere() {
        for (SimMember<MapMachine.Result> member : cluster.members().values()) {
            if (member.isUp()) {
                for (long key = 0; key < load.keys(); key++) {
                    new Client(nextProcess++).sendRequest(member, KvModel.Input.get(key));
                }
            }
        }
    }

    @Override
    public void writeOnce(SimMember<MapMachine.Result> member) {
        new Client(nextProcess++).sendRequest(member, newRandomPut());
    }

    @Override
    public boolean alike(StateMachine<MapMachine.Result> left, StateMachine<MapMachine.Result> other) {
        return left instanceof MapMachine first
                && other instanceof MapMachine second
                && first.digest() == second.digest();
    }

    @Override
    public void checkAtEnd() {
        Verdict verdict = new LinearizabilityChecker<>(new KvModel()).checkInOrder(historyInLogOrder());
        if (verdict instanceof Verdict.NotLinearizable violation) {
            throw new AssertionError("H1 linearizable: " + violation.explanation());
        }
        if (verdict instanceof Verdict.Unknown undecided) {
            throw new AssertionError("H0 history undecided: " + undecided.reason());
        }
    }

    private KvModel.Input newRandomPut() {
        long key = random.below(load.keys());
        return KvModel.Input.put(key, nextSerial * 1000 + key);
    }

    private final class Client {
        private long process;
        private long lastSeen;
        private long lastKey;
        private long session;
        private final Map<Long, Long> seen = new HashMap<>();

        Client(long process) {
            this.process = process;
        }

        /** Returns the highest log index that this client has seen for a key. Its later reads must not be older. */
        long highestSeenIndex(long key) {
            return seen.getOrDefault(key, 0L);
        }

        void recordSeenIndex(long key, long index) {
            session = Math.max(session, index);
            seen.merge(key, index, Math::max);
        }

        void scheduleNextRequest() {
            cluster.scheduler()
                    .scheduleAfter(random.exponential((double) load.meanThinkTime()), LABEL, this::sendNextRequest);
        }

        private void sendNextRequest() {
            if (!running) {
                return;
            }
            List<SimMember<MapMachine.Result>> up = new ArrayList<>();
            cluster.members().values().stream().filter(SimMember::isUp).forEach(up::add);
            if (up.isEmpty()) {
                scheduleNextRequest();
                return;
            }
            SimMember<MapMachine.Result> member = random.pick(up);
            KvModel.Input input = nextRandomRequest();
            boolean allowsStale = input.kind() == KvModel.Kind.GET && random.chance(STALE_READ_FRACTION);
            if (input.kind() == KvModel.Kind.GET && !allowsStale) {
                member = findStaleLeader(up).orElse(member);
            }
            queries.maybeSendQuery(member);
            sendRequest(member, input, allowsStale);
        }

        /**
         * Returns a deposed leader that still considers itself the leader, if any. It is the member most likely to
         * serve a stale read.
         */
        private Optional<SimMember<MapMachine.Result>> findStaleLeader(List<SimMember<MapMachine.Result>> up) {
            SimMember<MapMachine.Result> latest = cluster.leader().orElse(null);
            return up.stream()
                    .filter(member -> member != latest && member.isLeader())
                    .findFirst();
        }

        private KvModel.Input nextRandomRequest() {
            double kind = random.unit();
            if (kind < load.readShare()) {
                lastKey = random.below(load.keys());
                return KvModel.Input.get(lastKey);
            }
            if (kind < load.readShare() + load.casShare() && lastSeen != 0) {
                return KvModel.Input.cas(lastKey, lastSeen, nextSerial * 1000 + lastKey);
            }
            return newRandomPut();
        }

        void sendRequest(SimMember<MapMachine.Result> member, KvModel.Input input) {
            sendRequest(member, input, false);
        }

        private void sendRequest(SimMember<MapMachine.Result> member, KvModel.Input input, boolean allowsStale) {
            RaftGroup<MapMachine.Result> group = member.group();
            if (group == null) {
                scheduleNextRequest();
                return;
            }
            Call call = new Call(this, member, input, allowsStale);
            cluster.trace().recordEvent(member.id(), "receives request:", call);
            call.send(group);
        }
    }

    /** A request to one process run of a member. */
    private final class Call {
        private final Client client;
        private final SimMember<MapMachine.Result> member;
        private final int processRun;
        private final KvModel.Input input;
        private final long serial = nextSerial++;
        private final long floor;
        private final long process;
        private final long invokedAt;
        private KvModel.@Nullable Output output;
        private long endedAt;
        private boolean ended;
        private boolean hasResponse;
        private final boolean allowsStale;

        Call(Client client, SimMember<MapMachine.Result> member, KvModel.Input input, boolean allowsStale) {
            this.client = client;
            this.allowsStale = allowsStale;
            this.member = member;
            this.processRun = member.processRun();
            this.input = input;
            this.floor = oracle.minReadIndex(input.key());
            this.process = client.process;
            this.invokedAt = now();
            if (!allowsStale) {
                calls.add(this);
            }
            pending++;
        }

        boolean isSameProcessRunning() {
            return member.processRun() == processRun && member.isUp();
        }

        void send(RaftGroup<MapMachine.Result> group) {
            cluster.scheduler().scheduleAfter(load.patience(), LABEL, this::onTimeout);
            CompletionStage<MapMachine.Result> response;
            if (input.kind() == KvModel.Kind.GET && member.machine() instanceof MapMachine machine) {
                Consistency consistency =
                        allowsStale ? Consistency.bounded(MAX_STALENESS, client.session) : Consistency.LINEARIZABLE;
                Supplier<MapMachine.Result> read = () -> machine.get(input.key());
                response = usesGroupRead
                        ? group.read(consistency, read)
                        : readBarrier(group, consistency).thenApply(index -> read.get());
            } else {
                int padding = load.maxPadding() == 0 ? 0 : (int) random.below(load.maxPadding());
                response = group.propose(new MapCommand(serial, input).encode(padding));
            }
            BiConsumer<MapMachine.@Nullable Result, @Nullable Throwable> end = this::onResponse;
            response.whenComplete(end);
        }

        /** Starts a read barrier. Half of the requests use the variant that completes on the client's executor. */
        private CompletionStage<Long> readBarrier(RaftGroup<?> group, Consistency consistency) {
            return serial % 2 == 0
                    ? group.readBarrier(consistency)
                    : group.readBarrier(consistency, task -> cluster.scheduler().scheduleAfter(0, LABEL, task));
        }

        private void onResponse(MapMachine.@Nullable Result result, @Nullable Throwable failure) {
            hasResponse = true;
            if (ended || !isSameProcessRunning()) {
                return; // Ignore a response after the timeout, or from a process that has crashed.
            }
            if (result != null) {
                onSuccess(result);
            } else {
                onFailure(failure instanceof CompletionException wrapped ? wrapped.getCause() : failure);
            }
        }

        private void onSuccess(MapMachine.Result result) {
            if (input.kind() == KvModel.Kind.GET) {
                long atLeast = allowsStale ? client.highestSeenIndex(input.key()) : floor;
                runAndReportViolation(() -> oracle.checkAndRecordRead(input.key(), result, atLeast, member.id()));
                client.lastSeen = result.value();
            } else {
                runAndReportViolation(() -> oracle.checkAndRecordWrite(serial, input, result));
            }
            boolean changedNothing = input.kind() == KvModel.Kind.CAS && result.value() == 0;
            client.recordSeenIndex(input.key(), changedNothing ? 0 : result.index());
            markCompleted();
            acknowledged++;
            output = new KvModel.Output(result.value());
            endedAt = now();
            if (sendsFromCallbacks && reentrantRandom.chance(REENTRANT_CALL_FRACTION)) {
                client.sendNextRequest();
            } else {
                client.scheduleNextRequest();
            }
        }

        private void runAndReportViolation(Runnable check) {
            try {
                check.run();
            } catch (AssertionError violation) {
                cluster.reportFailure(violation);
            }
        }

        private void onFailure(@Nullable Throwable failure) {
            if (!(failure instanceof RaftException known)) {
                cluster.reportFailure(
                        new AssertionError("a request failed with an exception other than RaftException", failure));
                return;
            }
            markCompleted();
            cluster.trace().recordEvent(member.id(), "rejects " + this + ":", known);
            if (known.effect() == RaftException.Effect.NONE) {
                rejected++;
                runAndReportViolation(() -> oracle.recordRejection(serial));
                client.scheduleNextRequest();
            } else {
                continueWithNewProcessId();
            }
        }

        /** Handles the client's timeout, after the member has crashed or failed to respond. */
        private void onTimeout() {
            if (!ended) {
                markCompleted();
                if (isSameProcessRunning()) {
                    timedOut.add(this); // The member must still complete the request eventually.
                }
                continueWithNewProcessId();
            }
        }

        private void continueWithNewProcessId() {
            unknown++;
            client.process = nextProcess++;
            client.scheduleNextRequest();
        }

        Operation<KvModel.Input, KvModel.Output> toHistoryOperation(KvModel.Output known, long end) {
            return new Operation<>(process, input, known, Operation.Outcome.OK, invokedAt, end);
        }

        @Override
        public String toString() {
            return "p" + process + " #" + serial + " " + input;
        }

        private void markCompleted() {
            ended = true;
            pending--;
        }

        private long now() {
            return cluster.scheduler().now();
        }
    }
}
