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
final class RestartNemesis implements Nemesis {
    /**
     * How long to wait for a restarted member. The wait is bounded because a concurrent fault may keep the member
     * unavailable.
     */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final boolean upgrades;

    /**
     * Creates a nemesis for rolling restarts.
     *
     * @param upgrades whether members restart with the newer build
     */
    RestartNemesis(boolean upgrades) {
        this.upgrades = upgrades;
    }

    @Override
    public Optional<String> prepareCluster(Cluster cluster) {
        return upgrades && cluster.upgradeProgram().isEmpty()
                ? Optional.of("no earlier build to upgrade from: specify one with --from")
                : Optional.empty();
    }

    @Override
    public String inject(Cluster cluster, RandomGenerator random) throws Exception {
        boolean allServing = true;
        Optional<Program> build = upgrades ? cluster.upgradeProgram() : Optional.empty();
        for (Member member : cluster.shuffledMembers(random)) {
            member.stop();
            build.ifPresent(member::setProgram);
            member.start();
            Condition serves = member::isServing;
            allServing &= serves.awaitTrue(TIMEOUT);
        }
        return (upgrades ? "upgrades" : "restarts") + " all members in turn"
                + (allServing ? "" : "; not all became ready in time");
    }

    /** Does nothing, because all members have already been restarted. */
    @Override
    public void heal(Cluster cluster) {}
}
