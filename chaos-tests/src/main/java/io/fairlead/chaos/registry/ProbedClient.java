package io.fairlead.chaos.registry;

import static io.fairlead.chaos.registry.RunContext.MILLIS;
import static io.fairlead.chaos.registry.RunContext.SECONDS;

import io.fairlead.chaos.sim.Randomness;

/** An instance that the members probe. It registers again if it was removed while it was unreachable. */
final class ProbedClient implements Fleet.Application {
    private final ClientContext clients;
    private final RunContext run;
    private final String id;
    private final Request registration;
    private final ProbeChecker checker;

    ProbedClient(ClientContext clients, String namespace, int number, int failures, int leaveAfterSeconds) {
        this.clients = clients;
        run = clients.run();
        Api.Identity identity = Api.NATIVE.createInstanceIdentity("probed" + number, 0, "10.0.2." + number, 80);
        id = identity.id();
        String body = ("{'host':'%s','port':%s,'ttlSeconds':0,'check':{'kind':'tcp','intervalSeconds':1,"
                        + "'timeoutSeconds':1,'failures':%s,'leaveAfterSeconds':%s}}")
                .formatted(identity.host(), identity.port(), failures, leaveAfterSeconds);
        registration = Api.NATIVE.inNamespace(namespace, new Request("PUT", identity.nativePath(), body));
        checker = new ProbeChecker(clients, id, failures, leaveAfterSeconds * SECONDS);
        clients.instanceTracker().addProbeChecker(id, checker);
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
            disconnectUntil(run.now() + duration);
            run.scheduleUnlessStopped(duration, () -> failRepeatedly(random));
        });
    }

    @Override
    public void disconnectUntil(long time) {
        checker.setReachable(false);
        run.scheduleUnlessStopped(time - run.now(), () -> {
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
