package io.fairlead.chaos.cluster;

import io.fairlead.chaos.sim.Scheduler;
import io.fairlead.chaos.sim.SimDisk;
import io.fairlead.chaos.sim.SimTasks;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Models limited disk bandwidth. Syncs run one at a time, and each takes time in proportion to the unsynced bytes of
 * its file. Without a {@linkplain #limitBandwidth limit}, no time is added.
 *
 * <p><b>Threads:</b> one.
 */
public final class DiskQueue {
    private final Scheduler scheduler;
    private final SimTasks tasks;
    private final Map<String, Long> dirtyBytes = new HashMap<>();
    private final Deque<BusyInterval> busy = new ArrayDeque<>();
    private long bytesPerSecond;

    private record BusyInterval(long from, long to) {}

    DiskQueue(Scheduler scheduler, SimTasks tasks) {
        this.scheduler = scheduler;
        this.tasks = tasks;
    }

    /** Limits the disk's bandwidth from now on. */
    public void limitBandwidth(long bytesPerSecond) {
        this.bytesPerSecond = bytesPerSecond;
    }

    void chargeBandwidthForOperation(SimDisk.Operation operation, String path, int bytes) {
        if (bytesPerSecond == 0) {
            return;
        }
        if (operation == SimDisk.Operation.WRITE) {
            dirtyBytes.merge(path, (long) bytes, Long::sum);
        } else if (operation == SimDisk.Operation.SYNC) {
            Long dirty = dirtyBytes.remove(path);
            if (dirty != null) {
                reserveDiskTime(TimeUnit.SECONDS.toNanos(dirty) / bytesPerSecond);
            }
        }
    }

    /**
     * Reserves the disk for a sync. The syncs of one task are queued one after another, although the task runs at a
     * single virtual instant.
     */
    private void reserveDiskTime(long nanos) {
        long from = scheduler.now();
        if (!busy.isEmpty()) {
            from = Math.max(from, busy.getLast().to);
        }
        busy.addLast(new BusyInterval(from, from + nanos));
        tasks.consumeTime(nanos);
    }

    /** Returns how long a sync that starts now must wait for the sync in progress. */
    long syncQueueDelayNanos() {
        long now = scheduler.now();
        while (!busy.isEmpty() && busy.getFirst().to <= now) {
            busy.removeFirst();
        }
        return busy.isEmpty() || busy.getFirst().from > now ? 0 : busy.getFirst().to - now;
    }
}
