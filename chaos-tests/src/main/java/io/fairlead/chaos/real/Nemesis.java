package io.fairlead.chaos.real;

import io.fairlead.chaos.check.Verdict;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** Injects one kind of fault into a cluster, and heals it. Each experiment uses its own instance. */
public interface Nemesis {
    /**
     * Configures the members for this fault, before any of them starts.
     *
     * @return the reason why this machine cannot inject the fault, or empty if it can
     */
    default Optional<String> prepareCluster(Cluster cluster) throws Exception {
        return Optional.empty();
    }

    /** Returns whether {@link #heal} needs a working majority. If so, concurrent faults are healed first. */
    default boolean needsMajorityToHeal() {
        return false;
    }

    /** Returns whether no other fault may be active at the same time. */
    default boolean runsAlone() {
        return false;
    }

    /**
     * Injects the fault.
     *
     * @param random the source of all random choices, so that a seed reproduces the fault
     * @return a description for the report, such as "kills n1, n3"
     */
    String inject(Cluster cluster, RandomGenerator random) throws Exception;

    /** Heals the fault that the last {@link #inject} caused. Must work in any state of the cluster. */
    void heal(Cluster cluster) throws Exception;

    /** Returns whether calls may fail or be slow until this fault is healed. */
    default boolean disturbsClients() {
        return true;
    }

    /** Returns whether a check has nothing to judge unless this fault is injected once more. */
    default boolean isStillNeeded() {
        return false;
    }

    /** Returns the results of checks that this nemesis made itself, by check name. */
    default Map<String, Verdict> verdicts() {
        return Map.of();
    }
}
