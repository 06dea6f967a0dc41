package io.fairlead.chaos.registry;

import static java.util.Objects.requireNonNull;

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
import org.jspecify.annotations.Nullable;

/**
 * Tracks the committed records of all instances, and passes each change to the instance's checker when the first member
 * applies it.
 */
final class InstanceTracker {
    private final RunContext run;
    private final StabilityTracker stability;
    private final Map<String, Checker> checkers = new LinkedHashMap<>();
    private final Map<String, ProbeChecker> probed = new HashMap<>();
    private final Map<String, Instance> records = new HashMap<>();
    private final Map<String, LossTracker> lossesByNamespace = new HashMap<>();
    private Runnable revisionListener = () -> {};
    private long revision = 1;

    /** Checks the rules for one instance. */
    interface Checker {
        /** Called when a change of the instance's record is committed. Null means that the record does not exist. */
        void onCommitted(@Nullable Instance before, @Nullable Instance after);

        /** Checks that the registry has not missed a failure detection deadline. Called several times a second. */
        void checkDeadlines();

        /** Whether the registry has yet to notice that the instance is dead or has recovered. */
        boolean isAwaitingFailureDetection();
    }

    InstanceTracker(RunContext run, StabilityTracker stability) {
        this.stability = stability;
        this.run = run;
    }

    void addChecker(String id, Checker checker) {
        checkers.put(id, checker);
    }

    void answerProbesWith(String id, ProbeChecker checker) {
        probed.put(id, checker);
    }

    /** Sets an action that runs after each revision that changes an instance. */
    void setRevisionListener(Runnable listener) {
        revisionListener = listener;
    }

    /** The committed record of an instance; null if there is none. */
    @Nullable Instance committedRecord(String id) {
        return records.get(id);
    }

    /** Passes newly applied instance changes to their checkers. */
    void onEntriesApplied(KvStore store) {
        run.onFeatureLevel(store.featureLevel());
        if (store.currentRevision() <= revision) {
            return;
        }
        List<Event> events = new ArrayList<>();
        revision = store.changes(InstanceKey.all(), revision + 1, false, events::add)
                .revision();
        for (int i = 0; i < events.size(); i++) {
            Event event = events.get(i);
            String key = event.getKv().getKey().toStringUtf8();
            String id = key.substring(key.lastIndexOf('/') + 1);
            Instance after = event.getType() == Event.EventType.DELETE
                    ? null
                    : InstanceJson.read(event.getKv().getValue().toByteArray());
            Instance before = after == null ? records.remove(id) : records.put(id, after);
            run.cluster().trace().recordEvent(0, after == null ? "removed: " + id : "committed:", after);
            requireNonNull(checkers.get(id)).onCommitted(before, after);
            if (i + 1 == events.size()
                    || events.get(i + 1).getKv().getModRevision()
                            != event.getKv().getModRevision()) {
                revisionListener.run();
            }
        }
    }

    ProbeChecker probeCheckerOf(String id) {
        return requireNonNull(probed.get(id));
    }

    LossTracker lossesOf(String namespace) {
        return lossesByNamespace.computeIfAbsent(namespace, any -> new LossTracker(run, stability));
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
