package io.fairlead.chaos.log;

import io.fairlead.chaos.log.DiskFaultInjector.Event;
import io.fairlead.chaos.log.LogDriver.Kind;
import io.fairlead.chaos.log.LogDriver.Step;
import io.fairlead.chaos.sim.SimulatedCrash;
import java.io.IOException;
import java.util.List;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.constraints.Size;

/** Tests that the log matches its model after random operations, crashes, process exits and I/O errors. */
class LogPropertyTest {
    /** The ways in which a process run can end. */
    enum Termination {
        POWER_LOSS,
        PROCESS_EXIT,
        ERROR_AND_PROCESS_EXIT,
        ERROR_AND_POWER_LOSS
    }

    /** The steps of one process run, and the number of disk operations after which it ends. */
    record ProcessRun(List<Step> steps, long operations, Termination end) {}

    @Property(seed = "1", tries = 1000)
    void log_matches_the_model_after_random_operations_and_crashes(
            @ForAll("processRuns") @Size(max = 6) List<ProcessRun> processRuns, @ForAll long seed) throws IOException {
        DiskFaultInjector faults = new DiskFaultInjector(seed);
        LogDriver log = new LogDriver(faults.mountWithoutFaults());
        for (ProcessRun processRun : processRuns) {
            runStepsAndSimulateTermination(processRun, log, faults);
        }
        log.openAndVerifyAgainstModel(faults.mountWithoutFaults());
        log.executeOnLog(List.of(new Step(Kind.APPEND, 1), new Step(Kind.SYNC, 1), new Step(Kind.REOPEN, 1)));
    }

    private static void runStepsAndSimulateTermination(ProcessRun processRun, LogDriver log, DiskFaultInjector faults) {
        boolean error = processRun.end == Termination.ERROR_AND_POWER_LOSS
                || processRun.end == Termination.ERROR_AND_PROCESS_EXIT;
        try {
            log.openAndVerifyAgainstModel(
                    faults.mountWithFaultAtOperation(processRun.operations, error ? Event.ERROR : Event.CRASH));
            log.executeOnLog(processRun.steps);
        } catch (SimulatedCrash | IOException e) {
            // The injected fault ends this process run, as intended.
        }
        if (processRun.end == Termination.POWER_LOSS || processRun.end == Termination.ERROR_AND_POWER_LOSS) {
            faults.disk.crash();
        } else {
            faults.disk.simulateProcessExit();
        }
    }

    @Provide("processRuns")
    Arbitrary<List<ProcessRun>> processRuns() {
        Arbitrary<Kind> kinds = Arbitraries.frequencyOf(
                net.jqwik.api.Tuple.of(6, Arbitraries.of(Kind.APPEND, Kind.APPEND_MUCH)),
                net.jqwik.api.Tuple.of(3, Arbitraries.just(Kind.SYNC)),
                net.jqwik.api.Tuple.of(4, Arbitraries.of(Kind.class)));
        Arbitrary<Step> steps = Combinators.combine(
                        kinds, Arbitraries.integers().between(1, 1000))
                .as(Step::new);
        return Combinators.combine(
                        steps.list().ofMaxSize(40),
                        Arbitraries.longs().between(1, 150),
                        Arbitraries.of(Termination.class))
                .as(ProcessRun::new)
                .list();
    }
}
