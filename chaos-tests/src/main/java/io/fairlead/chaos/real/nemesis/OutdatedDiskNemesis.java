package io.fairlead.chaos.real.nemesis;

import io.fairlead.chaos.real.Cluster;
import io.fairlead.chaos.real.Condition;
import io.fairlead.chaos.real.Member;
import io.fairlead.chaos.real.Nemesis;
import io.fairlead.kv.rocks.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An operator starts a member with its original options, but on an empty disk or on an earlier snapshot of its disk.
 * The member must recover without help.
 */
final class OutdatedDiskNemesis implements Nemesis {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final boolean usesSnapshot;
    private @Nullable Member affected;

    OutdatedDiskNemesis(boolean usesSnapshot) {
        this.usesSnapshot = usesSnapshot;
    }

    @Override
    public Optional<String> prepareCluster(Cluster cluster) {
        if (cluster.membersAllowedToLoseData().isEmpty()) {
            return Optional.of("it needs at least three members");
        }
        return cluster.runsOnJvm() ? Optional.empty() : Optional.of("etcd requires such a member to be replaced");
    }

    /**
     * With a second fault, a rolled-back member can form a majority with one that also lacks the newer writes, and an
     * empty one with {@code --initial-cluster-state=existing} exits because no other responds.
     */
    @Override
    public boolean runsAlone() {
        return true;
    }

    @Override
    public String inject(Cluster cluster, RandomGenerator random) throws Exception {
        List<Member> candidates = cluster.membersAllowedToLoseData();
        Member member = candidates.get(random.nextInt(candidates.size()));
        if (!cluster.upgradeProgram().map(member::runs).orElse(true)) {
            return "leaves the disk of " + member + ", which has not been upgraded";
        }
        affected = member;
        member.kill();
        if (!usesSnapshot) {
            return member + " restarts with an empty disk";
        }
        copy(member.dataDirectory(), snapshotOf(member));
        member.start();
        cluster.awaitServing();
        return member + " restarts from a snapshot of its disk";
    }

    @Override
    public void heal(Cluster cluster) throws Exception {
        Member member = affected;
        if (member == null) {
            return;
        }
        affected = null;
        member.kill();
        member.wipeData();
        if (usesSnapshot) {
            copy(snapshotOf(member), member.dataDirectory());
            Directories.delete(snapshotOf(member));
        }

        for (Member other : cluster.members()) {
            Condition isServing = other::isServing;
            if (other != member && !isServing.awaitTrue(TIMEOUT)) {
                throw new IllegalStateException(other + " does not serve without " + member);
            }
        }
        member.start();
    }

    /** The snapshot is not on the member's own volume, which is small. */
    private static Path snapshotOf(Member member) {
        return member.logFile().resolveSibling(member.name() + "-disk-snapshot");
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }
}
