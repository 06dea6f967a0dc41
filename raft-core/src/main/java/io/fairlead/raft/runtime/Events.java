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
 * <p><b>Threads:</b> the loop. The log writer and the applier also call {@link #tell} with their measurements.
 */
final class Events implements Listeners {
    private static final Logger log = LoggerFactory.getLogger(Events.class);

    private final long groupId;
    private final long memberId;
    private final CopyOnWriteArrayList<RaftListener> listeners = new CopyOnWriteArrayList<>();
    private @Nullable Consumer<RaftListener> role;
    private @Nullable Consumer<RaftListener> configuration;
    private @Nullable Consumer<RaftListener> readiness;

    Events(long groupId, long memberId) {
        this.groupId = groupId;
        this.memberId = memberId;
    }

    /** Adds a listener, and first sends it the current role, configuration and leader readiness. */
    void add(RaftListener listener) {
        catchUp(listener, role);
        catchUp(listener, configuration);
        catchUp(listener, readiness);
        listeners.add(listener);
    }

    private void catchUp(RaftListener listener, @Nullable Consumer<RaftListener> known) {
        if (known != null) {
            tell(listener, known);
        }
    }

    @Override
    public void tell(Consumer<RaftListener> event) {
        for (RaftListener listener : listeners) {
            tell(listener, event);
        }
    }

    private void tell(RaftListener listener, Consumer<RaftListener> event) {
        try {
            event.accept(listener);
        } catch (RuntimeException e) {
            log.warn("RaftListener failed: group={} member={}", groupId, memberId, e);
        }
    }

    /** Notifies the listeners of the member's initial role and configuration. */
    void begins(Role newRole, long term, Configuration inForce, long index, boolean committed) {
        role = listener -> listener.onRoleChanged(newRole, term, 0, "the group was opened");
        configuration = listener -> listener.onConfigurationChanged(inForce, index, committed);
        tell(role);
        tell(configuration);
    }

    void roleChanged(Role newRole, long term, long leader, String why) {
        log.info(
                "role changed: group={} member={} role={} term={} leader={} because={}",
                groupId,
                memberId,
                newRole,
                term,
                leader,
                why);
        readiness = null;
        role = listener -> listener.onRoleChanged(newRole, term, leader, why);
        tell(role);
    }

    void leaderReady(long term) {
        readiness = listener -> listener.onLeaderReady(term);
        tell(readiness);
    }

    void configurationChanged(Configuration inForce, EntryId at, boolean committed) {
        log.info(
                "configuration changed: group={} member={} configuration={} voters={} outgoing={} learners={}"
                        + " committed={}",
                groupId,
                memberId,
                at,
                inForce.voters(),
                inForce.outgoingVoters(),
                inForce.learners(),
                committed);
        configuration = listener -> listener.onConfigurationChanged(inForce, at.index(), committed);
        tell(configuration);
    }

    void snapshotTaken(SnapshotMeta snapshot, long tookNanos) {
        long index = snapshot.lastIncluded().index();
        log.info(
                "snapshot taken: group={} member={} snapshot={} index={} bytes={}",
                groupId,
                memberId,
                Long.toHexString(snapshot.id()),
                index,
                snapshot.sizeBytes());
        tell(listener -> listener.onSnapshotTaken(index, snapshot.sizeBytes(), tookNanos));
    }

    void snapshotInstalled(SnapshotMeta snapshot, long from, long tookNanos) {
        long index = snapshot.lastIncluded().index();
        log.info(
                "snapshot installed: group={} member={} snapshot={} from member={} index={} bytes={}",
                groupId,
                memberId,
                Long.toHexString(snapshot.id()),
                from,
                index,
                snapshot.sizeBytes());
        tell(listener -> listener.onSnapshotInstalled(from, index, snapshot.sizeBytes(), tookNanos));
    }

    void diskDelayed(long nanos) {
        tell(listener -> listener.onDiskDelayed(nanos));
    }

    void proposalsRefused(long count) {
        tell(listener -> listener.onProposalsRefused(count));
    }

    void repaired(String why) {
        log.info("member is in sync and can vote: group={} member={} because={}", groupId, memberId, why);
        tell(listener -> listener.onRepaired(why));
    }

    void foundersAwaited(SortedSet<Long> silent) {
        log.warn(
                "waiting for peers to bootstrap the group: group={} member={}; members {} are not responding, and all"
                        + " voters must be running at the first start",
                groupId,
                memberId,
                silent);
    }

    void founderDiffers(long other, String why) {
        log.warn(
                "cannot bootstrap the group: group={} member={}; member {} {}; start both with the same settings",
                groupId,
                memberId,
                other,
                why);
    }

    /** Notifies the listeners that the group has stopped, and removes them so that no event follows. */
    void stopped(@Nullable Throwable cause) {
        log.info("Raft group stopped: group={} member={}", groupId, memberId);
        tell(listener -> listener.onStopped(cause));
        listeners.clear();
    }
}
