package io.fairlead.raft.runtime;

import io.fairlead.raft.RaftListener;
import io.fairlead.raft.RaftStatus.Role;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.SnapshotMeta;
import java.util.SortedSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs a group's events and delivers them to its listeners, in the order that {@link RaftListener} specifies.
 *
 * <p><b>Threads:</b> the loop. The log writer and the applier also call {@link #notifyListeners} with their
 * measurements.
 */
final class EventDispatcher implements Listeners {
    private static final Logger log = LoggerFactory.getLogger(EventDispatcher.class);

    private final long groupId;
    private final long memberId;
    private final CallbackFailures callbackFailures;
    private final CopyOnWriteArrayList<RaftListener> listeners = new CopyOnWriteArrayList<>();
    private @Nullable Consumer<RaftListener> role;
    private @Nullable Consumer<RaftListener> configuration;
    private @Nullable Consumer<RaftListener> readiness;
    private long reportedTerm;

    EventDispatcher(long groupId, long memberId, CallbackFailures callbackFailures) {
        this.groupId = groupId;
        this.memberId = memberId;
        this.callbackFailures = callbackFailures;
    }

    /** Adds a listener, and first sends it the current role, configuration and leader readiness. */
    void addListener(RaftListener listener) {
        replayEvent(listener, role);
        replayEvent(listener, configuration);
        replayEvent(listener, readiness);
        listeners.add(listener);
    }

    private void replayEvent(RaftListener listener, @Nullable Consumer<RaftListener> lastEvent) {
        if (lastEvent != null) {
            notifyListener(listener, lastEvent);
            CallbackFailures.clearInterrupt();
        }
    }

    @Override
    public void notifyListeners(Consumer<RaftListener> event) {
        for (RaftListener listener : listeners) {
            notifyListener(listener, event);
            CallbackFailures.clearInterrupt();
        }
    }

    private void notifyListener(RaftListener listener, Consumer<RaftListener> event) {
        try {
            event.accept(listener);
        } catch (Throwable e) {
            callbackFailures.report("RaftListener", e);
        }
    }

    /** Notifies the listeners of the member's initial role and configuration. */
    void onStarted(Role newRole, long term, Configuration active, long index, boolean committed) {
        reportedTerm = term;
        role = listener -> listener.onRoleChanged(newRole, term, 0, "the group was opened");
        configuration = listener -> listener.onConfigurationChanged(active, index, committed);
        notifyListeners(role);
        notifyListeners(configuration);
    }

    void onRoleChanged(Role newRole, long term, long leader, String reason) {
        log.info(
                "role changed: group={} member={} role={} term={} leader={} because={}",
                groupId,
                memberId,
                newRole,
                term,
                leader,
                reason);
        readiness = null;
        reportedTerm = term;
        role = listener -> listener.onRoleChanged(newRole, term, leader, reason);
        notifyListeners(role);
    }

    void onLeaderReady(long term) {
        readiness = listener -> listener.onLeaderReady(term);
        notifyListeners(readiness);
    }

    void onConfigurationChanged(Configuration active, EntryId at, boolean committed) {
        log.info(
                "configuration changed: group={} member={} configuration={} voters={} outgoing={} learners={}"
                        + " committed={}",
                groupId,
                memberId,
                at,
                active.voters(),
                active.outgoingVoters(),
                active.learners(),
                committed);
        configuration = listener -> listener.onConfigurationChanged(active, at.index(), committed);
        notifyListeners(configuration);
    }

    void onSnapshotTaken(SnapshotMeta snapshot, long elapsedNanos) {
        long index = snapshot.lastIncluded().index();
        log.info(
                "snapshot taken: group={} member={} snapshot={} index={} bytes={}",
                groupId,
                memberId,
                Long.toHexString(snapshot.id()),
                index,
                snapshot.sizeBytes());
        notifyListeners(listener -> listener.onSnapshotTaken(index, snapshot.sizeBytes(), elapsedNanos));
    }

    void onSnapshotInstalled(SnapshotMeta snapshot, long from, long elapsedNanos) {
        long index = snapshot.lastIncluded().index();
        log.info(
                "snapshot installed: group={} member={} snapshot={} from member={} index={} bytes={}",
                groupId,
                memberId,
                Long.toHexString(snapshot.id()),
                from,
                index,
                snapshot.sizeBytes());
        notifyListeners(listener -> listener.onSnapshotInstalled(from, index, snapshot.sizeBytes(), elapsedNanos));
    }

    void onDiskDelayed(long nanos) {
        notifyListeners(listener -> listener.onDiskDelayed(nanos));
    }

    void onProposalsRejected(long count) {
        notifyListeners(listener -> listener.onProposalsRefused(count));
    }

    void onRepaired(String reason) {
        log.info("member is in sync and can vote: group={} member={} because={}", groupId, memberId, reason);
        notifyListeners(listener -> listener.onRepaired(reason));
    }

    void logMissingInitialMembers(SortedSet<Long> unresponsive) {
        log.warn(
                "waiting for peers to bootstrap the group: group={} member={}; members {} are not responding, and all"
                        + " voters must be running at the first start",
                groupId,
                memberId,
                unresponsive);
    }

    void logBootstrapMismatch(long other, String reason) {
        log.warn(
                "cannot bootstrap the group: group={} member={}; member {} {}; start both with the same settings",
                groupId,
                memberId,
                other,
                reason);
    }

    /** Notifies the listeners that the group has stopped, and removes them so that no event follows. */
    void onStopped(@Nullable Throwable cause) {
        log.info("Raft group stopped: group={} member={}", groupId, memberId);
        notifyListeners(stoppedRole(reportedTerm, cause));
        notifyListeners(listener -> listener.onStopped(cause));
        listeners.clear();
    }

    /** Sends the last two events to a listener that was added too late for them. May be called from any thread. */
    void replayStop(RaftListener listener, long term, @Nullable Throwable cause) {
        notifyListener(listener, stoppedRole(term, cause));
        notifyListener(listener, late -> late.onStopped(cause));
    }

    private static Consumer<RaftListener> stoppedRole(long term, @Nullable Throwable cause) {
        String reason = cause == null ? "the group was closed" : GroupLoop.describeCause(cause);
        return listener -> listener.onRoleChanged(Role.STOPPED, term, 0, reason);
    }
}
