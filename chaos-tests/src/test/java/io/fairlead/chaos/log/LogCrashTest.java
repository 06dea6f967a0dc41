package io.fairlead.chaos.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.chaos.log.DiskFaultInjector.Event;
import io.fairlead.chaos.log.LogDriver.Kind;
import io.fairlead.chaos.log.LogDriver.Step;
import io.fairlead.chaos.sim.SimulatedCrash;
import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that synced data survives a crash or I/O error at any disk operation: during an append, segment roll,
 * truncation, reset, compaction, segment reuse, snapshot publication, close, or recovery itself.
 */
@Tag("extended")
class LogCrashTest {
    private static final int STEPS = Integer.getInteger("steps", 40);
    private static final int OUTCOMES = Integer.getInteger("outcomes", 3);

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void crash_at_any_disk_operation_preserves_synced_data(long seed) throws IOException {
        List<Step> steps = DiskFaultInjector.randomLogOperations(seed, STEPS);
        long operations = countDiskOperations(steps);
        assertThat(operations).isGreaterThan(100);
        for (long n = 1; n <= operations; n++) {
            for (int outcome = 0; outcome < OUTCOMES; outcome++) {
                crashAndVerifyRecovery(n, seed * 1000 + outcome, steps);
            }
        }
    }

    /**
     * Crashes at operation {@code n}, then at each operation of the following recovery, and checks the log each time.
     */
    private static void crashAndVerifyRecovery(long n, long seed, List<Step> steps) throws IOException {
        long again = 1;
        boolean crashed = true;
        while (crashed) {
            DiskFaultInjector faults = new DiskFaultInjector(seed);
            LogDriver driver = new LogDriver(faults.mountWithoutFaults());
            assertThat(runUntilCrash(driver, faults, n, steps)).isTrue();
            faults.disk.crash();
            crashed = openUntilCrash(driver, faults, again);
            if (crashed) {
                faults.disk.crash();
                driver.openAndVerifyAgainstModel(faults.mountWithoutFaults());
            }
            faults.disk.crash();
            driver.openAndVerifyAgainstModel(faults.mountWithoutFaults());
            driver.executeOnLog(List.of(new Step(Kind.APPEND, 3), new Step(Kind.SYNC, 1), new Step(Kind.REOPEN, 1)));
            again++;
        }
    }

    private static boolean runUntilCrash(LogDriver driver, DiskFaultInjector faults, long n, List<Step> steps)
            throws IOException {
        try {
            driver.openAndVerifyAgainstModel(faults.mountWithFaultAtOperation(n, Event.CRASH));
            driver.executeOnLog(steps);
            return false;
        } catch (SimulatedCrash e) {
            return true;
        }
    }

    private static boolean openUntilCrash(LogDriver driver, DiskFaultInjector faults, long n) throws IOException {
        try {
            driver.openAndVerifyAgainstModel(faults.mountWithFaultAtOperation(n, Event.CRASH));
            return false;
        } catch (SimulatedCrash e) {
            return true;
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void data_recovered_after_an_io_error_survives_a_later_power_loss(long seed) throws IOException {
        List<Step> steps = DiskFaultInjector.randomLogOperations(seed, STEPS);
        long operations = countDiskOperations(steps);
        for (long n = 1; n <= operations; n++) {
            DiskFaultInjector faults = new DiskFaultInjector(seed * 1000 + n);
            LogDriver driver = new LogDriver(faults.mountWithoutFaults());
            if (runUntilError(driver, faults, n, steps)) {
                faults.disk.simulateProcessExit();
            }
            driver.openAndVerifyAgainstModel(faults.mountWithoutFaults());
            faults.disk.crash();
            driver.openAndVerifyAgainstModel(faults.mountWithoutFaults());
        }
    }

    /**
     * Runs the steps, and returns whether an I/O error stopped them. The log tolerates errors in background work, but
     * must reject writes after a failed append or sync.
     */
    private static boolean runUntilError(LogDriver driver, DiskFaultInjector faults, long n, List<Step> steps) {
        Step currentStep = new Step(Kind.REOPEN, 0);
        try {
            driver.openAndVerifyAgainstModel(faults.mountWithFaultAtOperation(n, Event.ERROR));
            for (Step step : steps) {
                currentStep = step;
                try {
                    driver.executeOnLog(step);
                } catch (IOException e) {
                    if (!EnumSet.of(Kind.PREPARE, Kind.COMPACT, Kind.SNAPSHOT).contains(step.kind())) {
                        throw e;
                    }
                }
            }
            return false;
        } catch (IOException e) {
            if (currentStep.kind() == Kind.APPEND || currentStep.kind() == Kind.SYNC) {
                assertThat(driver.probeWriteRejection()).isTrue();
            }
            return true;
        }
    }

    private static long countDiskOperations(List<Step> steps) throws IOException {
        DiskFaultInjector faults = new DiskFaultInjector(0);
        LogDriver driver = new LogDriver(faults.mountWithoutFaults());
        driver.openAndVerifyAgainstModel(faults.mountWithoutFaults());
        driver.executeOnLog(steps);
        return faults.operationCount();
    }
}
