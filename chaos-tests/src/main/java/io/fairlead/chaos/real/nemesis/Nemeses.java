package io.fairlead.chaos.real.nemesis;

import io.fairlead.chaos.real.Nemesis;
import java.util.Locale;
import java.util.function.Supplier;

/** The nemeses by their names. */
public enum Nemeses {
    /** SIGKILL for the leader, one, a majority or all. */
    KILL(() -> new Kill(Victims.ANY)),
    /** SIGKILL for the leader. */
    KILL_LEADER(() -> new Kill(Victims.LEADER)),
    /** SIGSTOP for the leader, one, a majority or all. */
    PAUSE(() -> new Pause(Victims.ANY)),
    /** A network in any of the shapes below. */
    PARTITION(() -> new Partition(Shape.values())),
    /** One member alone, most often the leader. */
    PARTITION_ONE(() -> new Partition(Shape.ALONE)),
    /** A minority apart from the others. */
    PARTITION_HALVES(() -> new Partition(Shape.HALVES)),
    /** One member that hears and is not heard, or the reverse. */
    PARTITION_ONE_WAY(() -> new Partition(Shape.MUTE, Shape.DEAF)),
    /** Two halves and one member that sees both. */
    PARTITION_BRIDGE(() -> new Partition(Shape.BRIDGE)),
    /** Members that see their neighbours only. */
    PARTITION_RING(() -> new Partition(Shape.RING)),
    /** Delay, jitter and loss between members. */
    BAD_NETWORK(BadNetwork::new),
    /** The leader hands over. */
    TRANSFER(Transfer::new),
    /** Old revisions are forgotten, and the store is defragmented. */
    COMPACT(Compaction::new),
    /** All members are stopped and started again, one after the other. */
    RESTART(() -> new Restart(false)),
    /** The same, and they come back with a newer build. */
    UPGRADE(() -> new Restart(true)),
    /** A member loses its disk, and is replaced. */
    REPLACE(Replacement::new),
    /** Bits change, or are missing, in a file of a member. */
    DAMAGE(Damage::new),
    /** A backup is saved, and a new cluster made of it. */
    RESTORE(Restoration::new),
    /** Members end, and with them whatever was not synced. */
    POWER_LOSS(PowerLoss::new),
    /** There is no room to write. */
    FULL_DISK(FullDisk::new),
    /** Every sync takes a fifth of a second. */
    SLOW_DISK(() -> new Syscalls("slows the disks", "fsync,fdatasync:delay_enter=200000", false)),
    /** A sync fails. */
    FAILING_SYNC(() -> new Syscalls("fails a sync", "fsync,fdatasync:error=EIO:when=1", true)),
    /** Clocks show another time, or run at another speed. */
    CLOCK(Clocks::new),
    /** No fault. */
    NONE(NoFault::new);

    @SuppressWarnings("ImmutableEnumChecker") // a constructor
    private final Supplier<Nemesis> nemesis;

    Nemeses(Supplier<Nemesis> nemesis) {
        this.nemesis = nemesis;
    }

    /** One for an experiment. */
    public Nemesis create() {
        return nemesis.get();
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
