package io.fairlead.chaos.registry;

import static io.fairlead.chaos.registry.Run.SECONDS;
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

/** Follows the committed records of all instances, as of the moment when the first member applies them, and hands them to their checkers. */
final class Fleet {
    /** The settings of self-preservation. Its durations are short so that a run sees them end. */
    static final int TOLERATED_LOSSES = 3;

    static final long LOSS_WINDOW = 10 * SECONDS;
    static final long MAX_SELF_PRESERVATION = 8 * SECONDS;

    /** How long the leader may take to notice that a loss no longer counts. */
    private static final long REACTION = 3 * SECONDS;

    private final Run run;
    private final Map<String, Checker> checkers = new LinkedHashMap<>();
    private final Map<String, ProbedClient> probed = new HashMap<>();
    private final Map<String, Instance> records = new HashMap<>();
    private final Map<String, Long> lossesByProcess = new HashMap<>();
    private long revision = 1;

    /** Checks the rules for one instance. */
    interface Checker {
        /** A change was committed in {@code term}. Null stands for no record. */
        void onCommitted(@Nullable Instance before, @Nullable Instance after, long term);

        /** Checks that nothing is overdue; called several times a second. */
        void checkDeadlines();

        /** Whether the registry has yet to notice that the instance is dead or has recovered. */
        boolean awaitsDetection();
    }

    Fleet(Run run) {
        this.run = run;
    }

    void add(String id, Checker checker) {
        checkers.put(id, checker);
    }

    void addProbed(String id, ProbedClient client) {
        add(id, client);
        probed.put(id, client);
    }

    /** The committed record of an instance; null if there is none. */
    @Nullable Instance record(String id) {
        return records.get(id);
    }

    /** A member has applied entries. Each revision belongs to the term of the next key in {@code termsUpToRevision}. */
    void applied(KvStore store, NavigableMap<Long, Long> termsUpToRevision) {
        if (store.featureLevel() >= FeatureLevel.ATOMIC_WRITES) {
            run.atomicWritesEnabled();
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
            run.cluster().trace().add(0, after == null ? "removed: " + id : "committed:", after);
            var term =
                    requireNonNull(termsUpToRevision.ceilingEntry(event.getKv().getModRevision()));
            requireNonNull(checkers.get(id)).onCommitted(before, after, term.getValue());
        }
    }

    /** Probes an instance for a member's process, and returns whether it works. */
    boolean probe(String id, String process) {
        return requireNonNull(probed.get(id)).onProbe(process);
    }

    /** The leader may see an instance of this process as overdue now. */
    void noteLoss(String process) {
        lossesByProcess.put(process, run.now());
    }

    /** Whether enough processes were lost lately to justify self-preservation. */
    boolean maySelfPreserve() {
        long from = run.now() - run.atMost(LOSS_WINDOW) - REACTION;
        return lossesByProcess.values().stream().filter(at -> at >= from).count() > TOLERATED_LOSSES;
    }

    void checkDeadlines() {
        checkers.values().forEach(Checker::checkDeadlines);
    }

    int awaitingDetection() {
        return (int) checkers.values().stream().filter(Checker::awaitsDetection).count();
    }

    /** The ids of the committed instances of a service, sorted. */
    List<String> idsOf(String service) {
        return records.values().stream()
                .filter(instance -> instance.key().service().equals(service))
                .map(Instance::id)
                .sorted()
                .toList();
    }
}
