package io.fairlead.chaos.real.store;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.chaos.history.HistoryModel;
import io.fairlead.chaos.real.ClientSession;
import io.fairlead.chaos.real.Cluster;
import io.fairlead.chaos.real.HistoryRecorder;
import io.fairlead.chaos.real.Member;
import io.fairlead.chaos.real.TimedCheck;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Writes and watches keys while the history is compacted every few seconds. Each client has one watch that stays open
 * through the faults, and one that keeps starting again at an earlier revision.
 */
public final class StoreWatchWorkload extends StoreWorkload {
    private static final int KEYS = 10;
    private static final int MAX_REWIND = 300;
    private static final Duration RETENTION = Duration.ofSeconds(3);

    private final AtomicLong ids = new AtomicLong();
    private final AtomicLong lastWrite = new AtomicLong();
    private final AtomicLong events = new AtomicLong();
    private final AtomicLong compactedSnapshots = new AtomicLong();
    private final Queue<Watcher> watchers = new ConcurrentLinkedQueue<>();
    private boolean isConnected;

    public StoreWatchWorkload() {
        super("watch", HistoryModel.WATCHES);
    }

    @Override
    public void configureMembers(Cluster cluster) {
        isConnected = cluster.hasConnectedApplications();
        if (!isConnected) {
            cluster.members().forEach(member -> member.addOption(StoreApplication.RETENTION_OPTION + "=" + RETENTION));
        }
    }

    @Override
    public int observerCount() {
        return isConnected ? 1 : 0;
    }

    @Override
    public void runClient(ClientSession session) throws Exception {
        if (session.clientIndex() == session.clientCount()) {
            compactServers(session);
            return;
        }
        Watcher steady = new Watcher(session.assignedApplication());
        Watcher rewinding = new Watcher(session.assignedApplication());
        watchers.addAll(List.of(steady, rewinding));
        while (session.isRunning()) {
            switch (session.random().nextInt(10)) {
                case 0, 1 -> steady.poll(session);
                case 2, 3, 4 -> rewinding.poll(session);
                case 5 ->
                    rewinding.restartAt(
                            Math.max(0, lastWrite.get() - session.random().nextInt(MAX_REWIND)));
                default -> put(session);
            }
        }
    }

    /** Unlike automatic compaction, this ends before the members' hashes are compared, which a compaction changes. */
    private void compactServers(ClientSession session) throws InterruptedException {
        for (long revision = lastWrite.get(); session.isRunningAfter(RETENTION); revision = lastWrite.get()) {
            var unused = succeedsOnServer(session, "/v3/kv/compaction", "{\"revision\":" + revision + "}");
        }
    }

    /** Makes the check of {@link WatchEndpoint} for a connected application, which has no metric for it. */
    private void requireCompacted(ClientSession session, long from) throws InterruptedException {
        if (succeedsOnServer(session, "/v3/kv/range", "{\"key\":\"AA==\",\"revision\":" + (from - 1) + "}")) {
            reportProblem("a snapshot replaced the retained revision " + from);
        }
    }

    private static boolean succeedsOnServer(ClientSession session, String path, String body)
            throws InterruptedException {
        try {
            session.cluster().shuffledMembers(session.random()).get(0).gateway().post(path, body);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private boolean put(ClientSession session) throws IOException, InterruptedException {
        Optional<JsonNode> response = call(
                session,
                session.assignedApplication(),
                Map.of("f", "put", "key", session.random().nextInt(KEYS), "value", ids.incrementAndGet()));
        response.ifPresent(
                written -> lastWrite.accumulateAndGet(written.path("revision").asLong(), Math::max));
        return response.isPresent();
    }

    /** Requires that every watch reaches the last write, because the history does not show a watch that has stalled. */
    @Override
    public void readFinalState(ClientSession session) throws Exception {
        requireProgress("the last write keeps failing", () -> put(session));
        Watcher fromStart = new Watcher(session.assignedApplication());
        fromStart.restartAt(2);
        watchers.add(fromStart);
        for (Watcher watcher : watchers) {
            requireProgress("a watch on " + watcher.member + " does not reach revision " + lastWrite, () -> {
                watcher.poll(session);
                return watcher.from > lastWrite.get();
            });
        }
    }

    /** A client's position in a watch. One thread uses it at a time. */
    private final class Watcher {
        private final long number = ids.incrementAndGet();
        private final Member member;
        private long watchId;
        private long from;

        Watcher(Member member) {
            this.member = member;
        }

        void restartAt(long revision) {
            watchId++;
            from = revision;
        }

        void poll(ClientSession session) throws IOException, InterruptedException {
            JsonNode response = call(
                            session, member, Map.of("f", "watch", "watcher", number, "id", watchId, "from", from))
                    .orElse(null);
            if (response == null) {
                restartAt(from); // The lost response may have had events.
            } else if (response.has("snapshot")) {
                if (isConnected && from > 1) {
                    requireCompacted(session, from);
                }
                compactedSnapshots.addAndGet(from == 0 ? 0 : 1);
                from = response.path("snapshot").asLong() + 1;
            } else {
                for (JsonNode event : response.path("events")) {
                    events.incrementAndGet();
                    from = event.path(0).asLong() + 1;
                }
            }
        }
    }

    @Override
    public Map<String, Long> judgedCases(HistoryRecorder recorder) {
        Map<String, Long> cases = super.judgedCases(recorder);
        cases.put("events", events.get());
        cases.put("snapshots after a compaction", compactedSnapshots.get());
        return cases;
    }

    @Override
    public List<TimedCheck> timedChecks() {
        return List.of(new TimedCheck("watches survive a compaction", RETENTION.multipliedBy(5)));
    }

    @Override
    public String checkedPropertyName() {
        return "no watch event is lost, duplicated or reordered";
    }

    @Override
    public Set<String> requiredOperations() {
        return Set.of("put", "watch");
    }
}
