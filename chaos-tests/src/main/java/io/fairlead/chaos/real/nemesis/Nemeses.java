package io.fairlead.chaos.real.nemesis;

import io.fairlead.chaos.real.Member;
import io.fairlead.chaos.real.Nemesis;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import java.util.function.Supplier;

/** The faults that {@code --nemesis} can select. */
public enum Nemeses {
    /** Kills the leader, one member, a majority or all members with SIGKILL. */
    KILL(() -> new KillNemesis(TargetSelector.ANY)),
    /** Kills the leader with SIGKILL. */
    KILL_LEADER(() -> new KillNemesis(TargetSelector.LEADER)),
    /** Suspends the leader, one member, a majority or all members with SIGSTOP. */
    PAUSE(() -> new PauseNemesis(TargetSelector.ANY)),
    /** Suspends the leader for longer than a lease. */
    PAUSE_LONG(() -> new ProlongedNemesis(new PauseNemesis(TargetSelector.LEADER))),
    /** Partitions the network in a randomly chosen topology. */
    PARTITION(() -> new PartitionNemesis(PartitionTopology.values())),
    /** Isolates one member, usually the leader. */
    PARTITION_ONE(() -> new PartitionNemesis(PartitionTopology.ISOLATED)),
    /** Separates a minority from the majority. */
    PARTITION_HALVES(() -> new PartitionNemesis(PartitionTopology.HALVES)),
    /** Lets one member only receive, or only send. */
    PARTITION_ONE_WAY(() -> new PartitionNemesis(PartitionTopology.RECEIVE_ONLY, PartitionTopology.SEND_ONLY)),
    /** Splits the cluster into two halves, with one member connected to both. */
    PARTITION_BRIDGE(() -> new PartitionNemesis(PartitionTopology.BRIDGE)),
    /** Connects each member only to its two neighbors in a ring. */
    PARTITION_RING(() -> new PartitionNemesis(PartitionTopology.RING)),
    /** Cuts off one member, in one or both directions, for longer than a lease. */
    PARTITION_LONG(() -> new ProlongedNemesis(new PartitionNemesis(
            PartitionTopology.ISOLATED, PartitionTopology.RECEIVE_ONLY, PartitionTopology.SEND_ONLY))),
    /** Adds delay, jitter and packet loss between members. */
    BAD_NETWORK(BadNetworkNemesis::new),
    /** Transfers leadership to another member. */
    TRANSFER(TransferNemesis::new),
    /** Compacts old revisions and defragments the store. */
    COMPACT(CompactionNemesis::new),
    /** Performs a rolling restart. */
    RESTART(() -> new RestartNemesis(false)),
    /** Performs a rolling upgrade to a newer build. */
    UPGRADE(() -> new RestartNemesis(true)),
    /** A member loses its disk, and is replaced. */
    REPLACE(ReplacementNemesis::new),
    /** Flips bits in one of a member's files, or truncates it. */
    DAMAGE(CorruptionNemesis::new),
    /** Saves a backup and restores it into a new cluster. */
    RESTORE(RestoreNemesis::new),
    /** Simulates a power failure, in which members lose their unsynced data. */
    POWER_LOSS(PowerLossNemesis::new),
    /** Fills the disks of members. */
    FULL_DISK(FullDiskNemesis::new),
    /** Delays every disk sync by 200 ms. */
    SLOW_DISK(() -> new SyscallNemesis("slows the disks", "fsync,fdatasync:delay_enter=200000", false)),
    /** Makes a disk sync fail with an I/O error. */
    FAILING_SYNC(() -> new SyscallNemesis("fails a sync", "fsync,fdatasync:error=EIO:when=1", true)),
    /** Shifts the clocks of members, or changes their speed. */
    CLOCK(ClockNemesis::new),
    /** A member restarts with an empty disk and its original options. */
    EMPTY_DISK(() -> new OutdatedDiskNemesis(false)),
    /** A member restarts from an earlier snapshot of its disk. */
    DISK_SNAPSHOT(() -> new OutdatedDiskNemesis(true)),
    /** Stops a connected application with SIGTERM, so that it closes its store. */
    CLIENT_CLOSE(() -> new ClientProcessNemesis("closes", Member::stop)),
    /** Kills a connected application with SIGKILL. */
    CLIENT_KILL(() -> new ClientProcessNemesis("kills", Member::kill)),
    /** Suspends a connected application for longer than a lease. */
    CLIENT_PAUSE_LONG(() -> new ProlongedNemesis(new ClientProcessNemesis("pauses", Member::pause))),
    /** Cuts off a connected application for longer than a lease. */
    CLIENT_PARTITION_LONG(() -> new ProlongedNemesis(new ClientPartitionNemesis())),
    /** Injects no fault. */
    NONE(NoFaultNemesis::new);

    @SuppressWarnings("ImmutableEnumChecker") // The supplier is stateless.
    private final Supplier<Nemesis> nemesis;

    Nemeses(Supplier<Nemesis> nemesis) {
        this.nemesis = nemesis;
    }

    /** Returns the faults that a server gets unless others are selected. */
    public static Set<Nemeses> serverDefaults() {
        Set<Nemeses> faults = EnumSet.complementOf(EnumSet.of(NONE, PAUSE_LONG, PARTITION_LONG));
        faults.removeAll(clientFaults());
        return faults;
    }

    /** Returns the faults that need connected applications. */
    public static Set<Nemeses> clientFaults() {
        return EnumSet.range(CLIENT_CLOSE, CLIENT_PARTITION_LONG);
    }

    /** Returns the faults that servers and their connected applications get unless others are selected. */
    public static Set<Nemeses> connectedStoreDefaults() {
        Set<Nemeses> faults = storeDefaults();
        faults.addAll(clientFaults());
        return faults;
    }

    /** Returns the faults that the embedded store gets unless others are selected. */
    public static Set<Nemeses> storeDefaults() {
        return EnumSet.of(KILL, PAUSE, PAUSE_LONG, PARTITION, PARTITION_LONG);
    }

    /** Returns whether this fault can be injected into an application that embeds the store. */
    public boolean supportsStore() {
        return switch (this) {
            case KILL, KILL_LEADER, PAUSE, PAUSE_LONG, BAD_NETWORK, RESTART, NONE -> true;
            case PARTITION,
                    PARTITION_ONE,
                    PARTITION_HALVES,
                    PARTITION_ONE_WAY,
                    PARTITION_BRIDGE,
                    PARTITION_RING,
                    PARTITION_LONG -> true;
            default -> false;
        };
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
