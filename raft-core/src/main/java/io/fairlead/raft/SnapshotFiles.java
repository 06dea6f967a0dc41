package io.fairlead.raft;

import io.fairlead.raft.spi.Checkpoints;
import io.fairlead.raft.spi.Disk;
import io.fairlead.raft.storage.FileArchive;
import io.fairlead.raft.storage.NioDisk;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;

/**
 * The directory of a {@linkplain Checkpoints checkpoint}. Use {@link #path} with a database, or {@link #disk} and
 * {@link #directory} in code that must also run on a simulated disk. <b>Threads:</b> immutable.
 */
public final class SnapshotFiles {
    private final Disk disk;
    private final String directory;

    private SnapshotFiles(Disk disk, String directory) {
        this.disk = disk;
        this.directory = directory;
    }

    /**
     * {@return a directory of the local file system}
     *
     * @param directory the directory, which does not have to exist
     */
    public static SnapshotFiles at(Path directory) {
        Path absolute = directory.toAbsolutePath();
        Path parent = absolute.getParent();
        if (parent == null) {
            throw new IllegalArgumentException("a checkpoint cannot be the root directory");
        }
        return on(new NioDisk(parent), String.valueOf(absolute.getFileName()));
    }

    /**
     * {@return a directory of a disk}
     *
     * @param disk the disk
     * @param directory the path of the directory on that disk, which does not have to exist; not the root
     */
    public static SnapshotFiles on(Disk disk, String directory) {
        if (directory.isEmpty()) {
            throw new IllegalArgumentException("a checkpoint cannot be the root directory");
        }
        return new SnapshotFiles(disk, directory);
    }

    /**
     * {@return the directory's path in the local file system}
     *
     * @throws IllegalStateException if the disk has no {@linkplain Disk#localPath local paths}
     */
    public Path path() {
        return disk.localPath(directory)
                .orElseThrow(() -> new IllegalStateException(disk.getClass().getName()
                        + " has no local paths: implement Disk.localPath(), or use disk() and directory()"));
    }

    /** {@return the disk that contains the directory} */
    public Disk disk() {
        return disk;
    }

    /** {@return the directory's path on {@link #disk}} */
    public String directory() {
        return directory;
    }

    /**
     * Writes the files as one stream, in the format that members exchange. Use it to pass a checkpoint to
     * {@link ClusterSeed#initialize}, for example.
     *
     * @param out the stream, which is not closed
     * @throws IOException if the directory does not exist, a name is invalid, or an I/O error occurs
     */
    public void writeTo(OutputStream out) throws IOException {
        FileArchive.pack(disk, directory, out);
    }

    /**
     * Creates and syncs the files that {@link #writeTo} wrote. The directory must be empty or not exist.
     *
     * @param in the stream, which is not closed
     * @throws IOException if the stream is corrupt, or an I/O error occurs; some files may have been created
     */
    public void readFrom(InputStream in) throws IOException {
        FileArchive.unpack(in, disk, directory);
    }

    @Override
    public String toString() {
        return disk.localPath(directory).map(Path::toString).orElse(directory);
    }
}
