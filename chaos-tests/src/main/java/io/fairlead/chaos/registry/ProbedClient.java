package io.fairlead.chaos.registry;

import static io.fairlead.chaos.registry.RunContext.MILLIS;
import static io.fairlead.chaos.registry.RunContext.SECONDS;

import io.fairlead.chaos.sim.Randomness;

/** An instance that the members probe. It registers again if it was removed while it was unreachable. */
final class ProbedClient implements Fleet.Application {
    private final ClientContext clients;
    private final RunContext run;
    private final Api.Identity identity;
    private final String id;
    private final Request registration;
    private final ProbeChecker checker;

    ProbedClient(ClientContext clients, String namespace, int number, int failures, int leaveAfterSeconds) {
        this.clients = clients;
        run = clients.run();
        identity = Api.NATIVE.createInstanceIdentity("probed" + number, 0, "10.0.2." + number, 80);
        id = identity.id();
        registration =
                Api.NATIVE.inNamespace(namespace, Api.probedRegistrationRequest(identity, failures, leaveAfterSeconds));
        checker = new ProbeChecker(clients, id, failures, leaveAfterSeconds * SECONDS);
        clients.instanceTracker().addChecker(id, checker);
        clients.instanceTracker().answerProbesWith(id, checker);
        run.hosts().listen(identity);
    }

    @Override
    public String id() {
        return id;
    }

    @Override
    public void start() {
        clients.calls().send(registration, response -> {
            if (!response.isOk()) {
                run.scheduleUnlessStopped(500 * MILLIS, this::start);
            }
        });
    }

    /** Lets the instance fail and recover until the clients stop. */
    void failRepeatedly(Randomness random) {
        run.scheduleUnlessStopped(random.between(500, 8_000) * MILLIS, () -> {
            long duration = random.between(500, 12_000) * MILLIS;
            if (random.chance(0.5)) {
                disconnectUntil(run.now() + duration);
            } else {
                run.hosts().close(identity);
                failUntil(run.now() + duration);
            }
            run.scheduleUnlessStopped(duration, () -> failRepeatedly(random));
        });
    }

    @Override
    public void disconnectUntil(long time) {
        run.hosts().dropPacketsUntil(identity.host(), time);
        failUntil(time);
    }

    private void failUntil(long time) {
        checker.setReachable(false);
        run.scheduleUnlessStopped(time - run.now(), () -> {
            run.hosts().listen(identity);
            checker.setReachable(true);
            if (clients.instanceTracker().committedRecord(id) == null) {
                start();
            }
        });
    }

    @Override
    public boolean wasLostAt(long time) {
        return checker.becameCriticalAfter(time);
    }
}
