package io.fairlead.chaos.registry;

import static io.fairlead.chaos.registry.Run.MILLIS;
import static io.fairlead.chaos.registry.Run.SECONDS;

import io.fairlead.chaos.sim.Randomness;
import java.util.List;

/** A service instance with one request at a time. It sends heartbeats early or late, re-registers, shuts down, dies and returns. */
final class HeartbeatClient {
    private static final double REREGISTERS = 0.15;
    private static final double DEREGISTERS = 0.03;
    private static final int FIRST_PORT = 8000;

    private final Clients clients;
    private final Run run;
    private final Randomness random;
    private final String service;
    private final String host;
    private final Api api;
    private final int ttlSeconds;
    private final boolean isLate;
    private final double mortality;
    private Incarnation present;
    private long silentUntil;

    private record Incarnation(int number, Api.Identity who, HeartbeatChecker checker, OperatorSettings settings) {}

    /** Creates a client. {@code mortality} is the probability that it crashes instead of sending its next heartbeat. */
    HeartbeatClient(Clients clients, int number, double mortality) {
        this.clients = clients;
        this.mortality = mortality;
        run = clients.run();
        service = "service" + number;
        host = "10.0.0." + number;
        random = run.random(service);
        api = random.pick(List.of(Api.values()));
        ttlSeconds = random.between(3, 9);
        isLate = random.chance(0.4);
        present = incarnation(0);
    }

    private Incarnation incarnation(int number) {
        Api.Identity who = api.identity(service, number, host, FIRST_PORT + number);
        OperatorSettings settings = new OperatorSettings(clients, who);
        HeartbeatChecker checker = new HeartbeatChecker(
                clients, who.id(), api.removalSeconds(ttlSeconds), api.unhealthySeconds(ttlSeconds), who::id, settings);
        clients.fleet().add(who.id(), checker);
        return new Incarnation(number, who, checker, settings);
    }

    String service() {
        return service;
    }

    OperatorSettings settings() {
        return present.settings;
    }

    void start() {
        run.step(random.below(3 * SECONDS), () -> renew(true));
    }

    /** Suspends the instance's requests until {@code time}, as if its network had failed. */
    void silenceUntil(long time) {
        silentUntil = time;
    }

    private void next() {
        if (run.now() < silentUntil) {
            run.step(silentUntil - run.now(), this::next);
        } else if (random.chance(mortality)) {
            run.step(random.between(1, 20) * SECONDS, () -> renew(random.chance(0.5)));
        } else if (random.chance(DEREGISTERS)) {
            deregister();
        } else {
            renew(random.chance(REREGISTERS));
        }
    }

    private void renew(boolean registers) {
        // As in Consul, registering again restarts the time of a TTL check, but keeps its status.
        boolean promisesHealth = run.hasAtomicWrites() && !(registers && api == Api.CONSUL);
        present.checker.sent();
        Request request = registers ? api.register(present.who, ttlSeconds) : api.heartbeat(present.who);
        clients.calls().send(request, response -> {
            boolean isAcknowledged = registers ? response.isOk() : api.acknowledgesHeartbeat(response);
            present.checker.ended(response, isAcknowledged, promisesHealth);
            if (isAcknowledged) {
                double share = isLate ? 0.85 + 0.12 * random.unit() : 0.1 + 0.3 * random.unit();
                run.step(response.sentAt() + (long) (share * ttlSeconds * SECONDS) - run.now(), this::next);
            } else {
                run.step(random.between(50, 500) * MILLIS, () -> renew(registers || !response.isUnknown()));
            }
        });
    }

    private void deregister() {
        Incarnation leaving = present;
        boolean wasAtomic = run.hasAtomicWrites();
        leaving.checker.deregistering();
        leaving.settings.deregistering(api.deregistrationClearsSettings());
        clients.calls().send(api.deregister(leaving.who), response -> {
            if (response.isOk() && wasAtomic) {
                leaving.settings.deregistered();
            } else {
                // The request, or its later steps at feature level 1, could still remove a new registration.
                present = incarnation(leaving.number + 1);
            }
            start();
        });
    }
}
