package io.fairlead.kv.maintenance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KvCommand;
import io.fairlead.kv.KvOptions;
import io.fairlead.kv.KvStateMachine;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.raft.spi.Command;
import io.fairlead.raft.spi.Worker;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PeriodicFlushTest {
    private final Queue<Runnable> scheduled = new ArrayDeque<>();

    private final Worker worker = new Worker() {
        @Override
        public void execute(Runnable task) {
            task.run();
        }

        @Override
        public Timer schedule(long delayNanos, Runnable task) {
            scheduled.add(task);
            return () -> {};
        }

        @Override
        public boolean isCurrent() {
            return true;
        }

        @Override
        public void close() {}
    };

    @Test
    void crash_leaves_few_entries_to_replay(@TempDir Path directory) {
        KvStateMachine machine = KvStateMachine.open(directory, KvOptions.defaults());
        new PeriodicFlush(machine.store(), worker).start();

        for (int round = 1; round <= 2; round++) {
            for (int check = 0; check < PeriodicFlush.CHECKS_PER_FLUSH; check++) {
                applyPuts(machine, PeriodicFlush.MIN_ENTRIES / PeriodicFlush.CHECKS_PER_FLUSH);
                scheduled.remove().run();
            }
            awaitFlush(machine);
        }
        applyPuts(machine, PeriodicFlush.MIN_ENTRIES - 1);
        for (int check = 0; check < PeriodicFlush.CHECKS_PER_FLUSH; check++) {
            scheduled.remove().run();
        }
        machine.closeWithoutFlush();

        scheduled.remove().run();
        assertThat(scheduled).as("checks after the store was closed").isEmpty();
        try (KvStateMachine reopened = KvStateMachine.open(directory, KvOptions.defaults())) {
            assertThat(reopened.durableIndex()).isEqualTo(2 * PeriodicFlush.MIN_ENTRIES);
        }
    }

    @Test
    void burst_is_flushed_as_soon_as_it_has_ended(@TempDir Path directory) {
        try (KvStateMachine machine = KvStateMachine.open(directory, KvOptions.defaults())) {
            new PeriodicFlush(machine.store(), worker).start();
            applyPuts(machine, PeriodicFlush.MIN_ENTRIES);
            scheduled.remove().run();
            assertThat(machine.store().flushedIndex()).isZero();

            scheduled.remove().run();

            awaitFlush(machine);
        }
    }

    private static void awaitFlush(KvStateMachine machine) {
        assertTimeoutPreemptively(Duration.ofSeconds(60), () -> {
            while (machine.store().flushedIndex() < machine.store().appliedIndex()) {
                TimeUnit.MILLISECONDS.sleep(1);
            }
        });
    }

    private static void applyPuts(KvStateMachine machine, long count) {
        PutRequest put =
                PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();
        for (int i = 0; i < count; i++) {
            long index = machine.store().appliedIndex() + 1;
            machine.apply(
                    new Command(index, 1, KvCommand.encode(KvCommand.Kind.PUT, KvCommand.Origin.NONE, put), true));
        }
    }
}
