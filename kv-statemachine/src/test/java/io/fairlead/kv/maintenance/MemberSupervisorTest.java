package io.fairlead.kv.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.kv.maintenance.MemberSupervisor.Reports;
import io.fairlead.kv.rocks.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** Tests when a store is discarded and a member is restarted. */
@Timeout(60)
class MemberSupervisorTest implements MemberSupervisor.Lifecycle<Reports> {
    private final StorageException corruption = new StorageException(
            "cannot read", new RocksDBException(new Status(Status.Code.Corruption, Status.SubCode.None, "")));
    private final BlockingQueue<Reports> opened = new LinkedBlockingQueue<>();
    private final AtomicInteger openRuns = new AtomicInteger();
    private final CompletableFuture<Throwable> failure = new CompletableFuture<>();
    private Optional<BooleanSupplier> probe = Optional.of(() -> true);
    private boolean isStoreUnreadable;
    private MemberSupervisor<Reports> supervisor;
    private Path store;

    @TempDir
    Path directory;

    @BeforeEach
    void createStore() throws IOException {
        store = Files.createDirectory(directory.resolve("kv"));
        supervisor = new MemberSupervisor<>(directory, 1, Duration.ofMillis(1), this);
    }

    @AfterEach
    void stopAndExpectNoOpenRun() {
        supervisor.stop().ifPresent(this::close);
        assertThat(openRuns).hasValue(0);
    }

    @Override
    public Reports open(Reports reports) {
        if (isStoreUnreadable && Files.exists(store)) {
            throw corruption;
        }
        openRuns.incrementAndGet();
        opened.add(reports);
        return reports;
    }

    @Override
    public void close(Reports run) {
        openRuns.decrementAndGet();
    }

    @Override
    public Optional<BooleanSupplier> peerProbe() {
        return probe;
    }

    @Override
    public void onFailed(Throwable cause) {
        failure.complete(cause);
    }

    @Test
    void corrupt_store_is_discarded_with_its_snapshots() throws IOException {
        Path snapshots = Files.createDirectories(directory.resolve("raft/1/snapshot"));
        Files.writeString(snapshots.resolve("1.data"), "incomplete");
        isStoreUnreadable = true;

        supervisor.start();

        assertThat(snapshots).doesNotExist();
        assertThat(directory.resolve("kv.distrusted")).isDirectory();
    }

    @Test
    void member_without_peers_keeps_its_corrupt_store() throws Exception {
        probe = Optional.empty();
        supervisor.start();

        opened.take().failed(corruption);

        assertThat(failure.get()).isSameAs(corruption);
        assertThat(store).exists();
        assertThat(CorruptStore.isMarked(directory)).isFalse();
    }

    @Test
    void store_is_kept_while_the_peers_have_no_stable_leader() throws Exception {
        CountDownLatch probes = new CountDownLatch(6);
        probe = Optional.of(() -> {
            probes.countDown();
            return probes.getCount() % 2 == 1;
        });
        supervisor.start();

        opened.take().failed(corruption);
        probes.await();
        stopAndExpectNoOpenRun();

        assertThat(store).exists();
        assertThat(CorruptStore.isMarked(directory)).isFalse();
        assertThat(failure).isNotDone();
    }

    @Test
    void second_corruption_closes_the_member() throws Exception {
        supervisor.start();
        opened.take().failed(corruption);

        opened.take().differs(corruption);

        assertThat(failure.get()).isSameAs(corruption);
        assertThat(openRuns).hasValue(0);
    }

    @Test
    void restart_keeps_the_store_and_ignores_later_reports_of_the_old_run() throws Exception {
        IOException fullDisk = new IOException("No space left on device");
        supervisor.start();
        Reports first = opened.take();

        first.needsRestart();
        first.failed(new IllegalStateException());
        opened.take().failed(fullDisk);

        assertThat(failure.get()).isSameAs(fullDisk);
        assertThat(store).exists();
    }
}
