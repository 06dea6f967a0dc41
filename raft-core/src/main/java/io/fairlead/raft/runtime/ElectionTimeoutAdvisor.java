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
final class ElectionTimeoutAdvisor implements RaftListener {
    private static final Logger log = LoggerFactory.getLogger(ElectionTimeoutAdvisor.class);

    private static final int MIN_TIMEOUT_RATIO = 10;
    /** The warning is logged after this many consecutive median latencies were too high. */
    private static final int SLOW_MEDIANS_BEFORE_WARNING = 50;

    private static final double NANOS_PER_MILLI = 1e6;

    private final long groupId;
    private final long memberId;
    private final RaftConfig config;
    private final MedianWindow syncs = new MedianWindow();
    private final Map<Long, MedianWindow> roundTrips = new TreeMap<>();
    private Configuration configuration = Configuration.empty();
    private volatile long syncNanos;
    private final AtomicBoolean warningLogged;
    private final AtomicInteger consecutiveSlowMedians = new AtomicInteger();

    /**
     * Creates the election timeout advisor of a group.
     *
     * @param warningLogged whether any group of this process has already logged the warning
     */
    ElectionTimeoutAdvisor(long groupId, long memberId, RaftConfig config, AtomicBoolean warningLogged) {
        this.groupId = groupId;
        this.memberId = memberId;
        this.config = config;
        this.warningLogged = warningLogged;
    }

    /** Computes the median of each consecutive group of {@value #SIZE} latency samples. */
    private static final class MedianWindow {
        private static final int SIZE = 8;
        private final long[] values = new long[SIZE];
        private int count;
        private long median;

        /** Adds a sample, and returns whether it completed a window and so produced a new median. */
        boolean addLatencySample(long value) {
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
    public void onLogSynced(int entries, long bytes, long writeNanos, long elapsedNanos) {
        if (syncs.addLatencySample(elapsedNanos)) {
            syncNanos = syncs.median();
            warnIfPersistent(recommendTimeoutIfTooShort(0, 0));
        }
    }

    @Override
    public void onConfigurationChanged(Configuration active, long index, boolean committed) {
        configuration = active;
        roundTrips.keySet().removeIf(peer -> !active.contains(peer));
    }

    /** Records the round-trip time of a heartbeat from this leader to a peer. */
    void recordRoundTrip(long peer, long elapsedNanos) {
        if (roundTrips.computeIfAbsent(peer, any -> new MedianWindow()).addLatencySample(elapsedNanos)) {
            warnIfPersistent(recommendations());
        }
    }

    private void warnIfPersistent(List<String> recommendations) {
        if (recommendations.isEmpty()) {
            consecutiveSlowMedians.set(0);
        } else if (consecutiveSlowMedians.incrementAndGet() >= SLOW_MEDIANS_BEFORE_WARNING
                && warningLogged.compareAndSet(false, true)) {
            log.warn("election timeout is too short: group={} member={} {}", groupId, memberId, recommendations.get(0));
        }
    }

    /** Returns a recommendation to raise the election timeout, or an empty list if the timeout is long enough. */
    List<String> recommendations() {
        long farthest = 0;
        long roundTrip = 0;
        for (Map.Entry<Long, MedianWindow> peer : roundTrips.entrySet()) {
            long median = peer.getValue().median();
            if (median > roundTrip && configuration.isVoter(peer.getKey())) {
                farthest = peer.getKey();
                roundTrip = median;
            }
        }
        return recommendTimeoutIfTooShort(farthest, roundTrip);
    }

    private List<String> recommendTimeoutIfTooShort(long farthest, long roundTrip) {
        long broadcast = roundTrip + syncNanos;
        if (broadcast * MIN_TIMEOUT_RATIO <= config.electionTimeout().toNanos()) {
            return List.of();
        }
        long recommendedMillis = (long) Math.ceil(broadcast * MIN_TIMEOUT_RATIO / NANOS_PER_MILLI);
        List<String> slow = new ArrayList<>();
        if (syncNanos * MIN_TIMEOUT_RATIO >= broadcast) {
            slow.add("a sync of the log takes " + formatMillis(syncNanos));
        }
        if (roundTrip * MIN_TIMEOUT_RATIO >= broadcast) {
            slow.add("a round trip to member " + farthest + " takes " + formatMillis(roundTrip));
        }
        return List.of("election-timeout is " + config.electionTimeout().toMillis()
                + " ms, but " + String.join(" and ", slow)
                + ": a timeout below 10 times this latency causes split votes and unnecessary leader changes. Set"
                + " election-timeout to " + recommendedMillis
                + "ms or more on all members, and heartbeat-interval to at most one"
                + " third of that, or fix the cause of the latency");
    }

    private static String formatMillis(long nanos) {
        return Math.round(nanos / NANOS_PER_MILLI * 10) / 10.0 + " ms";
    }
}
