package io.fairlead.chaos.registry;

import static io.fairlead.chaos.registry.Run.MILLIS;

import io.fairlead.chaos.sim.Randomness;

/**
 * A process that repeatedly registers under a new ID and crashes. Self-preservation must count it as one lost instance.
 */
final class CrashLoopClient {
    private static final String SERVICE = "crashloop";
    private static final String HOST = "10.0.1.1";
    private static final int FIRST_PORT = 9000;

    private final Clients clients;
    private final Randomness random;
    private final Api api;
    private final boolean changesPort;
    private final int ttlSeconds;
    private int started;

    CrashLoopClient(Clients clients) {
        this.clients = clients;
        random = clients.run().random(SERVICE);
        api = random.chance(0.5) ? Api.NATIVE : Api.EUREKA;
        changesPort = random.chance(0.5);
        ttlSeconds = random.between(3, 6);
    }

    void start() {
        clients.run().step(random.between(700, 2_000) * MILLIS, this::register);
    }

    private void register() {
        int number = ++started;
        long startedAt = clients.run().now();
        Api.Identity who = api.identity(SERVICE, number, HOST, FIRST_PORT + (changesPort ? number : 0));
        HeartbeatChecker checker = new HeartbeatChecker(
                clients,
                who.id(),
                ttlSeconds,
                0,
                () -> isRecognizable(number, startedAt) ? SERVICE : who.id(),
                new OperatorSettings(clients, who));
        clients.fleet().add(who.id(), checker);
        checker.sent();
        clients.calls().send(api.register(who, ttlSeconds), response -> {
            checker.ended(response, response.isOk(), false);
            start();
        });
    }

    /**
     * Returns whether the registry can attribute a registration to the crash-looping process. If the port changes each
     * time, that requires the next registration to follow promptly.
     */
    private boolean isRecognizable(int number, long startedAt) {
        return !changesPort || (number < started && clients.stability().since() < startedAt);
    }
}
