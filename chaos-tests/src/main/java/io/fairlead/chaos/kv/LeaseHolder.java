package io.fairlead.chaos.kv;

import io.fairlead.chaos.cluster.SimCluster;
import io.fairlead.chaos.cluster.SimMember;
import io.fairlead.chaos.sim.Randomness;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.lease.LeaseKeeper;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A client that renews a lease through random members for a while, and then lets it expire. The {@link StoreOracle}
 * checks that each lease lives as long as its renewals promised.
 *
 * <p><b>Threads:</b> one.
 */
final class LeaseHolder {
    private static final long LABEL = 13;
    private static final double MEAN_PAUSE = 250e6;

    /** The probability that the client switches to another lease before a renewal. */
    private static final double FORGETS = 0.05;

    private final SimCluster<KvResult> cluster;
    private final Services services;
    private final StoreOracle oracle;
    private final Supplier<@Nullable SimMember<KvResult>> anyMember;
    private final Randomness random;
    private boolean running;
    private long cared;

    LeaseHolder(
            SimCluster<KvResult> cluster,
            Services services,
            StoreOracle oracle,
            Supplier<@Nullable SimMember<KvResult>> anyMember,
            int number) {
        this.cluster = cluster;
        this.services = services;
        this.oracle = oracle;
        this.anyMember = anyMember;
        random = Randomness.of(cluster.seed(), "lease holder", number);
    }

    void start() {
        running = true;
        pause();
    }

    void stop() {
        running = false;
    }

    private void pause() {
        cluster.scheduler().after(random.exponential(MEAN_PAUSE), LABEL, this::goOn);
    }

    private void goOn() {
        if (!running) {
            return;
        }
        pause();
        List<Long> live = new ArrayList<>(oracle.model().leases());
        if (live.isEmpty()) {
            return;
        }
        if (!live.contains(cared) || random.chance(FORGETS)) {
            cared = random.pick(live);
        }
        SimMember<KvResult> member = anyMember.get();
        LeaseKeeper keeper = member == null ? null : services.leases(member);
        if (member != null && keeper != null) {
            renew(member, keeper, cared);
        }
    }

    private void renew(SimMember<KvResult> member, LeaseKeeper keeper, long lease) {
        int life = member.life();
        long asked = oracle.fastestTime();
        long grant = oracle.model().grantOf(lease);
        keeper.renew(lease).whenComplete((seconds, failure) -> {
            boolean isHeard = member.life() == life && member.isUp();
            if (failure == null && isHeard && seconds > 0) {
                oracle.promised(lease, grant, asked, seconds);
            }
        });
    }
}
