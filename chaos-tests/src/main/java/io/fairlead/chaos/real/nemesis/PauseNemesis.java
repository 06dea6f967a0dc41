package io.fairlead.chaos.real.nemesis;

import io.fairlead.chaos.real.Cluster;
import io.fairlead.chaos.real.Member;
import io.fairlead.chaos.real.Nemesis;
import java.util.List;
import java.util.random.RandomGenerator;

/** Suspends member processes with SIGSTOP. Healing resumes them. */
final class PauseNemesis implements Nemesis {
    private final TargetSelector targets;

    PauseNemesis(TargetSelector targets) {
        this.targets = targets;
    }

    @Override
    public String inject(Cluster cluster, RandomGenerator random) throws Exception {
        List<Member> chosen = targets.chooseMembers(cluster, random);
        for (Member member : chosen) {
            member.pause();
        }
        return "pauses " + TargetSelector.joinNames(chosen);
    }

    @Override
    public void heal(Cluster cluster) throws Exception {
        for (Member member : cluster.members()) {
            member.resume();
        }
    }
}
