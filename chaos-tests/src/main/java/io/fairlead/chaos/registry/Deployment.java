package io.fairlead.chaos.registry;

import static io.fairlead.chaos.registry.RunContext.MILLIS;

import io.fairlead.chaos.sim.Randomness;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Starts and kills the processes of a service as an orchestrator does, next to a second service in the same namespace.
 * In most runs, some processes are also cut off from the members at about the same time.
 *
 * <p>Three of four seeds run a deployment: rolling, blue-green with up to three generations, a scale-down, a dead host,
 * reused addresses, or a service that dies. The instances are native, Eureka, Nacos 1, Consul TTL or probed ones. The
 * simulator knows which processes are alive and which addresses accept connections. It compares that with every
 * committed state, and with lookups through four protocols. A probe cannot tell which process has an address, so the
 * addresses of probed instances are not reused.
 */
final class Deployment {
    static final String NAMESPACE = "apps";
    static final String SERVICE = "orders";
    static final String NEIGHBOR = "shop";

    private static final String SHARED_HOST = "10.1.1.1";
    private static final int PORT = 8080;

    private final ClientContext clients;
    private final RunContext run;
    private final Randomness random;
    private final Kind kind;
    private final int ttlSeconds;

    /** Whether the address of a killed process stops responding, as that of a container does. */
    private final boolean usesContainers;

    private final List<DeployedProcess> started = new ArrayList<>();
    private int created;

    /** What happens to the service. */
    enum Kind {
        ROLLING,
        BLUE_GREEN,
        SCALE_DOWN,
        DEAD_HOST,
        REUSED_ADDRESSES,
        SERVICE_DIES
    }

    Deployment(ClientContext clients, Kind kind) {
        this.clients = clients;
        this.kind = kind;
        run = clients.run();
        random = run.newRandomStream("deployment");
        ttlSeconds = random.between(4, 5);
        usesContainers = random.chance(kind == Kind.SERVICE_DIES ? 0.5 : 0.75);
    }

    /** The deployment of a seed; empty for every fourth. The kinds take turns, so that 8 consecutive seeds have all. */
    static Optional<Kind> kindOf(long seed) {
        return Math.floorMod(seed, 4) == 3
                ? Optional.empty()
                : Optional.of(Kind.values()[Math.floorMod(seed - Math.floorDiv(seed, 4), Kind.values().length)]);
    }

    /** The processes that have started so far. The list grows. */
    List<DeployedProcess> processes() {
        return Collections.unmodifiableList(started);
    }

    /** Schedules all steps. */
    void start() {
        InstanceKind instances = randomInstanceKind();
        InstanceKind neighbors = random.chance(0.75) ? instances : randomInstanceKind();
        // Only a larger service can lose enough instances for self-preservation, and still have enough live ones.
        boolean isLarge = (kind == Kind.SCALE_DOWN || kind == Kind.DEAD_HOST) && random.chance(0.6);
        int size = isLarge ? random.between(8, 9) : random.pick(List.of(2, 3, 4, 5, 6, 6, 7));
        int lost = isLarge ? LossTracker.TOLERATED_LOSSES + 1 : random.between(1, size - 1);
        int neighborCount = random.pick(List.of(0, 1, 2, 4, 5, 8));
        int onDeadHost = kind == Kind.DEAD_HOST ? lost : 0;
        List<DeployedProcess> first = create(SERVICE, instances, size, onDeadHost);
        List<DeployedProcess> others = create(NEIGHBOR, neighbors, neighborCount, Math.min(onDeadHost, 2));
        first.forEach(process -> startAt(between(1_500, 2_000), process));
        others.forEach(process -> startAt(between(1_500, 2_000), process));

        long time = between(7_000, 10_000);
        at(time, () -> {
            run.count("deployments: " + kind);
            run.count("deployments of instances: " + instances);
        });
        switch (kind) {
            case ROLLING -> roll(time, first);
            case BLUE_GREEN -> switchGenerations(time, first);
            case SCALE_DOWN -> killAt(time, first.subList(0, lost));
            case DEAD_HOST -> at(time, this::killSharedHost);
            case REUSED_ADDRESSES -> reuseAddresses(time, first.subList(0, random.between((size + 1) / 2, size)));
            case SERVICE_DIES -> killAt(time, first);
        }
        if (random.chance(0.65)) {
            cutOffAround(time);
        }
    }

    /** A probe cannot tell which process has an address, so the addresses of probed instances are not reused. */
    private InstanceKind randomInstanceKind() {
        InstanceKind picked = random.pick(List.of(InstanceKind.values()));
        return picked == InstanceKind.PROBED && kind == Kind.REUSED_ADDRESSES ? randomInstanceKind() : picked;
    }

    private List<DeployedProcess> create(String service, InstanceKind instances, int count, int onSharedHost) {
        List<DeployedProcess> processes = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            int number = ++created;
            Api.Identity identity = i < onSharedHost
                    ? instances.api().createInstanceIdentity(service, number, SHARED_HOST, PORT + number)
                    : instances.api().createInstanceIdentity(service, number, "10.1.0." + number, PORT);
            processes.add(new DeployedProcess(clients, NAMESPACE, instances, identity, ttlSeconds));
        }
        return processes;
    }

    /** Creates the next generation, which sometimes migrates to another protocol. */
    private List<DeployedProcess> createSuccessors(List<DeployedProcess> old, int count) {
        InstanceKind instances =
                random.chance(0.15) ? randomInstanceKind() : old.get(0).kind();
        List<DeployedProcess> next = create(SERVICE, instances, count, 0);
        for (int i = 0; i < count; i++) {
            old.get(i).setSuccessor(next.get(i));
        }
        return next;
    }

    private void roll(long from, List<DeployedProcess> old) {
        List<DeployedProcess> next = createSuccessors(old, old.size());
        long step = between(200, 2_000);
        long overlap = between(-1_500, 1_500);
        for (int i = 0; i < old.size(); i++) {
            startAt(from + i * step, next.get(i));
            killAt(from + i * step + overlap, List.of(old.get(i)));
        }
    }

    private void switchGenerations(long from, List<DeployedProcess> first) {
        List<DeployedProcess> old = first;
        long time = from;
        for (int left = random.between(1, 3); left > 0; left--) {
            List<DeployedProcess> next = createSuccessors(old, random.chance(0.35) ? old.size() : old.size() / 2 + 1);
            for (DeployedProcess process : next) {
                startAt(time + between(0, 300), process);
            }
            killAt(time + between(500, 2_500), old);
            old = next;
            time += between(3_500, 6_000);
        }
    }

    private void killSharedHost() {
        for (DeployedProcess process : started) {
            if (process.identity().host().equals(SHARED_HOST)) {
                process.kill(true);
            }
        }
    }

    /** Gives the addresses to another service, before or after the TTL of their instances has ended. */
    private void reuseAddresses(long time, List<DeployedProcess> victims) {
        killAt(time, victims);
        long delay = between(300, 7_000);
        for (DeployedProcess victim : victims) {
            // Nacos derives the ID from the address, and the checkers need unique IDs.
            InstanceKind instances = victim.kind() == InstanceKind.NACOS ? InstanceKind.NATIVE : victim.kind();
            Api.Identity old = victim.identity();
            Api.Identity identity = instances.api().createInstanceIdentity(NEIGHBOR, ++created, old.host(), old.port());
            at(time + delay + between(0, 300), () -> {
                if (!victim.isAlive()) {
                    start(new DeployedProcess(clients, NAMESPACE, instances, identity, ttlSeconds));
                }
            });
        }
    }

    /** Cuts off all processes, one service, or every second process. The rest may follow when the first are silent. */
    private void cutOffAround(long time) {
        long from = time + between(-3_000, 4_000);
        long until = from + between(8_000, 22_000);
        boolean inBothDirections = random.chance(0.7);
        String spared = random.pick(List.of("", "", "", SERVICE, NEIGHBOR));
        int step = spared.isEmpty() && random.chance(0.65) ? 2 : 1;
        at(from, () -> cutOff(spared, step, until, inBothDirections));
        if (random.chance(step == 2 ? 0.75 : 0.25)) {
            at(from + between(2_500, 4_500), () -> cutOff("", 1, until, inBothDirections));
        }
    }

    private void cutOff(String sparedService, int step, long until, boolean inBothDirections) {
        List<DeployedProcess> candidates = started.stream()
                .filter(process -> process.isAlive() && !process.isCutOff())
                .filter(process -> !process.identity().host().equals(SHARED_HOST))
                .filter(process -> !process.identity().service().equals(sparedService))
                .filter(process -> inBothDirections || process.kind() != InstanceKind.PROBED)
                .sorted(Comparator.comparing(process -> process.identity().service()))
                .toList();
        for (int i = step - 1; i < candidates.size(); i += step) {
            candidates.get(i).cutOffUntil(until, inBothDirections);
        }
    }

    private void startAt(long time, DeployedProcess process) {
        at(time, () -> start(process));
    }

    private void start(DeployedProcess process) {
        started.add(process);
        process.start();
    }

    /** Spares the processes that are cut off, because the orchestrator cannot reach them either. */
    private void killAt(long time, List<DeployedProcess> victims) {
        at(
                time,
                () -> victims.stream()
                        .filter(process -> !process.isCutOff())
                        .forEach(process -> process.kill(usesContainers)));
    }

    private void at(long time, Runnable step) {
        run.scheduleUnlessStopped(time - run.now(), step);
    }

    private long between(int fromMillis, int toMillis) {
        return random.between(fromMillis, toMillis) * MILLIS;
    }
}
