package io.fairlead.chaos.real.nemesis;

import io.fairlead.chaos.real.Cluster;
import io.fairlead.chaos.real.Member;
import io.fairlead.chaos.real.Nemesis;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** Simulates a power failure: kills members and discards the data that they had not synced. */
final class PowerLossNemesis implements Nemesis {
    @Override
    public Optional<String> prepareCluster(Cluster cluster) throws Exception {
        return cluster.mountVolumePerMember();
    }

    /**
     * Usually cuts the power of all members at once, because a surviving majority would hide lost data by replicating
     * it again.
     */
    @Override
    public String inject(Cluster cluster, RandomGenerator random) throws Exception {
        List<Member> chosen =
                random.nextBoolean() ? cluster.members() : TargetSelector.ANY.chooseMembers(cluster, random);
        for (Member member : chosen) {
            member.markExitExpected();
            member.volume().losePower();
        }
        for (Member member : chosen) {
            member.kill();
            member.volume().restorePower();
        }
        return "cuts the power of " + TargetSelector.joinNames(chosen);
    }

    @Override
    public void heal(Cluster cluster) throws Exception {
        cluster.startAll();
    }
}
