package io.fairlead.raft.message;

/**
 * The replication status of another member, as the leader knows it.
 *
 * @param member the member ID
 * @param matchIndex the last index that the member is known to have on disk
 * @param sinceContactNanos the time since the leader sent the newest message that the member has responded to
 * @param isIntact whether the member has reported that it can vote and become leader; false if its disk was wiped or may
 *     have lost data
 */
public record FollowerStatus(long member, long matchIndex, long sinceContactNanos, boolean isIntact) {
    /**
     * @return the same as the new name
     * @deprecated Use {@link #sinceContactNanos()}.
     */
    @Deprecated
    public long silentNanos() {
        return sinceContactNanos;
    }

    /**
     * @return the same as the new name
     * @deprecated Use {@link #isIntact()}.
     */
    @Deprecated
    public boolean whole() {
        return isIntact;
    }
}
