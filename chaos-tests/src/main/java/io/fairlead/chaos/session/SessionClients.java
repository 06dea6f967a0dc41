package io.fairlead.chaos.session;

import io.fairlead.chaos.cluster.SimCluster;
import io.fairlead.chaos.cluster.SimMember;
import io.fairlead.chaos.sim.Randomness;
import io.fairlead.chaos.sim.SimWorkers;
import io.fairlead.chaos.workload.MapClients;
import io.fairlead.chaos.workload.Subject;
import io.fairlead.chaos.workload.Workload;
import io.fairlead.raft.Consistency;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.session.Answer;
import io.fairlead.raft.session.ResultCodec;
import io.fairlead.raft.session.SessionConfig;
import io.fairlead.raft.session.SessionGroup;
import io.fairlead.raft.session.SessionMachine;
import io.fairlead.raft.spi.StateMachine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Simulated clients with sessions. Each has several commands in flight, and survives the crash of its member.
 *
 * <p><b>Threads:</b> one.
 */
public final class SessionClients implements Workload<Answer<Long>> {
    private static final double ON_DISK = 0.3;

    private final SimCluster<Answer<Long>> cluster;
    private final MapClients.Load load;
    private final SessionChecker checker;
    private final Randomness random;
    private final SessionConfig<Long> config;
    private final double sessionChurnFactor;
    private final Map<Long, Endpoint> endpoints = new HashMap<>();
    private final List<SessionClient> clients = new ArrayList<>();
    private boolean running;
    private long nextSerial = 1;
    private int otherCalls;
    private long acknowledged;
    private long rejected;
    private long unknown;
    private long expired;

    /** The session API of one process run of a member. */
    record Endpoint(SimMember<Answer<Long>> member, int processRun, SessionGroup<Long> group) {
        boolean isOpen() {
            return member.processRun() == processRun && member.group() != null;
        }
    }

    private SessionClients(SimCluster<Answer<Long>> cluster, MapClients.Load load, SessionChecker checker) {
        this.cluster = cluster;
        this.load = load;
        this.checker = checker;
        this.random = Randomness.of(cluster.seed(), "session clients");
        this.config = SessionConfig.builder(ResultCodec.LONG)
                .timeout(Duration.ofNanos(random.logUniform(300_000_000, 6_000_000_000L)))
                .maxSessions((int) random.logUniform(1, 3L * load.clients()))
                .maxInflightCommands((int) random.logUniform(1, 16))
                .commandTimeout(Duration.ofNanos(random.logUniform(1_000_000_000, 20_000_000_000L)))
                .build();
        this.sessionChurnFactor = random.pick(List.of(0.01, 0.2, 1.0));
        checker.attachTo(cluster);
    }

    /**
     * Creates the state machines and clients of a session simulation.
     *
     * @param mayLoseDisks whether the run injects data loss; if so, the state machines are not persistent
     */
    public static Subject<Answer<Long>> createSimulationSubject(long seed, MapClients.Load load, boolean mayLoseDisks) {
        SessionChecker checker = new SessionChecker();
        Map<Long, PersistentCounterMachine.PersistedState> files = new HashMap<>();
        boolean onDisk = !mayLoseDisks && Randomness.of(seed, "tally").chance(ON_DISK);
        return new Subject<>(
                member -> {
                    CounterMachine counter = onDisk
                            ? new PersistentCounterMachine(
                                    member,
                                    checker,
                                    files.computeIfAbsent(
                                            member, none -> new PersistentCounterMachine.PersistedState()),
                                    Randomness.of(seed, "flushes", member))
                            : new CounterMachine(member, checker);
                    return new CheckedSessionMachine(member, new SessionMachine<>(counter, ResultCodec.LONG), checker);
                },
                cluster -> new SessionClients(cluster, load, checker));
    }

    @Override
    public void start() {
        running = true;
        for (int i = 0; i < load.clients(); i++) {
            SessionClient client = new SessionClient(this, i);
            clients.add(client);
            client.scheduleNextRequest();
        }
    }

    @Override
    public void stop() {
        running = false;
        clients.forEach(SessionClient::wakeIfPending);
    }

    boolean isRunning() {
        return running;
    }

    SimCluster<Answer<Long>> cluster() {
        return cluster;
    }

    MapClients.Load loadSettings() {
        return load;
    }

    SessionConfig<Long> config() {
        return config;
    }

    /** Returns the factor, at most 1, that scales how often a client closes, abandons, pauses or moves its session. */
    double sessionChurnFactor() {
        return sessionChurnFactor;
    }

    SessionChecker checker() {
        return checker;
    }

    long newSerial() {
        return nextSerial++;
    }

    void countAcknowledged() {
        acknowledged++;
    }

    void countRejection() {
        rejected++;
    }

    void countUnknownOutcome() {
        unknown++;
    }

    void countExpiredSession() {
        expired++;
    }

    /** Returns the session API of a random running member, if any is running. */
    Optional<Endpoint> randomEndpoint(Randomness choice) {
        List<SimMember<Answer<Long>>> up = new ArrayList<>();
        cluster.members().values().stream()
                .filter(member -> member.group() != null)
                .forEach(up::add);
        return up.isEmpty() ? Optional.empty() : Optional.of(endpointOf(choice.pick(up)));
    }

    private Endpoint endpointOf(SimMember<Answer<Long>> member) {
        Endpoint endpoint = endpoints.get(member.id());
        if (endpoint == null || !endpoint.isOpen()) {
            RaftGroup<Answer<Long>> group = member.group();
            SimWorkers workers = member.workers();
            if (group == null || workers == null || !(member.machine() instanceof CheckedSessionMachine machine)) {
                throw new IllegalStateException("member " + member.id() + " is down");
            }
            endpoint = new Endpoint(
                    member,
                    member.processRun(),
                    new SessionGroup<>(
                            group, machine.delegate(), config, member.clock(), workers.start("raft-session")));
            endpoints.put(member.id(), endpoint);
        }
        return endpoint;
    }

    @Override
    public int pending() {
        return otherCalls
                + clients.stream().mapToInt(SessionClient::pendingCommandCount).sum();
    }

    /** Returns the longest time that a client may sleep and then retry through a member that never joined the group. */
    @Override
    public long ownPatience() {
        return SessionClient.LONGEST_SLEEP_TIMEOUTS * config.timeout().toNanos()
                + config.commandTimeout().toNanos();
    }

    @Override
    public void writeOnce(SimMember<Answer<Long>> member) {
        if (member.group() != null) {
            trackPending(endpointOf(member).group().propose(CounterMachine.encodeCommand(newSerial())));
        }
    }

    @Override
    public void readEverywhere() {
        for (SimMember<Answer<Long>> member : cluster.members().values()) {
            RaftGroup<Answer<Long>> group = member.group();
            if (group != null) {
                trackPending(group.readBarrier(Consistency.LINEARIZABLE));
            }
        }
    }

    private void trackPending(CompletionStage<Long> call) {
        otherCalls++;
        BiConsumer<@Nullable Long, @Nullable Throwable> end = (result, failure) -> otherCalls--;
        call.whenComplete(end);
    }

    @Override
    public boolean alike(StateMachine<Answer<Long>> left, StateMachine<Answer<Long>> right) {
        return left instanceof CheckedSessionMachine first
                && right instanceof CheckedSessionMachine second
                && Arrays.equals(first.serializeState(), second.serializeState());
    }

    /** Does nothing, because all rules are checked during the run. */
    @Override
    public void checkAtEnd() {}

    @Override
    public long acknowledged() {
        return acknowledged;
    }

    @Override
    public String options() {
        return SessionSimulation.OPTION;
    }

    @Override
    public String summary() {
        return acknowledged + " acknowledged, " + rejected + " rejected, " + unknown + " unknown, " + expired
                + " of expired sessions";
    }
}
