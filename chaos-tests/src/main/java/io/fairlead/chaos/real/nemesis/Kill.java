package io.fairlead.chaos.real.nemesis;

import io.fairlead.chaos.real.Cluster;
import io.fairlead.chaos.real.Member;
import io.fairlead.chaos.real.Nemesis;
import java.util.List;
import java.util.random.RandomGenerator;

/** Kills members with SIGKILL. Healing restarts them. */
final class Kill implements Nemesis {
    private final Victims victims;

    Kill(Victims victims) {
        this.victims = victims;
    }

    @Override
    public String strike(Cluster cluster, RandomGenerator random) throws Exception {
        List<Member> chosen = victims.choose(cluster, random);
        for (Member member : chosen) {
            member.kill();
        }
        return "kills " + Victims.names(chosen);
    }

    @Override
    public void heal(Cluster cluster) throws Exception {
        cluster.startAll();
    }
}
