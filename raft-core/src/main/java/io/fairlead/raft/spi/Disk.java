package io.fairlead.raft.spi;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The file system interface: a directory tree that holds logs and snapshots. Paths are relative and use {@code /} as
 * the separator. Creating, renaming or deleting a file is durable only after {@link #syncDirectory}.
 *
 * <p><b>Threads:</b> must be thread-safe.
 */
public interface Disk {
    /**
     * Opens a file for reading and writing.
     *
     * @param path the path of the file
     * @param create whether to create the file if it does not exist
     * @return the open file, which the caller must close
     * @throws IOException if the file does not exist and {@code create} is false, or if an I/O error occurs
     */
    DiskFile open(String path, boolean create) throws IOException;

    /**
     * {@return whether a file or directory exists}
     *
     * @param path the path of the file or directory
     * @throws IOException if an I/O error occurs
     */
    boolean exists(String path) throws IOException;

    /**
     * {@return the sorted names (not paths) in a directory, or an empty list if the directory does not exist}
     *
     * @param directory the path of the directory, or {@code ""} for the root
     * @throws IOException if an I/O error occurs
     */
    List<String> list(String directory) throws IOException;

    /**
     * Creates a directory and any missing parent directories.
     *
     * @param directory the path of the directory, which may already exist. New directories survive a power loss
     * @throws IOException if an I/O error occurs
     */
    void createDirectories(String directory) throws IOException;

    /**
     * Renames a file atomically. An existing file with the new name is replaced.
     *
     * @param from the current path of the file
     * @param to the new path, on the same disk
     * @throws IOException if the file does not exist, or if an I/O error occurs
     */
    void rename(String from, String to) throws IOException;

    /**
     * Deletes a file or an empty directory if it exists.
     *
     * @param path the path of the file
     * @throws IOException if an I/O error occurs
     */
    void delete(String path) throws IOException;

    /**
     * Makes the entries of a directory durable.
     *
     * @param directory the path of the directory, or {@code ""} for the root
     * @throws IOException if an I/O error occurs; it is then unknown which changes are durable
     */
    void syncDirectory(String directory) throws IOException;

    /**
     * {@return the free disk space, in bytes}
     *
     * @throws IOException if an I/O error occurs
     */
    long usableBytes() throws IOException;

    /**
     * Locks this directory tree against other processes until the returned handle is closed.
     *
     * @param path the path of the lock file, which is created if necessary and is never deleted
     * @return a handle that releases the lock when it is closed
     * @throws IOException if another process holds the lock; the message identifies that process if possible
     */
    AutoCloseable lock(String path) throws IOException;

    /**
     * {@return where a path is in the local file system, or empty, the default, if this disk is not local} A disk that
     * wraps another should forward this method, because {@link io.fairlead.raft.SnapshotFiles#path} needs it.
     *
     * @param path the path of a file or directory, which does not have to exist
     */
    default Optional<Path> localPath(String path) {
        return Optional.empty();
    }

    /**
     * {@return whether a path is a directory, and not a link to one} Without {@link #localPath}, the default does not
     * recognize empty directories.
     *
     * @param path the path to check
     * @throws IOException if an I/O error occurs
     */
    default boolean isDirectory(String path) throws IOException {
        Optional<Path> local = localPath(path);
        return local.isPresent()
                ? Files.isDirectory(local.get(), LinkOption.NOFOLLOW_LINKS)
                : !list(path).isEmpty();
    }
}
