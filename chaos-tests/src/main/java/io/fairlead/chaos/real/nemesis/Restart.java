package io.fairlead.chaos.real.nemesis;

import io.fairlead.chaos.real.Cluster;
import io.fairlead.chaos.real.Condition;
import io.fairlead.chaos.real.Member;
import io.fairlead.chaos.real.Nemesis;
import io.fairlead.chaos.real.Program;
import java.time.Duration;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** Restarts one member after the other, as for an upgrade. */
final class Restart implements Nemesis {
    /**
     * How long to wait for a restarted member. The wait is bounded because a concurrent fault may keep the member
     * unavailable.
     */
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final boolean upgrades;

    /**
     * Creates a nemesis for rolling restarts.
     *
     * @param upgrades whether members restart with the newer build
     */
    Restart(boolean upgrades) {
        this.upgrades = upgrades;
    }

    @Override
    public Optional<String> prepare(Cluster cluster) {
        return upgrades && cluster.upgrade().isEmpty()
                ? Optional.of("no earlier build to upgrade from: specify one with --from")
                : Optional.empty();
    }

    @Override
    public String strike(Cluster cluster, RandomGenerator random) throws Exception {
        boolean isWell = true;
        Optional<Program> build = upgrades ? cluster.upgrade() : Optional.empty();
        for (Member member : cluster.shuffled(random)) {
            member.stop();
            build.ifPresent(member::runs);
            member.start();
            Condition serves = member::isServing;
            isWell &= serves.holdsWithin(PATIENCE);
        }
        return (upgrades ? "upgrades" : "restarts") + " all members in turn"
                + (isWell ? "" : "; not all became ready in time");
    }

    /** Does nothing, because all members have already been restarted. */
    @Override
    public void heal(Cluster cluster) {}
}
