package io.fairlead.chaos.kit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.chaos.Scenario;
import io.fairlead.chaos.faults.FaultKind;
import io.fairlead.chaos.sim.Randomness;
import io.fairlead.raft.Codec;
import io.fairlead.raft.SnapshotFiles;
import io.fairlead.raft.spi.Command;
import io.fairlead.raft.spi.FileStateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.io.NotSerializableException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that the test kit detects typical state machine bugs. */
class RaftSimulationExtensionTest {
    private static final Scenario.Limits RESTARTS =
            new Scenario.Limits(3, 3, Set.of(FaultKind.PROC_CRASH, FaultKind.SNAPSHOT, FaultKind.PART_ISOLATE));

    /** A faulty bank that loses one account's balance when it restores a snapshot. */
    private static final class LossyRestoreBank extends Bank {
        @Override
        public void restore(InputStream snapshot, long lastIncludedIndex) throws IOException {
            super.restore(snapshot, lastIncludedIndex);
            balances[0] = 0;
        }
    }

    /** A nondeterministic bank that skips every 100th transfer, counted across all members. */
    private static final class NondeterministicBank extends Bank {
        private final AtomicLong sharedCounter;

        NondeterministicBank(AtomicLong sharedCounter) {
            this.sharedCounter = sharedCounter;
        }

        @Override
        public Boolean apply(Command command) {
            return sharedCounter.incrementAndGet() % 2 != 0 && super.apply(command);
        }
    }

    /** A faulty bank that reports success even for a failed transfer. */
    private static final class AlwaysSucceedingBank extends Bank {
        @Override
        public Boolean apply(Command command) {
            super.apply(command);
            return true;
        }
    }

    private static Simulated<Bank, Boolean> defineSimulation(Supplier<Bank> maker) {
        return new Simulated<Bank, Boolean>()
                .machine(maker)
                .command(random -> Bank.transfer(random.below(5), random.below(5), random.between(1, 60)));
    }

    private static void simulateFiveSeeds(Simulated<Bank, Boolean> simulated) {
        for (long seed = 0; seed < 5; seed++) {
            // Shrinking must finish, or the report would depend on the machine's speed.
            RaftSimulationExtension.runAndShrinkOnFailure(
                    simulated, Scenario.of(seed, RESTARTS), false, TimeUnit.DAYS.toNanos(1));
        }
    }

    @Test
    @Tag("extended")
    void rule_violation_after_snapshot_restore_is_reported() {
        assertThatThrownBy(() -> simulateFiveSeeds(defineSimulation(LossyRestoreBank::new)
                        .always("total is constant", bank -> bank.total() == 500)))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("K1 total is constant")
                .hasMessageContaining("-Dfairlead.seed=")
                .hasMessageContaining("these reproduce the failure:");
    }

    @Test
    void nondeterministic_state_machine_is_reported() {
        AtomicLong sharedCounter = new AtomicLong();
        assertThatThrownBy(() -> simulateFiveSeeds(defineSimulation(() -> new NondeterministicBank(sharedCounter))
                        .sameState(Bank::accounts)))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("K2 equal logs make equal states")
                .hasMessageContaining("diverge at command");
    }

    @Test
    @Tag("extended")
    void divergence_after_restore_is_attributed_to_the_snapshot_code() {
        assertThatThrownBy(() -> simulateFiveSeeds(
                        defineSimulation(LossyRestoreBank::new).sameState(Bank::accounts)))
                .hasMessageContaining("K2 equal logs make equal states")
                .hasMessageContaining("check snapshot, restore");
    }

    @Test
    void snapshot_write_failure_is_reported() {
        Supplier<Bank> unwritable = () -> new Bank() {
            @Override
            public Snapshot snapshot() {
                return out -> {
                    throw new NotSerializableException("Account");
                };
            }
        };
        assertThatThrownBy(() -> simulateFiveSeeds(defineSimulation(unwritable)))
                .hasMessageContaining("K5 snapshots can be written")
                .hasMessageContaining("NotSerializableException: Account");
    }

    @Test
    @Tag("extended")
    void checkpoint_that_is_not_restored_is_reported() {
        class ForgetfulBank extends Bank implements FileStateMachine<Boolean> {
            @Override
            public void writeCheckpoint(SnapshotFiles target, long lastIncludedIndex) throws IOException {
                Files.createDirectory(target.path());
            }

            @Override
            public void restoreCheckpoint(SnapshotFiles source, long lastIncludedIndex) {}
        }

        assertThatThrownBy(() ->
                        simulateFiveSeeds(defineSimulation(ForgetfulBank::new).sameState(Bank::accounts)))
                .hasMessageContaining("K2 equal logs make equal states");
    }

    @Test
    void checkpoint_write_failure_is_reported_and_the_directories_are_deleted() {
        List<Path> directories = new ArrayList<>();
        Simulated<Bank, Boolean> simulated = defineSimulation(Bank::new)
                .machineIn(directory -> new FileBank(directory) {
                    @Override
                    public void writeCheckpoint(SnapshotFiles target, long lastIncludedIndex) throws IOException {
                        directories.add(directory);
                        throw new IOException("table is missing");
                    }
                });

        assertThatThrownBy(() -> simulateFiveSeeds(simulated)).hasMessageContainingAll("K5", "table is missing");
        assertThat(directories).isNotEmpty().noneMatch(Files::exists);
    }

    @Test
    void typed_commands_are_encoded_with_their_codec() {
        Codec<String> codec = Codec.of(text -> text.getBytes(UTF_8), bytes -> new String(bytes, UTF_8));

        ByteBuffer command =
                new Simulated<Bank, Boolean>().command(codec, random -> "hi").newCommand(Randomness.of(1, "test"));

        assertThat(command).isEqualTo(ByteBuffer.wrap(new byte[] {0, 0, 0, 2, 'h', 'i'}));
    }

    @Test
    void invalid_command_result_is_reported() {
        Simulated<Bank, Boolean> simulated = defineSimulation(AlwaysSucceedingBank::new)
                .checkResults((command, done) -> !done || command.getLong(16) <= 50);
        assertThatThrownBy(() -> simulateFiveSeeds(simulated)).hasMessageContaining("K4 results are valid");
    }

    @Test
    @Tag("extended")
    void final_rules_are_checked_at_the_end_of_the_run() {
        assertThatThrownBy(() ->
                        simulateFiveSeeds(defineSimulation(Bank::new).finallyHolds("always false", bank -> false)))
                .hasMessageContaining("K3 always false");
    }

    @Test
    void simulation_without_commands_is_rejected() {
        Simulated<Bank, Boolean> incomplete = new Simulated<Bank, Boolean>().machine(Bank::new);
        assertThatThrownBy(() -> simulateFiveSeeds(incomplete))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("command(...)");
        assertThat(incomplete.rules()).isEmpty();
    }
}
