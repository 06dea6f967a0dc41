package io.fairlead.chaos.registry;

import static io.fairlead.chaos.registry.RunContext.MILLIS;
import static io.fairlead.chaos.registry.RunContext.SECONDS;

import io.fairlead.chaos.sim.Randomness;
import java.util.List;

/** A service instance with one request at a time. It sends heartbeats early or late, re-registers, shuts down, dies and returns. */
final class HeartbeatClient implements Fleet.Application {
    private static final double REREGISTERS = 0.15;
    private static final double DEREGISTERS = 0.03;
    private static final int FIRST_PORT = 8000;

    private final ClientContext clients;
    private final RunContext run;
    private final Randomness random;
    private final String service;
    private final String host;
    private final String namespace;
    private final Api api;
    private final int ttlSeconds;
    private final Behavior behavior;
    private Incarnation current;
    private long disconnectedUntil;

    private record Incarnation(
            int number, Api.Identity identity, HeartbeatChecker checker, OperatorSettings operatorSettings) {}

    /**
     * How a client behaves.
     *
     * @param isLate whether it sends heartbeats just before its TTL ends
     * @param crashes the probability that it crashes instead of sending its next heartbeat
     * @param deregisters the probability that it deregisters instead
     */
    record Behavior(Api api, int ttlSeconds, boolean isLate, double crashes, double deregisters) {
        static Behavior random(Randomness random, double crashes) {
            return new Behavior(
                    random.pick(List.of(Api.values())), random.between(3, 9), random.chance(0.4), crashes, DEREGISTERS);
        }

        static Behavior reliable(Api api, int ttlSeconds) {
            return new Behavior(api, ttlSeconds, false, 0, 0);
        }
    }

    HeartbeatClient(ClientContext clients, String namespace, int number, Behavior behavior) {
        this.clients = clients;
        this.namespace = namespace;
        this.behavior = behavior;
        run = clients.run();
        service = "service" + number;
        host = "10.0.0." + number;
        random = run.newRandomStream(service);
        api = behavior.api;
        ttlSeconds = behavior.ttlSeconds;
        current = newIncarnation(0);
    }

    private Incarnation newIncarnation(int number) {
        Api.Identity identity = api.createInstanceIdentity(service, number, host, FIRST_PORT + number);
        OperatorSettings settings = new OperatorSettings(clients, identity);
        HeartbeatChecker checker = new HeartbeatChecker(
                clients,
                identity,
                api.removalTimeoutSeconds(ttlSeconds),
                api.unhealthyTimeoutSeconds(ttlSeconds),
                identity::id,
                settings);
        clients.instanceTracker().addChecker(identity.id(), checker);
        run.hosts().listen(identity);
        return new Incarnation(number, identity, checker, settings);
    }

    String service() {
        return service;
    }

    OperatorSettings operatorSettings() {
        return current.operatorSettings;
    }

    @Override
    public String id() {
        return current.identity.id();
    }

    @Override
    public boolean wasLostAt(long time) {
        return current.checker.wasRenewedAt(time);
    }

    @Override
    public void start() {
        run.scheduleUnlessStopped(random.below(3 * SECONDS), () -> sendRegistrationOrHeartbeat(true));
    }

    @Override
    public void disconnectUntil(long time) {
        disconnectedUntil = time;
        run.hosts().dropPacketsUntil(host, time);
    }

    private void performNextAction() {
        if (run.now() < disconnectedUntil) {
            run.scheduleUnlessStopped(disconnectedUntil - run.now(), this::performNextAction);
        } else if (random.chance(behavior.crashes)) {
            crash();
        } else if (random.chance(behavior.deregisters)) {
            deregister();
        } else {
            sendRegistrationOrHeartbeat(random.chance(REREGISTERS));
        }
    }

    private void crash() {
        long downtime = random.between(1, 20) * SECONDS;
        run.hosts().close(current.identity);
        if (random.chance(0.5)) {
            run.hosts().dropPacketsUntil(host, run.now() + downtime);
        }
        run.scheduleUnlessStopped(downtime, () -> {
            run.hosts().listen(current.identity);
            sendRegistrationOrHeartbeat(random.chance(0.5));
        });
    }

    private void sendRegistrationOrHeartbeat(boolean registers) {
        if (run.now() < disconnectedUntil) {
            performNextAction();
            return;
        }
        // As in Consul, registering again restarts the time of a TTL check, but keeps its status.
        boolean promisesHealth = run.hasAtomicWrites() && !(registers && api == Api.CONSUL);
        current.checker.onRequestSent();
        Request request = registers
                ? api.registrationRequest(current.identity, ttlSeconds)
                : api.heartbeatRequest(current.identity);
        clients.calls().send(api.inNamespace(namespace, request), response -> {
            boolean isAcknowledged = registers ? response.isOk() : api.acknowledgesHeartbeat(response);
            current.checker.onResponse(response, isAcknowledged, promisesHealth);
            if (isAcknowledged) {
                double share = behavior.isLate ? 0.85 + 0.12 * random.unit() : 0.1 + 0.3 * random.unit();
                run.scheduleUnlessStopped(
                        response.sentAt() + (long) (share * ttlSeconds * SECONDS) - run.now(), this::performNextAction);
            } else {
                run.scheduleUnlessStopped(
                        random.between(50, 500) * MILLIS,
                        () -> sendRegistrationOrHeartbeat(registers || !response.isOutcomeUnknown()));
            }
        });
    }

    private void deregister() {
        Incarnation leaving = current;
        boolean wasAtomic = run.hasAtomicWrites();
        leaving.checker.onDeregistrationSent();
        leaving.operatorSettings.onDeregistrationSent(api.deregistrationClearsSettings());
        clients.calls().send(api.inNamespace(namespace, api.deregistrationRequest(leaving.identity)), response -> {
            if (response.isOk() && wasAtomic) {
                leaving.operatorSettings.onDeregistered();
            } else {
                // Continue under a new instance ID, because a delayed deregistration could still remove a new
                // registration of the old ID. At feature level 1, that holds even after a successful response.
                run.hosts().close(leaving.identity);
                current = newIncarnation(leaving.number + 1);
            }
            start();
        });
    }
}
