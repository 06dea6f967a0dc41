package io.fairlead.chaos.real.workload;

import io.fairlead.chaos.check.Verdict;
import io.fairlead.chaos.real.ClientSession;
import io.fairlead.chaos.real.Cluster;
import io.fairlead.chaos.real.HistoryRecorder;
import io.fairlead.chaos.real.TimedCheck;
import io.fairlead.chaos.real.Workload;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Writes through every member, and measures how long no write succeeds although a majority is up and connected. */
final class AvailabilityWorkload implements Workload {
    private static final Duration MAX_GAP = Duration.ofSeconds(5);
    private static final Duration INTERVAL = Duration.ofMillis(100);

    private int members;

    /** The time of the last successful write, or the last time at which no majority was up. */
    private final AtomicLong gapStartNanos = new AtomicLong();

    private volatile Duration longest = Duration.ZERO;
    private volatile Instant longestEnd = Instant.EPOCH;

    @Override
    public void configureMembers(Cluster cluster) {
        members = cluster.members().size();
    }

    @Override
    public void setUp(ClientSession session) {
        resetOutageTimer();
    }

    /** Returns one client per member that writes at a fixed interval whatever the rate, and one that measures outages. */
    @Override
    public int observerCount() {
        return members + 1;
    }

    @Override
    public void runClient(ClientSession session) throws Exception {
        int observer = session.clientIndex() - session.clientCount();
        if (observer < 0) {
            ClientSession writer = session.withFailover();
            while (session.isRunning()) {
                put(writer);
            }
        } else if (observer < members) {
            ClientSession writer = session.withoutPacing();
            while (session.isRunningAfter(INTERVAL)) {
                put(writer);
            }
        } else {
            resetOutageTimer();
            trackLongestOutage(session);
        }
    }

    private void put(ClientSession session) throws Exception {
        String put = "{\"key\":\"" + SetWorkload.base64("available/" + session.clientIndex()) + "\"}";
        // Without a short timeout, a write that waits for a lost leader would hide that others succeed.
        session.callAndRecord(
                        Map.of("f", "put"),
                        () -> HttpCalls.callGateway(session, "kv/put", put).orTimeout(2, TimeUnit.SECONDS),
                        done -> Map.of())
                .ifPresent(done -> resetOutageTimer());
    }

    private void trackLongestOutage(ClientSession session) throws InterruptedException {
        while (session.isRunningAfter(INTERVAL)) {
            long now = System.nanoTime();
            Duration gap = Duration.ofNanos(now - gapStartNanos.get());
            if (gap.compareTo(INTERVAL.multipliedBy(2)) < 0) {
                continue;
            }
            if (!session.cluster().hasMajorityUp()) {
                resetOutageTimer();
            } else if (gap.compareTo(longest) > 0) {
                longest = gap;
                longestEnd = Instant.now();
            }
        }
    }

    private void resetOutageTimer() {
        gapStartNanos.set(System.nanoTime());
    }

    @Override
    public List<String> measurements() {
        return List.of("longest time without a write while a majority was up: " + longest.toMillis() + " ms, until "
                + longestEnd);
    }

    @Override
    public String checkedPropertyName() {
        return "writes succeed while a majority is available";
    }

    @Override
    public Verdict checkHistory(HistoryRecorder recorder) {
        return longest.compareTo(MAX_GAP) <= 0
                ? new Verdict.Linearizable(0)
                : new Verdict.NotLinearizable(
                        "no write succeeded for " + longest.toMillis() + " ms until " + longestEnd);
    }

    @Override
    public Set<String> requiredOperations() {
        return Set.of("put");
    }

    @Override
    public List<TimedCheck> timedChecks() {
        return List.of(
                new TimedCheck("writes stop for at most " + MAX_GAP.toSeconds() + " s", MAX_GAP.multipliedBy(2)));
    }
}
