package io.fairlead.raft.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.RaftConfig;
import io.fairlead.raft.core.PersistBatch;
import io.fairlead.raft.core.RestoredState.ConfigurationAt;
import io.fairlead.raft.message.HardState;
import io.fairlead.raft.spi.LogStore;
import io.fairlead.raft.spi.Stores;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** After an error, the log writer reports nothing as durable, even if the disk works again. */
class LogWriterTest {
    private final MemoryStores stores = new MemoryStores();
    private final LogStore log = stores.openLog(new MemoryDisk(), "log", new Stores.LogSettings(0, 0, 0, 0, 0, 0));
    private final VirtualWorker worker = new VirtualWorker();
    private final List<Long> persisted = new ArrayList<>();
    private final List<Throwable> failures = new ArrayList<>();

    private final LogWriter writer = new LogWriter(
            1,
            log,
            new MemoryNetwork().newTransport(1),
            new GroupWorkers(worker, worker, worker, worker, worker, worker),
            new InlineSyncPolicy(new AtomicBoolean(), 1_000_000),
            1 << 20,
            new LogMemory(RaftConfig.defaults(), () -> 1),
            persisted::add,
            firstIndex -> {},
            (description, cause) -> failures.add(cause),
            worker,
            event -> {},
            new LogWriter.MetadataStore() {
                @Override
                public void clearRepairMarkers() {}

                @Override
                public void recordNewestConfiguration(ConfigurationAt newest) {}
            },
            true);

    private void writeHardStateBatch(long number, long term) {
        writer.queueBatch(
                new PersistBatch(number, null, 0, List.of(), new HardState(term, 0, 0), false, true, List.of()), false);
        worker.advanceTime(0);
    }

    /** A later sync can succeed although the operating system has dropped the data of the failed one. */
    @Test
    void nothing_is_written_after_a_failed_sync() {
        writeHardStateBatch(1, 1);
        stores.failSyncs = true;
        writeHardStateBatch(2, 2);
        stores.failSyncs = false;

        writeHardStateBatch(3, 3);

        assertThat(persisted).containsExactly(1L);
        assertThat(failures).singleElement().isInstanceOf(IOException.class);
        assertThat(log.recovered().hardState().term()).isEqualTo(2);
    }

    @Test
    void repeated_batch_number_stops_the_group() {
        writeHardStateBatch(1, 1);

        writeHardStateBatch(1, 2);

        assertThat(persisted).containsExactly(1L);
        assertThat(failures).singleElement().isInstanceOf(IllegalStateException.class);
    }
}
