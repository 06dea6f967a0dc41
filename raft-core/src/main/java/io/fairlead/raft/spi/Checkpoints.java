package io.fairlead.raft.spi;

import io.fairlead.raft.SnapshotFiles;

/**
 * Takes and restores snapshots that are directories of files, such as RocksDB checkpoints. Most applications implement
 * it through {@link FileStateMachine}.
 *
 * <p><b>Threads:</b> the same as for {@link StateMachine}, except for {@link #finishCheckpoint}.
 *
 * <p><b>Failure:</b> a checked exception from {@link #writeCheckpoint} or {@link #finishCheckpoint} fails only that
 * snapshot, as an I/O error in {@link StateMachine.Snapshot#writeTo} does. Anything else that a method throws stops the
 * group on this member.
 */
public interface Checkpoints {
    /**
     * Creates a directory with the current state. No commands are applied during the call, so prefer hard links to
     * copies, but link only files that never change. The group syncs the files, sends them and deletes them.
     *
     * @param target the directory to create; its parent exists. It may get subdirectories and files with write
     *     permission, but no symbolic links. Names must not contain backslashes or control characters
     * @param lastIncludedIndex the index that {@link #restoreCheckpoint} will receive
     * @throws Exception if the checkpoint cannot be written; the group deletes the directory
     */
    void writeCheckpoint(SnapshotFiles target, long lastIncludedIndex) throws Exception;

    /**
     * Does any slow work on a checkpoint, such as checking its files. It runs on a background thread, while other
     * methods of the state machine are called, including {@code close}. By default, it does nothing.
     *
     * @param target the directory that {@link #writeCheckpoint} created
     * @param lastIncludedIndex the index that {@link #writeCheckpoint} received
     * @throws Exception if the checkpoint must not be used; the group deletes the directory
     */
    default void finishCheckpoint(SnapshotFiles target, long lastIncludedIndex) throws Exception {}

    /**
     * Replaces the whole state with a checkpoint. {@link StateMachine#durableIndex} must not report the new state until
     * all of it survives a crash. After an earlier crash, this method is called again with all files.
     *
     * @param source the verified and synced files. Move them, or the whole directory, into place. The group deletes
     *     whatever remains after the call
     * @param lastIncludedIndex the index of the last entry that the checkpoint includes
     * @throws Exception if the state cannot be replaced
     */
    void restoreCheckpoint(SnapshotFiles source, long lastIncludedIndex) throws Exception;

    /**
     * {@return whether the next snapshot is a checkpoint, which is the default} If false, it is taken with
     * {@link StateMachine#snapshot}. An application that moves from streams to files returns false until all members
     * can restore checkpoints.
     */
    default boolean writesCheckpoints() {
        return true;
    }

    /**
     * {@return whether the state survives a restart, which is the default} Such a state machine needs
     * {@link io.fairlead.raft.session.KeepsSessions} to use sessions. Return false if {@link StateMachine#durableIndex} is always 0; the
     * sessions are then added to each checkpoint.
     */
    default boolean isPersistent() {
        return true;
    }
}
