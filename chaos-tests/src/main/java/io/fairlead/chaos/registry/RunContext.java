package io.fairlead.chaos.registry;

import io.fairlead.chaos.cluster.SimCluster;
import io.fairlead.chaos.invariant.SafetyViolation;
import io.fairlead.chaos.sim.Randomness;
import io.fairlead.kv.Feature;
import io.fairlead.kv.FeatureLevel;
import io.fairlead.kv.KvResult;
import io.fairlead.raft.spi.Worker;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.ObjLongConsumer;

/** The context that all clients of one run share: virtual time, random numbers and violation reporting. */
final class RunContext {
    static final long MILLIS = 1_000_000;
    static final long SECONDS = 1_000 * MILLIS;

    /** A time after every run, to which durations can be added. */
    static final long NEVER = Long.MAX_VALUE / 2;

    private static final long LABEL = 14;

    private final SimCluster<KvResult> cluster;
    private final double maxDrift;
    private final Hosts hosts = new Hosts(this);

    /** When each feature level was first committed. */
    private final NavigableMap<Integer, Long> levels = new TreeMap<>();

    private boolean isStopped;
    private long memberWithoutProbes;
    private ObjLongConsumer<String> counts = (what, times) -> {};

    RunContext(SimCluster<KvResult> cluster, double maxDrift) {
        this.cluster = cluster;
        this.maxDrift = maxDrift;
    }

    SimCluster<KvResult> cluster() {
        return cluster;
    }

    Hosts hosts() {
        return hosts;
    }

    void sendCountsTo(ObjLongConsumer<String> consumer) {
        counts = consumer;
    }

    /** Counts an event, or a case that a rule has checked, for the totals of many runs. */
    void count(String what) {
        counts.accept(what, 1);
    }

    long now() {
        return cluster.scheduler().now();
    }

    Randomness newRandomStream(String concern) {
        return Randomness.of(cluster.seed(), concern);
    }

    Worker.Timer schedule(long delay, Runnable action) {
        return cluster.scheduler().scheduleAfter(Math.max(0, delay), LABEL, action);
    }

    /** Schedules a client's next step, which is dropped if the clients have stopped by then. */
    void scheduleUnlessStopped(long delay, Runnable action) {
        schedule(delay, () -> {
            if (!isStopped) {
                action.run();
            }
        });
    }

    boolean isStopped() {
        return isStopped;
    }

    void stop() {
        isStopped = true;
    }

    /** Makes all probes of one member fail, as a routing or DNS fault does. The ID 0 ends the fault. */
    void failProbesOf(long member) {
        cluster.trace().recordEvent(0, "member that reaches no probe target:", member);
        memberWithoutProbes = member;
    }

    boolean failsProbesOf(long member) {
        return member == memberWithoutProbes && !isStopped;
    }

    /** Whether feature level 2 is committed. Some rules only hold from then on. */
    boolean hasAtomicWrites() {
        return hasAtomicWritesSince(now());
    }

    boolean hasAtomicWritesSince(long time) {
        return levelSince(FeatureLevel.ATOMIC_WRITES) <= time;
    }

    /** Returns when the level of a feature was committed; {@link #NEVER} until then. */
    long supportsSince(Feature feature) {
        return levelSince(feature.level());
    }

    private long levelSince(int level) {
        Map.Entry<Integer, Long> reached = levels.ceilingEntry(level);
        return reached == null ? NEVER : reached.getValue();
    }

    void onFeatureLevel(int level) {
        if (levelSince(level) == NEVER) {
            levels.put(level, now());
        }
    }

    /**
     * Returns the shortest virtual time that a member can measure as {@code duration}, given clock drift and rounding
     * to milliseconds.
     */
    long minDurationWithClockDrift(long duration) {
        return (long) (duration / (1 + maxDrift)) - 2 * MILLIS;
    }

    /** Returns the longest virtual time that a member can measure as {@code duration}, given clock drift. */
    long maxDurationWithClockDrift(long duration) {
        return (long) (duration / (1 - maxDrift));
    }

    /** Ends the run with a failure. */
    void reportViolation(Rule rule, String description) {
        cluster.reportFailure(
                new SafetyViolation(rule.name(), rule.text(), description + " (at " + formatTime(now()) + ")"));
    }

    static String formatTime(long nanos) {
        return String.format(Locale.ROOT, "%.3f s", nanos / 1e9);
    }
}
