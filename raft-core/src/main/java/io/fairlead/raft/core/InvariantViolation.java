package io.fairlead.raft.core;

/** Thrown when a Raft invariant is violated. The member must stop and keep its files; never catch this and continue. */
public final class InvariantViolation extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    InvariantViolation(String rule) {
        super(rule);
    }
}
