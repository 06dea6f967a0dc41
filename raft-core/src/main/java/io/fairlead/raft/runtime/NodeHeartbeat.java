package io.fairlead.raft.runtime;

import io.fairlead.raft.spi.Clock;
import io.fairlead.raft.spi.Worker;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Sends node-level heartbeats, which let idle groups quiesce (ADR 0012). Once per heartbeat interval, this node sends a
 * heartbeat to every other node. It reports to its groups which nodes are alive, with their process run IDs. That ID
 * also changes when one of a node's groups stops, so that members that relied on that group's leader check again.
 *
 * <p>A heartbeat is sent only after every loop has run since the previous one, so that the other loops cannot mask a
 * hung one.
 *
 * <p><b>Threads:</b> the first loop owns all state. Any thread may call {@link #onHeartbeat},
 * {@link #sendNodeStatusesToGroup} and {@link #renewProcessRunId}.
 */
final class NodeHeartbeat {
    private final long self;
    private final long intervalNanos;
    private final long nodeTimeoutNanos;
    private final Worker worker;
    private final Supplier<Collection<Worker>> loops;
    private final HeartbeatBundler bundler;
    private final PeerRegistry peers;
    private final Supplier<Collection<? extends Group<?>>> groups;
    private final Clock clock;
    private final LongSupplier randomness;

    private final TreeMap<Long, LastHeartbeat> nodes = new TreeMap<>();
    private long processRun;
    private long lastSequence;
    private long dueNanos;
    private boolean allLoopsResponded = true;
    private volatile boolean stopped;

    /** The latest heartbeat from a node, and whether the node has timed out since. */
    private record LastHeartbeat(long processRun, long sequence, long atNanos, boolean timedOut) {
        long processRunIfAlive() {
            return timedOut ? 0 : processRun;
        }
    }

    /**
     * Creates the heartbeat sender and failure detector of a node.
     *
     * @param loops supplies the loop workers that have been started
     */
    NodeHeartbeat(
            long self,
            long intervalNanos,
            long electionTimeoutNanos,
            Worker worker,
            Supplier<Collection<Worker>> loops,
            HeartbeatBundler bundler,
            PeerRegistry peers,
            Supplier<Collection<? extends Group<?>>> groups,
            Clock clock,
            LongSupplier randomness) {
        this.self = self;
        this.intervalNanos = intervalNanos;
        // Checks run once per interval, so this detects a failed node within one election timeout.
        this.nodeTimeoutNanos = electionTimeoutNanos - intervalNanos;
        this.worker = worker;
        this.loops = loops;
        this.bundler = bundler;
        this.peers = peers;
        this.groups = groups;
        this.clock = clock;
        this.randomness = randomness;
        this.processRun = newProcessRunId();
    }

    private long newProcessRunId() {
        return randomness.getAsLong() | 1;
    }

    void start() {
        worker.execute(() -> scheduleHeartbeat(clock.nanoTime()));
    }

    void stop() {
        stopped = true;
    }

    /** Sends the current status of all known nodes to a newly opened group. */
    void sendNodeStatusesToGroup(Group<?> group) {
        worker.execute(() -> {
            group.onNodeStatus(self, processRun, 0);
            nodes.forEach((member, last) -> group.onNodeStatus(member, last.processRunIfAlive(), last.atNanos()));
        });
    }

    /** Picks a new process run ID after a group has stopped, so that quiescent followers check their leaders again. */
    void renewProcessRunId() {
        worker.execute(() -> {
            processRun = newProcessRunId();
            notifyGroups(group -> group.onNodeStatus(self, processRun, 0));
        });
    }

    /** Records a heartbeat from another node. Duplicate and reordered heartbeats are ignored. */
    void onHeartbeat(long member, long senderRun, long sequence) {
        worker.execute(() -> {
            long now = clock.nanoTime();
            LastHeartbeat before = nodes.get(member);
            if (before != null && before.processRun() == senderRun && sequence <= before.sequence()) {
                return;
            }
            nodes.put(member, new LastHeartbeat(senderRun, sequence, now, false));
            if (before == null || before.processRunIfAlive() != senderRun) {
                notifyGroups(group -> group.onNodeStatus(member, senderRun, before == null ? now : before.atNanos()));
            }
        });
    }

    private void onHeartbeatTimer() {
        if (stopped) {
            return;
        }
        long now = clock.nanoTime();
        if (now - dueNanos > nodeTimeoutNanos / 2) {
            nodes.replaceAll(
                    (member, last) -> // This process was paused, so restart each node's timeout.
                    new LastHeartbeat(last.processRun(), last.sequence(), now, last.timedOut()));
        }
        detectNodeTimeouts(now);
        if (allLoopsResponded) {
            allLoopsResponded = false;
            lastSequence++;
            peers.peerIds().forEach(member -> bundler.offerNodeHeartbeat(member, processRun, lastSequence));
            probeLoopLiveness(List.copyOf(loops.get()).iterator());
        }
        scheduleHeartbeat(now);
    }

    private void detectNodeTimeouts(long now) {
        for (Map.Entry<Long, LastHeartbeat> each : nodes.entrySet()) {
            long member = each.getKey();
            LastHeartbeat last = each.getValue();
            if (!last.timedOut() && now - last.atNanos() > nodeTimeoutNanos) {
                each.setValue(new LastHeartbeat(last.processRun(), last.sequence(), last.atNanos(), true));
                notifyGroups(group -> group.onNodeStatus(member, 0, last.atNanos()));
            }
        }
    }

    private void probeLoopLiveness(Iterator<Worker> others) {
        if (others.hasNext()) {
            others.next().execute(() -> probeLoopLiveness(others));
        } else {
            worker.execute(() -> allLoopsResponded = true);
        }
    }

    /** Schedules the next node heartbeat for the same instant as the groups' heartbeats, so that they share a frame. */
    private void scheduleHeartbeat(long now) {
        dueNanos = now - Math.floorMod(now, intervalNanos) + intervalNanos;
        worker.schedule(dueNanos - now, this::onHeartbeatTimer);
    }

    private void notifyGroups(Consumer<Group<?>> notification) {
        groups.get().forEach(notification);
    }
}
