package io.fairlead.raft.runtime;

import io.fairlead.raft.core.RaftServer;
import io.fairlead.raft.message.Refusal;

/** Describes rejection reasons for error messages. <b>Threads:</b> any. */
final class RefusalMessages {
    private RefusalMessages() {}

    /** Describes the last rejection of a request that timed out. If there is no leader, the text explains why. */
    static String describe(Refusal refusal, RaftServer server, LeaderDiagnostics diagnostics, long now) {
        if (refusal != Refusal.NOT_LEADER) {
            return describe(refusal);
        }
        return server.leader() == 0
                ? String.join("; ", diagnostics.describeProblems(now))
                : "the leader, member " + server.leader() + ", has not confirmed it";
    }

    /** Returns a short phrase that describes the rejection reason. */
    static String describe(Refusal refusal) {
        return switch (refusal) {
            case NONE -> "not rejected";
            case NOT_LEADER -> "no leader is known";
            case NO_QUORUM -> "the leader cannot reach a quorum";
            case TRANSFER_IN_PROGRESS -> "a leadership transfer is in progress";
            case OVERLOADED -> "too many requests are in flight";
            case TOO_LARGE -> "the command is too large";
            case SUPERSEDED -> "a new leader took over";
            case IN_REPAIR -> "this member is in repair mode";
            case SICK_DISK -> "the disk is too slow or stalled";
            case REMOVED -> "this member was removed from the group";
            case STALE_TERM, LOG_BEHIND, ALREADY_VOTED, LEADER_ALIVE, RESTART_SILENCE, LOWER_PRIORITY ->
                refusal.name().toLowerCase(java.util.Locale.ROOT).replace('_', ' ');
        };
    }
}
