package io.fairlead.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.spi.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

/** Tests the handling of short reads, which a disk may return at any time. */
class DiskFilesTest {
    @Test
    void short_reads_are_repeated_until_buffer_is_full_or_file_ends() throws IOException {
        PowerLossDisk disk = new PowerLossDisk();
        disk.replaceFileContents("file", new byte[] {0, 1, 2, 3, 4, 5, 6, 7});
        disk.limitReadSize(3);

        try (DiskFile file = disk.open("file", false)) {
            assertThat(readBytesAt(file, 1, 5)).containsExactly(1, 2, 3, 4, 5);
            assertThat(readBytesAt(file, 4, 9)).containsExactly(4, 5, 6, 7);
            assertThat(readBytesAt(file, 8, 9)).isEmpty();
            disk.makeNextReadEmpty();
            assertThat(readBytesAt(file, 1, 2)).containsExactly(1, 2);
        }
    }

    private static byte[] readBytesAt(DiskFile file, long position, int length) throws IOException {
        ByteBuffer read = DiskFiles.readFully(file, ByteBuffer.allocate(length), position);
        byte[] bytes = new byte[read.remaining()];
        read.get(bytes);
        return bytes;
    }
}
