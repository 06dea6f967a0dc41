package io.fairlead.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.raft.spi.DiskFile;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.channels.NonWritableChannelException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests the {@code Disk} implementation for the real file system. */
class NioDiskTest {
    @TempDir
    Path directory;

    @Test
    void files_can_be_created_listed_renamed_truncated_and_deleted() throws IOException {
        NioDisk disk = new NioDisk(directory);
        disk.createDirectories("a/b");
        assertThat(disk.list("a/b")).isEmpty();
        assertThatExceptionOfType(NoSuchFileException.class).isThrownBy(() -> disk.open("a/b/two", false));
        try (DiskFile file = disk.open("a/b/two", true)) {
            file.write(ByteBuffer.wrap(new byte[] {1, 2, 3, 4, 5}), 2);
            file.truncate(6);
            file.sync();
            assertThat(file.size()).isEqualTo(6);
            ByteBuffer target = ByteBuffer.allocate(10);
            assertThat(file.read(target, 3)).isEqualTo(3);
            assertThat(target.array()).startsWith(2, 3, 4, 0);
            assertThat(file.read(target, 6)).isEqualTo(-1);
        }
        DiskFile closed = disk.open("a/b/one", true);
        closed.close();
        assertThatExceptionOfType(ClosedChannelException.class).isThrownBy(closed::size);
        assertThat(disk.list("a/b")).containsExactly("one", "two");

        disk.rename("a/b/two", "a/b/one");
        disk.syncDirectory("a/b");
        assertThat(disk.exists("a/b/two")).isFalse();
        assertThat(Files.size(directory.resolve("a/b/one"))).isEqualTo(6);

        disk.delete("a/b/one");
        disk.delete("a/b/one");
        assertThat(disk.list("a/b")).isEmpty();
        assertThat(disk.list("nowhere")).isEmpty();
        assertThat(disk.usableBytes()).isPositive();
    }

    @Test
    void read_only_disk_cannot_write_or_create_files() throws IOException {
        Files.write(directory.resolve("file"), new byte[] {7});
        NioDisk disk = NioDisk.readOnly(directory);
        try (DiskFile file = disk.open("file", true)) {
            assertThat(file.size()).isEqualTo(1);
            assertThatThrownBy(() -> file.write(ByteBuffer.allocate(1), 0))
                    .isInstanceOf(NonWritableChannelException.class);
        }
        assertThatExceptionOfType(NoSuchFileException.class).isThrownBy(() -> disk.open("other", true));
        assertThat(disk.exists("other")).isFalse();
    }

    @Test
    void released_lock_can_be_acquired_again() throws Exception {
        NioDisk disk = new NioDisk(directory);
        disk.lock("LOCK").close();
        try (AutoCloseable lock = disk.lock("LOCK")) {
            assertThatExceptionOfType(IOException.class).isThrownBy(() -> disk.lock("LOCK"));
            assertThat(lock).isNotNull();
        }
    }

    @Test
    void directory_that_another_process_has_locked_is_refused() throws Exception {
        NioDisk disk = new NioDisk(directory);
        Process other = LockingProcess.start(directory);
        try (BufferedReader output = other.inputReader()) {
            assertThat(output.readLine()).isEqualTo("locked");
            assertThatIOException()
                    .isThrownBy(() -> disk.lock("LOCK"))
                    .withMessageContaining("another process uses this data directory");
        }

        other.getOutputStream().close();
        assertThat(other.waitFor()).isZero();
        disk.lock("LOCK").close();
    }

    /** POSIX releases all of a process's locks on a file when any of its descriptors is closed. */
    @Test
    void failed_second_lock_attempt_does_not_release_first_lock() throws Exception {
        NioDisk disk = new NioDisk(directory);
        AutoCloseable lock = disk.lock("LOCK");
        assertThatIOException().isThrownBy(() -> new NioDisk(directory).lock("LOCK"));

        Process other = LockingProcess.start(directory);
        other.getOutputStream().close();
        try (BufferedReader output = other.inputReader()) {
            assertThat(output.readLine()).isEqualTo("refused");
        }
        lock.close();
    }

    /**
     * A test cannot observe a sync reaching the disk, but the exception on an interrupted thread proves that it was
     * attempted.
     */
    @Test
    void sync_on_interrupted_thread_throws() throws IOException {
        NioDisk disk = new NioDisk(directory);
        try (DiskFile file = disk.open("file", true)) {
            Thread.currentThread().interrupt();
            assertThatExceptionOfType(ClosedByInterruptException.class).isThrownBy(file::sync);
            assertThatExceptionOfType(ClosedByInterruptException.class).isThrownBy(() -> disk.syncDirectory(""));
        } finally {
            Thread.interrupted();
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void lock_that_is_refused_leaves_no_file_open() throws IOException {
        Path file = directory.toRealPath().resolve("LOCK");
        try (FileChannel other = FileChannel.open(file, StandardOpenOption.WRITE, StandardOpenOption.CREATE)) {
            assertThat(other.tryLock()).isNotNull();
            assertThatIOException().isThrownBy(() -> new NioDisk(directory).lock("LOCK"));
        }
        try (Stream<Path> open = Files.list(Path.of("/proc/self/fd"))) {
            assertThat(open.filter(descriptor -> isLinkTo(descriptor, file))).isEmpty();
        }
    }

    private static boolean isLinkTo(Path link, Path file) {
        try {
            return Files.readSymbolicLink(link).equals(file);
        } catch (IOException e) {
            return false; // The descriptor was closed concurrently.
        }
    }
}
