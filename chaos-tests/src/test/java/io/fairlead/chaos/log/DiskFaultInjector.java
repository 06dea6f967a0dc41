package io.fairlead.chaos.log;

import io.fairlead.chaos.sim.Randomness;
import io.fairlead.chaos.sim.SimDisk;
import io.fairlead.chaos.sim.SimulatedCrash;
import io.fairlead.raft.spi.Disk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Injects a power loss or an I/O error at the n-th modifying operation of a simulated disk. */
final class DiskFaultInjector {
    /** The fault that replaces the chosen disk operation. */
    enum Event {
        CRASH,
        ERROR
    }

    final SimDisk disk;
    private long left;
    private Event event = Event.CRASH;
    private long operationCount;
    private long writeCount;
    private long writtenBytes;

    DiskFaultInjector(long seed) {
        disk = new SimDisk(Randomness.of(seed, "disk"));
    }

    /** Mounts the disk for a process run without faults. */
    Disk mountWithoutFaults() {
        return mountWithFaultAtOperation(Long.MAX_VALUE, Event.CRASH);
    }

    /** Mounts the disk so that a fault replaces its n-th modifying operation, counted from 1. */
    Disk mountWithFaultAtOperation(long n, Event fault) {
        left = n;
        event = fault;
        return disk.mount(this::countOperationAndMaybeFail);
    }

    private void countOperationAndMaybeFail(SimDisk.Operation operation, String path, int bytes) throws IOException {
        if (operation == SimDisk.Operation.READ) {
            return;
        }
        operationCount++;
        if (operation == SimDisk.Operation.WRITE) {
            writeCount++;
            writtenBytes += bytes;
        }
        left--;
        if (left == 0) {
            if (event == Event.CRASH) {
                throw new SimulatedCrash(operation + " " + path);
            }
            throw new IOException(operation + " of " + path + " failed");
        }
    }

    long operationCount() {
        return operationCount;
    }

    long writeCount() {
        return writeCount;
    }

    long writtenBytes() {
        return writtenBytes;
    }

    /** Generates random steps that append to, truncate, reset, compact and reopen a log with small segments. */
    static List<LogDriver.Step> randomLogOperations(long seed, int length) {
        Randomness random = Randomness.of(seed, "script");
        LogDriver.Kind[] kinds = LogDriver.Kind.values();
        List<LogDriver.Step> steps = new ArrayList<>();
        for (int i = 0; i < length; i++) {
            // About half of the steps append and about a quarter sync, so that a crash has data to lose.
            LogDriver.Kind kind = random.chance(0.4)
                    ? random.chance(0.7) ? LogDriver.Kind.APPEND : LogDriver.Kind.APPEND_MUCH
                    : random.chance(0.4) ? LogDriver.Kind.SYNC : kinds[(int) random.below(kinds.length)];
            steps.add(new LogDriver.Step(kind, random.between(1, 1000)));
        }
        return steps;
    }
}
