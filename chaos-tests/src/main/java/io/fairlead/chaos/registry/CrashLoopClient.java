package io.fairlead.chaos.registry;

import static io.fairlead.chaos.registry.RunContext.MILLIS;

import io.fairlead.chaos.sim.Randomness;

/**
 * A process that repeatedly registers under a new ID and crashes. Self-preservation must count it as one lost instance.
 */
final class CrashLoopClient {
    private static final String SERVICE = "crashloop";
    private static final String HOST = "10.0.1.1";
    private static final int FIRST_PORT = 9000;

    private final ClientContext clients;
    private final Randomness random;
    private final Api api;
    private final boolean changesPort;
    private final int ttlSeconds;
    private int started;

    CrashLoopClient(ClientContext clients) {
        this.clients = clients;
        random = clients.run().newRandomStream(SERVICE);
        api = random.chance(0.5) ? Api.NATIVE : Api.EUREKA;
        changesPort = random.chance(0.5);
        ttlSeconds = random.between(3, 6);
        // A refused connection would show that an instance is dead, without any knowledge of its process.
        clients.run().hosts().dropPacketsUntil(HOST, RunContext.NEVER);
    }

    void start() {
        clients.run().scheduleUnlessStopped(random.between(700, 2_000) * MILLIS, this::register);
    }

    private void register() {
        int number = ++started;
        long startedAt = clients.run().now();
        Api.Identity identity =
                api.createInstanceIdentity(SERVICE, number, HOST, FIRST_PORT + (changesPort ? number : 0));
        HeartbeatChecker checker = new HeartbeatChecker(
                clients,
                identity,
                ttlSeconds,
                0,
                () -> isDetectableAsCrashLoop(number, startedAt) ? SERVICE : identity.id(),
                new OperatorSettings(clients, identity));
        clients.instanceTracker().addChecker(identity.id(), checker);
        checker.onRequestSent();
        // In a namespace of its own, no other loss can justify self-preservation.
        clients.calls().send(api.inNamespace(SERVICE, api.registrationRequest(identity, ttlSeconds)), response -> {
            checker.onResponse(response, response.isOk(), false);
            start();
        });
    }

    /**
     * Returns whether the registry can attribute a registration to the crash-looping process. If the port changes each
     * time, that requires the next registration to follow promptly.
     */
    private boolean isDetectableAsCrashLoop(int number, long startedAt) {
        return !changesPort || (number < started && clients.stability().stableSince() < startedAt);
    }
}
