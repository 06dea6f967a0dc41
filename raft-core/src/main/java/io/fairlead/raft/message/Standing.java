package io.fairlead.raft.message;

/**
 * The form of a {@link RepairState} in messages and files. Messages contain the position of a constant and files its
 * name, so add new ones at the end and rename none.
 */
public enum Standing {
    /** @deprecated Use {@link RepairState#INTACT}. */
    @Deprecated
    WHOLE,
    /** @deprecated Use {@link RepairState#RESYNCING}. */
    @Deprecated
    REFILLING,
    /** @deprecated Use {@link RepairState#IN_DOUBT}. */
    @Deprecated
    IN_DOUBT,
    /** @deprecated Use {@link RepairState#UNVERIFIED}. */
    @Deprecated
    UNPROVEN;

    /** {@return the state that this value stands for} */
    public RepairState toRepairState() {
        return switch (this) {
            case WHOLE -> RepairState.INTACT;
            case REFILLING -> RepairState.RESYNCING;
            case IN_DOUBT -> RepairState.IN_DOUBT;
            case UNPROVEN -> RepairState.UNVERIFIED;
        };
    }

    /**
     * @return the same as the new name
     * @deprecated Use {@link RepairState#countsTowardQuorum()}.
     */
    @Deprecated
    public boolean counts() {
        return toRepairState().countsTowardQuorum();
    }

    /**
     * @return the same as the new name
     * @deprecated Use {@link RepairState#mayHaveLostEntries()}.
     */
    @Deprecated
    public boolean hasLost() {
        return toRepairState().mayHaveLostEntries();
    }
}
