package io.fairlead.raft;

import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.HardState;
import io.fairlead.raft.message.Member;
import io.fairlead.raft.message.SnapshotMeta;
import io.fairlead.raft.runtime.OfflineGroups;
import io.fairlead.raft.spi.Disk;
import io.fairlead.raft.spi.LogStore;
import io.fairlead.raft.spi.SnapshotStore;
import io.fairlead.raft.spi.StateMachine;
import io.fairlead.raft.spi.Stores;
import io.fairlead.raft.storage.FileStores;
import io.fairlead.raft.storage.MemberFile;
import io.fairlead.raft.storage.NioDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Initializes the data directories of a new cluster from existing state, such as a backup. Each directory contains the
 * state as a snapshot that replaces the first log entry. Any majority of the members is enough to start
 * the cluster, after it has waited five election timeouts for the others. A member that finds the cluster beyond the
 * seed does not vote until it has caught up, because it may have been initialized again after losing its disk.
 *
 * <p>The new cluster ID keeps out the members of the cluster that the backup came from, as after a
 * {@link DisasterRecovery}.
 *
 * @param clusterId a random ID that no other cluster uses
 * @param configuredId the cluster ID in the members' settings; it may be the ID of the old cluster
 * @param voters the members of the new cluster, with their addresses
 * @param groupId the ID of the group that receives the state
 */
public record ClusterSeed(long clusterId, long configuredId, List<Member> voters, long groupId) {
    private static final EntryId FIRST_ENTRY = new EntryId(1, 1);
    private static final int SEGMENT_BYTES = 1 << 20; // A small segment is enough, because the log starts empty.

    /**
     * Creates a seed with a copy of the list of voters.
     *
     * @param clusterId a random ID that no other cluster uses
     * @param configuredId the cluster ID in the members' settings; it may be the ID of the old cluster
     * @param voters the members of the new cluster, with their addresses
     * @param groupId the ID of the group that receives the state
     */
    public ClusterSeed {
        voters = List.copyOf(voters);
    }

    /**
     * Creates the data directory of one member. The directory is not marked as that member's until the last step.
     *
     * @param dataDirectory a directory that does not exist or is empty
     * @param memberId the ID of one of the voters
     * @param incarnation a random number that no other data directory uses
     * @param state the initial state of the group; this method does not close it
     * @throws IOException if the directory already contains a member's data, or if an I/O error occurs
     */
    public void initialize(Path dataDirectory, long memberId, long incarnation, StateMachine.Snapshot state)
            throws IOException {
        initialize(new NioDisk(dataDirectory), dataDirectory.toString(), memberId, incarnation, state);
    }

    /**
     * @param dataDirectory as for the new name
     * @param memberId as for the new name
     * @param incarnation as for the new name
     * @param state as for the new name
     * @throws IOException as for the new name
     * @deprecated Use {@link #initialize(Path, long, long, StateMachine.Snapshot)}.
     */
    @Deprecated
    public void plant(Path dataDirectory, long memberId, long incarnation, StateMachine.Snapshot state)
            throws IOException {
        initialize(dataDirectory, memberId, incarnation, state);
    }

    /**
     * Works like {@link #initialize(Path, long, long, StateMachine.Snapshot)}, on any {@link Disk}.
     *
     * @param disk a disk whose root is the data directory
     * @param memberId the ID of one of the voters
     * @param incarnation a random number that no other data directory uses
     * @param state the initial state of the group; this method does not close it
     * @throws IOException if the directory already contains a member's data, or if an I/O error occurs
     */
    public void initialize(Disk disk, long memberId, long incarnation, StateMachine.Snapshot state) throws IOException {
        initialize(disk, "the directory", memberId, incarnation, state);
    }

    /**
     * @param disk as for the new name
     * @param memberId as for the new name
     * @param incarnation as for the new name
     * @param state as for the new name
     * @throws IOException as for the new name
     * @deprecated Use {@link #initialize(Disk, long, long, StateMachine.Snapshot)}.
     */
    @Deprecated
    public void plant(Disk disk, long memberId, long incarnation, StateMachine.Snapshot state) throws IOException {
        initialize(disk, memberId, incarnation, state);
    }

    private void initialize(Disk disk, String name, long memberId, long incarnation, StateMachine.Snapshot state)
            throws IOException {
        if (MemberFile.read(disk).isPresent() || !disk.list("raft").isEmpty()) {
            throw new IOException(
                    name + " already contains a member's data; specify a directory that does" + " not exist yet");
        }
        Stores stores = new FileStores();
        MemberFile.Origin origin = new MemberFile.Origin(configuredId, incarnation);
        String directory = OfflineGroups.directoryOf(groupId);
        SnapshotMeta draft =
                new SnapshotMeta(clusterId, FIRST_ENTRY, Configuration.ofVoters(voters), FIRST_ENTRY.index(), 0, 0);
        try (SnapshotStore snapshots = stores.openSnapshots(disk, directory + "/snapshot");
                SnapshotStore.Draft snapshot = snapshots.create(draft)) {
            state.writeTo(snapshot.stream());
            snapshot.publish();
        }
        Stores.LogSettings settings =
                new Stores.LogSettings(SEGMENT_BYTES, 0, configuredId, groupId, memberId, incarnation);
        try (LogStore log = stores.openLog(disk, directory + "/log", settings)) {
            log.append(new LogStore.Write(
                    FIRST_ENTRY, 0, List.of(), new HardState(FIRST_ENTRY.term(), 0, FIRST_ENTRY.index())));
            log.sync();
        }
        new MemberFile(clusterId, memberId, incarnation, origin, false, false).write(disk);
    }
}
