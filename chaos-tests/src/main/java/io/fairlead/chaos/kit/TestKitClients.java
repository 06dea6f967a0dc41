package io.fairlead.chaos.kit;

import io.fairlead.chaos.cluster.SimCluster;
import io.fairlead.chaos.cluster.SimMember;
import io.fairlead.chaos.invariant.SafetyViolation;
import io.fairlead.chaos.sim.Randomness;
import io.fairlead.chaos.workload.MapClients;
import io.fairlead.chaos.workload.Workload;
import io.fairlead.raft.Consistency;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.spi.StateMachine;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Simulated clients that propose the test's commands. Each has one request in flight at a time. */
final class TestKitClients<M extends StateMachine<R>, R> implements Workload<R> {
    private static final long LABEL = 10;

    private final SimCluster<R> cluster;
    private final MapClients.Load load;
    private final Simulated<M, R> simulated;
    private final StateMachineChecker<M, R> checker;
    private final MachineFactory<M, R> machines;
    private final Randomness random;
    private boolean running;
    private int pending;
    private long acknowledged;
    private long failed;

    TestKitClients(
            SimCluster<R> cluster,
            MapClients.Load load,
            Simulated<M, R> simulated,
            StateMachineChecker<M, R> checker,
            MachineFactory<M, R> machines) {
        this.cluster = cluster;
        this.load = load;
        this.simulated = simulated;
        this.checker = checker;
        this.random = Randomness.of(cluster.seed(), "kit");
        this.machines = machines;
        checker.attachTo(cluster);
        machines.attachTo(cluster);
    }

    @Override
    public void start() {
        running = true;
        for (int i = 0; i < load.clients(); i++) {
            scheduleNextRequest();
        }
    }

    @Override
    public void stop() {
        running = false;
    }

    private void scheduleNextRequest() {
        cluster.scheduler()
                .scheduleAfter(random.exponential((double) load.meanThinkTime()), LABEL, this::sendNextRequest);
    }

    private void sendNextRequest() {
        List<SimMember<R>> up = new ArrayList<>();
        cluster.members().values().stream()
                .filter(member -> member.group() != null)
                .forEach(up::add);
        if (running && up.isEmpty()) {
            scheduleNextRequest();
        } else if (running) {
            propose(random.pick(up));
        }
    }

    private void propose(SimMember<R> member) {
        ByteBuffer command = simulated.newCommand(random);
        RaftGroup<R> group = Objects.requireNonNull(member.group());
        Call call = new Call(member, command.asReadOnlyBuffer());
        call.registerResponseAndTimeoutHandlers(group.propose(command));
    }

    @Override
    public int pending() {
        return pending;
    }

    @Override
    public void writeOnce(SimMember<R> member) {
        if (member.group() != null) {
            propose(member);
        }
    }

    @Override
    public void readEverywhere() {
        for (SimMember<R> member : cluster.members().values()) {
            RaftGroup<R> group = member.group();
            if (group != null) {
                new Call(member, null).registerResponseAndTimeoutHandlers(group.readBarrier(Consistency.LINEARIZABLE));
            }
        }
    }

    @Override
    public boolean alike(StateMachine<R> first, StateMachine<R> other) {
        return Objects.equals(
                simulated.stateOf(unwrapStateMachine(first)), simulated.stateOf(unwrapStateMachine(other)));
    }

    @SuppressWarnings("unchecked") // The test kit has created all state machines of this cluster.
    private M unwrapStateMachine(StateMachine<R> wrapped) {
        return ((CheckedMachine<M, R>) wrapped).delegate();
    }

    @Override
    public void checkAtEnd() {
        for (SimMember<R> member : cluster.members().values()) {
            StateMachine<R> machine = member.machine();
            if (machine != null) {
                checker.checkFinalState(member.id(), unwrapStateMachine(machine));
            }
        }
    }

    @Override
    public void releaseResources() {
        machines.close();
    }

    @Override
    public long acknowledged() {
        return acknowledged;
    }

    @Override
    public String summary() {
        return acknowledged + " acknowledged, " + failed + " rejected or unknown";
    }

    /** A request to one process run of a member. The command is null for a read. */
    private final class Call {
        private final SimMember<R> member;
        private final int processRun;
        private final @Nullable ByteBuffer command;
        private boolean ended;

        Call(SimMember<R> member, @Nullable ByteBuffer command) {
            this.member = member;
            this.processRun = member.processRun();
            this.command = command;
            pending++;
        }

        void registerResponseAndTimeoutHandlers(CompletionStage<?> response) {
            cluster.scheduler().scheduleAfter(load.patience(), LABEL, () -> completeRequest(false));
            BiConsumer<@Nullable Object, @Nullable Throwable> whenDone = this::onResponse;
            response.whenComplete(whenDone);
        }

        @SuppressWarnings("unchecked") // A proposal's result has the state machine's result type.
        private void onResponse(@Nullable Object response, @Nullable Throwable failure) {
            if (member.processRun() != processRun || !member.isUp()) {
                return; // Ignore a response from a process that has crashed.
            }
            ByteBuffer proposed = command;
            if (failure == null
                    && response != null
                    && proposed != null
                    && !simulated.isValidResult(proposed, (R) response)) {
                checker.reportFailure(new SafetyViolation(
                        "K4", "results are valid", "member " + member.id() + " returned " + response));
            }
            completeRequest(failure == null);
        }

        private void completeRequest(boolean succeeded) {
            if (!ended) {
                ended = true;
                pending--;
                acknowledged += succeeded ? 1 : 0;
                failed += succeeded ? 0 : 1;
                if (command != null) {
                    scheduleNextRequest();
                }
            }
        }
    }
}
