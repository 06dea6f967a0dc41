package io.fairlead.raft.message;

/**
 * The repair state of a member: whether its disk may have lost data, and so whether its votes and acknowledgments are
 * reliable.
 */
public enum RepairState {
    /** The member's data is intact: its votes and all entries that it ever acknowledged are on its disk. */
    INTACT,
    /**
     * The member is resynchronizing from its peers. It lost entries that it may have acknowledged, but it knows its
     * term and vote. It does not campaign, and it votes only for a candidate that is certain to have the lost entries.
     * Its new acknowledgments count toward a quorum, but entries that it acknowledged earlier may be missing.
     */
    RESYNCING,
    /**
     * The member may also have lost a term or a vote. It does not vote or campaign, and its replies do not count toward
     * a quorum.
     */
    IN_DOUBT,
    /**
     * The member started with an empty disk, either because the cluster is new or because its disk was lost. It behaves
     * as in {@link #IN_DOUBT}. If all voters report that their logs are also empty, it bootstraps the cluster with
     * them.
     */
    UNVERIFIED;

    /** {@return whether the member's acknowledgments, heartbeat replies and votes count toward a quorum} */
    public boolean countsTowardQuorum() {
        return this == INTACT || this == RESYNCING;
    }

    /** {@return whether the member may have lost entries that it acknowledged} */
    public boolean mayHaveLostEntries() {
        return this == RESYNCING || this == IN_DOUBT;
    }

    /** {@return the form of this state in messages and files} */
    @SuppressWarnings("deprecation")
    public Standing toWire() {
        return switch (this) {
            case INTACT -> Standing.WHOLE;
            case RESYNCING -> Standing.REFILLING;
            case IN_DOUBT -> Standing.IN_DOUBT;
            case UNVERIFIED -> Standing.UNPROVEN;
        };
    }
}
