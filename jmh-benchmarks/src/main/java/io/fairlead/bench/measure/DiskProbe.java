package io.fairlead.bench.measure;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;

/**
 * Measures how many 4 KiB writes a disk can sync per second, to detect throttling. After a burst of syncs, a virtual
 * disk can drop to 10% of its speed, which makes benchmark results meaningless.
 */
public final class DiskProbe {
    private static final int BLOCK_BYTES = 4096;
    private static final int BLOCKS = 64;
    private static final int BURSTS = 3;
    private static final int SYNCS = 50;
    /** The disk counts as throttled below this fraction of its best rate. Noisy neighbors cause smaller drops. */
    private static final double THROTTLED = 0.25;

    private final Path directory;
    private double best;

    /**
     * Creates a probe.
     *
     * @param directory a directory on the disk to measure
     */
    public DiskProbe(Path directory) {
        this.directory = directory;
    }

    /**
     * Measures the sync rate as the best of three bursts, so that a brief disturbance is not mistaken for throttling.
     * Takes 30 ms on a fast disk and 500 ms on a slow one.
     */
    public double measureSyncsPerSecond() throws IOException {
        Files.createDirectories(directory);
        Path file = Files.createTempFile(directory, "probe", ".tmp");
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            ByteBuffer block = ByteBuffer.allocateDirect(BLOCK_BYTES);
            for (int i = 0; i < BLOCKS; i++) {
                channel.write(block.clear(), (long) i * BLOCK_BYTES);
            }
            channel.force(true);
            double rate = 0;
            for (int burst = 0; burst < BURSTS; burst++) {
                rate = Math.max(
                        rate,
                        1e9 / Median.of(Arrays.stream(timeSyncs(channel, block)).asDoubleStream()));
            }
            updateBestSyncRate(rate);
            return rate;
        } finally {
            Files.deleteIfExists(file);
        }
    }

    private static long[] timeSyncs(FileChannel channel, ByteBuffer block) throws IOException {
        long[] times = new long[SYNCS];
        for (int i = 0; i < SYNCS; i++) {
            long start = System.nanoTime();
            channel.write(block.clear(), (long) (i % BLOCKS) * BLOCK_BYTES);
            channel.force(false);
            times[i] = System.nanoTime() - start;
        }
        return times;
    }

    /** Updates the best observed sync rate. */
    void updateBestSyncRate(double syncsPerSecond) {
        best = Math.max(best, syncsPerSecond);
    }

    /** Returns whether the rate is so far below the best observed rate that the disk must be throttled. */
    public boolean isThrottled(double syncsPerSecond) {
        return syncsPerSecond < best * THROTTLED;
    }

    /**
     * Waits until the disk is no longer throttled.
     *
     * @return false if it is still throttled after the timeout
     */
    public boolean awaitEndOfThrottling(long timeoutMillis) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + timeoutMillis * 1_000_000;
        while (isThrottled(measureSyncsPerSecond())) {
            if (System.nanoTime() >= deadline) {
                return false;
            }
            Thread.sleep(5_000);
        }
        return true;
    }
}
