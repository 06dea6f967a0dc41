package io.fairlead.raft.spi;

import java.io.IOException;

/**
 * Opens the log stores and snapshot stores of a member's groups. <b>Threads:</b> may be called from any thread, with
 * one call at a time for each directory.
 */
public interface Stores {
    /**
     * Opens and recovers the log of a group.
     *
     * @param disk the disk that contains the directory
     * @param directory the path of the log's directory on that disk
     * @param settings the settings and the owner of the log
     * @return the open log; {@link LogStore#recovered()} returns its contents and any corruption
     * @throws IOException if an I/O error occurs, or if the log belongs to another member
     */
    LogStore openLog(Disk disk, String directory, LogSettings settings) throws IOException;

    /**
     * Opens the snapshot store of a group.
     *
     * @param disk the disk that contains the directory
     * @param directory the path of the snapshot directory on that disk
     * @return the open store
     * @throws IOException if an I/O error occurs
     */
    SnapshotStore openSnapshots(Disk disk, String directory) throws IOException;

    /**
     * Durably deletes what the closed stores of a group keep outside their directories. The node then deletes the
     * directories, so stores that use nothing else need only an empty method. After a crash or a failure, it is called again
     * before the group is next opened.
     *
     * @param disk the disk that contains the directories
     * @param logDirectory the path that is passed to {@link #openLog}
     * @param snapshotDirectory the path that is passed to {@link #openSnapshots}
     * @throws IOException if an I/O error occurs
     * @throws UnsupportedOperationException if nothing was deleted and the group must be kept, which is the default
     */
    default void delete(Disk disk, String logDirectory, String snapshotDirectory) throws IOException {
        throw new UnsupportedOperationException(
                "cannot delete the group: " + getClass().getName() + " does not implement Stores.delete");
    }

    /**
     * The settings and the owner of a log.
     *
     * @param segmentBytes the target size of one log file
     * @param cacheBytes how many bytes of the newest entries to load into memory when the log is opened; a node passes 0, and reads entries when it needs them
     * @param clusterId the cluster ID
     * @param groupId the group ID
     * @param memberId the member ID
     * @param incarnation the random number chosen when the member's data directory was initialized; a log with a
     *     different incarnation does not belong to this member
     */
    record LogSettings(
            int segmentBytes, long cacheBytes, long clusterId, long groupId, long memberId, long incarnation) {}
}
