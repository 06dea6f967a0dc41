package io.fairlead.chaos.embedding;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.chaos.sim.Randomness;
import io.fairlead.chaos.sim.SimDisk;
import io.fairlead.chaos.sim.SimulatedCrash;
import io.fairlead.raft.DisasterRecovery;
import io.fairlead.raft.RecoveryPlan;
import io.fairlead.raft.Survivor;
import io.fairlead.raft.Survivor.GroupState;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.RepairState;
import io.fairlead.raft.spi.Disk;
import io.fairlead.raft.spi.DiskFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that disaster recovery is atomic. After a crash or I/O error at any disk operation, either all groups have the
 * old state or all have the new one.
 */
@Timeout(240)
@Tag("exhaustive")
class RecoveryCrashTest {
    private static final long OLD_CLUSTER = 7;
    private static final long NEW_CLUSTER = 99;
    private static final int OUTCOMES = Integer.getInteger("outcomes", 1);

    @TempDir
    Path directory;

    private final Map<String, byte[]> image = new TreeMap<>();
    private Survivor before = new Survivor(0, 0, List.of());
    private SimDisk disk = new SimDisk(Randomness.of(0, "disk"));
    private long operations;

    @BeforeEach
    void createSurvivorDirectory() throws Exception {
        try (CounterNodes nodes = new CounterNodes(directory, 3)) {
            for (long id = 1; id <= 3; id++) {
                nodes.startMember(OLD_CLUSTER, id, nodes.membershipOfVoters(1, 2, 3));
            }
            for (int i = 0; i < 60; i++) {
                nodes.addToCounter(3, i % 2, 1);
            }
            nodes.awaitReadBarrier(3, 1);
        }
        Path root = directory.resolve("n3");
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                image.put(root.relativize(file).toString(), Files.readAllBytes(file));
            }
        }
        before = Survivor.read(root);
        assertThat(before.groups()).hasSize(CounterNodes.GROUPS);
    }

    private void resetDiskToSurvivorImage(long seed) {
        disk = new SimDisk(Randomness.of(seed, "disk"));
        Disk files = disk.mount((operation, path, bytes) -> {});
        try {
            for (Map.Entry<String, byte[]> element : image.entrySet()) {
                String path = element.getKey();
                String parent = path.contains("/") ? path.substring(0, path.lastIndexOf('/')) : "";
                files.createDirectories(parent);
                try (DiskFile file = files.open(path, true)) {
                    file.write(ByteBuffer.wrap(element.getValue()), 0);
                    file.sync();
                }
                files.syncDirectory(parent);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Mounts the disk so that its n-th modifying operation crashes or fails. */
    private Disk mountWithFaultAtOperation(long n, boolean crash) {
        operations = 0;
        return disk.mount((operation, path, bytes) -> {
            if (operation != SimDisk.Operation.READ && ++operations == n) {
                if (crash) {
                    throw new SimulatedCrash(operation + " " + path);
                }
                throw new IOException(operation + " of " + path + " failed");
            }
        });
    }

    private static void forceNewCluster(Disk files) throws IOException {
        try (DisasterRecovery recovery = DisasterRecovery.open(files)) {
            RecoveryPlan plan = new RecoveryPlan(recovery.survivor(), List.of(), Set.of(1L, 2L), Set.of());
            recovery.forceNewCluster(plan, () -> NEW_CLUSTER);
        }
    }

    private static boolean runUntilCrash(RecoveryAction action) throws IOException {
        try {
            action.run();
            return false;
        } catch (SimulatedCrash e) {
            return true;
        }
    }

    private interface RecoveryAction {
        void run() throws IOException;
    }

    @Test
    void crash_at_any_point_of_recovery_leaves_the_old_or_the_new_state() throws IOException {
        resetDiskToSurvivorImage(1);
        forceNewCluster(mountWithFaultAtOperation(Long.MAX_VALUE, true));
        long all = operations;
        assertThat(all).isGreaterThan(30);
        disk.crash();
        assertRecovered();
        int old = 0;
        for (long n = 1; n <= all; n++) {
            for (int outcome = 0; outcome < OUTCOMES; outcome++) {
                old += crashRecoveryAndAssertAtomic(n, n * 1000 + outcome) ? 1 : 0;
            }
        }
        assertThat(old).as("crashes before the point of no return").isBetween(1, (int) all * OUTCOMES - 1);
    }

    /**
     * Crashes the recovery at operation {@code n}, and then the next start at each of its operations. Returns whether
     * the old state remained.
     */
    private boolean crashRecoveryAndAssertAtomic(long n, long seed) throws IOException {
        for (long again = 1; ; again++) {
            resetDiskToSurvivorImage(seed);
            Disk first = mountWithFaultAtOperation(n, true);
            assertThat(runUntilCrash(() -> forceNewCluster(first))).isTrue();
            disk.crash();
            Disk second = mountWithFaultAtOperation(again, true);
            boolean crashed = runUntilCrash(() -> DisasterRecovery.open(second).close());
            disk.crash();
            DisasterRecovery.open(mountWithFaultAtOperation(Long.MAX_VALUE, true))
                    .close();
            disk.crash();
            boolean isOld = Survivor.read(mountWithFaultAtOperation(Long.MAX_VALUE, true))
                    .equals(before);
            if (!isOld) {
                assertRecovered();
            }
            if (!crashed) {
                return isOld;
            }
        }
    }

    @Test
    void io_error_at_any_point_of_recovery_leaves_the_old_or_the_new_state() throws IOException {
        resetDiskToSurvivorImage(1);
        forceNewCluster(mountWithFaultAtOperation(Long.MAX_VALUE, false));
        long all = operations;
        for (long n = 1; n <= all; n++) {
            resetDiskToSurvivorImage(n);
            Disk failing = mountWithFaultAtOperation(n, false);
            try {
                forceNewCluster(failing);
                assertRecovered(); // Recovery may ignore only errors from the lock or from closing a file.
            } catch (IOException e) {
                assertThat(e).hasMessageContaining("failed");
            }
            disk.simulateProcessExit();
            DisasterRecovery.open(mountWithFaultAtOperation(Long.MAX_VALUE, false))
                    .close();
            boolean isOld = Survivor.read(mountWithFaultAtOperation(Long.MAX_VALUE, false))
                    .equals(before);
            disk.crash();
            assertThat(Survivor.read(mountWithFaultAtOperation(Long.MAX_VALUE, false))
                            .equals(before))
                    .as("a power loss preserves the state seen after a process restart")
                    .isEqualTo(isOld);
            if (!isOld) {
                assertRecovered();
            }
        }
    }

    /**
     * Asserts that every group has its old log plus one configuration entry, which makes the survivor the only voter.
     */
    private void assertRecovered() throws IOException {
        Survivor now = Survivor.read(mountWithFaultAtOperation(Long.MAX_VALUE, true));
        assertThat(now.clusterId()).isEqualTo(NEW_CLUSTER);
        for (GroupState oldState : before.groups()) {
            GroupState newState = now.group(oldState.groupId()).orElseThrow();
            assertThat(newState.last())
                    .isEqualTo(new EntryId(oldState.term() + 1, oldState.last().index() + 1));
            assertThat(newState.configuration().voters()).containsExactly(3L);
            assertThat(newState.configuration().members()).hasSize(1);
            assertThat(newState.configuration().member(3).orElseThrow().address())
                    .isEqualTo(oldState.configuration().member(3).orElseThrow().address());
            assertThat(newState.repairState()).isEqualTo(RepairState.INTACT);
            assertThat(newState.corruption()).isEmpty();
        }
    }
}
