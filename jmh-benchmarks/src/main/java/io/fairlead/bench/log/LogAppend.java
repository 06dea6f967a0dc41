package io.fairlead.bench.log;

import io.fairlead.bench.report.ResultFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.AuxCounters;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Compares the log's throughput with that of a plain file on the same disk, using synced batches of 64 KiB.
 *
 * <p>Checksums and copying should cost about 20 us per batch, and a sync 10 times as much, so the log should reach more
 * than 90% of the file's throughput.
 *
 * <p>{@code -p directory=...} selects the disk.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Warmup(iterations = 1, time = 3)
@Measurement(iterations = 5, time = 3)
@Fork(1)
public class LogAppend {
    private static final int BATCH_BYTES = 64 << 10;
    private static final int TURN = 16;

    /** The encoded size of an entry. */
    @Param({"256", "4096"})
    public int entryBytes;

    /** A directory on the disk to measure. */
    @Param("target/log-append")
    public String directory = "";

    private @Nullable EndlessLog log;
    private @Nullable BaselineFile plainFile;

    /**
     * The time spent writing to the log and to the plain file. They alternate, so that both see the same disk
     * conditions.
     */
    @State(Scope.Thread)
    @AuxCounters(AuxCounters.Type.EVENTS)
    public static class WriteTimes {
        /** The nanoseconds spent writing to the log. */
        public long logNanos;
        /** The nanoseconds spent writing to the plain file. */
        public long bareNanos;
    }

    /** Creates the log and the plain file. */
    @Setup
    public void setUp() throws IOException {
        Path root = Path.of(directory);
        ResultFiles.deleteRecursively(root);
        Files.createDirectories(root);
        log = new EndlessLog(root, BATCH_BYTES, entryBytes);
        plainFile = new BaselineFile(root.resolve("bare"), EndlessLog.SEGMENT_BYTES, BATCH_BYTES);
    }

    /** Deletes the log and the plain file. */
    @TearDown
    public void tearDown() throws IOException {
        requireLog().close();
        requirePlainFile().close();
        ResultFiles.deleteRecursively(Path.of(directory));
    }

    private EndlessLog requireLog() {
        return java.util.Objects.requireNonNull(log);
    }

    private BaselineFile requirePlainFile() {
        return java.util.Objects.requireNonNull(plainFile);
    }

    /** Appends one batch to the log. Use {@code -prof gc} to see its allocations. */
    @Benchmark
    public void append() throws IOException {
        requireLog().appendAndSyncBatch();
    }

    /**
     * Writes batches alternately to the plain file and the log. The log's relative throughput is {@code bareNanos /
     * logNanos}.
     */
    @Benchmark
    public void byTurns(WriteTimes times) throws IOException {
        long begin = System.nanoTime();
        for (int i = 0; i < TURN; i++) {
            requirePlainFile().appendAndSyncBatch();
        }
        long middle = System.nanoTime();
        for (int i = 0; i < TURN; i++) {
            requireLog().appendAndSyncBatch();
        }
        times.bareNanos += middle - begin;
        times.logNanos += System.nanoTime() - middle;
    }
}
