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
 * <p><b>Threads:</b> the first loop owns all state. Any thread may call {@link #onSignOfLife}, {@link #introduce} and
 * {@link #renew}.
 */
final class NodeHeartbeat {
    private final long self;
    private final long intervalNanos;
    private final long silenceNanos;
    private final Worker worker;
    private final Supplier<Collection<Worker>> loops;
    private final Bundler bundler;
    private final Peers peers;
    private final Supplier<Collection<? extends Group<?>>> groups;
    private final Clock clock;
    private final LongSupplier randomness;

    private final TreeMap<Long, Heard> nodes = new TreeMap<>();
    private long life;
    private long beats;
    private long dueNanos;
    private boolean everyLoopHadItsTurn = true;
    private volatile boolean stopped;

    /** The latest heartbeat from a node, and whether the node has timed out since. */
    private record Heard(long life, long beat, long atNanos, boolean isSilent) {
        long lifeNow() {
            return isSilent ? 0 : life;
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
            Bundler bundler,
            Peers peers,
            Supplier<Collection<? extends Group<?>>> groups,
            Clock clock,
            LongSupplier randomness) {
        this.self = self;
        this.intervalNanos = intervalNanos;
        // Checks run once per interval, so this detects a failed node within one election timeout.
        this.silenceNanos = electionTimeoutNanos - intervalNanos;
        this.worker = worker;
        this.loops = loops;
        this.bundler = bundler;
        this.peers = peers;
        this.groups = groups;
        this.clock = clock;
        this.randomness = randomness;
        this.life = newLife();
    }

    private long newLife() {
        return randomness.getAsLong() | 1;
    }

    void start() {
        worker.execute(() -> scheduleNext(clock.nanoTime()));
    }

    void stop() {
        stopped = true;
    }

    /** Sends the current status of all known nodes to a newly opened group. */
    void introduce(Group<?> group) {
        worker.execute(() -> {
            group.onNode(self, life, 0);
            nodes.forEach((member, heard) -> group.onNode(member, heard.lifeNow(), heard.atNanos()));
        });
    }

    /** Picks a new process run ID after a group has stopped, so that quiescent followers check their leaders again. */
    void renew() {
        worker.execute(() -> {
            life = newLife();
            tell(group -> group.onNode(self, life, 0));
        });
    }

    /** Records a heartbeat from another node. Duplicate and reordered heartbeats are ignored. */
    void onSignOfLife(long member, long itsLife, long itsBeat) {
        worker.execute(() -> {
            long now = clock.nanoTime();
            Heard before = nodes.get(member);
            if (before != null && before.life() == itsLife && itsBeat <= before.beat()) {
                return;
            }
            nodes.put(member, new Heard(itsLife, itsBeat, now, false));
            if (before == null || before.lifeNow() != itsLife) {
                tell(group -> group.onNode(member, itsLife, before == null ? now : before.atNanos()));
            }
        });
    }

    private void beat() {
        if (stopped) {
            return;
        }
        long now = clock.nanoTime();
        if (now - dueNanos > silenceNanos / 2) {
            nodes.replaceAll(
                    (member, heard) -> // This process was paused, so restart each node's timeout.
                    new Heard(heard.life(), heard.beat(), now, heard.isSilent()));
        }
        lookForSilence(now);
        if (everyLoopHadItsTurn) {
            everyLoopHadItsTurn = false;
            beats++;
            peers.members().forEach(member -> bundler.offerSignOfLife(member, life, beats));
            visit(List.copyOf(loops.get()).iterator());
        }
        scheduleNext(now);
    }

    private void lookForSilence(long now) {
        for (Map.Entry<Long, Heard> each : nodes.entrySet()) {
            long member = each.getKey();
            Heard heard = each.getValue();
            if (!heard.isSilent() && now - heard.atNanos() > silenceNanos) {
                each.setValue(new Heard(heard.life(), heard.beat(), heard.atNanos(), true));
                tell(group -> group.onNode(member, 0, heard.atNanos()));
            }
        }
    }

    private void visit(Iterator<Worker> others) {
        if (others.hasNext()) {
            others.next().execute(() -> visit(others));
        } else {
            worker.execute(() -> everyLoopHadItsTurn = true);
        }
    }

    /** Schedules the next node heartbeat for the same instant as the groups' heartbeats, so that they share a frame. */
    private void scheduleNext(long now) {
        dueNanos = now - Math.floorMod(now, intervalNanos) + intervalNanos;
        worker.schedule(dueNanos - now, this::beat);
    }

    private void tell(Consumer<Group<?>> word) {
        groups.get().forEach(word);
    }
}
