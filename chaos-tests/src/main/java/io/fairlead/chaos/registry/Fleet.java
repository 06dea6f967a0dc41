package io.fairlead.chaos.registry;

import static io.fairlead.chaos.registry.RunContext.MILLIS;
import static io.fairlead.chaos.registry.RunContext.SECONDS;

import io.fairlead.chaos.sim.Randomness;
import io.fairlead.server.RegistryRules;
import java.util.ArrayList;
import java.util.List;

/**
 * Reliable applications with equal settings in a namespace of their own, of which some are cut off from all members. If
 * they are enough for self-preservation, all must stay registered until they return or its maximum duration has passed.
 */
final class Fleet {
    /** The time after a cut by which probes have failed, and no instance is due for removal yet. */
    private static final long DETECTION = 2_200 * MILLIS;

    private final ClientContext clients;
    private final RunContext run;
    private final String namespace;
    private final List<Application> applications = new ArrayList<>();

    /** An application that can lose its network. */
    interface Application {
        String id();

        void start();

        /** Blocks heartbeats and probes between the application and all members. */
        void disconnectUntil(long time);

        /** Whether the registry has lost contact through the cut at {@code time}, and not through an earlier fault. */
        boolean wasLostAt(long time);
    }

    /** Creates applications that are numbered from {@code firstNumber}. */
    Fleet(ClientContext clients, String namespace, int firstNumber, int size) {
        this.clients = clients;
        this.namespace = namespace;
        run = clients.run();
        Randomness random = run.newRandomStream("fleet " + namespace);
        boolean isProbed = random.chance(0.3);
        int seconds = random.between(4, 5);
        Api api = random.pick(List.of(Api.NATIVE, Api.EUREKA, Api.NACOS));
        for (int number = firstNumber; number < firstNumber + size; number++) {
            applications.add(
                    isProbed
                            ? new ProbedClient(clients, namespace, number, 1, seconds)
                            : new HeartbeatClient(
                                    clients, namespace, number, HeartbeatClient.Behavior.reliable(api, seconds)));
        }
    }

    /** Starts the applications, and disconnects {@code count} of them between two times. */
    void start(int count, long from, long until) {
        applications.forEach(Application::start);
        List<Application> cut = applications.subList(0, count);
        run.scheduleUnlessStopped(from - run.now(), () -> {
            run.cluster().trace().recordEvent(0, "applications are cut off in " + namespace + ":", count);
            cut.forEach(application -> application.disconnectUntil(until));
        });
        run.scheduleUnlessStopped(from + DETECTION - run.now(), () -> {
            List<String> lost = cut.stream()
                    .filter(application -> application.wasLostAt(from))
                    .map(Application::id)
                    .toList();
            if (lost.size() > LossTracker.TOLERATED_LOSSES
                    && lost.size() * 100 > RegistryRules.DEFAULTS.thresholdPercent() * applications.size()) {
                checkKept(lost, from, until);
            }
        });
    }

    /** Polling is sufficient, because an application that is cut off cannot register again. */
    private void checkKept(List<String> ids, long from, long until) {
        InstanceTracker tracker = clients.instanceTracker();
        if (run.now() >= Math.min(until, tracker.lossesOf(namespace).earliestLimit())) {
            return;
        }
        for (String id : ids) {
            if (tracker.committedRecord(id) == null) {
                run.reportViolation(
                        Rule.R10,
                        id + " is gone; " + ids.size() + " of " + applications.size() + " were cut off at "
                                + RunContext.formatTime(from));
            }
        }
        run.scheduleUnlessStopped(SECONDS / 10, () -> checkKept(ids, from, until));
    }
}
