package io.fairlead.chaos.real.nemesis;

import io.fairlead.chaos.real.Nemesis;
import java.util.Locale;
import java.util.function.Supplier;

/** The faults that {@code --nemesis} can select. */
public enum Nemeses {
    /** Kills the leader, one member, a majority or all members with SIGKILL. */
    KILL(() -> new Kill(Victims.ANY)),
    /** Kills the leader with SIGKILL. */
    KILL_LEADER(() -> new Kill(Victims.LEADER)),
    /** Suspends the leader, one member, a majority or all members with SIGSTOP. */
    PAUSE(() -> new Pause(Victims.ANY)),
    /** Partitions the network in a randomly chosen topology. */
    PARTITION(() -> new Partition(Shape.values())),
    /** Isolates one member, usually the leader. */
    PARTITION_ONE(() -> new Partition(Shape.ALONE)),
    /** Separates a minority from the majority. */
    PARTITION_HALVES(() -> new Partition(Shape.HALVES)),
    /** Lets one member only receive, or only send. */
    PARTITION_ONE_WAY(() -> new Partition(Shape.MUTE, Shape.DEAF)),
    /** Splits the cluster into two halves, with one member connected to both. */
    PARTITION_BRIDGE(() -> new Partition(Shape.BRIDGE)),
    /** Connects each member only to its two neighbors in a ring. */
    PARTITION_RING(() -> new Partition(Shape.RING)),
    /** Adds delay, jitter and packet loss between members. */
    BAD_NETWORK(BadNetwork::new),
    /** Transfers leadership to another member. */
    TRANSFER(Transfer::new),
    /** Compacts old revisions and defragments the store. */
    COMPACT(Compaction::new),
    /** Performs a rolling restart. */
    RESTART(() -> new Restart(false)),
    /** Performs a rolling upgrade to a newer build. */
    UPGRADE(() -> new Restart(true)),
    /** A member loses its disk, and is replaced. */
    REPLACE(Replacement::new),
    /** Flips bits in one of a member's files, or truncates it. */
    DAMAGE(Damage::new),
    /** Saves a backup and restores it into a new cluster. */
    RESTORE(Restoration::new),
    /** Simulates a power failure, in which members lose their unsynced data. */
    POWER_LOSS(PowerLoss::new),
    /** Fills the disks of members. */
    FULL_DISK(FullDisk::new),
    /** Delays every disk sync by 200 ms. */
    SLOW_DISK(() -> new Syscalls("slows the disks", "fsync,fdatasync:delay_enter=200000", false)),
    /** Makes a disk sync fail with an I/O error. */
    FAILING_SYNC(() -> new Syscalls("fails a sync", "fsync,fdatasync:error=EIO:when=1", true)),
    /** Shifts the clocks of members, or changes their speed. */
    CLOCK(Clocks::new),
    /** Injects no fault. */
    NONE(NoFault::new);

    @SuppressWarnings("ImmutableEnumChecker") // The supplier is stateless.
    private final Supplier<Nemesis> nemesis;

    Nemeses(Supplier<Nemesis> nemesis) {
        this.nemesis = nemesis;
    }

    /** Creates a new nemesis for one experiment. */
    public Nemesis create() {
        return nemesis.get();
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
