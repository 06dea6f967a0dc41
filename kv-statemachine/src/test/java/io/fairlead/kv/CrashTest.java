package io.fairlead.kv;

import static io.fairlead.kv.TestStore.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.raft.spi.Command;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a process killed while writing leaves the store at a batch boundary, and loses no flushed entry. */
@Tag("extended")
class CrashTest {
    private static final int KEYS = 500;
    private static final int KILLS = 5;

    @TempDir
    Path temporary;

    @TempDir
    Path directory;

    @Test
    void store_recovers_a_consistent_state_after_the_process_is_killed() throws IOException, InterruptedException {
        Random random = new Random(1);
        long before = 0;
        for (int i = 0; i < KILLS; i++) {
            long reportedDurableIndex = runAndKillWriterProcess(2 + random.nextInt(6));
            try (TestStore store = new TestStore(directory, smallStoreOptions())) {
                long applied = store.stateMachine().durableIndex();
                assertThat(applied).isGreaterThanOrEqualTo(Math.max(before, reportedDurableIndex));
                assertThat(store.store().currentRevision()).isEqualTo(applied + 1);
                assertStateAtIndex(store, applied);
                before = applied;
            }
        }
        assertThat(before).isPositive();
    }

    /**
     * Checks the store against the expected state. Entries write {@value #KEYS} keys in rotation, so the applied index
     * determines that state.
     */
    private static void assertStateAtIndex(TestStore store, long applied) {
        long keys = Math.min(applied, KEYS);
        RangeRequest.Builder all = RangeRequest.newBuilder().setKey(bytes("\0")).setRangeEnd(bytes("\0"));
        assertThat(store.range(all.setCountOnly(true)).getCount()).isEqualTo(keys);
        var kvs = store.range(all.setCountOnly(false)).getKvsList();
        assertThat(kvs).hasSize((int) keys);
        for (var kv : kvs) {
            long number = Long.parseLong(kv.getKey().toStringUtf8().substring(1));
            long newest = applied - Math.floorMod(applied - 1 - number, (long) KEYS);
            assertThat(kv.getModRevision()).isEqualTo(newest + 1);
            assertThat(kv.getValue()).isEqualTo(valueForIndex(newest));
            assertThat(kv.getVersion()).isEqualTo((newest - 1) / KEYS + 1);
        }
        if (applied > KEYS) {
            long revision = applied + 1 - KEYS / 2;
            assertThat(store.range(all.setRevision(revision)).getKvsList())
                    .allSatisfy(kv -> assertThat(kv.getModRevision()).isBetween(revision - KEYS + 1, revision));
        }
    }

    private long runAndKillWriterProcess(int flushes) throws IOException, InterruptedException {
        Process child = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx128m",
                        "-Djava.io.tmpdir=" + temporary,
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Writer.class.getName(),
                        directory.toString())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        long durable = 0;
        try (BufferedReader lines =
                new BufferedReader(new InputStreamReader(child.getInputStream(), StandardCharsets.UTF_8))) {
            for (int i = 0; i < flushes; i++) {
                String line = lines.readLine();
                assertThat(line).as("the writer process must still be running").isNotNull();
                durable = Long.parseLong(line);
            }
            child.destroyForcibly();
        }
        child.waitFor();
        assertThat(temporary).as("temporary files of the killed process").isEmptyDirectory();
        return durable;
    }

    private static KvOptions smallStoreOptions() {
        return new KvOptions(8 << 20, 1 << 20, 1 << 20, 1000, 1);
    }

    private static ByteString valueForIndex(long index) {
        return bytes(index + " " + "x".repeat((int) (index % 1500)));
    }

    /** A child process that writes until it is killed, and prints the durable index whenever it advances. */
    static final class Writer {
        private Writer() {}

        public static void main(String[] arguments) {
            TestStore store = new TestStore(Path.of(arguments[0]), smallStoreOptions());
            long durable = store.stateMachine().durableIndex();
            Random random = new Random(durable);
            while (true) {
                List<Command> batch = new ArrayList<>();
                for (int i = 1 + random.nextInt(50); i > 0; i--) {
                    long index = store.lastLogIndex() + 1;
                    batch.add(store.nextCommand(
                            KvCommand.Kind.PUT,
                            PutRequest.newBuilder()
                                    .setKey(bytes("k" + (index - 1) % KEYS))
                                    .setValue(valueForIndex(index))
                                    .build()));
                }
                store.applyAll(batch);
                if (random.nextInt(40) == 0) {
                    store.stateMachine().startFlush();
                }
                if (store.stateMachine().durableIndex() > durable) {
                    durable = store.stateMachine().durableIndex();
                    System.out.println(durable);
                }
            }
        }
    }
}
