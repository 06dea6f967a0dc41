package io.fairlead.chaos.real;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A loop-mounted file system for one member, on which power loss and a full disk can be simulated without affecting the
 * host.
 */
public final class Volume {
    private static final long BYTES = 2L << 30;

    private final Path image;
    private final Path mountPoint;

    private Volume(Path image, Path mountPoint) {
        this.image = image;
        this.mountPoint = mountPoint;
    }

    /** Creates and mounts an empty volume. */
    static Volume create(Path image, Path mountPoint) throws IOException, InterruptedException {
        try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "rw")) {
            file.setLength(BYTES); // The image is a sparse file.
        }
        Shell.run("mkfs.ext4", "-q", "-F", image.toString());
        Files.createDirectories(mountPoint);
        Volume volume = new Volume(image, mountPoint);
        volume.mount();
        return volume;
    }

    /** Returns the reason why this machine cannot create volumes, or empty if it can. */
    public static Optional<String> unsupportedReason() {
        return "root".equals(System.getProperty("user.name"))
                ? Shell.findMissingProgram("mkfs.ext4", "losetup", "xfs_io", "fallocate")
                : Optional.of("only root may mount a file system");
    }

    private void mount() throws IOException, InterruptedException {
        Shell.run("mount", "-o", "loop", image.toString(), mountPoint.toString());
    }

    void unmount() throws IOException, InterruptedException {
        Shell.run("umount", mountPoint.toString());
    }

    /** Shuts the file system down as in a power failure: unsynced data is lost, and further writes fail. */
    public void losePower() throws IOException, InterruptedException {
        Shell.run("xfs_io", "-x", "-c", "shutdown", mountPoint.toString());
    }

    /** Remounts the file system after {@link #losePower}. No process may have files open on it. */
    public void restorePower() throws IOException, InterruptedException {
        unmount();
        mount();
    }

    /** Allocates all remaining disk space. */
    public void fillDisk() throws IOException, InterruptedException {
        long free = Files.getFileStore(mountPoint).getUsableSpace();
        if (free > 0) {
            Shell.run("fallocate", "-l", Long.toString(free), fillerFile().toString());
        }
    }

    /** Releases the disk space that {@link #fillDisk} allocated. */
    public void releaseSpace() throws IOException {
        Files.deleteIfExists(fillerFile());
    }

    boolean isFull() {
        return Files.exists(fillerFile());
    }

    private Path fillerFile() {
        return mountPoint.resolve("filler");
    }
}
