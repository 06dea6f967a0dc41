package io.fairlead.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.HardState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SegmentFilesTest {
    private static SegmentHeader header(long sequence) {
        return new SegmentHeader(sequence, new SegmentHeader.Owner(1, 1, 1, 1), 1, EntryId.ZERO, HardState.INITIAL, 0);
    }

    @Test
    void footer_is_found_in_a_recycled_file_that_had_outgrown_its_header(@TempDir Path directory) throws IOException {
        Files.createDirectory(directory.resolve("log"));
        try (SegmentFiles files = new SegmentFiles(new NioDisk(directory), "log", new SegmentSizing(4096))) {
            Segment full = files.createSegment(header(1), 4096);
            full.seal(1, EntryId.ZERO, 4090, true);
            Segment afterRestart = new Segment(full.path, full.header, full.file);
            files.recycleOrDelete(afterRestart);

            try (Segment next = files.createSegment(header(2), 4096)) {
                next.seal(1, EntryId.ZERO, SegmentHeader.BYTES, true);

                assertThat(SegmentFooter.read(next.file, next.checksumSalt())).isNotNull();
            }
        }
    }
}
