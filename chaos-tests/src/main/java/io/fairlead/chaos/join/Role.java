package io.fairlead.chaos.join;

/** The part that a member has in the current membership changes. A member has the first role that applies. */
enum Role {
    JOINER,
    LEAVER,
    LEADER,
    /** A member that was last called by a joiner, or that forwards a request to the leader. */
    CONTACTED,
    OTHER
}
