package io.fairlead.raft.core;

/**
 * The settings of the consensus core.
 *
 * @param memberId the ID of this member
 * @param electionTimeoutNanos the minimum election timeout E; each actual timeout is drawn from [E, 2E)
 * @param heartbeatIntervalNanos the time between heartbeats
 * @param maxAppendBytes the size limit for the encoded entries of one AppendEntries message
 * @param maxInflightMessages the maximum number of AppendEntries messages in flight to one follower
 * @param maxInflightBytes the maximum size of the entries in flight to one follower
 * @param maxUncommittedBytes the maximum size of the uncommitted payloads on a leader
 * @param maxApplyBytes the maximum size of the entries that are queued for the state machine
 * @param logCacheBytes the size of the recent entries that are kept in memory while a peer needs them
 * @param cacheBudget the memory that the cache shares with other groups
 */
public record ServerSettings(
        long memberId,
        long electionTimeoutNanos,
        long heartbeatIntervalNanos,
        int maxAppendBytes,
        int maxInflightMessages,
        long maxInflightBytes,
        long maxUncommittedBytes,
        long maxApplyBytes,
        long logCacheBytes,
        CacheBudget cacheBudget) {
    /** Creates the settings of a member that shares no memory with other groups. */
    public ServerSettings(
            long memberId,
            long electionTimeoutNanos,
            long heartbeatIntervalNanos,
            int maxAppendBytes,
            int maxInflightMessages,
            long maxInflightBytes,
            long maxUncommittedBytes,
            long maxApplyBytes,
            long logCacheBytes) {
        this(
                memberId,
                electionTimeoutNanos,
                heartbeatIntervalNanos,
                maxAppendBytes,
                maxInflightMessages,
                maxInflightBytes,
                maxUncommittedBytes,
                maxApplyBytes,
                logCacheBytes,
                CacheBudget.UNLIMITED);
    }
}
