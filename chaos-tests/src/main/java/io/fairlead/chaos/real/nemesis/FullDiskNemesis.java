package io.fairlead.chaos.real.nemesis;

import io.fairlead.chaos.real.Cluster;
import io.fairlead.chaos.real.Member;
import io.fairlead.chaos.real.Nemesis;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** Fills the disks of members, which may make them exit. Healing frees the space and restarts them. */
final class FullDiskNemesis implements Nemesis {
    @Override
    public Optional<String> prepareCluster(Cluster cluster) throws Exception {
        return cluster.mountVolumePerMember();
    }

    @Override
    public String inject(Cluster cluster, RandomGenerator random) throws Exception {
        List<Member> chosen = TargetSelector.ANY.chooseMembers(cluster, random);
        for (Member member : chosen) {
            member.markExitExpected();
            member.volume().fillDisk();
        }
        return "fills the disks of " + TargetSelector.joinNames(chosen);
    }

    @Override
    public void heal(Cluster cluster) throws Exception {
        for (Member member : cluster.members()) {
            member.volume().releaseSpace();
        }
        cluster.startAll();
    }
}
