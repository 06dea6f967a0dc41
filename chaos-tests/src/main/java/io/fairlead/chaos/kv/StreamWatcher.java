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
    private static final long EMPTY_REVISION = 1;

    private static final double MEAN_MOVE_INTERVAL = 800e6;
    private static final double STALL_PROBABILITY = 0.3;

    private final SimCluster<KvResult> cluster;
    private final MemberServices services;
    private final StoreOracle oracle;
    private final Supplier<@Nullable SimMember<KvResult>> randomMember;
    private final Randomness random;
    private long next = 1;
    private @Nullable Connection connection;

    StreamWatcher(
            SimCluster<KvResult> cluster,
            MemberServices services,
            StoreOracle oracle,
            Supplier<@Nullable SimMember<KvResult>> randomMember,
            int number) {
        this.cluster = cluster;
        this.services = services;
        this.oracle = oracle;
        this.randomMember = randomMember;
        random = Randomness.of(cluster.seed(), "stream watcher", number);
    }

    /**
     * Schedules the watcher's next action: stalling, resuming, or reconnecting to a random member. Actions repeat until
     * the run ends.
     */
    void scheduleNextStallOrReconnect() {
        cluster.scheduler().scheduleAfter(random.exponential(MEAN_MOVE_INTERVAL), LABEL, this::stallOrReconnect);
    }

    private void stallOrReconnect() {
        scheduleNextStallOrReconnect();
        Connection current = connection;
        if (current != null && current.isStalled) {
            current.isStalled = false;
            if (current.isConnected()) {
                current.stream.resume();
            }
            return;
        }
        if (current != null && random.chance(STALL_PROBABILITY)) {
            current.isStalled = true;
            return;
        }
        if (current != null && current.isConnected()) {
            current.stream.close();
        }
        connection = null;
        SimMember<KvResult> member = randomMember.get();
        if (member != null && services.isRunning(member)) {
            connection = new Connection(member);
        }
    }

    /** Returns true if the watcher has received all events of the model, or is disconnected or stalled. */
    boolean isUpToDate() {
        Connection current = connection;
        return current == null
                || !current.isConnected()
                || current.isStalled
                || next > oracle.model().revision()
                || oracle.model().revision() == EMPTY_REVISION;
    }

    /** A watch stream to one process run of a member. */
    private final class Connection implements WatchListener {
        private final SimMember<KvResult> member;
        private final int processRun;
        private final WatchStream stream;
        private boolean isStalled;

        Connection(SimMember<KvResult> member) {
            this.member = member;
            this.processRun = member.processRun();
            this.stream = ((ModelledStore) java.util.Objects.requireNonNull(member.machine()))
                    .delegate()
                    .watches()
                    .open(this);
            stream.create(new WatchSpec(KeyRange.all(), next, random.chance(0.5), true, true, 0, false));
        }

        boolean isConnected() {
            return member.processRun() == processRun && member.isUp() && connection == this;
        }

        @Override
        public boolean isReady() {
            return !isStalled;
        }

        @Override
        public void created(long watchId, long revision) {}

        @Override
        public void refused(Refusal refusal, long revision) {
            oracle.reportViolation(
                    "S6", "watchers miss nothing", "member " + member.id() + " rejects a watch: " + refusal);
        }

        @Override
        public void changed(long watchId, WatchEvents events) {
            if (isConnected()) {
                next = oracle.checkStreamedEvents(member.id(), next, events.events());
            }
        }

        @Override
        public void compacted(long watchId, long compactedRevision) {
            if (isConnected()) {
                oracle.checkWatchCompacted(member.id(), next, compactedRevision);
                next = compactedRevision;
                connection = null;
            }
        }

        @Override
        public void cancelled(long watchId, long revision) {}

        @Override
        public void progress(long watchId, long revision) {}
    }
}
