package io.fairlead.server.bootstrap;

import io.fairlead.kv.proto.Member;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.RaftListener;
import io.fairlead.raft.RaftStatus;
import io.fairlead.server.limits.WorkerPools;
import io.fairlead.server.members.Members;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Logs a warning, with the cause and the effect on clients, when this member has had no leader for longer than an
 * election takes. Also logs each change of the leader in one line.
 *
 * <p><b>Threads:</b> any.
 */
final class LeaderLossLogger implements RaftListener {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderLossLogger.class);
    /** Extra time at startup, when this process and its peers may be slow. */
    private static final Duration STARTUP_GRACE = Duration.ofSeconds(3);

    private static final Duration REMINDER_INTERVAL = Duration.ofMinutes(1);

    private final RaftGroup<?> group;
    private final Members members;
    private final Duration electionTimeout;
    private final Duration warnAfter;
    private final boolean awaitsCreation;
    private long leaderlessSinceNanos;
    /** The last leader that this member knew; 0 before the first. */
    private long lastLeader;
    /** When this member last heard from that leader, as far as it knows. */
    private long lastContactNanos;

    private boolean isLeaderless;
    private boolean hasWarned;

    /** @param electionTimeout the shortest one */
    LeaderLossLogger(RaftGroup<?> group, Members members, Duration electionTimeout, boolean awaitsCreation) {
        this.awaitsCreation = awaitsCreation;
        this.members = members;
        this.electionTimeout = electionTimeout;
        this.group = group;
        this.warnAfter = electionTimeout.multipliedBy(6);
    }

    @Override
    public synchronized void onRoleChanged(RaftStatus.Role role, long term, long leader, String why) {
        if (leader == 0 && !isLeaderless) {
            isLeaderless = true;
            leaderlessSinceNanos = System.nanoTime();
            lastContactNanos = leaderlessSinceNanos
                    - Math.min(group.sinceLeaderContact().toMillis(), warnAfter.toMillis()) * 1_000_000;
            scheduleCheck(lastLeader != 0 ? warnAfter : warnAfter.plus(STARTUP_GRACE), leaderlessSinceNanos);
        } else if (leader != 0) {
            if (lastLeader != 0 && leader != lastLeader) {
                long gapMillis = isLeaderless ? (System.nanoTime() - lastContactNanos) / 1_000_000 : 0;
                // A transfer takes no election timeout.
                LOG.atLevel(gapMillis < electionTimeout.toMillis() ? Level.INFO : Level.WARN)
                        .log(
                                "leader changed: old={} new={} gap_ms={} term={}",
                                nameOf(lastLeader),
                                nameOf(leader),
                                gapMillis,
                                term);
            } else if (hasWarned) {
                LOG.info(
                        "the cluster has a leader again: leader={} term={} after_ms={}",
                        nameOf(leader),
                        term,
                        elapsedMillis());
            }
            lastLeader = leader;
            isLeaderless = false;
            hasWarned = false;
        }
    }

    private String nameOf(long id) {
        return members.list().stream()
                .filter(member -> member.getID() == id && !member.getName().isEmpty())
                .map(Member::getName)
                .findFirst()
                .orElse(Long.toHexString(id));
    }

    private void scheduleCheck(Duration time, long since) {
        Executor later = CompletableFuture.delayedExecutor(time.toMillis(), TimeUnit.MILLISECONDS, WorkerPools.RENDER);
        later.execute(() -> check(since));
    }

    private synchronized boolean isStillLeaderless(long since) {
        return isLeaderless && since == leaderlessSinceNanos && !group.isStopped();
    }

    private void check(long since) {
        if (!isStillLeaderless(since)) {
            return;
        }
        if (awaitsCreation && group.status().lastIndex() == 0) {
            scheduleCheck(REMINDER_INTERVAL, since); // ClusterCreation logs the reason.
        } else {
            group.explain().thenAccept(findings -> logNoLeader(since, findings));
        }
    }

    private synchronized void logNoLeader(long since, List<String> findings) {
        if (isStillLeaderless(since)) {
            hasWarned = true;
            LOG.warn(
                    "no leader for {} ms, so writes and linearizable reads fail on this member: {}",
                    elapsedMillis(),
                    causeOf(findings));
            scheduleCheck(REMINDER_INTERVAL, since);
        }
    }

    /** The first of several findings is that there is no leader. A group that is stopping reports only why it stops. */
    static String causeOf(List<String> findings) {
        return findings.stream().skip(findings.size() > 1 ? 1 : 0).collect(Collectors.joining("; "));
    }

    private long elapsedMillis() {
        return (System.nanoTime() - leaderlessSinceNanos) / 1_000_000;
    }
}
