package io.fairlead.chaos.real.nemesis;

import io.fairlead.chaos.real.Cluster;
import io.fairlead.chaos.real.Member;
import io.fairlead.chaos.real.Nemesis;
import java.util.List;
import java.util.random.RandomGenerator;

/** Suspends member processes with SIGSTOP. Healing resumes them. */
final class Pause implements Nemesis {
    private final Victims victims;

    Pause(Victims victims) {
        this.victims = victims;
    }

    @Override
    public String strike(Cluster cluster, RandomGenerator random) throws Exception {
        List<Member> chosen = victims.choose(cluster, random);
        for (Member member : chosen) {
            member.pause();
        }
        return "pauses " + Victims.names(chosen);
    }

    @Override
    public void heal(Cluster cluster) throws Exception {
        for (Member member : cluster.members()) {
            member.resume();
        }
    }
}
