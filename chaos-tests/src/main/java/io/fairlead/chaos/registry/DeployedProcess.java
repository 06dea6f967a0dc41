package io.fairlead.chaos.registry;

import static io.fairlead.chaos.registry.RunContext.MILLIS;
import static io.fairlead.chaos.registry.RunContext.NEVER;
import static io.fairlead.chaos.registry.RunContext.SECONDS;

import io.fairlead.chaos.sim.Randomness;
import io.fairlead.server.service.registry.Instance;
import org.jspecify.annotations.Nullable;

/**
 * One process of a {@link Deployment}. It registers and stays healthy until it is killed or cut off, and never
 * deregisters. Its state is the ground truth for the rules about what callers are offered.
 */
final class DeployedProcess implements InstanceTracker.Checker {
    private static final int FAILURES = 2;

    private final ClientContext clients;
    private final RunContext run;
    private final Randomness random;
    private final String namespace;
    private final InstanceKind kind;
    private final Api.Identity identity;
    private final int ttlSeconds;
    private final InstanceTracker.Checker checker;
    private @Nullable DeployedProcess successor;
    private long registeredAt = NEVER;
    private long renewedAt;
    private long killedAt = NEVER;
    private long cutAt = NEVER;
    private long cutUntil;

    DeployedProcess(ClientContext clients, String namespace, InstanceKind kind, Api.Identity identity, int ttlSeconds) {
        this.clients = clients;
        this.namespace = namespace;
        this.kind = kind;
        this.identity = identity;
        this.ttlSeconds = ttlSeconds;
        run = clients.run();
        random = run.newRandomStream(identity.id());
        checker = kind == InstanceKind.PROBED
                ? new ProbeChecker(clients, identity.id(), FAILURES, ttlSeconds * SECONDS)
                : new HeartbeatChecker(
                        clients,
                        identity,
                        kind.api().removalTimeoutSeconds(ttlSeconds),
                        kind.api().unhealthyTimeoutSeconds(ttlSeconds),
                        identity::id,
                        new OperatorSettings(clients, identity));
    }

    void start() {
        trace("process starts:");
        clients.instanceTracker().addChecker(identity.id(), this);
        if (checker instanceof ProbeChecker probes) {
            clients.instanceTracker().answerProbesWith(identity.id(), probes);
        }
        run.hosts().listen(identity);
        run.hosts().dropPacketsUntil(identity.host(), 0);
        send(true);
    }

    /** Kills the process. If its host or container goes too, connections time out. Otherwise they are refused. */
    void kill(boolean withHost) {
        trace(withHost ? "process dies with its host:" : "process is killed:");
        killedAt = run.now();
        run.hosts().close(identity);
        if (withHost) {
            run.hosts().dropPacketsUntil(identity.host(), NEVER);
        }
        setReachable(false);
    }

    /** Blocks its requests until {@code time}, and the members' connections too if the cut is in both directions. */
    void cutOffUntil(long time, boolean inBothDirections) {
        trace(inBothDirections ? "process is cut off:" : "process cannot send:");
        cutAt = run.now();
        cutUntil = time;
        if (inBothDirections) {
            run.hosts().dropPacketsUntil(identity.host(), time);
        }
        setReachable(false);
        run.scheduleUnlessStopped(time - run.now(), () -> {
            trace("process is connected again:");
            setReachable(true);
            if (kind == InstanceKind.PROBED) {
                registerIfRemoved();
            }
        });
    }

    private void setReachable(boolean isReachable) {
        if (checker instanceof ProbeChecker probes) {
            probes.setReachable(isReachable && isAlive());
        }
    }

    private void registerIfRemoved() {
        if (record() == null) {
            send(true);
        }
    }

    private void send(boolean registers) {
        if (!isAlive()) {
            return;
        }
        if (isCutOff()) {
            run.scheduleUnlessStopped(cutUntil - run.now(), () -> send(registers));
        } else if (checker instanceof HeartbeatChecker heartbeats) {
            sendHeartbeat(heartbeats, registers);
        } else {
            Request request = Api.probedRegistrationRequest(identity, FAILURES, ttlSeconds);
            clients.calls().send(Api.NATIVE.inNamespace(namespace, request), response -> {
                if (!response.isOk()) {
                    run.scheduleUnlessStopped(500 * MILLIS, () -> send(true));
                }
            });
        }
    }

    private void sendHeartbeat(HeartbeatChecker heartbeats, boolean registers) {
        Api api = kind.api();
        boolean promisesHealth = run.hasAtomicWrites() && !(registers && api == Api.CONSUL);
        Request request = registers ? api.registrationRequest(identity, ttlSeconds) : api.heartbeatRequest(identity);
        heartbeats.onRequestSent();
        clients.calls().send(api.inNamespace(namespace, request), response -> {
            boolean isAcknowledged = registers ? response.isOk() : api.acknowledgesHeartbeat(response);
            heartbeats.onResponse(response, isAcknowledged, promisesHealth);
            if (isAcknowledged) {
                renewedAt = response.sentAt();
                run.scheduleUnlessStopped(renewedAt + ttlSeconds * SECONDS / 3 - run.now(), () -> send(false));
            } else {
                run.scheduleUnlessStopped(
                        random.between(50, 500) * MILLIS, () -> send(registers || !response.isOutcomeUnknown()));
            }
        });
    }

    private void trace(String event) {
        run.cluster().trace().recordEvent(0, event, this);
    }

    Api.Identity identity() {
        return identity;
    }

    InstanceKind kind() {
        return kind;
    }

    /** The process that was started to replace this one; null if there is none. */
    @Nullable DeployedProcess successor() {
        return successor;
    }

    void setSuccessor(DeployedProcess process) {
        successor = process;
    }

    @Nullable Instance record() {
        return clients.instanceTracker().committedRecord(identity.id());
    }

    /** Whether the committed state offers it to callers. */
    boolean isOffered() {
        Instance record = record();
        return record != null && record.isAvailable();
    }

    boolean isAlive() {
        return killedAt == NEVER;
    }

    boolean isCutOff() {
        return run.now() < cutUntil;
    }

    /** Whether it is registered, and the members have no reason to doubt that it is alive. */
    boolean isLive() {
        Instance record = record();
        return record != null
                && isAlive()
                && !isCutOff()
                && (kind == InstanceKind.PROBED
                        ? ProbeChecker.passes(record)
                        : run.now() < Math.max(renewedAt, registeredAt) + ttl() * 2 / 5);
    }

    /** When it was killed or cut off; {@link RunContext#NEVER} if it is alive and connected. */
    long lostAt() {
        return Math.min(killedAt, isCutOff() ? cutAt : NEVER);
    }

    /** When its present or last record was created; {@link RunContext#NEVER} before the first. */
    long registeredAt() {
        return registeredAt;
    }

    /** The time without a heartbeat after which it is silent. For a probed instance, the time of its failed probes. */
    long ttl() {
        return kind == InstanceKind.PROBED ? FAILURES * ProbeChecker.PER_PROBE : ttlSeconds * SECONDS;
    }

    /** The latest time at which the members can have received a heartbeat or a response to a probe. */
    long lastSignOfLife() {
        return checker instanceof HeartbeatChecker heartbeats
                ? heartbeats.lastPossibleRenewal()
                : Math.max(registeredAt, Math.min(lostAt(), run.now()));
    }

    /** Whether it is registered, and the members may have found it silent by now. */
    boolean mayBeSilent() {
        Instance record = record();
        return record != null
                && (kind == InstanceKind.PROBED
                        ? !ProbeChecker.passes(record)
                        : run.now() > renewedAt + run.minDurationWithClockDrift(ttl()));
    }

    @Override
    public void onCommitted(@Nullable Instance before, @Nullable Instance after) {
        if (before == null) {
            registeredAt = run.now();
        }
        checker.onCommitted(before, after);
    }

    @Override
    public void checkDeadlines() {
        checker.checkDeadlines();
    }

    /** Returns false, because a run with a deployment does not wait for the removal of its instances. */
    @Override
    public boolean isAwaitingFailureDetection() {
        return false;
    }

    @Override
    public String toString() {
        return identity.id() + " (" + kind + ", " + identity.service() + ", " + identity.address() + ")";
    }
}
