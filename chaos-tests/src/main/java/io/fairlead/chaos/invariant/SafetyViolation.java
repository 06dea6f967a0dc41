package io.fairlead.chaos.invariant;

/** Thrown when an invariant is violated. The bug is either in the code under test or in the invariant. */
public final class SafetyViolation extends AssertionError {
    private static final long serialVersionUID = 1L;

    /**
     * Creates a violation.
     *
     * @param id the invariant's short, stable ID, such as {@code I1}
     * @param name the invariant's name, such as {@code election safety}
     * @param description a description of the observed state
     */
    public SafetyViolation(String id, String name, String description) {
        super(id + " " + name + ": " + description);
    }
}
