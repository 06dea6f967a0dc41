package io.fairlead.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.rocks.StorageException;
import io.fairlead.raft.spi.Command;
import io.fairlead.raft.spi.StateMachine;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how the store reacts to corrupt RocksDB files. */
class CorruptFilesTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("a");

    @TempDir
    Path directory;

    @BeforeEach
    void createCorruptStore() throws IOException {
        try (KvStateMachine machine = KvStateMachine.open(directory, KvOptions.defaults())) {
            for (int i = 1; i <= 100; i++) {
                PutRequest put = PutRequest.newBuilder()
                        .setKey(KEY)
                        .setValue(ByteString.copyFrom(new byte[1_000]))
                        .build();
                machine.apply(
                        new Command(i, 1, KvCommand.encode(KvCommand.Kind.PUT, KvCommand.Origin.NONE, put), false));
            }
        }
        List<Path> tables;
        try (Stream<Path> files = Files.walk(directory)) {
            tables = files.filter(file -> file.toString().endsWith(".sst")).toList();
        }
        assertThat(tables).isNotEmpty();
        for (Path table : tables) {
            if (Files.size(table) > 100_000) {
                flipBit(table, 5_000);
            }
        }
    }

    private static void flipBit(Path file, long offset) throws IOException {
        try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
            bytes.seek(offset);
            int value = bytes.read();
            bytes.seek(offset);
            bytes.write(value ^ 1);
        }
    }

    @Test
    void reading_corrupt_data_fails_and_marks_the_store_as_corrupt() {
        try (KvStateMachine machine = KvStateMachine.open(directory, KvOptions.defaults())) {
            assertThat(machine.store().isCorrupt()).isFalse();

            assertThatThrownBy(() -> {
                        for (int revision = 2; revision <= 101; revision++) {
                            machine.store()
                                    .range(RangeRequest.newBuilder()
                                            .setKey(KEY)
                                            .setRevision(revision)
                                            .build());
                        }
                    })
                    .isInstanceOfSatisfying(
                            StorageException.class,
                            failure -> assertThat(failure.isCorruption()).isTrue());
            assertThat(machine.store().isCorrupt()).isTrue();
        }
    }

    @Test
    void snapshot_of_a_corrupt_store_cannot_be_sent() throws IOException {
        try (KvStateMachine machine = KvStateMachine.open(directory, KvOptions.defaults());
                StateMachine.Snapshot snapshot = machine.snapshot()) {
            assertThatThrownBy(() -> snapshot.writeTo(OutputStream.nullOutputStream()))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("cannot send a snapshot");
            assertThat(machine.store().isCorrupt()).isTrue();
        }
    }
}
