package io.fairlead.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.fairlead.raft.SnapshotFiles;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.SnapshotMeta;
import io.fairlead.raft.spi.SnapshotStore;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FileArchiveTest {
    @TempDir
    Path directory;

    @Test
    void stored_checkpoint_reads_as_its_archive_from_every_offset_after_a_power_loss() throws IOException {
        byte[] archive = archiveOf("a", "b", "c");
        PowerLossDisk disk = new PowerLossDisk();
        SnapshotFiles files = SnapshotFiles.on(disk, "checkpoint");
        files.readFrom(new ByteArrayInputStream(archive));
        SnapshotMeta meta = new SnapshotMeta(1, new EntryId(1, 1), Configuration.empty(), 0, 0, 0);
        try (SnapshotStore.Draft draft =
                SnapshotDirectory.open(disk, "snapshot").create(meta)) {
            draft.addFiles(files);
            meta = draft.publish();
        }
        disk.simulatePowerLoss();

        SnapshotStore store = SnapshotDirectory.open(disk, "snapshot");
        assertThat(store.verify(meta)).isTrue();
        for (int offset = 0; offset < archive.length; offset++) {
            ByteBuffer chunk = ByteBuffer.allocate(20);
            store.read(1, offset, chunk);
            assertThat(chunk.flip()).isEqualTo(ByteBuffer.wrap(archive, offset, Math.min(20, archive.length - offset)));
        }
        disk.delete("snapshot/0000000000000001.1.file");
        assertThat(store.verify(meta)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ".", "..", "../b", "/b", "b//c", "..\\b", "b\0", "a", "a/b", "missing/b"})
    void invalid_name_is_rejected(String name) throws IOException {
        byte[] archive = archiveOf("a", name);

        assertThatIOException()
                .isThrownBy(() -> FileArchive.unpack(new ByteArrayInputStream(archive), new PowerLossDisk(), "files"))
                .withMessageContaining("file name");
    }

    @Test
    void every_truncation_and_changed_byte_is_rejected() throws IOException {
        byte[] archive = archiveOf("a", "b");
        for (int at = 0; at < archive.length; at++) {
            byte[] changed = archive.clone();
            changed[at] ^= 1;
            for (byte[] bytes : new byte[][] {changed, Arrays.copyOf(archive, at)}) {
                assertThatIOException()
                        .isThrownBy(() ->
                                FileArchive.unpack(new ByteArrayInputStream(bytes), new PowerLossDisk(), "files"));
            }
        }
    }

    @Test
    void symbolic_link_is_rejected() throws IOException {
        Files.createSymbolicLink(directory.resolve("link"), directory);

        assertThatIOException()
                .isThrownBy(() -> SnapshotFiles.at(directory).writeTo(OutputStream.nullOutputStream()))
                .withMessageContaining("symbolic link");
    }

    /** Writes the format independently, because peers depend on its exact bytes. */
    private static byte[] archiveOf(String... names) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeLong(0x464C4B56_00000001L);
        for (String name : names) {
            out.writeByte(1);
            out.writeUTF(name);
            out.writeLong(Integer.BYTES);
            out.writeInt(name.hashCode());
        }
        out.writeByte(0);
        CRC32C crc = new CRC32C();
        crc.update(bytes.toByteArray());
        out.writeLong(crc.getValue());
        return bytes.toByteArray();
    }
}
