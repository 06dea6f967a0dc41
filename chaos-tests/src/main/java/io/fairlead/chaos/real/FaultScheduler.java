package io.fairlead.chaos.real;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/**
 * Injects faults, one or two at a time, and heals them. Each round starts with a healthy cluster. The second of two
 * faults starts during the first, and lasts while the members recover from the first.
 */
final class FaultScheduler {
    private static final int DOUBLE_FAULT_ODDS = 3;
    private static final int MAX_EXTRA_ROUNDS = 3;
    private static final int MIN_MILLIS = 300;
    private static final int MAX_MILLIS = 4_000;

    private final Cluster cluster;
    private final Map<String, Nemesis> nemeses;
    private final SplittableRandom random;
    private final Load load;
    private final Timeline timeline;
    private final List<Fault> faults = new ArrayList<>();

    private record ActiveFault(String name, Nemesis nemesis, String description, long injectedAt) {}

    FaultScheduler(Cluster cluster, Map<String, Nemesis> nemeses, SplittableRandom random, Load load) {
        this.cluster = cluster;
        this.nemeses = nemeses;
        this.random = random;
        this.load = load;
        this.timeline = load.timeline();
    }

    /** Returns the faults that have been injected and healed so far. */
    List<Fault> faults() {
        return List.copyOf(faults);
    }

    /**
     * Injects faults for the given duration, and then those that a check still needs. Returns when all are healed.
     *
     * @throws NotServingException if the cluster does not recover
     */
    void injectFaultsFor(Duration duration) throws Exception {
        long end = timeline.elapsedNanos() + duration.toNanos();
        while (timeline.elapsedNanos() < end) {
            runRound(new ArrayList<>(nemeses.entrySet()));
            if (timeline.elapsedNanos() < end) {
                sleepRandomTime();
            }
        }
        for (Map.Entry<String, Nemesis> nemesis : nemeses.entrySet()) {
            for (int i = 0; i < MAX_EXTRA_ROUNDS && nemesis.getValue().isStillNeeded(); i++) {
                runRound(new ArrayList<>(List.of(nemesis)));
            }
        }
    }

    private void runRound(List<Map.Entry<String, Nemesis>> candidates) throws Exception {
        injectAndHealOnce(candidates);
        cluster.awaitServing();
        load.enter(Phase.BETWEEN_FAULTS);
    }

    private void injectAndHealOnce(List<Map.Entry<String, Nemesis>> candidates) throws Exception {
        List<ActiveFault> active = new ArrayList<>();
        int faultCount = candidates.size() > 1 && random.nextInt(DOUBLE_FAULT_ODDS) == 0 ? 2 : 1;
        for (int i = 0; i < faultCount && !candidates.isEmpty(); i++) {
            Map.Entry<String, Nemesis> chosen = candidates.remove(random.nextInt(candidates.size()));
            candidates.removeIf(
                    other -> other.getValue().runsAlone() || chosen.getValue().runsAlone());
            if (chosen.getValue().disturbsClients()) {
                load.enter(Phase.FAULT);
            }
            long injectedAt = timeline.elapsedNanos();
            String description = chosen.getValue().inject(cluster, random);
            active.add(new ActiveFault(chosen.getKey(), chosen.getValue(), description, injectedAt));
            sleepRandomTime();
        }
        active.sort(Comparator.comparing(fault -> fault.nemesis().needsMajorityToHeal()));
        for (ActiveFault fault : active) {
            fault.nemesis().heal(cluster);
            faults.add(new Fault(fault.name(), fault.description(), fault.injectedAt(), timeline.elapsedNanos()));
            sleepRandomTime();
        }
    }

    private void sleepRandomTime() throws InterruptedException {
        Thread.sleep(random.nextInt(MIN_MILLIS, MAX_MILLIS));
    }
}
