package io.fairlead.raft.core;

import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.HardState;
import io.fairlead.raft.message.RepairState;
import io.fairlead.raft.message.TermStart;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state that a member recovers from disk when it starts.
 *
 * @param hardState the last written term and vote
 * @param beforeFirst the entry that precedes the log's first one: the snapshot or compaction point
 * @param last the log's last entry
 * @param terms the first entry of every term in the log, in order
 * @param configurations the configuration that was active at {@code beforeFirst}, and all later ones, in order
 * @param tail the newest entries, ending with {@code last}
 * @param appliedIndex the last index that the state machine has applied
 * @param repairState the repair state; if the member {@linkplain RepairState#mayHaveLostEntries() has lost} entries, the log may be
 *     outdated and end before {@code appliedIndex}
 * @param fresh whether this member has never taken part in the group
 * @param lostUpTo an upper bound for the lost entries, in the up-to-date order of §5.4.1; null if nothing was lost or
 *     the extent is unknown
 * @param history what the member knows about its history, apart from its log
 */
public record RestoredState(
        HardState hardState,
        EntryId beforeFirst,
        EntryId last,
        List<EntryId> terms,
        List<ConfigurationAt> configurations,
        List<Entry> tail,
        long appliedIndex,
        RepairState repairState,
        boolean fresh,
        @Nullable EntryId lostUpTo,
        History history) {

    /**
     * What a member knows about its history at startup.
     *
     * @param confirmedId the ID of the history that the member's data belongs to, or 0 if only the log can tell
     * @param isRecorded whether that ID is from {@link Outbox#recordHistory}, as opposed to the state machine
     * @param newId the random ID that this member gives a group without one if it leads; 0 if it assigns none
     * @param terms the newest terms with their IDs, including compacted ones
     * @param mayBeOutdated whether the state is from a disk that may have been rolled back
     */
    public record History(
            long confirmedId, boolean isRecorded, long newId, List<TermStart> terms, boolean mayBeOutdated) {}

    /** Creates the recovered state of a member whose disk is never rolled back, and that uses no history or term IDs. */
    public RestoredState(
            HardState hardState,
            EntryId beforeFirst,
            EntryId last,
            List<EntryId> terms,
            List<ConfigurationAt> configurations,
            List<Entry> tail,
            long appliedIndex,
            RepairState repairState,
            boolean fresh,
            @Nullable EntryId lostUpTo) {
        this(
                hardState,
                beforeFirst,
                last,
                terms,
                configurations,
                tail,
                appliedIndex,
                repairState,
                fresh,
                lostUpTo,
                new History(0, false, 0, List.of(), false));
    }

    /** Creates a recovered state with no known upper bound for lost entries. */
    public RestoredState(
            HardState hardState,
            EntryId beforeFirst,
            EntryId last,
            List<EntryId> terms,
            List<ConfigurationAt> configurations,
            List<Entry> tail,
            long appliedIndex,
            RepairState repairState,
            boolean fresh) {
        this(hardState, beforeFirst, last, terms, configurations, tail, appliedIndex, repairState, fresh, null);
    }

    /** A configuration and the ID of its log entry, which is {@link EntryId#ZERO} for the initial configuration. */
    public record ConfigurationAt(EntryId id, Configuration configuration) {}
}
