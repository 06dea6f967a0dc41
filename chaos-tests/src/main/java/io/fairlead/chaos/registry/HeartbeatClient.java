package io.fairlead.chaos.registry;

import static io.fairlead.chaos.registry.RunContext.MILLIS;
import static io.fairlead.chaos.registry.RunContext.SECONDS;

import io.fairlead.chaos.sim.Randomness;
import java.util.List;

/** A service instance with one request at a time. It sends heartbeats early or late, re-registers, shuts down, dies and returns. */
final class HeartbeatClient {
    private static final double REREGISTERS = 0.15;
    private static final double DEREGISTERS = 0.03;
    private static final int FIRST_PORT = 8000;

    private final ClientContext clients;
    private final RunContext run;
    private final Randomness random;
    private final String service;
    private final String host;
    private final Api api;
    private final int ttlSeconds;
    private final boolean isLate;
    private final double mortality;
    private Incarnation current;
    private long disconnectedUntil;

    private record Incarnation(
            int number, Api.Identity identity, HeartbeatChecker checker, OperatorSettings operatorSettings) {}

    /** Creates a client. {@code mortality} is the probability that it crashes instead of sending its next heartbeat. */
    HeartbeatClient(ClientContext clients, int number, double mortality) {
        this.clients = clients;
        this.mortality = mortality;
        run = clients.run();
        service = "service" + number;
        host = "10.0.0." + number;
        random = run.newRandomStream(service);
        api = random.pick(List.of(Api.values()));
        ttlSeconds = random.between(3, 9);
        isLate = random.chance(0.4);
        current = newIncarnation(0);
    }

    private Incarnation newIncarnation(int number) {
        Api.Identity identity = api.createInstanceIdentity(service, number, host, FIRST_PORT + number);
        OperatorSettings settings = new OperatorSettings(clients, identity);
        HeartbeatChecker checker = new HeartbeatChecker(
                clients,
                identity.id(),
                api.removalTimeoutSeconds(ttlSeconds),
                api.unhealthyTimeoutSeconds(ttlSeconds),
                identity::id,
                settings);
        clients.instanceTracker().addChecker(identity.id(), checker);
        return new Incarnation(number, identity, checker, settings);
    }

    String service() {
        return service;
    }

    OperatorSettings operatorSettings() {
        return current.operatorSettings;
    }

    void start() {
        run.scheduleUnlessStopped(random.below(3 * SECONDS), () -> sendRegistrationOrHeartbeat(true));
    }

    /** Suspends the instance's requests until {@code time}, as if its network had failed. */
    void disconnectUntil(long time) {
        disconnectedUntil = time;
    }

    private void performNextAction() {
        if (run.now() < disconnectedUntil) {
            run.scheduleUnlessStopped(disconnectedUntil - run.now(), this::performNextAction);
        } else if (random.chance(mortality)) {
            run.scheduleUnlessStopped(
                    random.between(1, 20) * SECONDS, () -> sendRegistrationOrHeartbeat(random.chance(0.5)));
        } else if (random.chance(DEREGISTERS)) {
            deregister();
        } else {
            sendRegistrationOrHeartbeat(random.chance(REREGISTERS));
        }
    }

    private void sendRegistrationOrHeartbeat(boolean registers) {
        // As in Consul, registering again restarts the time of a TTL check, but keeps its status.
        boolean promisesHealth = run.hasAtomicWrites() && !(registers && api == Api.CONSUL);
        current.checker.onRequestSent();
        Request request = registers
                ? api.registrationRequest(current.identity, ttlSeconds)
                : api.heartbeatRequest(current.identity);
        clients.calls().send(request, response -> {
            boolean isAcknowledged = registers ? response.isOk() : api.acknowledgesHeartbeat(response);
            current.checker.onResponse(response, isAcknowledged, promisesHealth);
            if (isAcknowledged) {
                double share = isLate ? 0.85 + 0.12 * random.unit() : 0.1 + 0.3 * random.unit();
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
        clients.calls().send(api.deregistrationRequest(leaving.identity), response -> {
            if (response.isOk() && wasAtomic) {
                leaving.operatorSettings.onDeregistered();
            } else {
                // Continue under a new instance ID, because a delayed deregistration could still remove a new
                // registration of the old ID. At feature level 1, that holds even after a successful response.
                current = newIncarnation(leaving.number + 1);
            }
            start();
        });
    }
}
