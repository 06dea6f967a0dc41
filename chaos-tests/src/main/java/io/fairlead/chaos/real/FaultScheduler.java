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
    private static final int TWO_IN = 3;
    private static final int MIN_MILLIS = 300;
    private static final int MAX_MILLIS = 4_000;

    private final Cluster cluster;
    private final Map<String, Nemesis> nemeses;
    private final SplittableRandom random;
    private final Timeline timeline;
    private final List<Fault> faults = new ArrayList<>();

    private record Struck(String name, Nemesis nemesis, String what, long at) {}

    FaultScheduler(Cluster cluster, Map<String, Nemesis> nemeses, SplittableRandom random, Timeline timeline) {
        this.cluster = cluster;
        this.nemeses = nemeses;
        this.random = random;
        this.timeline = timeline;
    }

    /** Returns the faults that have been injected and healed so far. */
    List<Fault> faults() {
        return List.copyOf(faults);
    }

    /**
     * Injects faults for the given duration, and returns when all are healed.
     *
     * @throws NotServingException if the cluster does not recover
     */
    void strikeFor(Duration duration) throws Exception {
        long end = timeline.now() + duration.toNanos();
        while (timeline.now() < end) {
            round();
            cluster.awaitServing();
            pause();
        }
    }

    private void round() throws Exception {
        List<Map.Entry<String, Nemesis>> left = new ArrayList<>(nemeses.entrySet());
        List<Struck> open = new ArrayList<>();
        int atOnce = left.size() > 1 && random.nextInt(TWO_IN) == 0 ? 2 : 1;
        for (int i = 0; i < atOnce; i++) {
            Map.Entry<String, Nemesis> chosen = left.remove(random.nextInt(left.size()));
            long at = timeline.now();
            String what = chosen.getValue().strike(cluster, random);
            open.add(new Struck(chosen.getKey(), chosen.getValue(), what, at));
            pause();
        }
        open.sort(Comparator.comparing(fault -> fault.nemesis().needsMajority()));
        for (Struck fault : open) {
            fault.nemesis().heal(cluster);
            faults.add(new Fault(fault.name(), fault.what(), fault.at(), timeline.now()));
            pause();
        }
    }

    private void pause() throws InterruptedException {
        Thread.sleep(random.nextInt(MIN_MILLIS, MAX_MILLIS));
    }
}
