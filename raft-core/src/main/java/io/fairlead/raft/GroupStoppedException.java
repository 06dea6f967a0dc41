package io.fairlead.raft;

/** The group has stopped on this member. Requests that were in flight may still take effect on other members. */
public final class GroupStoppedException extends RaftException {
    private static final long serialVersionUID = 1L;

    private final boolean removal;
    private final boolean historyConflict;

    /**
     * Creates the exception for a group that stops.
     *
     * @param message the human-readable reason
     * @param effect what is known about the effect of the failed request
     */
    public GroupStoppedException(String message, Effect effect) {
        this(message, effect, false, false);
    }

    private GroupStoppedException(String message, Effect effect, boolean removal, boolean historyConflict) {
        super(message, effect);
        this.historyConflict = historyConflict;
        this.removal = removal;
    }

    /**
     * Creates the exception for a group that stops because of {@code cause}.
     *
     * @param message the human-readable reason
     * @param effect what is known about the effect of the failed request
     * @param cause the failure that stopped the group
     */
    public GroupStoppedException(String message, Effect effect, Throwable cause) {
        super(message, effect, cause);
        this.removal = false;
        this.historyConflict = false;
    }

    /**
     * Creates the exception for a group that stops because this member was removed from it.
     *
     * @param message the human-readable reason, including which member reported the removal
     * @return the exception
     */
    public static GroupStoppedException becauseRemoved(String message) {
        return new GroupStoppedException(message, Effect.NONE, true, false);
    }

    /**
     * Creates the exception for a member whose data does not belong to the history of its group.
     *
     * @param message the human-readable evidence and remedy
     * @return the exception
     */
    public static GroupStoppedException becauseOfHistoryConflict(String message) {
        return new GroupStoppedException(message, Effect.NONE, false, true);
    }

    /**
     * {@return whether this member's data does not belong to the history of its group} Its files are kept. A restart
     * does not help: an operator must decide which data to keep.
     */
    public boolean isHistoryConflict() {
        return historyConflict;
    }

    /** {@return whether the group stopped because this member was removed from it} If so, do not restart the member. */
    public boolean isRemoval() {
        return removal;
    }
}
