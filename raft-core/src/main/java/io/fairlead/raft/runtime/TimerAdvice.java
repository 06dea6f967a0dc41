package io.fairlead.raft.runtime;

import io.fairlead.raft.RaftConfig;
import io.fairlead.raft.RaftListener;
import io.fairlead.raft.message.Configuration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns if the election timeout is less than 10 times the measured broadcast time, which is a round trip plus a log
 * sync (§5.6). The warning is logged once per process, and only if the problem persists, because everything is slow at
 * startup. {@code explain()} reports the problem for as long as it lasts.
 *
 * <p><b>Threads:</b> the loop; sync times arrive on the log writer.
 */
final class TimerAdvice implements RaftListener {
    private static final Logger log = LoggerFactory.getLogger(TimerAdvice.class);

    private static final int ENOUGH = 10;
    /** The warning is logged after this many consecutive median latencies were too high. */
    private static final int SURE = 50;

    private static final double MILLIS = 1e6;

    private final long groupId;
    private final long memberId;
    private final RaftConfig config;
    private final Recent syncs = new Recent();
    private final Map<Long, Recent> roundTrips = new TreeMap<>();
    private Configuration configuration = Configuration.empty();
    private volatile long syncNanos;
    private final AtomicBoolean said;
    private final AtomicInteger badInARow = new AtomicInteger();

    /**
     * Creates the election timeout advisor of a group.
     *
     * @param said whether any group of this process has already logged the warning
     */
    TimerAdvice(long groupId, long memberId, RaftConfig config, AtomicBoolean said) {
        this.groupId = groupId;
        this.memberId = memberId;
        this.config = config;
        this.said = said;
    }

    /** Computes the median of each consecutive group of {@value #SIZE} latency samples. */
    private static final class Recent {
        private static final int SIZE = 8;
        private final long[] values = new long[SIZE];
        private int count;
        private long median;

        /** Adds a sample, and returns whether it completed a window and so produced a new median. */
        boolean add(long value) {
            values[count++] = value;
            if (count < SIZE) {
                return false;
            }
            Arrays.sort(values);
            median = values[SIZE / 2];
            count = 0;
            return true;
        }

        /** Returns the median of the last complete window of samples, or 0 if there is none yet. */
        long median() {
            return median;
        }
    }

    @Override
    public void onLogSynced(int entries, long bytes, long writeNanos, long tookNanos) {
        if (syncs.add(tookNanos)) {
            syncNanos = syncs.median();
            say(judge(0, 0));
        }
    }

    @Override
    public void onConfigurationChanged(Configuration inForce, long index, boolean committed) {
        configuration = inForce;
        roundTrips.keySet().removeIf(peer -> !inForce.contains(peer));
    }

    /** Records the round-trip time of a heartbeat from this leader to a peer. */
    void onAnswer(long peer, long tookNanos) {
        if (roundTrips.computeIfAbsent(peer, any -> new Recent()).add(tookNanos)) {
            say(findings());
        }
    }

    private void say(List<String> findings) {
        if (findings.isEmpty()) {
            badInARow.set(0);
        } else if (badInARow.incrementAndGet() >= SURE && said.compareAndSet(false, true)) {
            log.warn("election timeout is too short: group={} member={} {}", groupId, memberId, findings.get(0));
        }
    }

    /** Returns a recommendation to raise the election timeout, or an empty list if the timeout is long enough. */
    List<String> findings() {
        long farthest = 0;
        long roundTrip = 0;
        for (Map.Entry<Long, Recent> peer : roundTrips.entrySet()) {
            long median = peer.getValue().median();
            if (median > roundTrip && configuration.isVoter(peer.getKey())) {
                farthest = peer.getKey();
                roundTrip = median;
            }
        }
        return judge(farthest, roundTrip);
    }

    private List<String> judge(long farthest, long roundTrip) {
        long broadcast = roundTrip + syncNanos;
        if (broadcast * ENOUGH <= config.electionTimeout().toNanos()) {
            return List.of();
        }
        long wanted = (long) Math.ceil(broadcast * ENOUGH / MILLIS);
        List<String> slow = new ArrayList<>();
        if (syncNanos * ENOUGH >= broadcast) {
            slow.add("a sync of the log takes " + millis(syncNanos));
        }
        if (roundTrip * ENOUGH >= broadcast) {
            slow.add("a round trip to member " + farthest + " takes " + millis(roundTrip));
        }
        return List.of("election-timeout is " + config.electionTimeout().toMillis()
                + " ms, but " + String.join(" and ", slow)
                + ": a timeout below 10 times this latency causes split votes and unnecessary leader changes. Set"
                + " election-timeout to " + wanted + "ms or more on all members, and heartbeat-interval to at most one"
                + " third of that, or fix the cause of the latency");
    }

    private static String millis(long nanos) {
        return Math.round(nanos / MILLIS * 10) / 10.0 + " ms";
    }
}
