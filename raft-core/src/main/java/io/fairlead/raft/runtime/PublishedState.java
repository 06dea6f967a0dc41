package io.fairlead.raft.runtime;

import io.fairlead.raft.RaftStatus;
import io.fairlead.raft.RaftStatus.Role;
import io.fairlead.raft.core.RaftServer;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.RepairState;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Makes the state of a group's loop and applier visible to other threads.
 *
 * <p><b>Threads:</b> the loop publishes after each step and the applier after each batch, both with release stores. Any
 * thread may read, with acquire loads. Related values are one immutable record, so a reader never sees a mix of two
 * steps.
 */
final class PublishedState {
    private volatile long historyTag;

    private final AtomicReference<RaftStatus> status;
    private final AtomicReference<Configuration> configuration;
    private final AtomicLong appliedIndex;
    private final AtomicLong leaderContactNanos = new AtomicLong(Long.MIN_VALUE / 4);
    private final AtomicLong failedSnapshots = new AtomicLong();
    private final CallbackFailures callbackFailures;
    private volatile @Nullable Throwable stopCause;
    private String roleName = "";
    private Role role = Role.FOLLOWER;

    PublishedState(
            Configuration configuration,
            long appliedIndex,
            RepairState repairState,
            CallbackFailures callbackFailures) {
        this.callbackFailures = callbackFailures;
        this.configuration = new AtomicReference<>(configuration);
        this.appliedIndex = new AtomicLong(appliedIndex);
        this.status = new AtomicReference<>(
                new RaftStatus(Role.FOLLOWER, 0, 0, 1, 0, 0, appliedIndex, appliedIndex, 0, repairState.toWire()));
    }

    /** Publishes the core's status if it has changed. Called by the loop after each step. */
    void publish(RaftServer server) {
        publishHistoryTag(server.historyTag());
        RaftStatus last = status.getPlain();
        String name = server.visibleRole();
        if (!name.equals(roleName)) {
            roleName = name;
            role = Role.valueOf(name);
        }
        long configurationIndex = server.configurationEntryId().index();
        if (last.role() == role
                && last.commitIndex() == server.commitIndex()
                && last.lastIndex() == server.lastIndex()
                && last.durableIndex() == server.durableIndex()
                && last.term() == server.term()
                && last.leader() == server.visibleLeader()
                && last.firstIndex() == server.firstIndex()
                && last.repairState() == server.repairState()
                && last.configurationIndex() == configurationIndex) {
            return;
        }
        status.setRelease(new RaftStatus(
                role,
                server.term(),
                server.visibleLeader(),
                server.firstIndex(),
                server.lastIndex(),
                server.durableIndex(),
                server.commitIndex(),
                server.appliedIndex(),
                configurationIndex,
                server.repairState().toWire()));
    }

    /**
     * Publishes the time of the last contact with the leader, which on the leader is {@code now}. Called by the loop
     * after {@link #publish(RaftServer)}.
     */
    void publishLeaderContact(RaftServer server, long now) {
        long contact = role == Role.LEADER ? now : server.lastLeaderContactNanos();
        leaderContactNanos.setRelease(Math.max(contact, leaderContactNanos.getPlain()));
    }

    long nanosSinceLeaderContact(long now) {
        return status.getAcquire().role() == Role.LEADER ? 0 : Math.max(0, now - leaderContactNanos.getAcquire());
    }

    /** Publishes the active configuration. Called by the loop. */
    void publish(Configuration newConfiguration) {
        configuration.setRelease(newConfiguration);
    }

    /** Publishes {@link RaftStatus#stopCause}, when the loop stops and again when all stages are closed. */
    void publishStopCause(@Nullable Throwable cause) {
        stopCause = cause;
    }

    CallbackFailures callbackFailures() {
        return callbackFailures;
    }

    /** Publishes that the group has stopped. This is the loop's final status update. */
    void publishStopped() {
        RaftStatus last = status.getPlain();
        status.setRelease(new RaftStatus(
                Role.STOPPED,
                last.term(),
                0,
                last.firstIndex(),
                last.lastIndex(),
                last.durableIndex(),
                last.commitIndex(),
                last.appliedIndex(),
                last.configurationIndex(),
                last.repairState().toWire()));
    }

    /** Publishes the applied index. The applier calls this before it completes any proposal or read. */
    void publishApplied(long index) {
        appliedIndex.setRelease(index);
    }

    /** Publishes {@link RaftStatus#failedSnapshots}. Called by the loop. */
    void publishFailedSnapshots(long count) {
        failedSnapshots.setRelease(count);
    }

    long failedSnapshots() {
        return failedSnapshots.getAcquire();
    }

    /** Returns the published applied index. The effects of all entries up to it are visible to the calling thread. */
    long appliedIndex() {
        return appliedIndex.getAcquire();
    }

    /** Returns the active configuration. May be called from any thread. */
    Configuration configuration() {
        return configuration.getAcquire();
    }

    /**
     * Returns the status after the loop's last step, with the current applied index. Applied entries are always
     * committed and durable, so the other indexes are raised to match.
     */
    RaftStatus status() {
        long applied = appliedIndex.getAcquire();
        RaftStatus last = status.getAcquire();
        CallbackFailures.Summary failures = callbackFailures.summary();
        return new RaftStatus(
                last.role(),
                last.term(),
                last.leader(),
                last.firstIndex(),
                Math.max(last.lastIndex(), applied),
                Math.max(last.durableIndex(), applied),
                Math.max(last.commitIndex(), applied),
                applied,
                last.configurationIndex(),
                last.repairState().toWire(),
                failedSnapshots(),
                last.role() == Role.STOPPED ? stopCause : null,
                failures.count(),
                failures.last());
    }

    /** Publishes the tag for outgoing messages. Call it before a message is sent that depends on it. */
    void publishHistoryTag(long tag) {
        if (historyTag != tag) {
            historyTag = tag;
        }
    }

    long historyTag() {
        return historyTag;
    }
}
