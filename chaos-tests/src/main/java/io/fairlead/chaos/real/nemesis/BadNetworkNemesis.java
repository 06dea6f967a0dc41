package io.fairlead.chaos.real.nemesis;

import io.fairlead.chaos.real.Cluster;
import io.fairlead.chaos.real.Link;
import io.fairlead.chaos.real.Member;
import io.fairlead.chaos.real.Network;
import java.util.List;
import java.util.random.RandomGenerator;

/** Adds delay, jitter and packet loss to the traffic between members. */
final class BadNetworkNemesis extends NetworkNemesis {
    private static final int MAX_DELAY_MILLIS = 50;
    private static final int MAX_JITTER_MILLIS = 100;
    private static final int MAX_LOSS_PERCENT = 20;

    @Override
    String inject(Cluster cluster, Network network, RandomGenerator random) {
        int delay = random.nextInt(MAX_DELAY_MILLIS);
        int jitter = random.nextInt(MAX_JITTER_MILLIS);
        int loss = random.nextInt(MAX_LOSS_PERCENT);
        List<Member> all = cluster.members();
        for (Member from : all) {
            for (Member to : all) {
                network.linkBetween(from, to).setDelayAndLoss(delay, jitter, loss);
            }
        }
        return "delays packets by " + delay + " to " + (delay + jitter) + " ms and drops " + loss + "%";
    }

    @Override
    void heal(Link link) {
        link.setDelayAndLoss(0, 0, 0);
    }
}
