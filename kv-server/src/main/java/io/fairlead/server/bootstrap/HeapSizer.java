package io.fairlead.server.bootstrap;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.VMOption;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.util.Timer;
import java.util.TimerTask;

/**
 * Keeps G1's heap proportional to the live data. G1 resizes the heap at the end of marking, when it still counts the
 * garbage as used. Fixed free ratios therefore either enlarge the heap in every cycle, or let marking run all the time.
 * This class lets the heap grow only while it is small, or while most collections find the old generation above the
 * marking threshold.
 *
 * <p><b>Threads:</b> its own timer.
 */
public final class HeapSizer {

    private static final String MIN_FREE = "MinHeapFreeRatio";
    private static final String MAX_FREE = "MaxHeapFreeRatio";
    private static final long INTERVAL_MILLIS = 500;

    /** More young collections than a cycle usually takes, including its first mixed collections. */
    private static final int MAX_PRESSURE = 12;

    /** Below this size, a busy member would mark about once a second to save a few megabytes. */
    private static final long SMALL_HEAP_BYTES = 96 << 20;

    private final int thresholdPercent;
    private long lastCollections;

    /** The recent collections above the threshold, less those below it. */
    private long pressure;

    HeapSizer(int thresholdPercent) {
        this.thresholdPercent = thresholdPercent;
    }

    boolean shouldGrow(long oldBytes, long heapBytes, long collections) {
        int direction = oldBytes * 100 < heapBytes * thresholdPercent ? -1 : 1;
        pressure = Math.max(0, Math.min(pressure + direction * (collections - lastCollections), MAX_PRESSURE + 1L));
        lastCollections = collections;
        return pressure > MAX_PRESSURE || heapBytes < SMALL_HEAP_BYTES;
    }

    /** Starts sizing, unless the operator has chosen another collector, an adaptive threshold or the free ratios. */
    public static void start() {
        ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getName().equals("G1 Old Gen"))
                .forEach(HeapSizer::start);
    }

    private static void start(MemoryPoolMXBean old) {

        HotSpotDiagnosticMXBean vm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
        if (vm.getVMOption("G1UseAdaptiveIHOP").getValue().equals("true")
                || vm.getVMOption(MIN_FREE).getOrigin() != VMOption.Origin.DEFAULT
                || vm.getVMOption(MAX_FREE).getOrigin() != VMOption.Origin.DEFAULT) {
            return;
        }
        HeapSizer sizer = new HeapSizer(Integer.parseInt(
                vm.getVMOption("InitiatingHeapOccupancyPercent").getValue()));
        GarbageCollectorMXBean young =
                ManagementFactory.getGarbageCollectorMXBeans().get(0);
        TimerTask resize = new TimerTask() {
            @Override
            public void run() {
                // The minimum must never exceed the maximum, which decides the order.
                if (sizer.shouldGrow(
                        old.getUsage().getUsed(), Runtime.getRuntime().totalMemory(), young.getCollectionCount())) {
                    vm.setVMOption(MAX_FREE, "70");
                    vm.setVMOption(MIN_FREE, "50");
                } else {
                    vm.setVMOption(MIN_FREE, "20");
                    vm.setVMOption(MAX_FREE, "35");
                }
            }
        };
        new Timer("heap-sizer", true).schedule(resize, INTERVAL_MILLIS, INTERVAL_MILLIS);
    }
}
