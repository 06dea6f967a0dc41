package io.fairlead.chaos.kv;

import io.fairlead.chaos.cluster.SimCluster;
import io.fairlead.chaos.cluster.SimMember;
import io.fairlead.chaos.sim.Randomness;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.watch.WatchEvents;
import io.fairlead.kv.watch.WatchListener;
import io.fairlead.kv.watch.WatchSpec;
import io.fairlead.kv.watch.WatchStream;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A client that watches all keys through a stream. It sometimes stops reading, and sometimes resumes on another member.
 * It must receive every event exactly once.
 *
 * <p><b>Threads:</b> one.
 */
final class StreamWatcher {
    private static final long LABEL = 14;
    /** The revision of an empty store. This revision has no events. */
    private static final long EMPTY = 1;

    private static final double MEAN_STAY = 800e6;
    private static final double STALLS = 0.3;

    private final SimCluster<KvResult> cluster;
    private final Services services;
    private final StoreOracle oracle;
    private final Supplier<@Nullable SimMember<KvResult>> anyMember;
    private final Randomness random;
    private long next = 1;
    private @Nullable Stay stay;

    StreamWatcher(
            SimCluster<KvResult> cluster,
            Services services,
            StoreOracle oracle,
            Supplier<@Nullable SimMember<KvResult>> anyMember,
            int number) {
        this.cluster = cluster;
        this.services = services;
        this.oracle = oracle;
        this.anyMember = anyMember;
        random = Randomness.of(cluster.seed(), "stream watcher", number);
    }

    /** Schedules the watcher's next move to another member. Moves repeat until the run ends. */
    void start() {
        cluster.scheduler().after(random.exponential(MEAN_STAY), LABEL, this::move);
    }

    private void move() {
        start();
        Stay present = stay;
        if (present != null && present.isStalled) {
            present.isStalled = false;
            if (present.isHeard()) {
                present.stream.resume();
            }
            return;
        }
        if (present != null && random.chance(STALLS)) {
            present.isStalled = true;
            return;
        }
        if (present != null && present.isHeard()) {
            present.stream.close();
        }
        stay = null;
        SimMember<KvResult> member = anyMember.get();
        if (member != null && services.isRunning(member)) {
            stay = new Stay(member);
        }
    }

    /** Returns true if the watcher has received all events of the model, or is disconnected or stalled. */
    boolean isUpToDate() {
        Stay present = stay;
        return present == null
                || !present.isHeard()
                || present.isStalled
                || next > oracle.model().revision()
                || oracle.model().revision() == EMPTY;
    }

    /** A watch stream to one process run of a member. */
    private final class Stay implements WatchListener {
        private final SimMember<KvResult> member;
        private final int life;
        private final WatchStream stream;
        private boolean isStalled;

        Stay(SimMember<KvResult> member) {
            this.member = member;
            this.life = member.life();
            this.stream = ((ModelledStore) java.util.Objects.requireNonNull(member.machine()))
                    .real()
                    .watches()
                    .open(this);
            stream.create(new WatchSpec(KeyRange.all(), next, random.chance(0.5), true, true, 0, false));
        }

        boolean isHeard() {
            return member.life() == life && member.isUp() && stay == this;
        }

        @Override
        public boolean isReady() {
            return !isStalled;
        }

        @Override
        public void created(long watchId, long revision) {}

        @Override
        public void refused(Refusal refusal, long revision) {
            oracle.fail("S6", "watchers miss nothing", "member " + member.id() + " rejects a watch: " + refusal);
        }

        @Override
        public void changed(long watchId, WatchEvents events) {
            if (isHeard()) {
                next = oracle.told(member.id(), next, events.events());
            }
        }

        @Override
        public void compacted(long watchId, long compactedRevision) {
            if (isHeard()) {
                oracle.overtaken(member.id(), next, compactedRevision);
                next = compactedRevision;
                stay = null;
            }
        }

        @Override
        public void cancelled(long watchId, long revision) {}

        @Override
        public void progress(long watchId, long revision) {}
    }
}
