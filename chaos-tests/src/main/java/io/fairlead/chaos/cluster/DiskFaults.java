package io.fairlead.chaos.cluster;

import io.fairlead.chaos.sim.Randomness;
import io.fairlead.chaos.sim.Scheduler;
import io.fairlead.chaos.sim.SimDisk;
import io.fairlead.chaos.sim.SimulatedCrash;
import java.io.IOException;

/** The faults that are currently injected into a member's disk. Times are in nanoseconds. */
public final class DiskFaults {
    private final Randomness random;
    private final Scheduler scheduler;

    /** The minimum latency of a sync. */
    public long minLatency = 30_000;

    /** The mean of the random latency that is added to the minimum sync latency. */
    public double meanExtraLatency = 100_000;

    /** The probability that the process crashes at an operation that modifies the disk. */
    public double crashAtOperation;

    /**
     * The probability that the process crashes at a directory change or directory sync, for example between the steps
     * of starting a segment or replacing a file.
     */
    public double crashAtDirectoryChange;

    /** The probability that a write or sync fails. */
    public double failure;

    /** The probability that a read fails. */
    public double readFailure;

    /** Sees each operation first, and may crash the process at it. */
    public SimDisk.Hook hook = (operation, path, bytes) -> {};

    private long stalledUntil;

    DiskFaults(Randomness random, Scheduler scheduler) {
        this.random = random;
        this.scheduler = scheduler;
    }

    /** Stalls all syncs until the given virtual time. */
    public void stallUntil(long time) {
        stalledUntil = Math.max(stalledUntil, time);
    }

    /** Removes all disk faults. */
    public void clearFaults() {
        meanExtraLatency = Math.min(meanExtraLatency, 200_000);
        crashAtOperation = 0;
        crashAtDirectoryChange = 0;
        failure = 0;
        readFailure = 0;
        stalledUntil = 0;
    }

    boolean isFailing() {
        return failure > 0 || readFailure > 0;
    }

    long nextSyncLatency() {
        long stallNanos = Math.max(0, stalledUntil - scheduler.now());
        return stallNanos + minLatency + random.exponential(meanExtraLatency);
    }

    void maybeInjectCrashOrError(SimMember<?> member, SimDisk.Operation operation, String path, int bytes)
            throws IOException {
        hook.beforeOperation(operation, path, bytes);
        boolean reads = operation == SimDisk.Operation.READ;
        boolean changesDirectory =
                operation == SimDisk.Operation.CHANGE || operation == SimDisk.Operation.SYNC_DIRECTORY;
        double crash =
                reads ? 0 : changesDirectory ? Math.max(crashAtDirectoryChange, crashAtOperation) : crashAtOperation;
        if (crash > 0 && random.chance(crash)) {
            String where = operation + " " + path + " of " + bytes + " bytes";
            member.crash("at " + where);
            throw new SimulatedCrash(where);
        }
        double fails = reads ? readFailure : failure;
        if (fails > 0 && random.chance(fails)) {
            member.allowStopWithError("its disk fails at " + operation + " " + path);
            throw new IOException("Input/output error: " + operation + " " + path);
        }
    }
}
