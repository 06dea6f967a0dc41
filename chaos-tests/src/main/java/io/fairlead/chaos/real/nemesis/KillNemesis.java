package io.fairlead.chaos.real.nemesis;

import io.fairlead.chaos.real.Cluster;
import io.fairlead.chaos.real.Member;
import io.fairlead.chaos.real.Nemesis;
import java.util.List;
import java.util.random.RandomGenerator;

/** Kills members with SIGKILL. Healing restarts them. */
final class KillNemesis implements Nemesis {
    private final TargetSelector targets;

    KillNemesis(TargetSelector targets) {
        this.targets = targets;
    }

    @Override
    public String inject(Cluster cluster, RandomGenerator random) throws Exception {
        List<Member> chosen = targets.chooseMembers(cluster, random);
        for (Member member : chosen) {
            member.kill();
        }
        return "kills " + TargetSelector.joinNames(chosen);
    }

    @Override
    public void heal(Cluster cluster) throws Exception {
        cluster.startAll();
    }
}
