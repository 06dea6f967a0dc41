package io.fairlead.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.fairlead.kv.rocks.StorageException;
import io.fairlead.server.Remedy;
import io.fairlead.server.StartException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;

/** Tests the creation and validation of the data directory. */
class DataDirectoryTest {
    @TempDir
    Path directory;

    @Test
    void new_directory_is_accessible_only_to_its_owner() throws IOException {
        Path data = directory.resolve("new/data");
        DataDirectory.prepare(data);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(data)))
                .isEqualTo("rwx------");
    }

    @Test
    void regular_file_is_rejected_as_data_directory() throws IOException {
        Path data = Files.createFile(directory.resolve("data"));
        assertThatExceptionOfType(StartException.class)
                .isThrownBy(() -> DataDirectory.prepare(data))
                .withMessageContaining("is a file");
    }

    @Test
    void etcd_data_directory_is_rejected() throws IOException {
        Files.createDirectories(directory.resolve("member/wal"));
        assertThatExceptionOfType(StartException.class)
                .isThrownBy(() -> DataDirectory.prepare(directory))
                .withMessageContaining("contains etcd data");
    }

    @Test
    void permission_and_resource_errors_are_not_reported_as_corruption() {
        RocksDBException denied =
                new RocksDBException("While open a file for reading: /x/kv/CURRENT: Permission denied");
        assertThat(Remedy.of(new StorageException("cannot open /x/kv", denied), directory))
                .contains("cannot read and write", "intact");
        assertThat(Remedy.of(new IOException("While open a file: Too many open files"), directory))
                .contains("ulimit -n", "intact");
        assertThat(Remedy.of(new IOException("No space left on device"), directory))
                .contains("free disk space", "intact");
        assertThat(Remedy.of(new IOException("Corruption: bad magic number"), directory))
                .isEmpty();
    }
}
