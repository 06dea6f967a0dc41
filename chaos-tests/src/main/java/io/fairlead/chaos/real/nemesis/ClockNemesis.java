package io.fairlead.chaos.real.nemesis;

import io.fairlead.chaos.real.Cluster;
import io.fairlead.chaos.real.Member;
import io.fairlead.chaos.real.Nemesis;
import io.fairlead.chaos.real.Shell;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Shifts the wall clocks of members forward or back, or makes all their clocks and timers run too fast or too slowly.
 */
final class ClockNemesis implements Nemesis {
    private static final int MAX_SECONDS = 300;

    /**
     * The maximum clock drift in parts per thousand. Both limits keep a skewed clock and a correct clock within a
     * factor of 1.1.
     */
    private static final int MAX_FASTER = 100;

    private static final int MAX_SLOWER = 90;

    private final Map<Member, MemberClock> clocks = new LinkedHashMap<>();

    @Override
    public Optional<String> prepareCluster(Cluster cluster) throws Exception {
        if (!cluster.runsOnJvm()) {
            return Optional.of("Go programs bypass libc, so their clocks cannot be changed");
        }
        Optional<String> unsupportedReason = Shell.findMissingProgram("cc");
        if (unsupportedReason.isPresent()) {
            return unsupportedReason;
        }
        Path directory = cluster.members().get(0).logFile().resolveSibling("clock");
        try {
            Path library = MemberClock.compileLibrary(directory);
            for (Member member : cluster.members()) {
                clocks.put(member, MemberClock.install(member, library));
            }
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    @Override
    public String inject(Cluster cluster, RandomGenerator random) throws Exception {
        List<Member> chosen = TargetSelector.ANY.chooseMembers(cluster, random);
        if (random.nextBoolean()) {
            int seconds = random.nextInt(-MAX_SECONDS, MAX_SECONDS + 1);
            skewClocks(chosen, Duration.ofSeconds(seconds), 0);
            return String.format(
                    Locale.ROOT, "shifts the clocks of %s by %+d s", TargetSelector.joinNames(chosen), seconds);
        }
        int driftPermille = random.nextInt(-MAX_SLOWER, MAX_FASTER + 1);
        skewClocks(chosen, Duration.ZERO, driftPermille);
        return String.format(
                Locale.ROOT,
                "makes the clocks of %s drift by %+d ms/s",
                TargetSelector.joinNames(chosen),
                driftPermille);
    }

    private void skewClocks(List<Member> members, Duration offset, int driftPermille) {
        members.forEach(member -> clockOf(member).setSkew(offset, driftPermille));
    }

    private MemberClock clockOf(Member member) {
        return Objects.requireNonNull(clocks.get(member));
    }

    @Override
    public void heal(Cluster cluster) {
        skewClocks(cluster.members(), Duration.ZERO, 0);
    }
}
