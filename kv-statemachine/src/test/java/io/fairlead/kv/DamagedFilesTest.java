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
class DamagedFilesTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("a");

    @TempDir
    Path directory;

    @BeforeEach
    void write_and_damage() throws IOException {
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

    private static void flipBit(Path file, long place) throws IOException {
        try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
            bytes.seek(place);
            int value = bytes.read();
            bytes.seek(place);
            bytes.write(value ^ 1);
        }
    }

    @Test
    void what_is_damaged_is_not_read_as_if_nothing_were_wrong() {
        try (KvStateMachine machine = KvStateMachine.open(directory, KvOptions.defaults())) {
            assertThat(machine.store().isDamaged()).isFalse();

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
                            failure -> assertThat(failure.isDamage()).isTrue());
            assertThat(machine.store().isDamaged()).isTrue();
        }
    }

    @Test
    void nobody_is_sent_a_damaged_store() throws IOException {
        try (KvStateMachine machine = KvStateMachine.open(directory, KvOptions.defaults());
                StateMachine.Snapshot snapshot = machine.snapshot()) {
            assertThatThrownBy(() -> snapshot.writeTo(OutputStream.nullOutputStream()))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("cannot send a snapshot");
            assertThat(machine.store().isDamaged()).isTrue();
        }
    }
}
