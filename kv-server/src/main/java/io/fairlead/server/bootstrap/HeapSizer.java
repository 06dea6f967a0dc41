package io.fairlead.server.bootstrap;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.util.concurrent.TimeUnit;
import javax.management.NotificationEmitter;

/**
 * Keeps the heap of the Shenandoah collector no larger than the load requires. Left alone, that collector fills the
 * whole maximum heap with garbage before it starts, so that an idle member would use as much memory as a busy one. After
 * each cycle, this class sets the soft heap limit to the heap in use plus enough room to make cycles rare.
 *
 * <p><b>Threads:</b> the JVM's notification thread.
 */
public final class HeapSizer {
    /** The start scripts set this property when they choose the collector. */
    private static final String PROPERTY = "fairlead.resizeHeap";

    private static final long MIN_ROOM_BYTES = 64 << 20;

    /** The part of the time in which a cycle should be running. */
    private static final double CYCLE_SHARE = 0.04;

    private static final double MAX_GROWTH = 4;

    /** The collector reserves this part of the maximum heap for copying, and does not count it as free. */
    private static final int RESERVE_DIVISOR = 20;

    private final long maxBytes;
    private long roomBytes = MIN_ROOM_BYTES;
    private long lastCycleMillis;
    private long lastUptimeMillis;

    HeapSizer(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** Starts resizing, if the start script has asked for it. */
    public static void start() {
        if (!Boolean.getBoolean(PROPERTY)) {
            return;
        }
        Runtime runtime = Runtime.getRuntime();
        HeapSizer sizer = new HeapSizer(runtime.maxMemory());
        long startNanos = System.nanoTime();
        for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
            if (collector.getName().equals("Shenandoah Cycles") && collector instanceof NotificationEmitter cycles) {
                cycles.addNotificationListener(
                        (cycle, none) -> setSoftLimit(sizer.limitAfterCycle(
                                runtime.totalMemory() - runtime.freeMemory(),
                                collector.getCollectionTime(),
                                TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos))),
                        null,
                        null);
            }
        }
    }

    private static void setSoftLimit(long bytes) {
        ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
                .setVMOption("SoftMaxHeapSize", Long.toString(bytes));
    }

    /**
     * Returns the next soft limit.
     *
     * @param cycleMillis the duration of all cycles so far
     */
    long limitAfterCycle(long usedBytes, long cycleMillis, long uptimeMillis) {
        double share = (double) (cycleMillis - lastCycleMillis) / Math.max(1, uptimeMillis - lastUptimeMillis);
        double factor = Math.min(share / CYCLE_SHARE, MAX_GROWTH);
        lastCycleMillis = cycleMillis;
        lastUptimeMillis = uptimeMillis;
        // The collector starts a cycle when a tenth of the limit is free, so the room must grow with the heap in use.
        long minRoom = Math.max(MIN_ROOM_BYTES, usedBytes / 2);
        roomBytes = Math.min(Math.max(minRoom, (long) (roomBytes * factor)), maxBytes);
        return Math.min(usedBytes + roomBytes + maxBytes / RESERVE_DIVISOR, maxBytes);
    }
}
