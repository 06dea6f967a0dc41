package io.fairlead.server.service.registry;

import io.fairlead.server.RegistryRules;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Compares the losses among some instances with the thresholds of {@link SelfPreservation}. Used for one count. */
final class LossCount {
    /** Losses below the threshold divided by this are normal in a large namespace, and delay no removal. */
    private static final int NORMAL_DIVISOR = 5;

    private final RegistryRules rules;
    private final double weight;
    private final Set<Long> removed;
    private final Set<Long> missing = new HashSet<>();
    private final List<Long> heartbeats = new ArrayList<>();
    private int present;

    /**
     * Starts a count.
     *
     * @param weight how many instances each added one stands for
     * @param removed the processes that were removed within the window
     */
    LossCount(RegistryRules rules, double weight, Set<Long> removed) {
        this.rules = rules;
        this.weight = weight;
        this.removed = removed;
    }

    void addMissing(long process) {
        if (!removed.contains(process)) {
            missing.add(process);
        }
    }

    void addPresent() {
        present++;
    }

    /** Adds the last heartbeat of a present instance that will be missing soon if it has sent no other. */
    void addHeartbeat(long millis) {
        heartbeats.add(millis);
    }

    /** The number of processes that are missing or were removed. */
    double lost() {
        return missing.size() * weight + removed.size();
    }

    private double threshold() {
        return (present * weight + lost()) * rules.thresholdPercent() / 100;
    }

    private double tolerated() {
        return Math.max(rules.minInstances(), threshold());
    }

    boolean isExcessive() {
        return lost() > tolerated();
    }

    /** Whether the missing instances could be the first of many. */
    boolean isUnusual() {
        return missing.size() * weight > Math.max(rules.minInstances(), threshold() / NORMAL_DIVISOR);
    }

    /** So many instances have sent a heartbeat since this time that an earlier failure cannot exceed the threshold. */
    long clearedUntilMillis() {
        int spare = (int) (Math.max(0, tolerated() - lost()) / weight);
        Collections.sort(heartbeats);
        return spare < heartbeats.size() ? heartbeats.get(spare) : Long.MAX_VALUE;
    }
}
