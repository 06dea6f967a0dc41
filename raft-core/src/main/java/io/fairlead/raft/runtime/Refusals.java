package io.fairlead.raft.runtime;

import io.fairlead.raft.core.RaftServer;
import io.fairlead.raft.message.Refusal;

/** Says refusals in words. <b>Threads:</b> any. */
final class Refusals {
    private Refusals() {}

    /** Why what waited until its time was over was refused last; without a leader, what keeps the group from having one. */
    static String inWords(Refusal refusal, RaftServer server, Findings findings, long now) {
        if (refusal != Refusal.NOT_LEADER) {
            return inWords(refusal);
        }
        return server.leader() == 0
                ? String.join("; ", findings.at(now))
                : "the leader, member " + server.leader() + ", has not confirmed it";
    }

    /** One clause for a message to a person. */
    static String inWords(Refusal refusal) {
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
