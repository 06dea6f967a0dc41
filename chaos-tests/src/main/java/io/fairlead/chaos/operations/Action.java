package io.fairlead.chaos.operations;

/** What can happen in one step of a plan. A fault of a disk first stops the member, and leaves it down. */
public enum Action {
    /** Starts the member, unless it is running. */
    START,
    /** Ends the member's process. Unsynced writes survive. */
    STOP,
    /** Cuts the member's power. */
    POWER_LOSS,
    /** Cuts the member's power during one of its next disk operations, and starts it again. */
    CRASH_SOON,
    /** Cuts the power of all members, and starts those again that were running. */
    BLACKOUT,
    /** Blocks all links of the member. */
    ISOLATE,
    /** Blocks the link between the member and the next one. */
    CUT_LINK,
    /** Unblocks all links. */
    HEAL,
    /** Transfers leadership to the member. */
    LEAD,
    /** Makes the member take a snapshot. */
    SNAPSHOT,
    /** Stops the clients' writes. Reads continue. */
    PAUSE_WRITES,
    /** Continues the clients' writes. */
    RESUME_WRITES,
    /** Waits for a few seconds at most, until the running members are voters with equal states. */
    SETTLE,
    /** Takes an image of the member's disk and database. */
    TAKE_IMAGE,
    /** Replaces the member's disk and database with its last image. */
    ROLL_BACK,
    /** Takes images of all members at different times, and later restores them together. It needs a healthy group. */
    ROLL_BACK_ALL,
    /** Empties the member's disk and database. */
    EMPTY,
    /** Empties the member's disk, and keeps its database. */
    LOSE_RAFT_FILES,
    /** Deletes the member's newest log segment. */
    LOSE_SEGMENT,
    /** Empties the member's disk and database, and plants the seed again. It needs a seeded group. */
    REPLANT,
    /** Works like {@link #REPLANT}, but keeps the database. */
    REPLANT_WITH_DATABASE,
    /** Gives the member its database from before the forced recovery. It needs a database with a history ID. */
    OLD_DATABASE,
    /** Exchanges the addresses of the member and the next one, and restarts both. */
    EXCHANGE_ADDRESSES,
    /** Forces a new cluster from the member, and adds the others to it with empty disks. */
    RECOVER,
    /** Works like {@link #RECOVER}, but the next member keeps its database. */
    RECOVER_WITH_DATABASE
}
