package io.fairlead.chaos.registry;

import static io.fairlead.chaos.registry.RunContext.SECONDS;
import static io.fairlead.chaos.registry.RunContext.formatTime;

import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.Reachability;
import io.fairlead.server.service.registry.SilentState;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks an instance that sends heartbeats. After a heartbeat is acknowledged, the record must exist and be healthy
 * until the TTL has passed since the heartbeat was sent. Time without a quorum does not count toward its removal. After
 * the last heartbeat, the instance must be marked unhealthy or removed within a time limit.
 */
final class HeartbeatChecker implements InstanceTracker.Checker {
    private final RunContext run;
    private final InstanceTracker instanceTracker;
    private final StabilityTracker stability;
    private final Api.Identity identity;
    private final String id;
    private final long removalTimeout;
    private final long unhealthyTimeout;
    private final Supplier<String> process;
    private final OperatorSettings settings;
    private long registeredAt;
    private long presentUntil;
    private long healthyUntil;
    private long acknowledgedSentAt;
    private long lastPossibleRenewal;
    private long earlierTimeWithoutQuorum;
    private long acceptedAt = -RunContext.NEVER;
    private int inFlight;
    private boolean hasRenewedLate;

    /**
     * Creates a checker. Timeouts are in seconds; 0 means none.
     *
     * @param process returns the process to which self-preservation should attribute this instance
     */
    HeartbeatChecker(
            ClientContext clients,
            Api.Identity identity,
            int removalSeconds,
            int unhealthySeconds,
            Supplier<String> process,
            OperatorSettings settings) {
        run = clients.run();
        instanceTracker = clients.instanceTracker();
        stability = clients.stability();
        this.identity = identity;
        id = identity.id();
        removalTimeout = removalSeconds * SECONDS;
        unhealthyTimeout = unhealthySeconds * SECONDS;
        this.process = process;
        this.settings = settings;
    }

    /** Records that a registration or heartbeat was sent. */
    void onRequestSent() {
        inFlight++;
    }

    /**
     * Records the response to a registration or heartbeat. {@code promisesHealth} is true if the request makes an
     * overdue instance healthy again, and was sent at feature level 2.
     */
    void onResponse(Response response, boolean isAcknowledged, boolean promisesHealth) {
        inFlight--;
        hasRenewedLate |= presentUntil != 0 && run.now() > presentUntil - removalTimeout / 3;
        // A server may still execute a request after its client has timed out.
        long maxExecutionDelay = response.isOutcomeUnknown()
                ? run.cluster().config().requestTimeout().toNanos()
                : 0;
        lastPossibleRenewal = Math.max(lastPossibleRenewal, run.now() + maxExecutionDelay);
        if (isAcknowledged) {
            acknowledgedSentAt = response.sentAt();
            earlierTimeWithoutQuorum = stability.timeWithoutQuorum();
            presentUntil = removalTimeout == 0
                    ? Long.MAX_VALUE
                    : acknowledgedSentAt + run.minDurationWithClockDrift(removalTimeout);
            healthyUntil = promisesHealth
                    ? acknowledgedSentAt + run.minDurationWithClockDrift(unhealthyTimeout)
                    : healthyUntil;
            checkNotExpiredEarly(instanceTracker.committedRecord(id));
        }
    }

    /** Whether the last heartbeat took effect within half of the TTL before {@code time}, and was not delayed past it. */
    boolean wasRenewedAt(long time) {
        return presentUntil - removalTimeout / 2 > time && inFlight == 0 && lastPossibleRenewal <= time;
    }

    /** Returns the latest time at which a request that was sent so far can renew the instance. */
    long lastPossibleRenewal() {
        return inFlight > 0 ? Math.max(lastPossibleRenewal, run.now()) : lastPossibleRenewal;
    }

    /** Records that the client is deregistering, so the instance no longer has to be present or healthy. */
    void onDeregistrationSent() {
        presentUntil = 0;
        healthyUntil = 0;
    }

    @Override
    public void onCommitted(@Nullable Instance before, @Nullable Instance after) {
        if (before == null) {
            registeredAt = run.now();
            lastPossibleRenewal = Math.max(lastPossibleRenewal, run.now());
        }
        checkNotExpiredEarly(after);
        settings.checkRecordHasExpectedSettings(after);
    }

    private void checkNotExpiredEarly(@Nullable Instance record) {
        long outage = stability.timeWithoutQuorum() - earlierTimeWithoutQuorum;
        if (record == null && run.now() - outage < presentUntil) {
            run.reportViolation(
                    Rule.R1, id + " is gone; its heartbeat of " + formatTime(acknowledgedSentAt) + " was acknowledged");
        } else if (record != null && record.isHeartbeatOverdue() && run.now() < healthyUntil) {
            run.reportViolation(
                    Rule.R2,
                    id + " is unhealthy; its heartbeat of " + formatTime(acknowledgedSentAt) + " was acknowledged");
        }
    }

    @Override
    public void checkDeadlines() {
        Instance record = instanceTracker.committedRecord(id);
        if (record == null) {
            return;
        }
        long now = run.now();
        LossTracker losses = instanceTracker.lossesOf(record.namespace());
        if (removalTimeout != 0 && now > presentUntil) {
            losses.recordDue(
                    process.get(),
                    Math.max(presentUntil, registeredAt + run.minDurationWithClockDrift(removalTimeout)));
        } else if (now > presentUntil - removalTimeout / 2 || isMissingWithoutRemoval(record)) {
            losses.recordMissing(process.get());
        }
        if (record.isHeartbeatOverdue()) {
            losses.recordSilent(acknowledgedSentAt
                    + run.minDurationWithClockDrift(unhealthyTimeout == 0 ? removalTimeout : unhealthyTimeout));
        }
        if (run.hosts().connect(identity) == Reachability.CONNECTED) {
            acceptedAt = now;
        }
        if (inFlight > 0) {
            return;
        }
        if (unhealthyTimeout != 0
                && !record.isHeartbeatOverdue()
                && now > stability.failureDetectionDeadline(lastPossibleRenewal, unhealthyTimeout)) {
            reportMissedDeadline("is still healthy");
        }
        if (removalTimeout != 0) {
            losses.checkRemovalDeadline(
                    id,
                    acknowledgedSentAt,
                    stability.failureDetectionDeadline(lastPossibleRenewal, removalTimeout),
                    hasRenewedLate,
                    acceptedAt);
        }
    }

    /** An instance that is never removed counts as missing only while it may be offered. */
    private boolean isMissingWithoutRemoval(Instance record) {
        return removalTimeout == 0
                && run.now() > acknowledgedSentAt + unhealthyTimeout / 2
                && (!record.isHeartbeatOverdue() || record.silentState() != SilentState.NONE);
    }

    private void reportMissedDeadline(String description) {
        run.reportViolation(
                Rule.R3,
                id + " " + description + "; last heartbeat by " + formatTime(lastPossibleRenewal) + ", stable since "
                        + formatTime(stability.stableSince()));
    }

    @Override
    public boolean isAwaitingFailureDetection() {
        Instance record = instanceTracker.committedRecord(id);
        return record != null && (removalTimeout != 0 || !record.isHeartbeatOverdue());
    }
}
