package io.fairlead.chaos.faults;

import java.util.Arrays;
import java.util.stream.Collectors;

/** The kinds of fault, each of which can be enabled separately. Their IDs appear in fault plans and reports. */
public enum FaultKind {
    /** Each network link gets its own random delay. */
    NET_DELAY("net.delay", Sort.WHOLE_RUN),
    /** Network links drop messages at random. */
    NET_LOSS("net.loss", Sort.WHOLE_RUN),
    /** Network links deliver some messages twice. */
    NET_DUPLICATE("net.dup", Sort.WHOLE_RUN),
    /** Some messages are delivered again seconds later, when the term may have changed. */
    NET_OLD_TERM("net.oldterm", Sort.WHOLE_RUN),
    /** Network links allow only a few messages in flight, and drop most further ones. */
    NET_CAPACITY("net.capacity", Sort.WHOLE_RUN),
    /** A network link holds back all messages for a while, and then delivers them in a burst. */
    NET_CLOG("net.clog", Sort.EPISODE),
    /** A connection is reset: its in-flight messages are lost, and the sender is notified. */
    NET_RESET("net.reset", Sort.EPISODE),
    /** One direction of a link drops all messages of one type. */
    NET_TYPE_FILTER("net.typefilter", Sort.EPISODE),
    /** The network is partitioned into two sets of members of random size. */
    PART_SPLIT("part.split", Sort.EPISODE),
    /** The network is partitioned into two halves. With an even number of members, neither is a majority. */
    PART_HALVES("part.halves", Sort.EPISODE),
    /** One member, usually the leader, is isolated from all others. */
    PART_ISOLATE("part.isolate", Sort.EPISODE),
    /** A member can send but not receive, or receive but not send. */
    PART_ASYMMETRIC("part.asym", Sort.EPISODE),
    /** The network is partitioned into two halves, except for one member that reaches both. */
    PART_BRIDGE("part.bridge", Sort.EPISODE),
    /** Each member reaches only its neighbors in a ring, so members see different majorities. */
    PART_RING("part.ring", Sort.EPISODE),
    /** A machine crashes, may lose unsynced data, and restarts later. */
    PROC_CRASH("proc.crash", Sort.EPISODE),
    /** All machines crash at the same time. */
    PROC_CRASH_ALL("proc.crashall", Sort.EPISODE),
    /** A machine crashes at a critical point of the protocol, for example right after sending a vote. */
    PROC_TRIGGER("proc.trigger", Sort.WHOLE_RUN),
    /** A process is killed without losing unsynced data, and restarts immediately or later. */
    PROC_EXIT("proc.exit", Sort.EPISODE),
    /** A process is shut down gracefully and restarted. */
    PROC_STOP("proc.stop", Sort.EPISODE),
    /** A process pauses, as in a long garbage collection. */
    PROC_PAUSE("proc.pause", Sort.EPISODE),
    /** A process runs many times slower. */
    PROC_SLOW("proc.slow", Sort.EPISODE),
    /** A machine crashes during a disk operation. */
    DISK_CRASH("disk.crash", Sort.WHOLE_RUN),
    /** A disk has a high sync latency for a while. */
    DISK_SLOW("disk.slow", Sort.EPISODE),
    /** A disk stalls for a while. */
    DISK_STUCK("disk.stuck", Sort.EPISODE),
    /** Some disk writes and syncs fail, which forces the member to stop. */
    DISK_ERROR("disk.eio", Sort.EPISODE),
    /** Some disk reads fail, which forces the member to stop. */
    DISK_READ_ERROR("disk.eio.read", Sort.EPISODE),
    /** A disk is full for a while. */
    DISK_FULL("disk.enospc", Sort.EPISODE),
    /** One bit of synced data is flipped. */
    DISK_ROT("disk.bitflip", Sort.DAMAGE),
    /** A write goes to the wrong offset of its file. */
    DISK_MISDIRECT("disk.misdirect", Sort.DAMAGE),
    /** A disk is replaced with an empty one, and the member restarts with its old ID. */
    DISK_WIPE("proc.wipe", Sort.DAMAGE),
    /** Clocks run at different rates. */
    CLOCK_DRIFT("clock.drift", Sort.WHOLE_RUN),
    /** The wall clock jumps. */
    CLOCK_STEP("clock.step", Sort.EPISODE),
    /** The monotonic clock jumps forward. */
    CLOCK_JUMP("clock.monojump", Sort.EPISODE),
    /** Members are added, removed, promoted or demoted. */
    CONFIG_CHANGE("cfg.change", Sort.EPISODE),
    /** Leadership is transferred to another member. */
    CONFIG_TRANSFER("cfg.transfer", Sort.EPISODE),
    /** A member is made to take a snapshot. */
    SNAPSHOT("snap.force", Sort.EPISODE),
    /** A member crashes, and restarts with a flipped bit in its log. */
    LOSS_BIT("loss.bit", Sort.EPISODE),
    /** A member crashes, and restarts without its log. */
    LOSS_LOG("loss.log", Sort.EPISODE),
    /** A member crashes, and restarts without its snapshots and the persistent data of its state machine. */
    LOSS_STATE("loss.state", Sort.EPISODE),
    /** A member crashes, and restarts with an empty disk. */
    LOSS_DISK("loss.disk", Sort.EPISODE);

    /** Classifies fault kinds by how long they last. */
    public enum Sort {
        /** The fault is active during the whole fault injection phase. */
        WHOLE_RUN,
        /** The fault starts at random times, and lasts for a limited time. */
        EPISODE,
        /**
         * The fault permanently corrupts durable data. It is injected only if requested by name, because the member may
         * refuse to start afterwards.
         */
        DAMAGE
    }

    private final String id;
    private final Sort sort;

    FaultKind(String id, Sort sort) {
        this.id = id;
        this.sort = sort;
    }

    /** Returns the ID of this fault kind, as used in fault plans and reports. */
    public String id() {
        return id;
    }

    /** Returns the category that says how long faults of this kind last. */
    public Sort sort() {
        return sort;
    }

    /** Returns the fault kind with the given ID. */
    public static FaultKind of(String id) {
        for (FaultKind kind : values()) {
            if (kind.id.equals(id)) {
                return kind;
            }
        }
        throw new IllegalArgumentException("unknown fault " + id + "; valid faults are "
                + Arrays.stream(values()).map(FaultKind::id).collect(Collectors.joining(", ")));
    }

    @Override
    public String toString() {
        return id;
    }
}
