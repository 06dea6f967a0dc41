package io.fairlead.chaos.invariant;

import io.fairlead.raft.core.RaftServer;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.message.SnapshotMeta;
import io.fairlead.raft.spi.Command;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Passes the events of one simulated cluster to all invariants, which may throw {@link SafetyViolation}. The built-in
 * invariants are called directly, which is faster than iterating over a list. More can be added.
 *
 * <p><b>Threads:</b> one.
 */
public final class Invariants {
    private final ClusterLog logs;
    private final ElectionSafety electionSafety;
    private final LeaderAppendOnly leaderAppendOnly;
    private final EntriesAreUnique entriesAreUnique;
    private final LeaderCompleteness leaderCompleteness;
    private final StateMachineSafety stateMachineSafety;
    private final CommittedIsDurable committedIsDurable;
    private final NoUnpersistedPromise noUnpersistedPromise;
    private final MonotonicState monotonic;
    private final MembershipSafety membershipSafety;
    private final SnapshotSafety snapshotSafety;
    private final QuiescenceSafety quiescenceSafety;
    private final AbstractRaft abstractRaft;
    private final List<Invariant.StartObserver> starts = new ArrayList<>();
    private final List<Invariant.StepObserver> steps = new ArrayList<>();
    private final List<Invariant.MessageObserver> messages = new ArrayList<>();
    private final List<Invariant.CommandObserver> commands = new ArrayList<>();
    private final List<Invariant.SnapshotObserver> snapshots = new ArrayList<>();
    private final MemberMap<StateChangeDetector> changeDetectors = new MemberMap<>(StateChangeDetector::new);
    private long unchanged;
    private long checkCount;

    private static final int FORCED_CHECK_INTERVAL = 64;
    private static final int STEP_CHECKS = 10;
    private static final int MESSAGE_CHECKS = 4;

    /** Creates the invariants of a new cluster. {@code members} is a live view of its members. */
    public Invariants(Map<Long, ? extends MemberView> members) {
        this(members, EntryId.ZERO, 0);
    }

    /**
     * Creates the invariants of a cluster that disaster recovery has created.
     *
     * @param beforeFirst the entry that precedes the survivor's first log entry
     * @param forcedIndex the index of the configuration that the recovery forced
     */
    public Invariants(Map<Long, ? extends MemberView> members, EntryId beforeFirst, long forcedIndex) {
        this.logs = new ClusterLog(beforeFirst);
        electionSafety = new ElectionSafety();
        leaderAppendOnly = new LeaderAppendOnly(logs);
        entriesAreUnique = new EntriesAreUnique();
        leaderCompleteness = new LeaderCompleteness(logs);
        stateMachineSafety = new StateMachineSafety(logs);
        committedIsDurable = new CommittedIsDurable(logs, members);
        noUnpersistedPromise = new NoUnpersistedPromise(members);
        monotonic = new MonotonicState();
        membershipSafety = new MembershipSafety(logs, forcedIndex);
        snapshotSafety = new SnapshotSafety(logs);
        quiescenceSafety = new QuiescenceSafety(members);
        abstractRaft = new AbstractRaft(logs);
    }

    /** Registers an additional invariant. */
    public void add(Invariant invariant) {
        if (invariant instanceof Invariant.StartObserver observer) {
            starts.add(observer);
        }
        if (invariant instanceof Invariant.StepObserver observer) {
            steps.add(observer);
        }
        if (invariant instanceof Invariant.MessageObserver observer) {
            messages.add(observer);
        }
        if (invariant instanceof Invariant.CommandObserver observer) {
            commands.add(observer);
        }
        if (invariant instanceof Invariant.SnapshotObserver observer) {
            snapshots.add(observer);
        }
    }

    /** Registers an observer of new snapshots. It does not have to be an invariant. */
    public void addSnapshotObserver(Invariant.SnapshotObserver observer) {
        snapshots.add(observer);
    }

    /** Returns the record of all members' logs and of the committed entries. */
    public ClusterLog clusterLog() {
        return logs;
    }

    /** Returns the number of invariant checks so far. */
    public long checkCount() {
        return checkCount;
    }

    /** Checks the invariants after a member has started. */
    public void onStarted(MemberView member) {
        leaderAppendOnly.onStarted(member);
        monotonic.onStarted(member);
        abstractRaft.onStarted(member);
        starts.forEach(invariant -> invariant.onStarted(member));
        afterStep(member);
    }

    /**
     * Checks the invariants after a member's step. Most steps change nothing that the invariants read, and are skipped.
     */
    public void afterStep(MemberView member) {
        RaftServer server = member.server();
        if (server == null || !detectMemberStateChange(member, server)) {
            return;
        }
        checkCount += STEP_CHECKS + steps.size();
        logs.updateLogMirror(member, server);
        logs.recordCommitIndex(member, server);
        electionSafety.afterStep(member);
        leaderAppendOnly.afterStep(member);
        leaderCompleteness.afterStep(member);
        committedIsDurable.afterStep(member);
        monotonic.afterStep(member);
        membershipSafety.afterStep(member);
        quiescenceSafety.afterStep(member);
        abstractRaft.afterStep(member);
        for (int i = 0; i < steps.size(); i++) {
            steps.get(i).afterStep(member);
        }
    }

    private boolean detectMemberStateChange(MemberView member, RaftServer server) {
        checkCount++;
        return changeDetectors.getOrCreate(member.id()).updateIfChanged(member, server)
                || ++unchanged % FORCED_CHECK_INTERVAL == 0;
    }

    /** Checks the invariants for a message that a member sends. */
    public void onSend(MemberView from, RaftMessage message) {
        checkCount += MESSAGE_CHECKS + messages.size();
        entriesAreUnique.onSend(from, message);
        noUnpersistedPromise.onSend(from, message);
        abstractRaft.onSend(from, message);
        committedIsDurable.onSend(from, message);
        for (int i = 0; i < messages.size(); i++) {
            messages.get(i).onSend(from, message);
        }
    }

    /** Checks the invariants for a command that a member applies. */
    public void onApplied(MemberView member, Command command) {
        checkCount += 1 + commands.size();
        stateMachineSafety.onApplied(member, command);
        for (int i = 0; i < commands.size(); i++) {
            commands.get(i).onApplied(member, command);
        }
    }

    /** Checks the invariants for a snapshot that a member has taken or received. */
    public void onSnapshot(MemberView member, SnapshotMeta snapshot) {
        checkCount += 1 + snapshots.size();
        snapshotSafety.onSnapshot(member, snapshot);
        for (int i = 0; i < snapshots.size(); i++) {
            snapshots.get(i).onSnapshot(member, snapshot);
        }
    }
}
