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
    private static final double SWITCH_PROBABILITY = 0.05;

    /** The probability that the client first asks the member to prepare for a leader change, which may not come. */
    private static final double PREPARE_PROBABILITY = 0.03;

    private final SimCluster<KvResult> cluster;
    private final MemberServices services;
    private final StoreOracle oracle;
    private final LeaseLatenessChecker lateness;
    private final Supplier<@Nullable SimMember<KvResult>> randomMember;
    private final Randomness random;
    private boolean running;
    private long currentLease;

    LeaseHolder(
            SimCluster<KvResult> cluster,
            MemberServices services,
            StoreOracle oracle,
            LeaseLatenessChecker lateness,
            Supplier<@Nullable SimMember<KvResult>> randomMember,
            int number) {
        this.cluster = cluster;
        this.services = services;
        this.oracle = oracle;
        this.lateness = lateness;
        this.randomMember = randomMember;
        random = Randomness.of(cluster.seed(), "lease holder", number);
    }

    void start() {
        running = true;
        scheduleNextRenewal();
    }

    void stop() {
        running = false;
    }

    private void scheduleNextRenewal() {
        cluster.scheduler().scheduleAfter(random.exponential(MEAN_PAUSE), LABEL, this::renewNextLease);
    }

    private void renewNextLease() {
        if (!running) {
            return;
        }
        scheduleNextRenewal();
        List<Long> live = new ArrayList<>(oracle.model().leases());
        if (live.isEmpty()) {
            return;
        }
        if (!live.contains(currentLease) || random.chance(SWITCH_PROBABILITY)) {
            currentLease = random.pick(live);
        }
        SimMember<KvResult> member = randomMember.get();
        LeaseKeeper keeper = member == null ? null : services.leaseKeeper(member);
        if (member != null && keeper != null) {
            if (random.chance(PREPARE_PROBABILITY)) {
                var unused = keeper.prepareToLeave();
            }
            renew(member, keeper, currentLease);
        }
    }

    private void renew(SimMember<KvResult> member, LeaseKeeper keeper, long lease) {
        int processRun = member.processRun();
        long sentAt = oracle.fastestClockTime();
        long grant = oracle.model().grantNumberOf(lease);
        Runnable onCompleted = lateness.onRenewalSent(lease);
        keeper.renew(lease).whenComplete((seconds, failure) -> {
            onCompleted.run();
            boolean isSameProcess = member.processRun() == processRun && member.isUp();
            if (failure == null && isSameProcess && seconds > 0) {
                oracle.recordRenewal(lease, grant, sentAt, seconds);
            }
        });
    }
}
