package io.fairlead.chaos.registry;

import static io.fairlead.chaos.registry.RunContext.SECONDS;
import static java.util.Objects.requireNonNull;

import io.fairlead.kv.FeatureLevel;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.proto.Event;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.InstanceJson;
import io.fairlead.server.service.registry.InstanceKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the committed records of all instances, and passes each change to the instance's checker when the first member
 * applies it.
 */
final class InstanceTracker {
    /**
     * The number of lost instances that does not yet trigger self-preservation. The durations below are short, so that
     * they end within a run.
     */
    static final int TOLERATED_LOSSES = 3;

    static final long LOSS_WINDOW = 10 * SECONDS;
    static final long MAX_SELF_PRESERVATION = 8 * SECONDS;

    /** The time that the leader may take to notice that a lost instance has left the self-preservation window. */
    private static final long REACTION = 3 * SECONDS;

    private final RunContext run;
    private final Map<String, Checker> checkers = new LinkedHashMap<>();
    private final Map<String, ProbedClient> probed = new HashMap<>();
    private final Map<String, Instance> records = new HashMap<>();
    private final Map<String, Long> lossesByProcess = new HashMap<>();
    private long revision = 1;

    /** Checks the rules for one instance. */
    interface Checker {
        /**
         * Called when a change of the instance's record is committed in {@code term}. Null means that the record does
         * not exist.
         */
        void onCommitted(@Nullable Instance before, @Nullable Instance after, long term);

        /** Checks that the registry has not missed a failure detection deadline. Called several times a second. */
        void checkDeadlines();

        /** Whether the registry has yet to notice that the instance is dead or has recovered. */
        boolean isAwaitingFailureDetection();
    }

    InstanceTracker(RunContext run) {
        this.run = run;
    }

    void addChecker(String id, Checker checker) {
        checkers.put(id, checker);
    }

    void addProbedClient(String id, ProbedClient client) {
        addChecker(id, client);
        probed.put(id, client);
    }

    /** The committed record of an instance; null if there is none. */
    @Nullable Instance committedRecord(String id) {
        return records.get(id);
    }

    /**
     * Passes newly applied instance changes to their checkers. {@code termsUpToRevision} gives a revision's term as its
     * ceiling entry.
     */
    void onEntriesApplied(KvStore store, NavigableMap<Long, Long> termsUpToRevision) {
        if (store.featureLevel() >= FeatureLevel.ATOMIC_WRITES) {
            run.onAtomicWritesEnabled();
        }
        if (store.currentRevision() <= revision) {
            return;
        }
        List<Event> events = new ArrayList<>();
        revision = store.changes(InstanceKey.all(), revision + 1, false, events::add)
                .revision();
        for (Event event : events) {
            String key = event.getKv().getKey().toStringUtf8();
            String id = key.substring(key.lastIndexOf('/') + 1);
            Instance after = event.getType() == Event.EventType.DELETE
                    ? null
                    : InstanceJson.read(event.getKv().getValue().toByteArray());
            Instance before = after == null ? records.remove(id) : records.put(id, after);
            run.cluster().trace().recordEvent(0, after == null ? "removed: " + id : "committed:", after);
            var term =
                    requireNonNull(termsUpToRevision.ceilingEntry(event.getKv().getModRevision()));
            requireNonNull(checkers.get(id)).onCommitted(before, after, term.getValue());
        }
    }

    /** Simulates a health probe by a member's process, and returns whether the probe succeeds. */
    boolean simulateHealthProbe(String id, String process) {
        return requireNonNull(probed.get(id)).handleProbe(process);
    }

    /** Records that the leader may now consider an instance of this process overdue. */
    void recordOverdueInstance(String process) {
        lossesByProcess.put(process, run.now());
    }

    /** Whether enough processes were lost lately to justify self-preservation. */
    boolean maySelfPreserve() {
        long from = run.now() - run.maxDurationWithClockDrift(LOSS_WINDOW) - REACTION;
        return lossesByProcess.values().stream().filter(at -> at >= from).count() > TOLERATED_LOSSES;
    }

    void checkDeadlines() {
        checkers.values().forEach(Checker::checkDeadlines);
    }

    int countAwaitingDetection() {
        return (int) checkers.values().stream()
                .filter(Checker::isAwaitingFailureDetection)
                .count();
    }

    /** The ids of the committed instances of a service, sorted. */
    List<String> instanceIdsOfService(String service) {
        return records.values().stream()
                .filter(instance -> instance.key().service().equals(service))
                .map(Instance::id)
                .sorted()
                .toList();
    }
}
