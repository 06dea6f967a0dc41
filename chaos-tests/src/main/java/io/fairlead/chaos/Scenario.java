package io.fairlead.chaos;

import io.fairlead.chaos.faults.FaultKind;
import io.fairlead.chaos.faults.FaultPlan;
import io.fairlead.chaos.sim.Randomness;
import io.fairlead.chaos.sim.RareConditions;
import io.fairlead.chaos.workload.MapClients;
import io.fairlead.raft.RaftConfig;
import java.time.Duration;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The parameters of one simulation run. They are derived from the seed, so each seed has its own mix of faults, cluster
 * size, timeouts, limits and load (swarm testing). Times are in nanoseconds.
 *
 * @param seed the seed from which the scenario was derived
 * @param profile the category of the run
 * @param voters the number of initial voters
 * @param spares the number of members that may join later
 * @param maxDrift the maximum clock drift, as a fraction
 * @param config the settings of all members
 * @param load the client load
 * @param faultyTime the duration of the phase in which faults are injected
 * @param plan the faults to inject
 * @param limits the limits within which the scenario was generated
 * @param companions the number of additional Raft groups that the initial members run
 */
public record Scenario(
        long seed,
        Profile profile,
        int voters,
        int spares,
        double maxDrift,
        RaftConfig config,
        MapClients.Load load,
        long faultyTime,
        FaultPlan plan,
        Limits limits,
        int companions) {
    private static final long MILLIS = 1_000_000;

    /** Categories of runs. Each profile is chosen for a fixed percentage of seeds. */
    public enum Profile {
        /** A broad mix in which most kinds of fault are equally likely. */
        SWARM(55),
        /** Mostly crashes at critical points, with few partitions. */
        CRASHY(15),
        /** Mostly disk faults. */
        DISKY(10),
        /** Mostly membership changes. */
        MEMBERSHIP(10),
        /** Mostly clock faults and process pauses. */
        CLOCK(5),
        /** No faults. An unnecessary election fails the run. */
        CALM(5);

        private final int percent;

        Profile(int percent) {
            this.percent = percent;
        }

        /**
         * Chooses the fault kinds of a seed. Each kind has its own random stream, so adding a kind does not change the
         * choice of the others.
         */
        Set<FaultKind> chooseFaultKinds(long seed) {
            EnumSet<FaultKind> kinds = EnumSet.noneOf(FaultKind.class);
            for (FaultKind kind : FaultKind.values()) {
                boolean isOptIn = kind.sort() == FaultKind.Sort.DAMAGE;
                if (!isOptIn && Randomness.of(seed, "kind " + kind.id()).chance(chanceOf(kind))) {
                    kinds.add(kind);
                }
            }
            return kinds;
        }

        private double chanceOf(FaultKind kind) {
            String family = kind.id().substring(0, kind.id().indexOf('.'));
            if (family.equals("loss")) {
                return this == DISKY ? 0.4 : this == CALM ? 0 : 0.1;
            }
            return switch (this) {
                case SWARM -> kind == FaultKind.PROC_CRASH_ALL || kind == FaultKind.DISK_ERROR ? 0.2 : 0.4;
                case CRASHY -> family.equals("proc") ? 0.8 : family.equals("part") ? 0.05 : 0.25;
                case DISKY -> family.equals("disk") ? 0.8 : 0.2;
                case MEMBERSHIP -> family.equals("cfg") ? 1 : family.equals("snap") ? 0.8 : 0.3;
                case CLOCK -> family.equals("clock") || kind == FaultKind.PROC_PAUSE ? 0.9 : 0.15;
                case CALM -> 0;
            };
        }
    }

    /**
     * Limits on the scenarios that are generated.
     *
     * @param minVoters the minimum number of voters
     * @param maxVoters the maximum number of voters
     * @param kinds the kinds of fault to inject; if the set contains all kinds, each seed chooses its own mix
     */
    public record Limits(int minVoters, int maxVoters, Set<FaultKind> kinds) {
        /** No restrictions: 1 to 7 voters and all kinds of fault. */
        public static final Limits NONE = new Limits(1, 7, EnumSet.allOf(FaultKind.class));

        /**
         * Validates the limits and copies the set.
         *
         * @param minVoters 1 or more
         * @param maxVoters {@code minVoters} to 7
         * @param kinds the kinds of fault; empty for runs without faults
         */
        public Limits {
            if (minVoters < 1 || maxVoters > 7 || minVoters > maxVoters) {
                throw new IllegalArgumentException(
                        "the number of voters must be a range within 1 to 7, not " + minVoters + " to " + maxVoters);
            }
            // A sorted set has the same iteration order in every JVM.
            kinds = Collections.unmodifiableSet(new TreeSet<>(kinds));
        }

        private boolean allowsAllKinds() {
            return kinds.size() == FaultKind.values().length;
        }

        /** Returns these limits as command-line options, each preceded by a space. */
        String commandLineOptions() {
            String nodes = minVoters == NONE.minVoters && maxVoters == NONE.maxVoters
                    ? ""
                    : " --nodes " + minVoters + ".." + maxVoters;
            if (allowsAllKinds()) {
                return nodes;
            }
            String ids = kinds.stream().sorted().map(FaultKind::id).collect(Collectors.joining(","));
            return nodes + " --faults " + (ids.isEmpty() ? "none" : ids);
        }

        int clampVoters(int voters, long seed) {
            boolean within = voters >= minVoters && voters <= maxVoters;
            return within
                    ? voters
                    : minVoters + (int) Math.floorMod(Randomness.splitMix(seed), maxVoters - minVoters + 1L);
        }
    }

    /**
     * {@return the scenario of {@code seed}}
     *
     * @param seed any number
     */
    public static Scenario of(long seed) {
        return of(seed, Limits.NONE);
    }

    /**
     * {@return the scenario of {@code seed} within the given limits}
     *
     * @param seed any number
     * @param limits the limits on the cluster size and the kinds of fault
     */
    public static Scenario of(long seed, Limits limits) {
        Randomness random = Randomness.of(seed, "scenario");
        Profile profile = pickProfile(random);
        Set<FaultKind> kinds = profile.chooseFaultKinds(seed);
        if (!limits.allowsAllKinds()) {
            kinds = limits.kinds();
        }
        int voters = limits.clampVoters(pickVoters(random), seed);
        int spares = kinds.contains(FaultKind.CONFIG_CHANGE) ? random.between(1, 3) : 0;
        double drift = !kinds.contains(FaultKind.CLOCK_DRIFT) ? 0.0001 : random.chance(0.5) ? 0.05 : 0.2;
        long faultyTime = random.between(8L, 30L) * 1_000 * MILLIS;
        Randomness quiet = Randomness.of(seed, "quiet");
        return new Scenario(
                seed,
                profile,
                voters,
                spares,
                drift,
                randomConfig(
                        random,
                        profile,
                        quiet.chance(0.5),
                        Randomness.of(seed, "loop waits").chance(0.4),
                        RareConditions.areEnabledFor(seed) ? Randomness.of(seed, "short logs") : null),
                randomLoad(random, quiet.chance(0.3) ? quiet : null),
                faultyTime,
                FaultPlan.draw(seed, kinds, faultyTime),
                limits,
                quiet.chance(0.3) && kinds.stream().noneMatch(Scenario::destroysData) ? quiet.between(1, 4) : 0);
    }

    /**
     * Creates a scenario of one minute without faults. It is used to measure the speed of the simulator.
     *
     * @param seed any number
     * @param voters 1 to 7
     * @param callsPerSecond the total request rate of the 10 clients; half of the requests are reads
     * @return the scenario
     */
    public static Scenario moderate(long seed, int voters, int callsPerSecond) {
        return new Scenario(
                seed,
                Profile.CALM,
                voters,
                0,
                0.0001,
                RaftConfig.builder().build(),
                new MapClients.Load(10, 10_000 * MILLIS / callsPerSecond, 5, 0.5, 0.1, 0, 6_000 * MILLIS),
                60_000 * MILLIS,
                FaultPlan.none(),
                Limits.NONE,
                0);
    }

    /**
     * Returns whether a fault kind destroys durable data. Runs with such faults have no secondary groups, because a
     * loss that one group can tolerate may cost another group its quorum.
     */
    private static boolean destroysData(FaultKind kind) {
        return kind.sort() == FaultKind.Sort.DAMAGE || kind.id().startsWith("loss.");
    }

    private static Profile pickProfile(Randomness random) {
        int ticket = (int) random.below(100);
        for (Profile profile : Profile.values()) {
            ticket -= profile.percent;
            if (ticket < 0) {
                return profile;
            }
        }
        return Profile.SWARM;
    }

    private static int pickVoters(Randomness random) {
        return random.pick(List.of(1, 2, 3, 3, 3, 3, 3, 3, 3, 3, 4, 4, 5, 5, 5, 5, 5, 5, 6, 7));
    }

    /**
     * Generates a random Raft configuration. The limits are often very small, so that rare code paths run frequently.
     *
     * @param shortLogs if not null, the log is compacted early and slow followers receive snapshots. Segments then have
     *     the minimum size, because compaction deletes only whole segments.
     */
    private static RaftConfig randomConfig(
            Randomness random, Profile profile, boolean quiesces, boolean loopWaits, @Nullable Randomness shortLogs) {
        long election = profile == Profile.CALM ? 150 : random.between(100, 400);
        RaftConfig.Builder config = RaftConfig.builder()
                .electionTimeout(Duration.ofMillis(election))
                .heartbeatInterval(Duration.ofMillis(Math.max(5, election / random.between(3, 8))))
                .requestTimeout(Duration.ofMillis(Math.max(election, random.between(500, 4_000))))
                .maxAppendBytes((int) random.logUniform(64, 1 << 20))
                .maxInflightMessages((int) random.logUniform(1, 256))
                .maxInflightBytes(random.logUniform(256, 1 << 20))
                .maxUncommittedBytes(random.logUniform(2_000, 1 << 24))
                .maxPendingProposals((int) random.logUniform(4, 8192))
                .logCacheBytes(random.chance(0.2) ? 0 : random.logUniform(256, 1 << 20))

                // From 512 bytes to 16 MiB. Drawing another number would change the scenarios of recorded seeds.
                .logMemoryBytes(512L << (election % 16))
                .segmentBytes((int) random.logUniform(4096, 1 << 17))
                .snapshotEveryEntries(random.logUniform(10, 3_000))
                .retainedEntries(random.chance(0.3) ? 0 : random.logUniform(1, 500))
                .quiesceIdleGroups(quiesces)
                .inlineLogSync(loopWaits)
                // A removed member may be added again, and the simulation would not restart it.
                .stopsWhenRemoved(false);
        if (shortLogs != null) {
            config.segmentBytes(4096)
                    .snapshotEveryEntries(shortLogs.logUniform(5, 300))
                    .retainedEntries(shortLogs.logUniform(1, 50))
                    .retainedBytes(shortLogs.logUniform(10, 10_000))
                    .snapshotBytesPerSecond(shortLogs.logUniform(1 << 16, 128 << 20))
                    .maxUncommittedBytes(shortLogs.logUniform(100, 1 << 24));
        }
        return config.build();
    }

    /**
     * Generates a random client load.
     *
     * @param idleRandom if not null, clients pause for a long time between requests, so that the group is sometimes idle
     */
    private static MapClients.Load randomLoad(Randomness random, @Nullable Randomness idleRandom) {
        int clients = random.between(1, 16);
        long thinkTime = random.logUniform(2 * MILLIS, 300 * MILLIS);
        return new MapClients.Load(
                clients,
                idleRandom == null ? thinkTime : clients * idleRandom.between(300L, 4_000L) * MILLIS,
                random.between(1, 5),
                random.unit() * 0.7,
                random.unit() * 0.3,
                random.chance(0.3) ? (int) random.logUniform(1, 3_000) : 0,
                6_000 * MILLIS);
    }

    /** {@return the command line that replays this scenario and prints every event} */
    public String replay() {
        return "chaos-tests/bin/chaos simulate --seeds 1 --start " + seed + limits.commandLineOptions()
                + (plan.isWhole() ? "" : " --keep " + plan.numbers()) + " --trace";
    }

    /**
     * {@return a copy of this scenario with another fault plan}
     *
     * @param other the new fault plan
     */
    public Scenario withPlan(FaultPlan other) {
        return new Scenario(
                seed, profile, voters, spares, maxDrift, config, load, faultyTime, other, limits, companions);
    }
}
