package io.fairlead.raft.runtime;

import io.fairlead.raft.RaftListener;
import io.fairlead.raft.RaftStatus.Role;
import jdk.jfr.Category;
import jdk.jfr.DataAmount;
import jdk.jfr.Description;
import jdk.jfr.Event;
import jdk.jfr.FlightRecorder;
import jdk.jfr.Label;
import jdk.jfr.Name;
import jdk.jfr.StackTrace;
import jdk.jfr.Timespan;
import org.jspecify.annotations.Nullable;

/**
 * Records a group's events in JDK Flight Recorder, where they share a timeline with garbage collections and I/O. The
 * cost is negligible when no recording is running.
 *
 * <p><b>Threads:</b> the same as for {@link RaftListener}.
 */
@SuppressWarnings("UnusedVariable") // Flight Recorder reads the fields of the events.
final class FlightRecorderListener implements RaftListener {
    private final long groupId;
    private final long memberId;
    private final long slowSyncNanos;
    private @Nullable Election election;
    private long leaderTerm;

    /**
     * Creates the Flight Recorder listener of a group.
     *
     * @param slowSyncNanos log syncs that take at least this long are recorded
     */
    FlightRecorderListener(long groupId, long memberId, long slowSyncNanos) {
        this.groupId = groupId;
        this.memberId = memberId;
        this.slowSyncNanos = slowSyncNanos;
    }

    /**
     * Returns whether Flight Recorder is in use. Creating the first event takes about 100 ms and would delay the first
     * election, so no events are created otherwise.
     */
    private static boolean isRecorderInitialized() {
        return FlightRecorder.isInitialized();
    }

    @StackTrace(false)
    @Category({"Fairlead", "Raft"})
    private abstract static class RaftEvent extends Event {
        @Label("Group")
        long groupId;

        @Label("Member")
        long memberId;

        final void recordEventWithIds(FlightRecorderListener origin) {
            groupId = origin.groupId;
            memberId = origin.memberId;
            commit();
        }
    }

    @Name("io.fairlead.raft.Election")
    @Label("Election")
    @Description("This member campaigned in an election; the event lasts from the first pre-vote to the result")
    private static final class Election extends RaftEvent {
        @Label("Term")
        long term;

        @Label("Won")
        boolean won;

        @Label("Leader")
        long leader;

        @Label("Reason")
        String because = "";
    }

    @Name("io.fairlead.raft.StepDown")
    @Label("Step Down")
    @Description("This member is no longer the leader")
    private static final class StepDown extends RaftEvent {
        @Label("Term as Leader")
        long term;

        @Label("Reason")
        String because = "";
    }

    @Name("io.fairlead.raft.SlowSync")
    @Label("Slow Sync")
    @Description("A sync of the log took longer than a quarter of the election timeout")
    private static final class SlowSync extends RaftEvent {
        @Label("Sync Time")
        @Timespan(Timespan.NANOSECONDS)
        long syncTime;

        @Label("Write Time")
        @Timespan(Timespan.NANOSECONDS)
        long writeTime;

        @Label("Entries")
        int entries;

        @Label("Size")
        @DataAmount
        long bytes;
    }

    @Name("io.fairlead.raft.Snapshot")
    @Label("Snapshot")
    @Description("This member took a snapshot, or fetched and installed one from another member")
    private static final class Snapshot extends RaftEvent {
        @Label("Source Member")
        long from;

        @Label("Index")
        long index;

        @Label("Size")
        @DataAmount
        long bytes;

        @Label("Time")
        @Timespan(Timespan.NANOSECONDS)
        long time;
    }

    @Name("io.fairlead.raft.BackPressure")
    @Label("Back Pressure")
    @Description("Proposals were rejected because too many were pending")
    private static final class BackPressure extends RaftEvent {
        @Label("Rejected")
        long refused;
    }

    @Override
    public void onRoleChanged(Role role, long term, long leader, String reason) {
        boolean campaigning = role == Role.PRE_CANDIDATE || role == Role.CANDIDATE;
        if (campaigning && election == null && isRecorderInitialized()) {
            election = new Election();
            election.begin();
        } else if (!campaigning && election != null) {
            election.term = term;
            election.won = role == Role.LEADER;
            election.leader = leader;
            election.because = reason;
            election.recordEventWithIds(this);
            election = null;
        }
        if (leaderTerm != 0 && (role != Role.LEADER || term != leaderTerm) && isRecorderInitialized()) {
            StepDown event = new StepDown();
            event.term = leaderTerm;
            event.because = reason;
            event.recordEventWithIds(this);
        }
        leaderTerm = role == Role.LEADER ? term : 0;
    }

    @Override
    public void onSnapshotTaken(long index, long bytes, long elapsedNanos) {
        recordSnapshot(memberId, index, bytes, elapsedNanos);
    }

    @Override
    public void onSnapshotInstalled(long from, long index, long bytes, long elapsedNanos) {
        recordSnapshot(from, index, bytes, elapsedNanos);
    }

    private void recordSnapshot(long from, long index, long bytes, long elapsedNanos) {
        if (!isRecorderInitialized()) {
            return;
        }
        Snapshot event = new Snapshot();
        event.from = from;
        event.index = index;
        event.bytes = bytes;
        event.time = elapsedNanos;
        event.recordEventWithIds(this);
    }

    @Override
    public void onProposalsRefused(long count) {
        if (!isRecorderInitialized()) {
            return;
        }
        BackPressure event = new BackPressure();
        event.refused = count;
        event.recordEventWithIds(this);
    }

    @Override
    public void onLogSynced(int entries, long bytes, long writeNanos, long syncNanos) {
        if (syncNanos >= slowSyncNanos && isRecorderInitialized()) {
            SlowSync event = new SlowSync();
            event.syncTime = syncNanos;
            event.writeTime = writeNanos;
            event.entries = entries;
            event.bytes = bytes;
            event.recordEventWithIds(this);
        }
    }
}
