package io.fairlead.raft.core;

/** Thrown when this member's data belongs to another history than its group's. It must stop and keep its files. */
public final class HistoryConflict extends RuntimeException {
    /** The prefix of the evidence that this member is a copy, which has another remedy. */
    public static final String COPY = "it is a copy of a running member: ";

    private static final long serialVersionUID = 1L;

    /** Creates the exception. {@code evidence} describes what has shown the conflict. */
    public HistoryConflict(String evidence) {
        super(evidence);
    }
}
