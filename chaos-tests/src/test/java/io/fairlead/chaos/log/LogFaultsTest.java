package io.fairlead.chaos.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.fairlead.chaos.log.LogDriver.Step;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryKind;
import io.fairlead.raft.spi.Disk;
import io.fairlead.raft.spi.DiskFile;
import io.fairlead.raft.spi.LogStore.Recovered;
import io.fairlead.raft.spi.LogStore.Write;
import io.fairlead.raft.spi.Stores.LogSettings;
import io.fairlead.raft.storage.SegmentedLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests the log on a disk that is full, stalls, or loses and misdirects writes. */
class LogFaultsTest {
    private static final LogSettings LARGE = new LogSettings(1 << 20, 1 << 20, 1, 1, 2, 7);

    private static Entry newEntry(long index, int bytes) {
        return Entry.proposal(EntryKind.COMMAND, 1, index, ByteBuffer.allocate(bytes))
                .stamp(1, index);
    }

    private static Write newEntryBatch(long from, int count, int bytes) {
        List<Entry> entries = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            entries.add(newEntry(from + i, bytes));
        }
        return new Write(null, 0, entries, null);
    }

    @Test
    void full_disk_loses_no_data_and_log_resumes_when_space_is_freed() throws IOException {
        List<Step> steps = DiskFaultInjector.randomLogOperations(5, 25);
        DiskFaultInjector unlimited = new DiskFaultInjector(1);
        LogDriver reference = new LogDriver(unlimited.mountWithoutFaults());
        reference.openAndVerifyAgainstModel(unlimited.mountWithoutFaults());
        reference.executeOnLog(steps);
        int full = 0;
        for (long capacity = 0; capacity < 16_000; capacity += 37) {
            DiskFaultInjector faults = new DiskFaultInjector(capacity);
            faults.disk.setCapacity(capacity);
            LogDriver driver = new LogDriver(faults.mountWithoutFaults());
            try {
                driver.openAndVerifyAgainstModel(faults.mountWithoutFaults());
                driver.executeOnLog(steps);
            } catch (IOException e) {
                assertThat(e).hasMessageContaining("No space left");
                full++;
            }
            faults.disk.simulateProcessExit();
            faults.disk.setCapacity(Long.MAX_VALUE);
            driver.openAndVerifyAgainstModel(faults.mountWithoutFaults());
            driver.executeOnLog(steps);
        }
        assertThat(full).isGreaterThan(100);
    }

    @Test
    void partially_failed_write_is_discarded_after_restart() throws IOException {
        for (int half = 0; half < 300; half += 7) {
            DiskFaultInjector faults = new DiskFaultInjector(1);
            int bytes = half;
            boolean[] failing = {false};
            Disk disk = new WrappedDisk(faults.mountWithoutFaults()) {
                @Override
                protected void write(DiskFile file, ByteBuffer source, long position) throws IOException {
                    if (failing[0]) {
                        file.write(source.duplicate().limit(source.position() + bytes), position);
                        throw new IOException("EIO");
                    }
                    file.write(source, position);
                }
            };
            SegmentedLog log = SegmentedLog.open(disk, "log", LARGE);
            log.append(newEntryBatch(1, 3, 50));
            log.sync();
            failing[0] = true;
            assertThatIOException().isThrownBy(() -> log.append(newEntryBatch(4, 4, 50)));
            assertThatIOException().isThrownBy(log::sync).withMessageContaining("failed before");
            faults.disk.simulateProcessExit();
            try (SegmentedLog again = SegmentedLog.open(faults.mountWithoutFaults(), "log", LARGE)) {
                assertThat(again.recovered().corruption()).isNull();
                assertThat(again.recovered().last().index()).isEqualTo(3);
                again.append(newEntryBatch(4, 1, 10));
            }
        }
    }

    @Test
    void short_reads_are_continued_until_complete() throws IOException {
        DiskFaultInjector faults = new DiskFaultInjector(1);
        Disk disk = new WrappedDisk(faults.mountWithoutFaults()) {
            private int count;

            @Override
            protected int read(DiskFile file, ByteBuffer target, long position) throws IOException {
                int length = Math.min(target.remaining(), 1 + count++ % 7);
                ByteBuffer part = target.duplicate().limit(target.position() + length);
                int read = file.read(part, position);
                target.position(part.position());
                return read;
            }
        };
        for (int processRun = 0; processRun < 3; processRun++) {
            try (SegmentedLog log = SegmentedLog.open(disk, "log", LARGE)) {
                assertThat(log.recovered().last().index()).isEqualTo(processRun * 20L);
                log.append(newEntryBatch(processRun * 20L + 1, 20, 100));
                log.sync();
                assertThat(LogModel.readAllEntriesFrom(log, 1)).hasSize(processRun * 20 + 20);
            }
        }
    }

    /** The disk reports success, but drops the write or puts it at the wrong offset. */
    @Test
    void lost_or_misdirected_write_is_detected_or_harmless() throws IOException {
        int found = 0;
        for (int number = 0; number < 60; number++) {
            for (int offset : new int[] {Integer.MAX_VALUE, 512, -64}) {
                found += runWithMisdirectedWrite(number, offset) ? 1 : 0;
            }
        }
        assertThat(found).isGreaterThan(60);
    }

    private static boolean runWithMisdirectedWrite(int number, int offset) throws IOException {
        DiskFaultInjector faults = new DiskFaultInjector(1);
        LogSettings settings = new LogSettings(1024, 1 << 20, 1, 1, 2, 7);
        Disk disk = new WrappedDisk(faults.mountWithoutFaults()) {
            private int count;

            @Override
            protected void write(DiskFile file, ByteBuffer source, long position) throws IOException {
                if (count++ != number) {
                    file.write(source, position);
                } else if (offset != Integer.MAX_VALUE) {
                    file.write(source, Math.max(0, position + offset));
                } else {
                    source.position(source.limit());
                }
            }
        };
        try (SegmentedLog log = SegmentedLog.open(disk, "log", settings)) {
            for (int i = 1; i <= 40; i++) {
                log.append(newEntryBatch(i, 1, 60));
                log.sync();
            }
        }
        try (SegmentedLog log = SegmentedLog.open(faults.mountWithoutFaults(), "log", settings)) {
            Recovered recovered = log.recovered();
            if (recovered.corruption() == null) {
                assertThat(recovered.last().index()).as("write %d", number).isEqualTo(40);
                assertThat(LogModel.readAllEntriesFrom(log, 1)).hasSize(40);
                return false;
            }
            assertThat(recovered.corruption().firstIndex())
                    .isEqualTo(recovered.last().index() + 1);
            return true;
        }
    }

    @Test
    void batch_needs_one_write_one_sync_and_36_bytes_of_overhead() throws IOException {
        DiskFaultInjector faults = new DiskFaultInjector(1);
        SegmentedLog log = SegmentedLog.open(faults.mountWithoutFaults(), "log", LARGE);
        log.append(newEntryBatch(1, 1, 0));
        log.sync();
        long operations = faults.operationCount();
        long writes = faults.writeCount();
        long bytes = log.sizeBytes();
        long written = faults.writtenBytes();
        for (int batch = 0; batch < 100; batch++) {
            log.append(newEntryBatch(2 + batch * 5, 5, 20));
            log.sync();
        }
        assertThat(faults.writeCount() - writes).isEqualTo(100);
        assertThat(faults.operationCount() - operations).as("writes and syncs").isEqualTo(200);
        long batches = 100 * (36 + 5 * (Entry.HEADER_BYTES + 20));
        assertThat(log.sizeBytes() - bytes).isEqualTo(batches);
        assertThat(faults.writtenBytes() - written)
                .as("bytes written, including the zero padding of each block")
                .isBetween(batches, 2 * batches + 4096);
    }

    @Test
    void batches_share_one_sync_and_a_new_segment_adds_four_syncs() throws IOException {
        DiskFaultInjector faults = new DiskFaultInjector(1);
        SegmentedLog log = SegmentedLog.open(faults.mountWithoutFaults(), "log", LARGE);
        log.append(newEntryBatch(1, 1, 0));
        log.sync();
        log.prepareNextSegment();
        long syncs = faults.disk.syncCount();
        log.append(newEntryBatch(2, 1, 100));
        log.append(newEntryBatch(3, 1, 100));
        log.append(newEntryBatch(4, 1, 100));
        log.sync();
        assertThat(faults.disk.syncCount() - syncs).isEqualTo(1);
        log.append(newEntryBatch(5, 1, 900_000));
        log.append(newEntryBatch(6, 1, 900_000));
        log.sync();
        assertThat(faults.disk.syncCount() - syncs)
                .as("sealing, header, directory, successor mark, twice; batch")
                .isEqualTo(10);
    }

    @Test
    void stalled_sync_does_not_block_reads_compaction_or_segment_preparation() throws Exception {
        CountDownLatch stalled = new CountDownLatch(1);
        CountDownLatch released = new CountDownLatch(1);
        Disk disk = new WrappedDisk(new DiskFaultInjector(1).mountWithoutFaults()) {
            @Override
            protected void sync(DiskFile file) throws IOException {
                if (Thread.currentThread().getName().equals("writer")) {
                    stalled.countDown();
                    try {
                        released.await();
                    } catch (InterruptedException e) {
                        throw new IOException(e);
                    }
                }
                file.sync();
            }
        };
        LogSettings settings = new LogSettings(4096, 1 << 20, 1, 1, 2, 7);
        SegmentedLog log = SegmentedLog.open(disk, "log", settings);
        for (int i = 1; i <= 30; i++) {
            log.append(newEntryBatch(i, 1, 500));
            log.sync();
        }
        CompletableFuture<Void> synced = new CompletableFuture<>();
        Thread writer = new Thread(
                () -> {
                    try {
                        log.append(newEntryBatch(31, 1, 10));
                        log.sync();
                        synced.complete(null);
                    } catch (IOException e) {
                        synced.completeExceptionally(e);
                    }
                },
                "writer");
        writer.start();
        assertThat(stalled.await(60, TimeUnit.SECONDS)).isTrue();

        log.prepareNextSegment();
        log.compact(20);
        assertThat(log.firstIndex()).isGreaterThan(1);
        assertThat(log.read(30, 40, 1 << 20))
                .as("unsynced entries are not readable")
                .hasSize(1);
        assertThat(synced).isNotDone();

        released.countDown();
        synced.get(60, TimeUnit.SECONDS);
        assertThat(log.read(30, 40, 1 << 20)).hasSize(2);
        log.close();
    }
}
